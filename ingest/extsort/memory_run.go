package extsort

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/narrow"
	"github.com/assaydb/assay/storage/schema"
)

// memoryRun returns buffered rows in key order.
type memoryRun struct {
	types   []schema.Type
	dicts   []*batch.Dictionary
	cols    []column
	store   rowStore
	texts   []*batch.Vector // flat text columns
	longest int             // bounds the bytes of a row in those columns
	perm    []uint32
	pos     int
	raw     []byte
}

// column holds one column until its integers, codes and validity move to the rowStore.
type column struct {
	valid             []byte        // nil without NULLs; emptied by interleave
	numbers           []byte        // narrowed integers or codes; interleave leaves only the header
	values            *batch.Vector // any other type
	shortest, longest int           // bytes of a value, if they are texts

	block     []byte // the values of the current block
	textBytes int    // among them
}

// newMemoryRun sorts the batches. It consumes them column by column, so at most a quarter is in memory twice.
func newMemoryRun(cfg Config, batches []*batch.Batch) *memoryRun {
	o := &memoryRun{
		types: cfg.Types,
		dicts: make([]*batch.Dictionary, len(cfg.Types)),
		cols:  make([]column, len(cfg.Types)),
	}
	n := 0
	for _, b := range batches {
		n += b.Len
	}

	joined, lanes := make([]*batch.Vector, len(cfg.Types)), max(len(cfg.Types)/4, 1)
	spread.Each(lanes, n, func(lane int) {
		parts := make([]*batch.Vector, len(batches))
		for j := lane; j < len(cfg.Types); j += lanes {
			for i, b := range batches {
				parts[i], b.Cols[j] = b.Cols[j], nil
			}
			v := concat(cfg.Types[j], parts)
			o.dicts[j] = v.Dict
			if joined[j] = v; !slices.Contains(cfg.Keys, j) {
				o.cols[j], joined[j] = narrowed(v), nil
			}
		}
	})

	o.perm = make([]uint32, n)
	for i := range o.perm {
		o.perm[i] = uint32(i)
	}

	sorter := radix{perm: o.perm, spare: make([]uint32, n)}
	for k := len(cfg.Keys) - 1; k >= 0; k-- {
		sorter.sortByColumn(joined[cfg.Keys[k]])
	}

	o.perm = sorter.perm
	for j, v := range joined {
		if v != nil {
			o.cols[j], joined[j] = narrowed(v), nil
		}
	}
	o.interleave()
	return o
}

func narrowed(v *batch.Vector) column {
	c := column{valid: v.Valid}
	switch {
	case v.Enc == batch.Dict:
		c.numbers = narrow.Append(nil, v.Codes)
	case v.Type.Class() == schema.ClassInt64:
		c.numbers = narrow.Append(nil, v.I)
	case v.Type.Class() == schema.ClassBytes:
		c.values = v
		c.shortest, c.longest = textLengths(v)
	default:
		c.values = v
	}
	return c
}

func textLengths(v *batch.Vector) (shortest, longest int) {
	least, most, from := uint32(math.MaxInt32), uint32(0), v.Off[0]
	for _, to := range v.Off[1:] {
		least, most = min(least, to-from), max(most, to-from)
		from = to
	}
	return int(least), int(most)
}

func (o *memoryRun) interleave() {
	for j := range o.cols {
		c := &o.cols[j]
		if c.values != nil && o.types[j].Class() == schema.ClassBytes {
			o.texts = append(o.texts, c.values)
			o.longest += c.longest
		}
		if c.valid != nil {
			o.store.add(c.valid, 1)
			c.valid = []byte{}
		}
		if c.numbers != nil {
			o.store.add(c.numbers[narrow.HeaderBytes:], narrow.Width(c.numbers))
			c.numbers = slices.Clone(c.numbers[:narrow.HeaderBytes])
		}
	}
	o.store.interleave(len(o.perm))
}

// nextRows returns the indexes of up to n next rows.
func (o *memoryRun) nextRows(n int) []uint32 {
	rows := o.perm[o.pos:min(o.pos+n, len(o.perm))]
	o.pos += len(rows)
	return rows
}

// nextBlockRows returns the indexes of the rows of the next block.
func (o *memoryRun) nextBlockRows() []uint32 {
	rows := o.perm[o.pos:min(o.pos+rowsOfBlock(o.store.stride), len(o.perm))]
	if o.longest*len(rows) <= blockBytes {
		return o.nextRows(len(rows))
	}

	bytes := 0
	for i, r := range rows {
		for _, v := range o.texts {
			bytes += int(v.Off[r+1] - v.Off[r])
		}
		if bytes > blockBytes {
			return o.nextRows(max(i, 1))
		}
	}
	return o.nextRows(len(rows))
}

// appendRows encodes a block. It reserves space for the lanes first, because they are all filled together, strip by
// strip.
func (o *memoryRun) appendRows(dst []byte, perm []uint32) (out []byte, texts int) {
	spread.Each(len(o.cols), len(perm), func(j int) { // nearly every value is a cache miss
		if c := &o.cols[j]; c.values != nil {
			c.block, c.textBytes = c.appendValues(c.block[:0], perm)
		}
	})

	dst = binary.LittleEndian.AppendUint32(dst, uint32(len(perm)))
	lane := 0
	place := func() { // reserves space for the next lane
		o.store.lanes[lane].to = len(dst)
		size := o.store.lanes[lane].width * len(perm)
		dst, lane = slices.Grow(dst, size)[:len(dst)+size], lane+1
	}
	for j := range o.cols {
		c := &o.cols[j]
		if c.valid == nil {
			dst = append(dst, 0)
		} else {
			dst = append(dst, 1)
			place()
		}
		if c.numbers != nil {
			dst = append(dst, c.numbers...)
			place()
			continue
		}

		dst = append(dst, c.block...)
		texts += c.textBytes
	}
	o.store.deinterleave(dst, perm)
	return dst, texts
}

func (o *memoryRun) next() (*batch.Batch, error) {
	cols, rows := o.read(o.nextRows(batch.MaxRows), nil)
	if rows == 0 {
		return nil, nil
	}
	return &batch.Batch{Len: rows, Cols: cols}, nil
}

// block implements blockSource.
func (o *memoryRun) block(spent []*batch.Vector) ([]*batch.Vector, int, error) {
	cols, rows := o.read(o.nextBlockRows(), spent)
	return cols, rows, nil
}

func (o *memoryRun) read(perm []uint32, spent []*batch.Vector) (cols []*batch.Vector, rows int) {
	if len(perm) == 0 {
		return nil, 0
	}
	o.raw, _ = o.appendRows(o.raw[:0], perm)
	return readBlock(o.raw, o.types, o.dicts, spent)
}

// appendValues appends the given rows of a non-integer column, and returns the number of text bytes.
func (c *column) appendValues(dst []byte, rows []uint32) (out []byte, texts int) {
	le, v := binary.LittleEndian, c.values
	switch v.Type.Class() {
	case schema.ClassFloat64:
		for _, r := range rows {
			dst = le.AppendUint64(dst, math.Float64bits(v.F[r]))
		}
	case schema.ClassInt128:
		for _, r := range rows {
			dst = le.AppendUint64(le.AppendUint64(dst, v.W[r].Lo), uint64(v.W[r].Hi))
		}
	default:
		if c.shortest == c.longest {
			return appendFixedTexts(dst, v.Data, uint32(c.longest), rows)
		}
		return appendListedTexts(dst, v, rows)
	}
	return dst, 0
}

func appendListedTexts(dst []byte, v *batch.Vector, rows []uint32) (out []byte, texts int) {
	at := len(dst)
	dst = slices.Grow(dst, 4*len(rows))[:at+4*len(rows)]
	for i, r := range rows {
		texts += int(v.Off[r+1] - v.Off[r])
		binary.LittleEndian.PutUint32(dst[at+4*i:], uint32(texts))
	}
	at = len(dst)
	dst = slices.Grow(dst, texts+textSlack)[:at+texts+textSlack]
	for _, r := range rows {
		at += copyText(dst[at:], v.Data, v.Off[r], v.Off[r+1])
	}
	return dst[:at], texts
}

// appendFixedTexts is appendListedTexts for texts of one length, as identifiers often are. It finds them without their
// offsets, which halves the cache misses.
func appendFixedTexts(dst, data []byte, length uint32, rows []uint32) (out []byte, texts int) {
	texts = int(length) * len(rows)
	dst = slices.Grow(dst, 4*len(rows)+texts+textSlack)
	for i := range rows {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(i+1)*length)
	}
	at := len(dst)
	dst = dst[:at+texts+textSlack]
	for _, r := range rows {
		at += copyText(dst[at:], data, r*length, (r+1)*length)
	}
	return dst[:at], texts
}

// textSlack is how far copyText may write beyond a text.
const textSlack = 16

// copyText copies src[from:to] to dst, which must have textSlack spare bytes. Most texts are short, and a fixed 16-byte
// copy is faster than a variable one.
func copyText(dst, src []byte, from, to uint32) int {
	n := int(to - from)
	if n <= textSlack && int(from)+textSlack <= len(src) {
		*(*[textSlack]byte)(dst) = *(*[textSlack]byte)(src[from:])
		return n
	}
	return copy(dst, src[from:to])
}
