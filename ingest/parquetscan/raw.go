package parquetscan

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/schema"
)

// Raw renders a record as a JSON line that can be corrected and sent back. Invalid UTF-8 is preserved.
func (s *Scanner) Raw(c *csvscan.Chunk, rec *csvscan.Record) []byte {
	out := []byte{'{'}
	row := c.Row(rec) // it may have gained fields since it was scanned
	for k, f := range row[:min(len(row), len(s.columns))] {
		if k > 0 {
			out = append(out, ',')
		}
		out = appendJSON(out, []byte(s.columns[k].Name))
		out = append(out, ':')
		out = s.appendValue(out, c.Bytes(f), f.Quoted(), s.columns[k].Type)
	}
	return append(out, '}')
}

func (s *Scanner) appendValue(out, cell []byte, some bool, t schema.Type) []byte {
	switch {
	case !some:
		return append(out, "null"...)
	case t.Kind == schema.JSON && json.Valid(cell):
		var line bytes.Buffer
		if json.Compact(&line, cell) == nil {
			cell = line.Bytes()
		}
		return append(out, cell...)
	case t.Class() == schema.ClassBytes || t.Kind == schema.Date || t.Kind == schema.Timestamp:
		return appendJSON(out, cell)
	case !json.Valid(cell): // NaN, infinity, or a number that was merged with its sign
		return appendJSON(out, cell)
	}
	return append(out, cell...)
}

// appendJSON appends a JSON string, preserving invalid UTF-8.
func appendJSON(out, text []byte) []byte {
	out = append(out, '"')
	for _, c := range text {
		switch {
		case c == '"' || c == '\\':
			out = append(out, '\\', c)
		case c < ' ':
			out = fmt.Appendf(out, `\u%04x`, c)
		default:
			out = append(out, c)
		}
	}
	return append(out, '"')
}
