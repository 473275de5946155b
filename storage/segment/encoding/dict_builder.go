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
	n := &DictBuilder{Class: t.Class()}
	n.Reset(t)
	return n
}

// Reset removes all entries and reuses their memory.
func (n *DictBuilder) Reset(t schema.Type) {
	if n.Entries == nil {
		n.Entries = &batch.Vector{Type: t}
	}
	Truncate(n.Entries)
	n.hashes = n.hashes[:0]
	if n.slots == nil || len(n.slots) > 1<<12 {
		n.slots = make([]int32, minSlots)
	} else {
		clear(n.slots)
	}
	n.mask = uint64(len(n.slots) - 1)
}

// Release frees all memory. Reset must be called before the next use.
func (n *DictBuilder) Release() {
	*n = DictBuilder{Class: n.Class, Entries: &batch.Vector{Type: n.Entries.Type}}
}

// minSlots is small because a table may have 10,000 columns, and the slots grow quickly.
const minSlots = 16

// Len returns the number of entries.
func (n *DictBuilder) Len() int { return n.Entries.Len }

const goldenRatio = 0x9E3779B97F4A7C15

func mix(x uint64) uint64 {
	x *= goldenRatio
	return x ^ x>>32
}

// InternInt64 returns the code of x, adding an entry if necessary.
func (n *DictBuilder) InternInt64(x int64) int32 {
	for h := mix(uint64(x)); ; h++ {
		c := n.slots[h&n.mask]
		if c == 0 {
			n.Entries.I = append(n.Entries.I, x)
			return n.insert(h, 0)
		}
		if n.Entries.I[c-1] == x {
			return c - 1
		}
	}
}

func (n *DictBuilder) internFloat64(x float64) int32 {
	bits := math.Float64bits(x)
	for h := mix(bits); ; h++ {
		c := n.slots[h&n.mask]
		if c == 0 {
			n.Entries.F = append(n.Entries.F, x)
			return n.insert(h, 0)
		}
		if math.Float64bits(n.Entries.F[c-1]) == bits {
			return c - 1
		}
	}
}

func (n *DictBuilder) internBytes(x []byte) int32 {
	hash := xxh3.Hash(x)
	for h := hash; ; h++ {
		c := n.slots[h&n.mask]
		if c == 0 {
			n.Entries.Data = append(n.Entries.Data, x...)
			n.Entries.Off = append(n.Entries.Off, uint32(len(n.Entries.Data)))
			return n.insert(h, uint32(hash>>32))
		}
		if n.hashes[c-1] == uint32(hash>>32) && bytes.Equal(PayloadBytes(n.Entries, int(c-1)), x) {
			return c - 1
		}
	}
}

// Intern interns payload k of a vector of the same class.
func (n *DictBuilder) Intern(p *batch.Vector, k int) int32 {
	switch n.Class {
	case schema.ClassInt64:
		return n.InternInt64(p.I[k])
	case schema.ClassFloat64:
		return n.internFloat64(CanonicalFloat(p.F[k]))
	case schema.ClassBytes:
		return n.internBytes(PayloadBytes(p, k))
	}

	x := p.W[k]
	for h := mix(x.Lo ^ mix(uint64(x.Hi))); ; h++ {
		c := n.slots[h&n.mask]
		if c == 0 {
			n.Entries.W = append(n.Entries.W, x)
			return n.insert(h, 0)
		}
		if n.Entries.W[c-1] == x {
			return c - 1
		}
	}
}

// insert assigns the next code to the entry just appended and stores it in slot h.
func (n *DictBuilder) insert(h uint64, hash uint32) int32 {
	if n.Class == schema.ClassBytes {
		n.hashes = append(n.hashes, hash)
	}
	n.Entries.Len++
	n.slots[h&n.mask] = int32(n.Entries.Len)
	if 2*n.Entries.Len > len(n.slots) {
		n.grow()
	}
	return int32(n.Entries.Len - 1)
}

func (n *DictBuilder) grow() {
	n.slots = make([]int32, 4*len(n.slots))
	n.mask = uint64(len(n.slots) - 1)
	for k := range n.Entries.Len {
		h := n.rehash(k)
		for n.slots[h&n.mask] != 0 {
			h++
		}
		n.slots[h&n.mask] = int32(k + 1)
	}
}

func (n *DictBuilder) rehash(k int) uint64 {
	switch n.Class {
	case schema.ClassInt64:
		return mix(uint64(n.Entries.I[k]))
	case schema.ClassFloat64:
		return mix(math.Float64bits(n.Entries.F[k]))
	case schema.ClassBytes:
		return xxh3.Hash(PayloadBytes(n.Entries, k))
	}
	x := n.Entries.W[k]
	return mix(x.Lo ^ mix(uint64(x.Hi)))
}
