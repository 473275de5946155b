package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// RowPacker converts batches to a RowLayout.
type RowPacker struct {
	layout  *RowLayout
	rows    []uint64
	cols    []*batch.Vector // the current batch, in encodings that packColumn reads
	sel     []int32         // its rows
	long    []longText      // its texts that do not fit their span
	entries [tileRows]int32
	dicts   []packedDictionary // by column
}

// longText is a position in the packed rows.
type longText struct{ column, row int32 }

// tileRows is the number of rows that are filled column by column, and stay in the L1 cache meanwhile.
const tileRows = 256

// NewRowPacker returns a packer for one goroutine.
func NewRowPacker(l *RowLayout) *RowPacker {
	return &RowPacker{layout: l, dicts: make([]packedDictionary, len(l.cols))}
}

// Bytes returns the memory that the packer occupies.
func (p *RowPacker) Bytes() int64 {
	words := cap(p.rows) + cap(p.long)
	for i := range p.dicts {
		words += cap(p.dicts[i].words)
	}
	return int64(8 * words)
}

// Pack converts the n rows sel (nil means the first n) of the layout's columns. For a layout without keys, tags takes
// the place of their hashes. The result is valid until the next call, and incomplete without StoreLongTexts.
func (p *RowPacker) Pack(cols []*batch.Vector, sel []int32, n int, tags []uint32) []uint64 {
	l := p.layout
	p.rows, p.sel, p.cols, p.long = accum.Resize(p.rows, n*l.Width), listRows(sel, n), p.cols[:0], p.long[:0]
	for i, v := range cols {
		numeric := v.Enc == batch.Numbered || v.Enc == batch.UUIDs
		if v.Enc == batch.Runs || numeric && !l.cols[i].Accepts(v) {
			v = v.Flatten()
		}
		wayUUIDKeys.HitIf(v.Enc == batch.UUIDs)
		p.cols = append(p.cols, v)
	}

	for from := 0; from < n; from += tileRows {
		to := min(from+tileRows, n)
		tile := p.rows[from*l.Width : to*l.Width]
		clear(tile)
		for i := range p.cols {
			if p.packColumn(tile, i, p.sel[from:to]) {
				p.listLongTexts(i, from, to)
			}
		}

		if l.keys > 0 {
			l.hashRows(tile)
			continue
		}
		for k, tag := range tags[from:to] {
			tile[k*l.Width] |= uint64(tag) << 32
		}
	}
	return p.rows
}

// packColumn reports whether it may have met long texts.
func (p *RowPacker) packColumn(tile []uint64, i int, rows []int32) (long bool) {
	c, v, width := &p.layout.cols[i], p.cols[i], p.layout.Width
	payload, at := v, rows
	switch v.Enc {
	case batch.Dict:
		payload, at = v.Dict.Values, p.entries[:len(rows)]
		batch.Take(at, v.Codes, rows)
	case batch.Const:
		clear(p.entries[:])
		at, rows = p.entries[:len(rows)], p.entries[:len(rows)]
	}

	switch class, out := c.typ.Class(), tile[c.At:]; {
	case v.AllNull():
	case class == schema.ClassInt64:
		gather(out, width, view[uint64](payload.I), at)
	case class == schema.ClassBytes && v.Enc == batch.Const: // as the first column of a sort key mostly is
		long = c.Put(tile, width, payload, at[:1])
		for w := range c.Words {
			gather(out[w:], width, out[w:], at)
		}
	case class == schema.ClassBytes:
		if v.Enc == batch.Dict && p.dicts[i].prepare(v.Dict, c.Span, len(at)) {
			long = p.dicts[i].put(tile[c.At:], width, c.Words, at)
		} else {
			long = c.Put(tile, width, payload, at)
		}
	case class == schema.ClassInt128:
		for k, e := range at {
			out[k*width], out[k*width+1] = payload.W[e].Lo, uint64(payload.W[e].Hi)
		}
	case i < p.layout.keys:
		for k, e := range at {
			out[k*width] = doubleBits(payload.F[e])
		}
	default:
		gather(out, width, view[uint64](payload.F), at)
	}

	if v.Valid != nil {
		c.markNulls(tile, width, v.Valid, rows)
	}
	return long
}

func (p *RowPacker) listLongTexts(column, from, to int) {
	span, width := p.layout.cols[column].Span, p.layout.Width
	for k := from; k < to; k++ {
		if span.IsLong(p.rows[k*width:]) {
			p.long = append(p.long, longText{int32(column), int32(k)})
		}
	}
}

//go:noinline
func gather(dst []uint64, stride int, values []uint64, at []int32) {
	for k, e := range at {
		dst[k*stride] = values[e]
	}
}

func (c *layoutColumn) markNulls(tile []uint64, width int, valid []byte, rows []int32) {
	var buf [tileRows]byte
	var nulls [tileRows + 8]int32
	batch.Take(buf[:], valid, rows)
	for _, k := range kernel.SelectNull(nulls[:0], buf[:len(rows)], nil) {
		words := tile[int(k)*width:]
		words[c.nullWord] |= c.nullBit
		for w := c.At; w < c.At+c.Words; w++ {
			words[w] = 0
		}
	}
}

// keyFlags masks the NULL bits of the keys in the first word.
func (l *RowLayout) keyFlags() uint32 { return 1<<l.keys - 1 }

// hashRows adds the hashes of the keys to the first words. Like wyhash, it multiplies two words at a time.
func (l *RowLayout) hashRows(rows []uint64) {
	width, keyWords, flags := l.Width, l.keyWords, uint64(l.keyFlags())
	for ; len(rows) >= width; rows = rows[width:] {
		key := rows[:keyWords]
		h, w := key[0]&flags*spread, len(key)-1
		for ; w >= 2; w -= 2 {
			h = kernel.Combine(key[w]^h, key[w-1])
		}
		if w == 1 {
			h = kernel.Combine(h, key[1])
		}
		key[0] |= h * spread >> 32 << 32
	}
}

const spread = 0x9e3779b97f4a7c15

// StoreLongTexts completes the packed rows: it copies each text that does not fit to the arena for its row, which it
// knows by the first word. It returns the number of bytes by which the arenas grew.
func (p *RowPacker) StoreLongTexts(arenaOf func(head uint64) *intern.Arena) (grown int64) {
	for _, at := range p.long {
		row := p.rows[int(at.row)*p.layout.Width:]
		texts := arenaOf(row[0])
		grown -= texts.Bytes()
		p.layout.cols[at.column].Store(row, p.cols[at.column].Bytes(int(p.sel[at.row])), texts)
		grown += texts.Bytes()
	}
	return grown
}
