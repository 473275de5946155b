package groupkey

import (
	"slices"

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
	long    []int           // its columns with texts that do not fit their span
	entries [tileRows]int32
	dicts   []packedDictionary // by column
}

// tileRows is the number of rows that are filled column by column, and stay in the L1 cache meanwhile.
const tileRows = 256

// NewRowPacker returns a packer for one goroutine.
func NewRowPacker(l *RowLayout) *RowPacker {
	return &RowPacker{layout: l, dicts: make([]packedDictionary, len(l.cols))}
}

// Bytes returns the memory that the packer occupies.
func (p *RowPacker) Bytes() int64 {
	words := cap(p.rows)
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
			p.packColumn(tile, i, p.sel[from:to])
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

func (p *RowPacker) packColumn(tile []uint64, i int, rows []int32) {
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
	case class == schema.ClassBytes:
		var long bool
		if v.Enc == batch.Dict && p.dicts[i].prepare(v.Dict, c.Span, len(at)) {
			long = p.dicts[i].put(tile[c.At:], width, c.Words, at)
		} else {
			long = c.Put(tile, width, payload, at)
		}
		if long && !slices.Contains(p.long, i) {
			p.long = append(p.long, i)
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
	width, flags := l.Width, uint64(l.keyFlags())
	var buf [tileRows]uint64
	hashes, w := buf[:len(rows)/width], 1
	if l.keyWords%2 == 0 {
		for i := range hashes {
			hashes[i] = kernel.Combine(rows[i*width]&flags, rows[i*width+1])
		}
		w++
	} else {
		for i := range hashes {
			hashes[i] = (rows[i*width] & flags) * spread
		}
	}

	for ; w < l.keyWords; w += 2 {
		mixPairs(hashes, rows[w:], width)
	}
	for i, h := range hashes {
		rows[i*width] |= h * spread >> 32 << 32
	}
}

const spread = 0x9e3779b97f4a7c15

//go:noinline
func mixPairs(hashes, rows []uint64, width int) {
	at := 0
	for i, h := range hashes {
		hashes[i] = kernel.Combine(rows[at]^h, rows[at+1])
		at += width
	}
}

// HasLongTexts reports whether StoreLongTexts has anything to do for the current batch.
func (p *RowPacker) HasLongTexts() bool { return len(p.long) > 0 }

// StoreLongTexts completes the listed packed rows: it copies the texts that do not fit to the arena.
func (p *RowPacker) StoreLongTexts(list []int32, texts *intern.Arena) {
	for _, i := range p.long {
		c, v := &p.layout.cols[i], p.cols[i]
		for _, k := range list {
			if row := p.rows[int(k)*p.layout.Width:]; c.IsLong(row) {
				c.Store(row, v.Bytes(int(p.sel[k])), texts)
			}
		}
	}
}
