package dialect

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// readHeader decides whether the table's first record is a header, and derives the field names.
func (g *detector) readHeader(r *reading) error {
	if err := g.scanFirstRecords(); err != nil {
		return err
	}
	if err := g.decideHeader(r); err != nil {
		return err
	}

	first, body := r.first(), r.body()
	if g.hasLostLineEnds(first) {
		return errNoLineEnds()
	}
	g.names = make([]string, len(first.cells))
	if *g.dialect.Header {
		g.header, g.headings = first, append(g.headings, first)
		g.dataLine = max(g.dataLine, first.nextLine())
		copy(g.names, first.cells)
		body = g.skipSubheader(r)
	} else {
		body = slices.Insert(body, 0, first)
	}

	body = filter(body, func(x record) bool {
		return x.filled > 0 && !slices.ContainsFunc(g.headings, x.sameNames)
	})
	for len(body) > 1 && r.profile.trailerRole(body[len(body)-1]) != NotTrailer {
		body = body[:len(body)-1]
	}
	g.alignNames(r, body)
	if g.joinedRows > 0 {
		first = g.lowestRow
	}
	g.detectTrim(first, body)
	g.profile = newProfile(filter(body, func(x record) bool {
		return len(x.cells) == len(g.names) || len(x.cells) == r.width
	}), len(g.names))
	g.totalIsCategory = slices.ContainsFunc(body, func(x record) bool {
		return x.filled == len(g.names) && g.profile.summaryRole(x) == Trailer
	})
	g.detectRagged()
	g.weighLastRecord()
	return nil
}

// scanFirstRecords fills g.chunk with the table's first records, and checks the very first.
func (g *detector) scanFirstRecords() error {
	for _, first := range g.scan(&g.dialect) {
		return g.checkFirstRecord(first)
	}

	if g.whole {
		return errs.New(errs.Invalid, "empty-file", "the file holds only blank lines")
	}
	return errs.New(errs.Limit, "line-too-long", "the first line is longer than %d bytes (max-line)",
		min(g.limits.LineBytes, headBytes)).
		WithHint("the header must end within the first %d bytes; %s", headBytes, keepLineEnds)
}

const keepLineEnds = "curl -d removes a file's line ends, so send it with curl -T or --data-binary"

func errNoLineEnds() error {
	return errs.New(errs.Invalid, "no-line-ends",
		"the upload is a single line, and seems to have lost its line ends; nothing was loaded").
		WithHint("%s; if it is one record, end it with a line end", keepLineEnds)
}

func (g *detector) lacksLineEnds() bool { return g.baseLine == 0 && !bytes.ContainsAny(g.head, "\r\n") }

// hasLostLineEnds recognizes a file that has become one line. It begins with headings, and goes on with values.
func (g *detector) hasLostLineEnds(x record) bool {
	const manyCells = 100
	values := slices.IndexFunc(x.kinds, cellKind.isValue)
	isDeclared := g.opts.Header != "" || g.table != nil && len(x.cells) == len(g.table.Columns)
	if !g.lacksLineEnds() || values < 0 || isDeclared || g.cfg.knows(x.cells[values]) {
		return false
	}
	headings := newRecord(x.cells[:values])
	return len(x.cells) >= manyCells || headings.familiarNames() >= 2 ||
		slices.ContainsFunc(headings.cells, g.cfg.knows)
}

func (g *detector) checkFirstRecord(first *csvscan.Record) error {
	switch line := first.Line + g.baseLine; {
	case g.lacksLineEnds() && (first.Fault == csvscan.FaultStrayQuote || int64(first.Fields) > int64(g.limits.Columns)):
		return errNoLineEnds()
	case first.Fault != csvscan.NoFault:
		return errs.New(errs.Meaning, "bad-header", "line %d: the first record cannot be read: %s", line, first.Fault).
			WithHint("fix the line, skip it with skip=%d, or declare quote=none if its quotes are data", line)
	case int64(first.Fields) > int64(g.limits.Columns):
		return errs.New(errs.Limit, "too-many-columns", "line %d has %d columns, at most %d are allowed (max-columns)",
			line, first.Fields, g.limits.Columns).
			WithHint("split the file by columns; the node's setting --max-columns can be at most %d", schema.MaxColumns)
	}
	return nil
}

const doubtfulHeader = "this line was read as the header, although some of its cells look like data"

// HeaderIsGuessed reports whether the first record was taken for the header by its looks alone.
func (f *File) HeaderIsGuessed() bool {
	return f.HasHeader &&
		slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.What == "header" && e.Confidence < certain })
}

// HeaderIsDoubtful reports whether a guessed header resembles the records below it.
func (f *File) HeaderIsDoubtful() bool {
	return slices.ContainsFunc(f.Evidence, func(e Evidence) bool { return e.Why == doubtfulHeader })
}

func (g *detector) decideHeader(r *reading) error {
	first := r.first()
	if g.joinedRows > 0 {
		return nil
	}
	if declared := g.dialect.Header; declared != nil {
		g.explain("header", flagValue(declared), certain, first.line, "declared")
		return nil
	}
	rules, err := (&File{Dialect: g.dialect, Limits: g.limits, DecimalDeclared: g.opts.Decimal != ""}).Rules()
	if err != nil {
		return err
	}

	header := true
	g.dialect.Header = &header
	matches, conflicts := r.profile.compare(first)
	switch {
	case g.namesColumns(first):
		g.explain("header", "1", certain, first.line, "the line names columns of the table")
	case r.namesPeriods(first):
		g.decide("header", "1", first.line, "header=0", "the years or dates in this line were read as column names")
	case r.namesByNumber(first):
		g.decide("header", "1", first.line, "header=0", "the numbers in this line were read as column names")
	case matches > 0 && (conflicts == 0 || r.resemblesData(first)),
		!r.provesHeader(first) && looksLikeData(&g.chunk, rules):
		header = false
		g.decide("header", "0", first.line, "header=1",
			"no header was found: this line has the same types as those below it, and was read as data")
	case matches > 0 || conflicts < 2 && r.resemblesData(first):
		g.decide("header", "1", first.line, "header=0", doubtfulHeader)
	case first.filled == len(first.cells) && first.distinct() && !first.hasValues():
		g.explain("header", "1", 0.8, first.line,
			"the cells are all different, and the lines behind are typed otherwise or text as well")
	default:
		g.explain("header", "1", 0.6, first.line,
			"the cells differ in type from those below, though some are empty, repeated or numbers")
	}
	return nil
}

// namesColumns reports whether at least half of the cells are names of the destination's columns.
func (g *detector) namesColumns(x record) bool {
	if g.table == nil {
		return false
	}
	hits := count(g.mapped(x.cells), func(name string) bool {
		low, _, _ := g.table.RangeColumns(name)
		return g.table.Column(cleanName(name)) >= 0 || g.table.Column(low) >= 0
	})
	return hits > 0 && 2*hits >= len(x.cells)
}

// mapped returns the column names that the load's mapping gives to fields.
func (g *detector) mapped(names []string) []string {
	return (&File{mapping: g.cfg.Rename}).rename(names)
}

var yearOrMonth = regexp.MustCompile(`^ *(19|20)\d\d(0[1-9]|1[0-2])? *$`)

// namesPeriods recognizes the header of a table with a column per period, such as ward,2023,2024,2025: its only values
// are dates or ordered years, above numbers that are not.
func (r *reading) namesPeriods(x record) bool {
	var years []string
	var columns []int
	for j, kind := range x.kinds {
		switch {
		case !kind.isValue():
			continue
		case j < len(r.profile) && r.profile[j].kind == kindDate:
			return false
		case yearOrMonth.MatchString(x.cells[j]):
			years = append(years, strings.TrimSpace(x.cells[j]))
		case kind != kindDate || j >= len(r.profile) || r.profile[j].kind.isText():
			return false
		}
		columns = append(columns, j)
	}

	descending := func(a, b string) int { return strings.Compare(b, a) }
	if len(columns) < 2 || !x.distinct() || !slices.IsSorted(years) && !slices.IsSortedFunc(years, descending) {
		return false
	}
	below := filter(r.sample, func(y record) bool { return y.line > x.line && y.raw != x.raw && y.hasValues() })
	alike := count(below, func(y record) bool {
		return !slices.ContainsFunc(columns, func(j int) bool {
			return j < len(y.cells) && y.kinds[j] != kindBlank && !yearOrMonth.MatchString(y.cells[j])
		})
	})
	return 2*alike < len(below)
}

var groupName = regexp.MustCompile(`(?i)^(name|analyte|ward|station|department|site|hospital|clinic|region|country)$`)

// namesByNumber recognizes a header such as patient,0,30,60 or ward,2024 by its first name.
func (r *reading) namesByNumber(x record) bool {
	if !x.hasValues() || !x.distinct() || r.resemblesData(x) {
		return false
	}
	name := strings.TrimSpace(x.cells[0])
	return subjectName.MatchString(name) || groupName.MatchString(name)
}

// looksLikeData reports whether the first record is typed like the rest: there is at least one non-text column, and in
// each of them the first cell is typed or empty. A lone record is data if any of its cells is typed.
func looksLikeData(ch *csvscan.Chunk, rules convert.Rules) bool {
	width := int(ch.Records[0].Fields)
	first := inferOver(ch, rules, width, 0, 1)
	rest := inferOver(ch, rules, width, 1, len(ch.Records))
	typed := false
	for j := range first {
		f, r := &first[j], &rest[j]
		if r.Values == 0 && len(ch.Records) > 1 || f.Values == 0 {
			continue
		}
		if len(ch.Records) > 1 && r.Type == schema.TypeVarchar {
			continue
		}
		if f.Type == schema.TypeVarchar {
			if len(ch.Records) > 1 && !ambiguous(f.Hint) {
				return false
			}
			continue
		}
		typed = true
	}
	return typed
}

// ambiguous reports whether a hint describes a date or number with two possible readings.
func ambiguous(h convert.Hint) bool {
	return h == convert.LooksDate || h == convert.LooksEither || h == convert.LooksGrouped || h == convert.LooksMark
}

func inferOver(ch *csvscan.Chunk, rules convert.Rules, width, lo, hi int) []convert.Decision {
	inf := convert.NewInference(rules, width)
	part := *ch
	part.Records = ch.Records[lo:hi]
	inf.Observe(&part)
	return inf.Columns()
}
