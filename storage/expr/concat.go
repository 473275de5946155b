package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// concatenator computes CONCAT for a rowNode. It measures the results a column at a time, so that copying needs no
// check of room or limits.
type concatenator struct {
	parts   []concatPart // by argument
	lengths []uint64     // of the results, by position in the rows
}

// concatPart holds where the texts of one argument are.
type concatPart struct {
	data   []byte
	spans  [][2]uint32 // start and length, by position in the rows
	padded []byte      // a constant, with room for a whole move
}

// shortMove is the length up to which a fixed move beats a call. The next text overwrites the excess.
const shortMove = 16

// fill writes the listed rows, none of them NULL, to the empty vector out. It returns false and writes nothing if a
// text or all of them together would be too long.
func (c *concatenator) fill(out *batch.Vector, args []cell, rows []int32, maxBytes int) bool {
	c.lengths = resize(c.lengths, len(rows))
	lengths := c.lengths
	clear(lengths)
	for i := range c.parts {
		c.parts[i].locate(&args[i], rows, lengths)
	}

	var total, longest uint64
	for _, length := range lengths {
		total, longest = total+length, max(longest, length)
	}
	if longest > MaxTextBytes || total > uint64(maxBytes) {
		return false
	}

	off, end := resize(out.Off, out.Len+1), uint32(0)
	clear(off)
	for k, row := range rows {
		off[row+1] = uint32(lengths[k])
	}
	for i, length := range off {
		end += length
		off[i] = end
	}
	out.Off, out.Data = off, slices.Grow(out.Data, int(total)+shortMove)[:total]
	copyParts(out.Data[:total+shortMove], c.parts, len(rows))
	return true
}

// locate finds the texts of the listed rows and adds their lengths.
func (p *concatPart) locate(c *cell, rows []int32, lengths []uint64) {
	p.data, p.spans = c.vec.Data, resize(p.spans, len(rows))
	spans, lengths := p.spans[:len(rows)], lengths[:len(rows)]
	if c.fixed && len(rows) > 0 {
		text := c.textAt(0)
		p.padded = append(append(p.padded[:0], text...), make([]byte, shortMove)...)
		p.data = p.padded
		for k := range rows {
			spans[k] = [2]uint32{0, uint32(len(text))}
			lengths[k] += uint64(len(text))
		}
		return
	}

	off, codes := c.vec.Off, c.codes
	for k, at := range rows {
		if codes != nil {
			at = codes[at]
		}
		from, length := off[at], off[at+1]-off[at]
		spans[k] = [2]uint32{from, length}
		lengths[k] += uint64(length)
	}
}

func copyParts(dst []byte, parts []concatPart, rows int) {
	at := 0
	for k := range rows {
		for i := range parts {
			p := &parts[i]
			from, length := int(p.spans[k][0]), int(p.spans[k][1])
			if length <= shortMove && from+shortMove <= len(p.data) {
				*(*[shortMove]byte)(dst[at : at+shortMove]) = [shortMove]byte(p.data[from : from+shortMove])
			} else {
				copy(dst[at:], p.data[from:from+length])
			}
			at += length
		}
	}
}
