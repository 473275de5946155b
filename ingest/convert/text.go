package convert

import (
	"encoding/json"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
)

// textColumn converts a VARCHAR or JSON column that is not coded.
func (c *Converter) textColumn(ch *csvscan.Chunk, rows []rowRef, j int, isJSON bool) (*batch.Vector, bool) {
	bad := isJSON && c.checkJSON(ch, rows, j)
	return c.flat(ch, rows, j), bad
}

// text returns the value of a text cell, valid until the next call.
func (r *cellReader) text(b []byte, f csvscan.Field) (_ []byte, null bool) {
	if len(b) == 0 {
		return b, !f.Quoted() || r.rules.QuotedEmptyNull
	}
	if r.rules.isNull(b) && (!f.Quoted() || r.rules.QuotedNull) {
		return b, true
	}
	if f.Escaped() {
		r.buf = csvscan.Unescape(r.buf[:0], b, r.rules.Escape)
		b = r.buf
	}

	if r.form.Unwrap {
		b = unwrap(b)
	}
	return b, false
}

func (c *Converter) flat(ch *csvscan.Chunk, rows []rowRef, j int) *batch.Vector {
	field, total := uint32(c.plan.Fields[j]), 0
	for i := range rows {
		f := ch.Fields[rows[i].first+field]
		total += int(f.End() - f.Start)
	}

	v := &batch.Vector{
		Type: c.plan.Types[j],
		Len:  len(rows),
		Off:  reuse(c, len(rows)+1, func(o *batch.Vector) []uint32 { return o.Off }),
		Data: reuse(c, total, func(o *batch.Vector) []byte { return o.Data })[:0],
	}
	v.Off[0] = 0
	r := &c.readers[j]
	for i := range rows {
		f := ch.Fields[rows[i].first+field]
		b, null := r.text(ch.Bytes(f), f)
		if null {
			c.setNull(v, i)
		} else {
			v.Data = append(v.Data, b...)
		}
		v.Off[i+1] = uint32(len(v.Data))
	}
	return v
}

func (c *Converter) checkJSON(ch *csvscan.Chunk, rows []rowRef, j int) (bad bool) {
	r := &c.readers[j]
	for i := range rows {
		f := ch.Fields[rows[i].first+uint32(c.plan.Fields[j])]
		b, null := r.text(ch.Bytes(f), f)
		if !null && !json.Valid(b) {
			c.fault(i, j, NotJSON)
			bad = true
		}
	}
	return bad
}
