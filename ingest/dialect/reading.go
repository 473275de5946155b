package dialect

import (
	"bytes"
	"errors"
	"io"
	"iter"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
)

// ErrEndOfHead ends the scan of a head that is not the whole file.
var ErrEndOfHead = errors.New("end of the file's head")

// headReader reads head. If the file continues, it ends with ErrEndOfHead, so that a truncated record is not mistaken
// for a complete one.
func headReader(head []byte, whole bool) io.Reader {
	if whole {
		return bytes.NewReader(head)
	}
	return io.MultiReader(bytes.NewReader(head), errReader{})
}

type errReader struct{}

func (errReader) Read([]byte) (int, error) { return 0, ErrEndOfHead }

// The sample of a reading ends after so many records of the usual width, or so many cells.
const (
	sampleRecords = 128
	sampleCells   = 40_000
)

// reading is the head of a file as one candidate dialect splits it.
type reading struct {
	dialect Dialect

	records   int
	widths    map[int]int  // records by number of fields
	headed    map[int]bool // the first record of that width could be a header
	width     int          // the usual number of fields
	faults    csvscan.Occurrences
	quoted    csvscan.Occurrences // fields in quotes, in records of one line
	multiline csvscan.Occurrences // records, including faulty ones

	hasFullyQuoted bool // some record has several fields, all of them in quotes

	sample  []record // the first records
	profile profile
	start   int // index in sample of the table's first record
}

// read splits the head under a dialect and locates the table in it.
func (g *detector) read(d Dialect) *reading {
	r := &reading{dialect: d, widths: map[int]int{}, headed: map[int]bool{}, width: 1}
	for ch, rec := range g.scan(&d) {
		r.observe(ch, rec, rec.Line+g.baseLine)
	}
	r.pickWidth()
	g.fillSample(r)

	r.profile = newProfile(r.dataRecords(), r.width)
	if g.opts.Skip == "" {
		r.start = g.findStart(r)
	}
	return r
}

// scan iterates over the records of the head.
func (g *detector) scan(d *Dialect) iter.Seq2[*csvscan.Chunk, *csvscan.Record] {
	return eachRecord(&g.chunk, g.restartScanner(d.CSV()).Next)
}

func (g *detector) restartScanner(d csvscan.Dialect) *csvscan.Scanner {
	g.scanner.Restart(headReader(g.head, g.whole), d, g.limits.LineBytes)
	return &g.scanner
}

func (r *reading) observe(ch *csvscan.Chunk, rec *csvscan.Record, line int64) {
	quoted := 0
	for _, f := range ch.Row(rec) {
		if f.Quoted() {
			quoted++
		}
	}
	if quoted > 1 && quoted == int(rec.Fields) {
		r.hasFullyQuoted = true
	}
	if (quoted > 0 || rec.Fault != csvscan.NoFault) && csvscan.Lines(ch.Raw(rec)) > 1 {
		r.multiline.Add(line)
		quoted--
	}
	for range quoted {
		r.quoted.Add(line)
	}

	switch {
	case rec.Fault != csvscan.NoFault:
		r.records++
		r.faults.Add(line)
	case !isBlank(ch, rec, false):
		r.records++
		width := int(rec.Fields)
		if r.widths[width]++; r.widths[width] == 1 {
			r.headed[width] = !startsWithDigit(ch, ch.Row(rec))
		}
	}
}

// pickWidth chooses the most frequent width. Wide records below a header count more, so that a small table outweighs
// the notes above it.
func (r *reading) pickWidth() {
	best := 0
	for width, n := range r.widths {
		weight := n * min(width-1, 2)
		if n == 1 {
			weight = min(weight, 1)
		} else if r.headed[width] || r.headed[width-1] && n > r.widths[width-1] {
			weight = n * min(width-1, 8)
		}
		if weight > best || weight == best && width > r.width {
			r.width, best = width, weight
		}
	}
}

func (g *detector) fillSample(r *reading) {
	usual, total, end := 0, 0, int64(0)
	var lineAfter int64 // the previous record
	r.sample = make([]record, 0, min(r.records, sampleRecords+maxHeaderRows))
	escape := r.dialect.CSV().Escape
	for ch, rec := range g.scan(&r.dialect) {
		next := copyRecord(ch, rec, escape)
		next.line += g.baseLine
		next.row = next.line
		if n := len(r.sample); n > 0 {
			next.row = r.sample[n-1].row + 1 + next.line - lineAfter
		}
		lineAfter = next.line + csvscan.Lines(ch.Raw(rec))
		next.afterGap = len(r.sample) > 0 && (rec.Offset > end || r.sample[len(r.sample)-1].blank())
		r.sample, end = append(r.sample, next), rec.Offset+rec.Span

		if total += len(next.cells); len(next.cells) == r.width && 2*next.filled > r.width {
			usual++
		}
		if usual == sampleRecords || total > sampleCells || len(r.sample) > MaxPreamble+sampleRecords {
			return
		}
	}
}

// dataRecords guesses which records are data before the header is known: the later of those with numbers or dates,
// unless these are exceptions in a table of text.
func (r *reading) dataRecords() []record {
	top := r.sample[:min(len(r.sample), 2*maxHeaderRows)]
	sample := filter(r.sample, func(x record) bool {
		repeats := func(y record) bool { return y.line < x.line && y.raw == x.raw }
		return !x.blank() && !x.isProperty() && !x.isComment() && (x.hasValues() || !slices.ContainsFunc(top, repeats))
	})
	for len(sample) > 1 && sample[len(sample)-1].isSummary() {
		sample = sample[:len(sample)-1]
	}
	full := filter(sample, func(x record) bool { return len(x.cells) == r.width })
	data := filter(full, record.hasValues)
	if len(data) == 0 {
		data = filter(sample, func(x record) bool { return len(x.cells) > 1 && x.hasValues() })
	}

	rare := len(data) == 0 || len(full) > 2*len(data)+maxHeaderRows
	if rare || len(full) > 1 && data[len(data)-1].line <= full[0].line {
		data = full
	}
	return data[min(len(data)/2, maxHeaderRows):]
}

// first returns the table's first record.
func (r *reading) first() record {
	if len(r.sample) == 0 {
		return record{}
	}
	return r.sample[r.start]
}

// body returns the sampled records after the first, except for blank ones.
func (r *reading) body() []record {
	return filter(r.sample[min(r.start+1, len(r.sample)):], func(x record) bool { return !x.blank() })
}

// misfits counts the records that do not have the usual width.
func (r *reading) misfits() int { return r.records - r.widths[r.width] }

// fit is the share of the table's records that the delimiter explains. Those with fewer cells than the first, or one
// more, count partly.
func (r *reading) fit() float64 {
	first := len(r.first().cells)
	if r.width < 2 || first == 1 {
		return 0
	}

	credit := func(width int) float64 {
		switch {
		case width == r.width || width == first:
			return 1
		case width > 1 && width <= first+1:
			return 0.8
		}
		return 0
	}
	sum, records := 0.0, r.records
	for width, n := range r.widths {
		sum += float64(n) * 10 * credit(width) // whole numbers, so that the order of the map cannot matter
	}
	for _, x := range r.sample[:r.start] {
		if !x.blank() {
			sum, records = sum-10*credit(len(x.cells)), records-1
		}
	}
	return sum / 10 / float64(max(1, records))
}
