package convert

import (
	"bytes"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// SignOf reads a cell of a comparator column that the file fills itself.
func SignOf(cell []byte) (sign string, ok bool) {
	if cell = trim(cell); len(cell) == 0 || IsNullWord(cell) {
		return "", true
	}
	for _, c := range [...][2]string{{"=", "="}, {"eq", "="}, {"lt", "<"}, {"le", "<="}, {"gt", ">"}, {"ge", ">="}} {
		if bytes.EqualFold(cell, []byte(c[0])) {
			return c[1], true
		}
	}
	for _, c := range &comparators {
		if bytes.EqualFold(cell, []byte(c.written)) {
			return c.canonical, true
		}
	}
	return "", false
}

// signs converts such a column. With any other text, a result would be neither a measurement nor a limit.
func (c *Converter) signs(data []byte, cells []csvscan.Field, j int) (_ *batch.Vector, bad bool) {
	v := &batch.Vector{
		Type: schema.TypeVarchar, Len: len(cells), Off: make([]uint32, len(cells)+1), Valid: make([]byte, len(cells)),
	}
	for i, f := range cells {
		sign, ok := SignOf(data[f.Start:f.End()])
		if !ok && !c.plan.Rules.isNull(data[f.Start:f.End()]) {
			c.fault(i, j, NotSign)
			bad = true
		}
		v.Data = append(v.Data, sign...)
		v.Off[i+1], v.Valid[i] = uint32(len(v.Data)), byte(min(len(sign), 1))
	}
	return v, bad
}
