package dialect

import (
	"bytes"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
)

// Normalizer holds every record of a CSV file against the layout of its head. It removes the lines that are not data,
// repairs ragged records and reports what it did. It serves one pass, on the goroutine that scans.
//
// A chunk whose fields it changes is no longer Contiguous. For other formats its methods do nothing.
type Normalizer struct {
	*layout  // nil unless the file is CSV
	scanner  *csvscan.Scanner
	baseLine int64

	headerLeft     int // records of the header still to come
	policy         raggedPolicy
	emptyIsNull    bool // so a record of "" is blank
	guarded        bool // see File
	multilineCells bool // a cell was seen that clearly has several lines

	headingLines map[string]bool
	headerNames  map[string]bool
	totals       map[string]bool
	headingStart prefilter
	totalStart   prefilter
	suspects     prefilter // the union of both
	seen         findings
}

// prefilter is a set of strings with false positives: for each first byte, a bit per length. It spares nearly all
// records a closer look.
type prefilter [256]uint64

func (p *prefilter) add(s string) {
	if s != "" {
		p[s[0]] |= 1 << (len(s) % 64)
	}
}

func (p *prefilter) mayContain(b []byte) bool {
	return len(b) == 0 || p[b[0]]>>(uint(len(b))%64)&1 != 0
}

// Removed counts the records that a Normalizer has removed from a chunk.
type Removed struct{ Header, Blank, Bytes int64 }

// NewNormalizer returns the Normalizer for the file's Scanner, which must not have been used yet.
func (f *File) NewNormalizer() *Normalizer {
	scanner, ok := f.Scanner.(*csvscan.Scanner)
	if !ok || f.layout == nil {
		return &Normalizer{}
	}

	n := &Normalizer{
		layout: f.layout, scanner: scanner, baseLine: f.BaseLine,
		headerLeft: f.layout.headerRecords(), policy: f.layout.ragged,
		emptyIsNull: f.Dialect.QuotedNull == quotedNullAll, guarded: f.guarded,
	}
	n.indexHeadings()
	n.indexTotals()
	for b := range n.suspects {
		n.suspects[b] = n.headingStart[b] | n.totalStart[b]
	}

	scanner.ReserveWidth(f.SentWidth())
	if !n.quoteDeclared {
		scanner.SplitWhen(n.shouldSplit)
	}
	return n
}

func (n *Normalizer) indexHeadings() {
	n.headingLines, n.headerNames = map[string]bool{}, map[string]bool{}
	for _, x := range n.headings {
		n.headingLines[x.raw] = true
		n.headingStart.add(x.cells[0])
	}
	for _, name := range n.header.cells {
		n.headerNames[foldName(name)] = true
		n.headingStart.addCases(name)
	}
	for _, first := range []byte(" \t\x1a\xc2\xe2\xef") { // of the invisible characters
		n.headingStart[first] = ^uint64(0)
	}
}

func (p *prefilter) addCases(s string) {
	for _, variant := range []string{s, strings.ToLower(s), strings.ToUpper(s)} {
		p.add(variant)
	}
}

func foldName(cell string) string {
	return strings.ToLower(strings.Trim(strings.TrimFunc(cell, invisible), `"`))
}

// RemoveHeader removes the records of the header. It must see every chunk first.
func (n *Normalizer) RemoveHeader(ch *csvscan.Chunk) (removed Removed) {
	k := min(n.headerLeft, len(ch.Records))
	for _, rec := range ch.Records[:k] {
		removed.Header++
		removed.Bytes += rec.Span
	}
	n.headerLeft -= k
	ch.Records = slices.Delete(ch.Records, 0, k)
	return removed
}

// Regular reports whether no record of a chunk needs a closer look, as is usual. It is the only
// cost per record of a regular file, and is best paid while the chunk is still in the cache.
func (n *Normalizer) Regular(ch *csvscan.Chunk) bool {
	if n.layout == nil {
		return true
	}

	records, fields, data, width, suspects := ch.Records, ch.Fields, ch.Data, uint32(len(n.names)), &n.suspects
	for i := range records {
		rec := &records[i]
		if rec.Fields != width {
			return false
		}
		first := fields[rec.First]
		size := first.End() - first.Start
		if size == 0 || suspects[data[first.Start]]>>(size%64)&1 != 0 || rec.End-first.End() <= width && width > 1 {
			return false
		}
	}
	return true
}

// RemoveFiller removes records without a value, and repetitions of the header and the preamble. It fails at a header
// with other columns, since the records below it would be loaded into the wrong ones.
func (n *Normalizer) RemoveFiller(ch *csvscan.Chunk) (removed Removed, err error) {
	if n.layout == nil || n.dialect.KeepFiller {
		return removed, nil
	}

	kept := 0
	for i := range ch.Records {
		switch rec := &ch.Records[i]; {
		case rec.Fault != csvscan.NoFault || !n.headingStart.mayContain(ch.Bytes(ch.Fields[rec.First])):
		case len(n.names) == 1 && rec.Fields == 1 && !(n.profile.typed() == 1 && n.repeatsHeading(ch, rec)):
			// In a single column, a blank is NULL and any text may be a value.
		case isBlank(ch, rec, n.emptyIsNull):
			if rec.Fields > 1 {
				n.seen.empty.Add(rec.Line)
			}
			removed.Blank, removed.Bytes = removed.Blank+1, removed.Bytes+rec.Span
			continue
		case n.repeatsHeading(ch, rec):
			n.seen.repeated.Add(rec.Line)
			removed.Header, removed.Bytes = removed.Header+1, removed.Bytes+rec.Span
			continue
		case n.isOtherHeader(ch, rec):
			return removed, errs.New(errs.Meaning, "bad-header",
				"line %d is a second header, whose columns differ from those of line %d",
				rec.Line+n.baseLine, n.header.line).
				WithHint("send each table as a file of its own, or declare filler=keep if the line is data")
		}
		if kept < i {
			ch.Records[kept] = ch.Records[i]
		}
		kept++
	}
	ch.Records = ch.Records[:kept]
	return removed, nil
}

func isBlank(ch *csvscan.Chunk, rec *csvscan.Record, evenQuoted bool) bool {
	return rec.Fields <= csvscan.MaxFields && blankFields(ch, ch.Row(rec), evenQuoted)
}

func blankFields(ch *csvscan.Chunk, fields []csvscan.Field, evenQuoted bool) bool {
	for _, f := range fields {
		if f.Quoted() && !evenQuoted || len(bytes.TrimLeftFunc(ch.Bytes(f), invisible)) > 0 {
			return false
		}
	}
	return true
}

// repeatsHeading recognizes a line of the preamble or header. The names may differ in case and quoting.
func (n *Normalizer) repeatsHeading(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	if n.headingLines[string(bytes.TrimPrefix(ch.Raw(rec), []byte("\ufeff")))] {
		return true
	}
	same := func(f csvscan.Field, name string) bool { return foldName(string(ch.Bytes(f))) == foldName(name) }
	return n.lacksValues(ch, rec) && slices.EqualFunc(ch.Row(rec), n.header.cells, same)
}

// lacksValues reports whether the table has numbers or dates, but no cell of the record begins with a digit.
func (n *Normalizer) lacksValues(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	return !startsWithDigit(ch, ch.Row(rec)) && n.profile.typed() > 0
}

// startsWithDigit reports whether any of the fields does.
func startsWithDigit(ch *csvscan.Chunk, fields []csvscan.Field) bool {
	return slices.ContainsFunc(fields, func(f csvscan.Field) bool {
		return f.End() > f.Start && isDigit(rune(ch.Data[f.Start]))
	})
}

// isOtherHeader recognizes a record that consists mostly of the header's names.
func (n *Normalizer) isOtherHeader(ch *csvscan.Chunk, rec *csvscan.Record) bool {
	if !n.lacksValues(ch, rec) {
		return false
	}
	x := copyRecord(ch, rec, n.dialect.CSV().Escape)
	known := 0
	for j, cell := range x.cells {
		if x.kinds[j].isText() && n.headerNames[foldName(cell)] {
			known++
		}
	}
	_, conflicts := n.profile.compare(x)
	return known >= 2 && 2*known > len(x.cells) && 2*conflicts > n.profile.typed() && x.distinct()
}

// Repair gives the data records of a chunk the table's width where it may, and notes those that do not look like data.
// regular is the result of Regular, or false.
func (n *Normalizer) Repair(ch *csvscan.Chunk, regular bool) {
	if n.layout == nil {
		return
	}
	if isSet(n.dialect.Trim) {
		ch.TrimSpaces()
	}

	n.checkLastRecord(ch)
	if !regular {
		n.repairWidths(ch)
	}
	if isSet(n.dialect.Backslashes) {
		resolveBackslashes(ch, len(n.names))
	}
	if n.guarded {
		n.removeGuards(ch)
	}
}

func (n *Normalizer) repairWidths(ch *csvscan.Chunk) {
	undecided := n.policy == raggedUndecided
	for i := range ch.Records {
		rec := &ch.Records[i]
		if int(rec.Fields) != len(n.names) && !n.hasWidth(ch, rec) {
			if undecided && n.provesRagged(ch) {
				n.policy = raggedIfAligned
			}
			undecided = false
			if n.resize(ch, rec); int(rec.Fields) != len(n.names) {
				continue
			}
		}

		first := ch.Fields[rec.First]
		if alone := rec.End-first.End() <= rec.Fields; alone || n.totalStart.mayContain(ch.Bytes(first)) {
			n.checkSummary(ch, rec)
		}
	}
}
