package encoding

import (
	"bytes"
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// DictBuilder assigns codes to distinct values in order of first appearance. It is an open-addressing hash table over
// the entries themselves and does not allocate per entry.
type DictBuilder struct {
	Entries *batch.Vector // Flat, no NULLs
	Class   schema.Class
	hashes  []uint32 // per entry; only for strings, which are expensive to compare
	slots   []int32  // code+1, 0 is empty
	mask    uint64
}

// NewDictBuilder returns an empty dictionary for values of type t.
func NewDictBuilder(t schema.Type) *DictBuilder {
	d := &DictBuilder{Class: t.Class()}
	d.Reset(t)
	return d
}

// Reset removes all entries and reuses their memory.
func (d *DictBuilder) Reset(t schema.Type) {
	if d.Entries == nil {
		d.Entries = &batch.Vector{Type: t}
	}
	Truncate(d.Entries)
	d.hashes = d.hashes[:0]
	if d.slots == nil || len(d.slots) > 1<<12 {
		d.slots = make([]int32, minSlots)
	} else {
		clear(d.slots)
	}
	d.mask = uint64(len(d.slots) - 1)
}

// Release frees all memory. Reset must be called before the next use.
func (d *DictBuilder) Release() {
	*d = DictBuilder{Class: d.Class, Entries: &batch.Vector{Type: d.Entries.Type}}
}

// minSlots is small because a table may have 10,000 columns, and the slots grow quickly.
const minSlots = 16

// Len returns the number of entries.
func (d *DictBuilder) Len() int { return d.Entries.Len }

const goldenRatio = 0x9E3779B97F4A7C15

func mix(x uint64) uint64 {
	x *= goldenRatio
	return x ^ x>>32
}

// InternInt64 returns the code of x, adding an entry if necessary.
func (d *DictBuilder) InternInt64(x int64) int32 {
	for h := mix(uint64(x)); ; h++ {
		c := d.slots[h&d.mask]
		if c == 0 {
			d.Entries.I = append(d.Entries.I, x)
			return d.insert(h, 0)
		}
		if d.Entries.I[c-1] == x {
			return c - 1
		}
	}
}

func (d *DictBuilder) internFloat64(x float64) int32 {
	bits := math.Float64bits(x)
	for h := mix(bits); ; h++ {
		c := d.slots[h&d.mask]
		if c == 0 {
			d.Entries.F = append(d.Entries.F, x)
			return d.insert(h, 0)
		}
		if math.Float64bits(d.Entries.F[c-1]) == bits {
			return c - 1
		}
	}
}

func (d *DictBuilder) internBytes(x []byte) int32 {
	hash := xxh3.Hash(x)
	for h := hash; ; h++ {
		c := d.slots[h&d.mask]
		if c == 0 {
			d.Entries.Data = append(d.Entries.Data, x...)
			d.Entries.Off = append(d.Entries.Off, uint32(len(d.Entries.Data)))
			return d.insert(h, uint32(hash>>32))
		}
		if d.hashes[c-1] == uint32(hash>>32) && bytes.Equal(PayloadBytes(d.Entries, int(c-1)), x) {
			return c - 1
		}
	}
}

// Intern interns payload k of a vector of the same class.
func (d *DictBuilder) Intern(p *batch.Vector, k int) int32 {
	switch d.Class {
	case schema.ClassInt64:
		return d.InternInt64(p.I[k])
	case schema.ClassFloat64:
		return d.internFloat64(CanonicalFloat(p.F[k]))
	case schema.ClassBytes:
		return d.internBytes(PayloadBytes(p, k))
	}

	x := p.W[k]
	for h := mix(x.Lo ^ mix(uint64(x.Hi))); ; h++ {
		c := d.slots[h&d.mask]
		if c == 0 {
			d.Entries.W = append(d.Entries.W, x)
			return d.insert(h, 0)
		}
		if d.Entries.W[c-1] == x {
			return c - 1
		}
	}
}

// insert assigns the next code to the entry just appended and stores it in slot h.
func (d *DictBuilder) insert(h uint64, hash uint32) int32 {
	if d.Class == schema.ClassBytes {
		d.hashes = append(d.hashes, hash)
	}
	d.Entries.Len++
	d.slots[h&d.mask] = int32(d.Entries.Len)
	if 2*d.Entries.Len > len(d.slots) {
		d.grow()
	}
	return int32(d.Entries.Len - 1)
}

func (d *DictBuilder) grow() {
	d.slots = make([]int32, 4*len(d.slots))
	d.mask = uint64(len(d.slots) - 1)
	for k := range d.Entries.Len {
		h := d.rehash(k)
		for d.slots[h&d.mask] != 0 {
			h++
		}
		d.slots[h&d.mask] = int32(k + 1)
	}
}

func (d *DictBuilder) rehash(k int) uint64 {
	switch d.Class {
	case schema.ClassInt64:
		return mix(uint64(d.Entries.I[k]))
	case schema.ClassFloat64:
		return mix(math.Float64bits(d.Entries.F[k]))
	case schema.ClassBytes:
		return xxh3.Hash(PayloadBytes(d.Entries, k))
	}
	x := d.Entries.W[k]
	return mix(x.Lo ^ mix(uint64(x.Hi)))
}
