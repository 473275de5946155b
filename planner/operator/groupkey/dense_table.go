package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/intern"
	"github.com/assaydb/assay/storage/schema"
)

// denseTable holds one partition of a DenseRange. It takes only the keys of that partition.
type denseTable struct {
	typ      schema.Type
	keyRange *DenseRange
	first    uint32   // offset of the partition
	slots    []int32  // group ID plus one, by offset within the partition; 0 if absent
	offsets  []uint32 // by group ID
}

func newDenseTable(typ schema.Type, r *DenseRange, partition int) *denseTable {
	return &denseTable{typ: typ, keyRange: r, first: uint32(partition) << r.Bits}
}

func (t *denseTable) Len() int     { return len(t.offsets) }
func (t *denseTable) Bytes() int64 { return int64(4 * (cap(t.slots) + cap(t.offsets))) }

func (t *denseTable) Reset(partition int) {
	t.first, t.offsets = uint32(partition)<<t.keyRange.Bits, t.offsets[:0]
	clear(t.slots)
}

func (t *denseTable) Intern(dst []int32, cols []*batch.Vector, sel []int32) Table {
	wayDenseAbsorbed.Hit()
	offsets, rows := view[uint32](dst), make([]uint64, len(dst))
	t.keyRange.Offsets(offsets, cols[0], sel)
	for i, offset := range offsets {
		rows[i] = uint64(offset) << 32
	}
	t.InternRows(dst, rows, 1, nil)
	return t
}

// InternRows does not branch on whether a key is new, which is unpredictable.
func (t *denseTable) InternRows(dst []int32, rows []uint64, width int, _ *intern.Arena) {
	t.slots = accum.Grow(t.slots, 1<<t.keyRange.Bits)
	slots, first, n := t.slots, t.first, int32(len(t.offsets))
	offsets := accum.Grow(t.offsets, len(t.offsets)+len(dst))
	for i := range dst {
		offset := uint32(rows[i*width] >> 32)
		slot := &slots[offset-first]
		isNew := (*slot - 1) >> 31 // -1 or 0
		offsets[n] = offset
		n -= isNew
		*slot |= n & isNew
		dst[i] = *slot - 1
	}
	t.offsets = offsets[:n]
}

func (t *denseTable) Emit(_ int, groups []int32) *batch.Vector {
	numbers := make([]int64, len(groups))
	for i, g := range groups {
		numbers[i] = t.keyRange.base + int64(t.offsets[g])
	}
	return numberVector(t.typ, t.keyRange.digits, numbers)
}
