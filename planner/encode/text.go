package encode

import (
	"bytes"
	"io"
	"strconv"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/spreadsheet"
)

// csvWriter writes RFC 4180 with a header row and LF line ends: NULL is an empty cell, the empty string is "".
type csvWriter struct {
	sink
	defuse   bool
	spelling spelling
}

func newCSV(w io.Writer, fields []batch.Field, opts Options) *csvWriter {
	c := &csvWriter{sink: newTextSink(w, opts), defuse: opts.Defuse, spelling: spellingOf(opts)}
	for i, f := range fields {
		if i > 0 {
			c.buf = append(c.buf, ',')
		}
		c.buf = appendQuoted(c.buf, []byte(f.Name), c.defuse)
	}
	c.buf = append(c.buf, '\n')
	return c
}

func (c *csvWriter) Batch(b *batch.Batch) error { return c.delimitedRows(b, ',', c.appendCell) }

func (c *csvWriter) appendCell(dst []byte, v *batch.Vector, row int) []byte {
	switch {
	case v.IsNull(row):
		return dst
	case v.Type.Class() == schema.ClassBytes:
		return appendQuoted(dst, v.Bytes(row), c.defuse)
	}
	return c.spelling.append(dst, v, row)
}

func (s *sink) delimitedRows(b *batch.Batch, delimiter byte, printCell printFunc) error {
	s.columns = beginBatch(s.columns, b, printCell)
	return s.rows(b, func(row int) {
		for i := range s.columns {
			if i > 0 {
				s.buf = append(s.buf, delimiter)
			}
			s.buf = s.columns[i].append(s.buf, row)
		}
		s.buf = append(s.buf, '\n')
	})
}

func (c *csvWriter) Finish(Footer) error { return c.flush() }

func newTextSink(w io.Writer, opts Options) sink {
	if opts.Defuse {
		return sink{w: w, buf: []byte(spreadsheet.ByteOrderMark)}
	}
	return sink{w: w}
}

// appendQuoted appends text as a CSV cell. To prevent formula injection, defuse prefixes risky cells with an
// apostrophe, which marks them as text in a spreadsheet. Numbers and times never need it.
func appendQuoted(dst, s []byte, defuse bool) []byte {
	risky := defuse && spreadsheet.NeedsApostrophe(s)
	if len(s) > 0 && !risky && !bytes.ContainsAny(s, ",\"\r\n") {
		return append(dst, s...)
	}

	dst = append(dst, '"')
	if risky {
		dst = append(dst, '\'')
	}

	for {
		i := bytes.IndexByte(s, '"')
		if i < 0 {
			return append(append(dst, s...), '"')
		}
		dst = append(append(dst, s[:i+1]...), '"')
		s = s[i+1:]
	}
}

// appendPlain appends a value that is not text and not NULL.
func appendPlain(dst []byte, v *batch.Vector, row int) []byte {
	p, k := v.Index(row)
	switch v.Type.Class() {
	case schema.ClassFloat64:
		return schema.AppendDouble(dst, p.F[k])
	case schema.ClassInt128:
		return p.W[k].Append(dst, int(v.Type.Scale))
	case schema.ClassBytes:
		return append(dst, p.Data[p.Off[k]:p.Off[k+1]]...)
	}

	switch {
	case v.Type.Kind == schema.Decimal:
		return decimal.AppendInt64(dst, p.I[k], int(v.Type.Scale))
	case v.Type.IsInteger() && v.Type.Kind != schema.Uint64:
		return strconv.AppendInt(dst, p.I[k], 10)
	}
	return schema.IntValue(v.Type, p.I[k]).AppendText(dst)
}

// tsvWriter writes tab-separated values with a header, in the dialect of MySQL and ClickHouse: TAB, LF, CR and
// backslash are escaped with a backslash, and NULL is \N.
type tsvWriter struct {
	sink
	defuse   bool
	spelling spelling
}

func newTSV(w io.Writer, fields []batch.Field, opts Options) *tsvWriter {
	t := &tsvWriter{sink: newTextSink(w, opts), defuse: opts.Defuse, spelling: spellingOf(opts)}
	for i, f := range fields {
		if i > 0 {
			t.buf = append(t.buf, '\t')
		}
		t.buf = t.appendText(t.buf, []byte(f.Name))
	}
	t.buf = append(t.buf, '\n')
	return t
}

func (t *tsvWriter) appendText(dst, s []byte) []byte {
	if t.defuse && spreadsheet.NeedsApostrophe(s) {
		dst = append(dst, '\'')
	}
	return appendBackslashed(dst, s)
}

func appendBackslashed(dst, s []byte) []byte {
	for {
		i := bytes.IndexAny(s, "\t\n\r\\")
		if i < 0 {
			return append(dst, s...)
		}

		dst = append(append(dst, s[:i]...), '\\')
		switch s[i] {
		case '\t':
			dst = append(dst, 't')
		case '\n':
			dst = append(dst, 'n')
		case '\r':
			dst = append(dst, 'r')
		default:
			dst = append(dst, '\\')
		}
		s = s[i+1:]
	}
}

func (t *tsvWriter) Batch(b *batch.Batch) error { return t.delimitedRows(b, '\t', t.appendCell) }

func (t *tsvWriter) appendCell(dst []byte, v *batch.Vector, row int) []byte {
	switch {
	case v.IsNull(row):
		return append(dst, '\\', 'N')
	case v.Type.Class() == schema.ClassBytes:
		return t.appendText(dst, v.Bytes(row))
	}
	return t.spelling.append(dst, v, row)
}

func (t *tsvWriter) Finish(Footer) error { return t.flush() }
