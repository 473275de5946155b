package reject

import (
	"bytes"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Corrections collects the records of a file that amends a delivery, so that Tie can find the rejected line of each.
type Corrections struct {
	file    *dialect.File
	hashers []*cellHasher // per field; nil if it is not loaded
	records []correction
	limit   int64 // rejected lines; a file with more records is refused anyway
}

type correction struct {
	fingerprint
	line  int64 // in its own file
	lines int64 // physical
	label int64 // the line that its error column names, or 0
}

// maxTieBytes bounds the memory for the fingerprints of rejects and corrections.
const maxTieBytes = 128 << 20

// NewCorrections returns nil if the delivery has too many rejected lines to compare them in memory.
func NewCorrections(file *dialect.File, table *schema.Table, plan *convert.Plan, rejectedLines int64) *Corrections {
	fields, file := file.FieldsAsSent(plan.Fields), file.AsSent()
	const bytesPerLine, bytesPerCell = 256, 24
	if rejectedLines*int64(bytesPerLine+bytesPerCell*file.Width) > maxTieBytes {
		return nil
	}

	c := &Corrections{file: file, hashers: make([]*cellHasher, file.Width), limit: rejectedLines}
	for i, field := range fields {
		// A rejected line still has the cells of a merged field apart, and its limits as they were sent.
		isRewritten := field < 0 || file.IsMerged(field) || file.IsLimit(field) || file.HoldsLimits(field)
		if !isRewritten && c.hashers[field] == nil {
			c.hashers[field] = newCellHasher(table.Columns[i], i, plan)
		}
	}
	return c
}

// Observe adds the records of a chunk.
func (c *Corrections) Observe(ch *csvscan.Chunk) {
	d := &c.file.Dialect
	for i := range min(int64(len(ch.Records)), c.limit-int64(len(c.records))) {
		rec := &ch.Records[i]
		next := correction{line: rec.Line + c.file.BaseLine, lines: 1}
		var raw []byte
		if c.file.Parquet == nil {
			raw = ch.Raw(rec)
			next.label, next.lines = labelOf(raw, d), csvscan.Lines(raw)
		}

		cells := cellsOf(ch, rec, d)
		if len(cells) == c.file.Width || c.file.TrailingDelimiter && len(cells) == c.file.Width+1 {
			next.cells = make([]cellHash, c.file.Width)
			for field, cell := range cells {
				c.setCell(&next.fingerprint, field, cell)
			}
			raw = bytes.Join(cells[:c.file.SentWidth()], []byte(" "))
		}
		next.words = hashWords(raw)
		c.records = append(c.records, next)
	}
}

func (c *Corrections) setCell(f *fingerprint, field int, cell []byte) {
	if field >= 0 && field < len(c.hashers) && c.hashers[field] != nil {
		f.cells[field] = c.hashers[field].hash(cell)
	}
}

func cellsOf(ch *csvscan.Chunk, rec *csvscan.Record, d *dialect.Dialect) (cells [][]byte) {
	if rec.Fault != csvscan.NoFault {
		return nil
	}
	for _, f := range ch.Row(rec) {
		cell := ch.Bytes(f)
		if f.Escaped() {
			cell = csvscan.Unescape(nil, cell, d.CSV().Escape)
		}
		cells = append(cells, cell)
	}
	return cells
}

// checkErrorColumn refuses a file whose error column would be stored as data. That happens if the table has a column of
// that name, or if a mapping counts the fields of a file without a header.
func (c *Corrections) checkErrorColumn() error {
	unlabeled := func(r correction) bool { return r.label == 0 }
	if c.file.Dialect.Format != "" || c.hashers[0] == nil || len(c.records) == 0 ||
		slices.ContainsFunc(c.records, unlabeled) {
		return nil
	}
	return errs.New(errs.Meaning, "amends-error-column",
		"the explanations in the first column would be loaded into column %q; nothing was loaded", c.hashers[0].column).
		WithHint("remove the first column from the file")
}

// rejectParser gives rejects fingerprints whose cells line up with the fields of the corrections.
type rejectParser struct {
	*Corrections
	*Editor
	fields []int          // per field of a CSV origin: that of the corrections, or -1
	byName map[string]int // the fields of the corrections
}

func (c *Corrections) newRejectParser(origin *Origin) *rejectParser {
	p := &rejectParser{Corrections: c, Editor: NewEditor(origin, nil), byName: map[string]int{}}
	for field, name := range c.file.Names {
		p.byName[strings.ToLower(name)] = field
	}
	if origin.Dialect.Format != "" {
		return p
	}

	p.fields = p.fieldsOf(p.header)
	if slices.ContainsFunc(p.fields, func(field int) bool { return field >= 0 }) {
		return p
	}

	p.fields = nil // one of the files has no header, so the fields count by position
	for field, name := range c.file.Names {
		isErrorColumn := c.hashers[field] == nil && (!c.file.Named() || strings.EqualFold(name, dialect.ErrorColumn))
		if !isErrorColumn {
			p.fields = append(p.fields, field)
		}
	}
	return p
}

func (p *rejectParser) fieldsOf(header []string) (fields []int) {
	for _, name := range p.file.NamesOf(header) {
		field, ok := p.byName[strings.ToLower(name)]
		if !ok {
			field = -1
		}
		fields = append(fields, field)
	}
	return fields
}

// members returns the values of a JSON object, and their fields.
func (p *rejectParser) members(text string) (values []string, fields []int) {
	row := Row{Text: text}
	splitMembers(&row)
	var keys []string
	for _, c := range row.Cells {
		keys, values = append(keys, c.Name), append(values, c.Value)
	}
	return values, p.fieldsOf(keys)
}

// appendLines appends a reject. If a broken quote joined several lines, each of them can be corrected.
func (p *rejectParser) appendLines(lines []rejectedLine, r *Record) []rejectedLine {
	text := p.origin.text(r)
	if n := r.JoinedLines(); n > 1 {
		text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
		for i := range n {
			var part string
			part, text, _ = strings.Cut(text, "\n")
			next := rejectedLine{line: r.Line + i, following: n - 1 - i}
			next.words = hashWords([]byte(part))
			lines = append(lines, next)
		}
		return lines
	}
	return append(lines, rejectedLine{line: r.Line, fingerprint: p.fingerprint(text, r.Column)})
}

func (p *rejectParser) fingerprint(text, atFault string) fingerprint {
	f := fingerprint{words: hashWords([]byte(text))}
	if atFault == "" {
		return f
	}

	var cells []string
	fields := p.fields
	if p.scanner != nil {
		cells = p.split(text)
	} else {
		cells, fields = p.members(text)
	}
	if cells == nil {
		return f
	}

	f.cells = make([]cellHash, len(p.hashers))
	for i := range min(len(cells), len(fields)) {
		p.setCell(&f, fields[i], []byte(cells[i]))
	}
	for field, h := range p.hashers {
		if h != nil && strings.EqualFold(h.column, atFault) {
			f.cells[field] = 0
		}
	}
	return f
}
