package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// denseKeys holds the keys of one partition of a DenseRange.
type denseKeys struct {
	keyRange *DenseRange
	first    uint32   // offset of the partition
	slots    []uint32 // group ID plus one, by offset within the partition; 0 if absent
	offsets  []uint32 // by group ID
}

func (d *denseKeys) bytes() int64 { return int64(4 * (cap(d.slots) + cap(d.offsets))) }

// groupAt returns the ID of the key at an offset, adding it if necessary.
func (d *denseKeys) groupAt(offset uint32) int32 {
	if d.slots == nil {
		d.slots = make([]uint32, 1<<d.keyRange.Bits)
	}
	slot := offset - d.first
	if d.slots[slot] == 0 {
		d.offsets = append(d.offsets, offset)
		d.slots[slot] = uint32(len(d.offsets))
	}
	return int32(d.slots[slot]) - 1
}

// internRows writes the group IDs of packed rows to dst.
func (d *denseKeys) internRows(dst []int32, rows []uint64, width int) {
	if len(dst) == 0 {
		return
	}

	d.groupAt(uint32(rows[0] >> 32)) // allocates d.slots
	at, first := d.slots, d.first
	for i := range dst {
		offset := uint32(rows[i*width] >> 32)
		g := at[offset-first]
		if g == 0 {
			g = uint32(d.groupAt(offset)) + 1
		}
		dst[i] = int32(g) - 1
	}
}

func (d *denseKeys) hash(g int32) uint64 {
	var buf [32]byte
	return d.keyRange.key(d.offsets[g], &buf).Hash()
}

// numbered returns the keys of the listed groups as a batch.Numbered vector, or nil if they are integers.
func (d *denseKeys) numbered(t schema.Type, groups []int32) *batch.Vector {
	if d.keyRange.digits == nil {
		return nil
	}

	v := &batch.Vector{
		Type:   t,
		Enc:    batch.Numbered,
		Len:    len(groups),
		N:      make([]uint32, len(groups)),
		Digits: d.keyRange.digits,
	}
	for i, g := range groups {
		v.N[i] = uint32(d.keyRange.base + int64(d.offsets[g]))
	}
	return v
}

func (d *denseKeys) emit(out *batch.Builder, groups []int32) {
	var buf [32]byte
	for _, g := range groups {
		x := d.keyRange.base + int64(d.offsets[g])
		if d.keyRange.digits == nil {
			out.Int64(x)
		} else {
			out.Bytes(d.keyRange.digits.Append(buf[:0], uint32(x)))
		}
	}
}
