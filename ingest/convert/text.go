package convert

import (
	"bytes"
	"encoding/json"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
)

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

// texts converts a VARCHAR or JSON column that is not coded.
func (c *Converter) texts(data []byte, cells []csvscan.Field, j int) *batch.Vector {
	total, sizes := csvscan.Padding, uint32(0)
	for _, f := range cells {
		total += int(f.End() - f.Start)
		sizes |= f.End() - f.Start
	}

	r, v := &c.readers[j], &batch.Vector{Type: c.plan.Types[j], Len: len(cells)}
	off := reuse(c, len(cells)+1, func(o *batch.Vector) []uint32 { return o.Off })
	out := reuse(c, total, func(o *batch.Vector) []byte { return o.Data })
	valid := reuse(c, len(cells), func(o *batch.Vector) []byte { return o.Valid })
	off[0] = 0
	special := r.specialLengths()
	for i := 0; ; i++ {
		if i += copyTexts(out, off[i:], valid[i:], data, cells[i:], special, sizes); i == len(cells) {
			break
		}
		text, null := r.text(data[cells[i].Start:cells[i].End()], cells[i])
		if off[i+1], valid[i] = off[i], 0; !null {
			off[i+1], valid[i] = off[i]+uint32(copy(out[off[i]:], text)), 1
		}
	}

	v.Off, v.Data = off, out[:off[len(cells)]]
	if bytes.IndexByte(valid, 0) >= 0 {
		v.Valid = valid
	}
	return v
}

// specialLengths returns a bit for each length, modulo 64, at which the rules may change the meaning of a text.
func (r *cellReader) specialLengths() (set uint64) {
	if r.form.Unwrap {
		return ^set
	}
	if r.rules.QuotedEmptyNull {
		set = 1
	}
	for _, word := range r.rules.Null {
		set |= 1 << (len(word) % 64)
	}
	return set
}

// copyTexts copies leading cells that are short and literal to out[off[0]:], and returns their number. Lengths are
// unpredictable, so it moves the same number of bytes for each. sizes is the bitwise OR of the lengths.
func copyTexts(out []byte, off []uint32, valid, data []byte, cells []csvscan.Field, special uint64, sizes uint32) int {
	type block = [csvscan.Padding]byte
	type part = [csvscan.Padding / 4]byte
	at := int(off[0])
	off, valid = off[1:][:len(cells)], valid[:len(cells)]
	for i, f := range cells {
		start, size := int(f.Start), f.End()-f.Start
		if size > csvscan.Padding || f.Escaped() || special>>(size%64)&1 != 0 {
			return i
		}

		from, to := (*block)(data[start:start+csvscan.Padding]), (*block)(out[at:at+csvscan.Padding])
		*(*part)(to[:]) = part(from[:])
		if sizes > uint32(len(part{})) {
			*(*part)(to[16:]) = part(from[16:])
			*(*part)(to[32:]) = part(from[32:])
			*(*part)(to[48:]) = part(from[48:])
		}
		at += int(size)
		off[i], valid[i] = uint32(at), byte(-uint64(f.Key())>>63) // NULL if empty and unquoted
	}
	return len(cells)
}

func (c *Converter) checkJSON(data []byte, cells []csvscan.Field, j int) (bad bool) {
	for i, f := range cells {
		b, null := c.readers[j].text(data[f.Start:f.End()], f)
		if !null && !json.Valid(b) {
			c.fault(i, j, NotJSON)
			bad = true
		}
	}
	return bad
}
