package parquetscan

import (
	"bytes"
	"math"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// dictionaryTexts has the entries of one column's dictionary that have been printed in the current row group.
type dictionaryTexts struct {
	text  []byte
	spans [][2]int32 // in text, by code; zero until the entry is printed
}

func (d *dictionaryTexts) reset() { d.text, d.spans = d.text[:0], d.spans[:0] }

// cell appends a value as text.
func (s *Scanner) cell(c *csvscan.Chunk, v *batch.Vector, k int) {
	from := len(c.Data)
	if v.IsNull(s.at) {
		c.Fields = append(c.Fields, csvscan.NewField(from, from, false))
		return
	}

	switch {
	case s.columns[k].Type.Class() == schema.ClassBytes:
		c.Data = append(c.Data, v.Bytes(s.at)...)
	case v.Enc == batch.Dict && int(v.Codes[s.at])*len(s.columns) < maxFields: // which bounds the texts of all columns
		c.Data = append(c.Data, s.entry(v, k)...)
	default:
		c.Data = s.print(c.Data, v, k)
	}
	c.Fields = append(c.Fields, csvscan.NewField(from, len(c.Data), true)) // quoted, so that it is never NULL
}

// entry returns the text of the current row's dictionary entry, which it prints only once.
func (s *Scanner) entry(v *batch.Vector, k int) []byte {
	d, code := &s.texts[k], int(v.Codes[s.at])
	if code >= len(d.spans) {
		d.spans = append(d.spans, make([][2]int32, code+1-len(d.spans))...)
	}
	span := &d.spans[code]
	if span[1] == 0 {
		span[0] = int32(len(d.text))
		d.text = s.print(d.text, v, k)
		span[1] = int32(len(d.text))
	}
	return d.text[span[0]:span[1]]
}

// print appends the current row's value of a column that is no text.
func (s *Scanner) print(dst []byte, v *batch.Vector, k int) []byte {
	switch kind := s.columns[k].Type.Kind; {
	case kind == schema.Timestamp && s.wallClocks && s.f.Facts()[k].WallClock:
		return bytes.TrimSuffix(v.Value(s.at).AppendText(dst), []byte("Z"))
	case kind != schema.Double:
		return v.Value(s.at).AppendText(dst)
	case math.IsInf(v.Float64(s.at), 1):
		return append(dst, "Inf"...)
	}
	return schema.AppendDouble(dst, v.Float64(s.at))
}
