package groupkey

import (
	"encoding/binary"
	"math"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// RowPacker converts batches to a RowLayout. It works column by column and fills one plane per word of a row.
type RowPacker struct {
	layout *RowLayout
	planes [][]uint64
	hash   []uint64
	keys   []intern.Key
	dicts  []packedDict    // by column
	long   []*batch.Vector // by column: the current vector, if it has out-of-line texts
}

// packedDict caches the keys of a dictionary's entries.
type packedDict struct {
	source *batch.Dictionary
	keys   []intern.Key
	long   bool
}

// NewRowPacker returns a packer for one goroutine.
func NewRowPacker(s *RowLayout) *RowPacker {
	return &RowPacker{
		layout: s,
		planes: make([][]uint64, s.Width),
		dicts:  make([]packedDict, len(s.cols)),
		long:   make([]*batch.Vector, len(s.cols)),
	}
}

// Bytes returns the memory that the packer occupies.
func (p *RowPacker) Bytes() int64 {
	n := int64(8*cap(p.hash) + 16*cap(p.keys))
	for _, plane := range p.planes {
		n += int64(8 * cap(plane))
	}
	for i := range p.dicts {
		n += int64(16 * cap(p.dicts[i].keys))
	}
	return n
}

// Pack converts the n selected rows of b; Planes returns the result. For a dense layout, offsets holds the offsets of
// their keys.
func (p *RowPacker) Pack(b *batch.Batch, n int, offsets []uint32) {
	for w := range p.planes {
		p.planes[w] = sizedWords(p.planes[w], n)
	}

	p.hash = sizedWords(p.hash, n)
	if cap(p.keys) < n {
		p.keys = make([]intern.Key, max(n, batch.MaxRows))
	}

	p.keys = p.keys[:n]
	head, all := p.planes[0], uint64(1)<<len(p.layout.cols)-1
	for k := range head {
		head[k] = all
	}

	for i := range p.layout.cols {
		c := &p.layout.cols[i]
		if p.layout.Dense != nil && i < p.layout.keys {
			continue
		}

		v := b.Cols[c.input]
		p.long[i] = nil
		if v.Enc == batch.UUIDs && c.words == intern.UUIDSpan {
			p.packUUIDs(i, v, b)
			continue
		}
		if v.Enc == batch.Runs || v.Enc == batch.Const || v.Enc == batch.Numbered || v.Enc == batch.UUIDs {
			v = v.Flatten()
		}

		switch c.typ.Class() {
		case schema.ClassBytes:
			p.packTexts(i, v, b)
		case schema.ClassInt128:
			p.packInt128s(i, v, b)
		default:
			p.packNumbers(i, v, b)
		}

		if i < p.layout.keys {
			p.hashColumn(i)
		}
	}

	if p.layout.Dense != nil {
		for k, x := range offsets[:n] {
			head[k] |= uint64(x) << 32
		}
		return
	}

	for k, h := range p.hash {
		head[k] |= h >> 32 << 32
	}
}

// packNumbers fills the plane of a 64-bit column. Doubles in keys are normalized.
func (p *RowPacker) packNumbers(i int, v *batch.Vector, b *batch.Batch) {
	c := &p.layout.cols[i]
	out, from := p.planes[c.at], v
	if v.Enc == batch.Dict {
		from = v.Dict.Values
	}

	switch {
	case v.Enc == batch.Flat && b.Sel == nil && c.typ.Class() == schema.ClassInt64:
		for k, x := range v.I[:len(out)] {
			out[k] = uint64(x)
		}
	default:
		for k := range out {
			at := operator.RowAt(b, k)
			if v.Enc == batch.Dict {
				at = int(v.Codes[at])
			}
			switch {
			case c.typ.Class() == schema.ClassInt64:
				out[k] = uint64(from.I[at])
			case i < p.layout.keys:
				out[k] = uint64(doubleBits(from.F[at]))
			default:
				out[k] = math.Float64bits(from.F[at])
			}
		}
	}

	p.clearNulls(i, v, b)
	if i < p.layout.keys {
		for k, x := range out {
			p.keys[k] = intern.Number(int64(x))
		}
	}
}

// clearNulls zeroes the validity bit and the words of NULL values.
func (p *RowPacker) clearNulls(i int, v *batch.Vector, b *batch.Batch) {
	if v.Valid == nil {
		return
	}

	c := &p.layout.cols[i]
	head := p.planes[0]
	for k := range head {
		head[k] &^= uint64(1-v.Valid[operator.RowAt(b, k)]) << i
	}

	for w := c.at; w < c.at+c.words; w++ {
		plane := p.planes[w]
		for k := range plane {
			plane[k] &= -uint64(v.Valid[operator.RowAt(b, k)])
		}
	}
}

// packInt128s fills the planes of a 128-bit column. Its values hash as their bytes.
func (p *RowPacker) packInt128s(i int, v *batch.Vector, b *batch.Batch) {
	at := p.layout.cols[i].at
	var text [16]byte
	for k := range p.keys {
		row := operator.RowAt(b, k)
		x := v.Int128(row)
		p.planes[at][k], p.planes[at+1][k] = x.Lo, uint64(x.Hi)
		if i < p.layout.keys {
			p.keys[k] = intern.KeyOf(appendInt128(text[:0], x))
		}
	}
	p.clearNulls(i, v, b)
}

// packTexts fills the planes of a text column.
func (p *RowPacker) packTexts(i int, v *batch.Vector, b *batch.Batch) {
	at, long := p.layout.cols[i].at, false
	if v.Enc == batch.Dict {
		d := p.dict(i, v.Dict)
		for k := range p.keys {
			p.keys[k] = d.keys[v.Codes[operator.RowAt(b, k)]]
		}
		long = d.long
	} else {
		intern.KeysOf(p.keys, v, b.Sel)
	}

	if p.layout.cols[i].words > 2 {
		p.packSpans(i, v, b)
		p.clearNulls(i, v, b)
		return
	}

	x, y := p.planes[at], p.planes[at+1]
	largest := uint64(0)
	for k, key := range p.keys {
		x[k], y[k] = key[0], key[1]
		largest = max(largest, key[1])
	}

	if long || (intern.Key{0, largest}).Long() {
		p.long[i] = v
	}
	p.clearNulls(i, v, b)
}

func (p *RowPacker) dict(i int, dict *batch.Dictionary) *packedDict {
	d := &p.dicts[i]
	if d.source == dict {
		return d
	}

	n := dict.Values.Len
	if cap(d.keys) < n {
		d.keys = make([]intern.Key, n)
	}

	d.source = dict
	d.keys = d.keys[:n]
	d.long = false
	intern.KeysOf(d.keys, dict.Values, nil)
	for _, k := range d.keys {
		d.long = d.long || k.Long()
	}
	return d
}

// hashColumn mixes p.keys, the values of key column i, into the row hashes. It must agree with Table.Hash.
func (p *RowPacker) hashColumn(i int) {
	bit := uint64(1) << i
	head := p.planes[0]
	for k, key := range p.keys {
		column := key.Hash()
		if head[k]&bit == 0 {
			column = nullHash(p.layout.keys)
		}
		switch {
		case p.layout.keys == 1:
			p.hash[k] = column
		case i == 0:
			p.hash[k] = mixHash(keySeed, column)
		default:
			p.hash[k] = mixHash(p.hash[k], column)
		}
	}
}

// nullHash returns the hash of NULL within a key of the given number of columns.
func nullHash(columns int) uint64 {
	if columns == 1 {
		return intern.Key{}.Hash()
	}
	return 0
}

func sizedWords(s []uint64, n int) []uint64 {
	if cap(s) < n {
		return make([]uint64, max(n, batch.MaxRows))[:n]
	}
	return s[:n]
}

// Planes returns the packed batch: word w of row k is planes[w][k]. If long is set, each row needs StoreLongTexts.
func (p *RowPacker) Planes() (planes [][]uint64, long bool) {
	for _, v := range p.long {
		long = long || v != nil
	}
	return p.planes, long
}

// StoreLongTexts copies the out-of-line texts of batch row at into the arena, points the packed row at them, and
// returns their size.
func (p *RowPacker) StoreLongTexts(texts *intern.Arena, row []uint64, at int) (bytes int64) {
	for i, v := range p.long {
		if v == nil {
			continue
		}
		c := &p.layout.cols[i]
		if last := &row[c.at+c.words-1]; (intern.Key{0, *last}).Long() {
			text := v.Bytes(at)
			*last = intern.ExternalRef(texts.Add(text))
			bytes += int64(len(text))
		}
	}
	return bytes
}

// packSpans fills the planes of a text column of more than two words. p.keys holds the keys of its rows.
func (p *RowPacker) packSpans(i int, v *batch.Vector, b *batch.Batch) {
	c := &p.layout.cols[i]
	planes := p.planes[c.at : c.at+c.words]
	for _, plane := range planes {
		clear(plane)
	}

	last, limit := planes[c.words-1], 8*c.words-1
	from := v
	if v.Enc == batch.Dict {
		from = v.Dict.Values
	}

	for k, key := range p.keys {
		if !key.Long() {
			planes[0][k] = key[0]
			planes[1][k] = key[1] << 8 >> 8
			last[k] |= key[1] >> 56 << 56
			continue
		}

		row := operator.RowAt(b, k)
		if v.Enc == batch.Dict {
			row = int(v.Codes[row])
		}

		text := from.Data[from.Off[row]:from.Off[row+1]]
		if c.words == intern.UUIDSpan && len(text) == batch.UUIDLen {
			if hi, lo, ok := batch.ParseUUID(text); ok {
				planes[0][k], planes[1][k], last[k] = hi, lo, intern.UUIDMark
				continue
			}
		}
		if len(text) > limit {
			planes[0][k], last[k] = key[0], key[1]
			p.long[i] = v
			continue
		}
		packSpan(planes, k, text)
	}
}

// packUUIDs fills the planes of a key column in the batch.UUIDs encoding.
func (p *RowPacker) packUUIDs(i int, v *batch.Vector, b *batch.Batch) {
	at := p.layout.cols[i].at
	hi := p.planes[at]
	lo := p.planes[at+1]
	mark := p.planes[at+2]
	for k := range p.keys {
		w := v.W[operator.RowAt(b, k)]
		hi[k], lo[k], mark[k] = uint64(w.Hi), w.Lo, intern.UUIDMark
		p.keys[k] = intern.UUIDKey(uint64(w.Hi), w.Lo)
	}
	p.clearNulls(i, v, b)
	p.hashColumn(i)
}

// packSpan is intern.PutSpan across planes, for a text that fits the span but exceeds intern.MaxInline.
func packSpan(planes [][]uint64, k int, text []byte) {
	whole := len(text) / 8
	for w := range whole {
		planes[w][k] = binary.LittleEndian.Uint64(text[8*w:])
	}
	if rest := uint(len(text) % 8); rest > 0 {
		planes[whole][k] = binary.LittleEndian.Uint64(text[len(text)-8:]) >> (64 - 8*rest)
	}
	planes[len(planes)-1][k] |= uint64(len(text)+1) << 56
}
