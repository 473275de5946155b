package encode

import (
	"io"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/jedib0t/go-pretty/v6/text"
)

// Column widths are computed from a sample, limited in rows and in padded bytes. Wider cells after the sample overflow
// their column. So do cells above maxColumnWidth, or every row would be padded to match.
const (
	maxSampleRows  = 1000
	maxSampleBytes = 4 << 20
	maxColumnWidth = 1000
)

// tableWriter writes human-readable text with aligned columns, right-justified numbers and escaped control characters.
type tableWriter struct {
	sink
	columns   []tableColumn
	fields    []batch.Field // of the columns
	widths    []int
	sample    [][]string
	bytes     int // size of sample
	footnotes bool
	spelling  spelling
	streaming bool // widths are fixed and the header is written
}

func newTable(w io.Writer, fields []batch.Field, opts Options) *tableWriter {
	t := &tableWriter{sink: sink{w: w}, columns: tableColumns(fields), footnotes: opts.Footnotes}
	t.spelling.zone = opts.Zone
	for _, c := range t.columns {
		f := fields[c.value]
		t.fields, t.widths = append(t.fields, f), append(t.widths, text.StringWidth(printable(f.Name)))
	}
	return t
}

func (t *tableWriter) Batch(b *batch.Batch) error {
	return t.rows(b, func(row int) {
		cells := make([]string, len(t.columns))
		for i, c := range t.columns {
			cells[i] = t.signedText(c, b, row)
		}
		if t.streaming {
			t.line(cells)
			return
		}
		if t.addToSample(cells); len(t.sample) == maxSampleRows || t.bytes+len(t.sample)*t.width() >= maxSampleBytes {
			t.flushSample()
		}
	})
}

func (t *tableWriter) addToSample(cells []string) {
	t.sample = append(t.sample, cells)
	for i, c := range cells {
		t.widths[i] = max(t.widths[i], min(text.StringWidth(c), maxColumnWidth))
		t.bytes += len(c)
	}
}

// width returns the total width of a row.
func (t *tableWriter) width() (sum int) {
	for _, w := range t.widths {
		sum += w
	}
	return sum
}

func (t *tableWriter) cellText(v *batch.Vector, row int) string {
	if v.IsNull(row) {
		return "NULL"
	}
	return printable(string(t.spelling.append(nil, v, row)))
}

// printable escapes control characters, which would break the line or be interpreted by a terminal.
func printable(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r == 0x7f || r >= 0x80 && r < 0xa0 }) {
		return s
	}
	q := strconv.Quote(s)
	return strings.ReplaceAll(q[1:len(q)-1], `\"`, `"`)
}

// flushSample writes the header and the sampled rows.
func (t *tableWriter) flushSample() {
	t.streaming = true
	if len(t.fields) == 0 {
		return
	}

	names := make([]string, len(t.fields))
	for i, f := range t.fields {
		names[i] = printable(f.Name)
	}

	t.line(names)
	for i, w := range t.widths {
		if i > 0 {
			t.buf = append(t.buf, '+')
		}
		t.buf = append(t.buf, strings.Repeat("-", w+2)...)
	}

	t.buf = append(t.buf, '\n')
	for _, cells := range t.sample {
		t.line(cells)
	}
	t.sample = nil
}

func (t *tableWriter) line(cells []string) {
	for i, c := range cells {
		if i > 0 {
			t.buf = append(t.buf, " |"...)
		}

		pad := strings.Repeat(" ", max(0, t.widths[i]-text.StringWidth(c)))
		t.buf = append(t.buf, ' ')
		switch {
		case t.fields[i].Type.IsNumeric():
			t.buf = append(append(t.buf, pad...), c...)
		case i == len(cells)-1:
			t.buf = append(t.buf, c...)
		default:
			t.buf = append(append(t.buf, c...), pad...)
		}
	}
	t.buf = append(t.buf, '\n')
}

func (t *tableWriter) Finish(f Footer) error {
	if !t.streaming {
		t.flushSample()
	}
	if len(t.fields) > 0 {
		t.buf = strconv.AppendInt(append(t.buf, '('), f.Rows, 10)
		t.buf = append(t.buf, " row"...)
		if f.Rows != 1 {
			t.buf = append(t.buf, 's')
		}
		t.buf = append(t.buf, ')', '\n')
	}
	if t.footnotes {
		for _, w := range f.warnings() {
			t.buf = append(t.buf, "warning: "+printable(w.Message)+"\n"...)
		}
	}
	return t.flush()
}
