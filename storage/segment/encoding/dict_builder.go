package encoding

import (
	"bytes"
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
	"github.com/zeebo/xxh3"
)

// DictBuilder assigns codes to distinct values in order of first appearance. It is an open-addressing hash table over
// the entries themselves and does not allocate per entry.
type DictBuilder struct {
	Entries *batch.Vector // Flat, no NULLs
	Class   schema.Class
	hashes  []uint32 // per entry

	// A slot holds code+1 in the bits of mask and the entry's hash in the others, so that a collision rarely costs a
	// comparison. 0 is empty.
	slots []uint32
	mask  uint32
}

// NewDictBuilder returns an empty dictionary for values of type t.
func NewDictBuilder(t schema.Type) *DictBuilder {
	d := &DictBuilder{Class: t.Class()}
	d.Reset(t)
	return d
}

// Reset removes all entries. It keeps the slots if they were well used.
func (d *DictBuilder) Reset(t schema.Type) {
	if d.Entries == nil {
		d.Entries = &batch.Vector{Type: t}
	}
	if d.slots == nil || len(d.slots) > max(1<<14, 32*d.Len()) {
		d.slots = make([]uint32, minSlots)
	} else {
		clear(d.slots)
	}
	Truncate(d.Entries)
	d.hashes, d.mask = d.hashes[:0], uint32(len(d.slots)-1)
}

// Release frees all memory. Reset must be called before the next use.
func (d *DictBuilder) Release() {
	*d = DictBuilder{Class: d.Class, Entries: &batch.Vector{Type: d.Entries.Type}}
}

// minSlots is small because a table may have 10,000 columns, and the slots grow quickly.
const minSlots = 16

// Len returns the number of entries.
func (d *DictBuilder) Len() int { return d.Entries.Len }

func mix(x uint64) uint32 {
	hi, lo := bits.Mul64(x, 0x9E3779B97F4A7C15)
	hi, lo = bits.Mul64(hi^lo, 0x9FB21C651E98DF25)
	return uint32(hi ^ lo)
}

// Intern returns the code of payload k of a vector of the same class, adding an entry if necessary.
func (d *DictBuilder) Intern(p *batch.Vector, k int) int32 {
	var hash [1]uint32
	d.hash(hash[:], p, k)
	return d.intern(p, k, hash[0])
}

// InternAll stores the codes of the first len(codes) payloads. It loads the first slots of many values before it
// branches on any, so that their cache misses overlap.
func (d *DictBuilder) InternAll(codes []int32, p *batch.Vector) {
	var buf [256]uint32
	var missing [len(buf)]uint8
	for at := 0; at < len(codes); at += len(buf) {
		hashes := buf[:min(len(buf), len(codes)-at)]
		d.hash(hashes, p, at)
		out, slots, mask := codes[at:][:len(hashes)], d.slots, d.mask
		for i, h := range hashes {
			out[i] = int32(slots[h&mask]^h&^mask) - 1 // out of range unless the hash matches
		}

		if d.Class != schema.ClassInt64 || d.Len() == 0 {
			for i, h := range hashes {
				out[i] = d.intern(p, at+i, h)
			}
			continue
		}
		for _, i := range missing[:wrongCodes(&missing, out, p.I[at:], d.Entries.I)] {
			out[i] = d.intern(p, at+int(i), hashes[i])
		}
	}
}

// wrongCodes lists the positions whose code is not that of the value, and returns their number.
func wrongCodes(wrong *[256]uint8, codes []int32, values, entries []int64) (n int) {
	values = values[:len(codes)]
	for i, code := range codes {
		code &= int32((int64(uint32(code)) - int64(len(entries))) >> 63) // 0 if out of range
		codes[i], wrong[uint8(n)] = code, uint8(i)
		differs := entries[code] ^ values[i]
		n += int(uint64(differs|-differs) >> 63)
	}
	return n
}

// EstimateDistinct estimates the distinct payloads of p by linear counting (Whang et al., 1990). The standard error is
// below 0.2% for up to 250,000 of them.
func (d *DictBuilder) EstimateDistinct(p *batch.Vector) int {
	const size = 1 << 18
	var seen [size / 64]uint64
	var buf [256]uint32
	for at := 0; at < p.Len; at += len(buf) {
		hashes := buf[:min(len(buf), p.Len-at)]
		d.hash(hashes, p, at)
		for _, h := range hashes {
			seen[h%size/64] |= 1 << (h % 64)
		}
	}

	empty := size
	for _, word := range &seen {
		empty -= bits.OnesCount64(word)
	}
	return int(size * math.Log(size/float64(max(empty, 1))))
}

// hash hashes len(dst) payloads, starting with payload at.
func (d *DictBuilder) hash(dst []uint32, p *batch.Vector, at int) {
	switch d.Class {
	case schema.ClassInt64:
		for i, x := range p.I[at:][:len(dst)] {
			dst[i] = mix(uint64(x))
		}
	case schema.ClassFloat64:
		for i, x := range p.F[at:][:len(dst)] {
			dst[i] = mix(math.Float64bits(CanonicalFloat(x)))
		}
	case schema.ClassInt128:
		for i, x := range p.W[at:][:len(dst)] {
			dst[i] = mix(x.Lo ^ uint64(mix(uint64(x.Hi)))<<32)
		}
	default:
		for i := range dst {
			dst[i] = uint32(xxh3.Hash(PayloadBytes(p, at+i)))
		}
	}
}

func (d *DictBuilder) intern(p *batch.Vector, k int, hash uint32) int32 {
	e, h := d.Entries, hash
	for ; d.slots[h&d.mask] != 0; h++ {
		if slot := d.slots[h&d.mask]; slot^hash <= d.mask && d.equal(int(slot&d.mask-1), p, k) {
			return int32(slot&d.mask - 1)
		}
	}

	switch d.Class {
	case schema.ClassInt64:
		e.I = append(Grow(e.I, 1), p.I[k])
	case schema.ClassFloat64:
		e.F = append(Grow(e.F, 1), CanonicalFloat(p.F[k]))
	case schema.ClassInt128:
		e.W = append(Grow(e.W, 1), p.W[k])
	default:
		text := PayloadBytes(p, k)
		e.Data = append(Grow(e.Data, len(text)), text...)
		e.Off = append(Grow(e.Off, 1), uint32(len(e.Data)))
	}

	e.Len++
	d.hashes = append(Grow(d.hashes, 1), hash)
	d.slots[h&d.mask] = hash&^d.mask | uint32(e.Len)
	if 3*e.Len > len(d.slots) {
		d.grow()
	}
	return int32(e.Len - 1)
}

func (d *DictBuilder) equal(code int, p *batch.Vector, k int) bool {
	switch d.Class {
	case schema.ClassInt64:
		return d.Entries.I[code] == p.I[k]
	case schema.ClassFloat64:
		return math.Float64bits(d.Entries.F[code]) == math.Float64bits(CanonicalFloat(p.F[k]))
	case schema.ClassInt128:
		return d.Entries.W[code] == p.W[k]
	}
	return bytes.Equal(PayloadBytes(d.Entries, code), PayloadBytes(p, k))
}

func (d *DictBuilder) grow() {
	slots := make([]uint32, min(4*len(d.slots), max(2*len(d.slots), 1<<18)))
	mask := uint32(len(slots) - 1)
	for k, hash := range d.hashes {
		h := hash
		for slots[h&mask] != 0 {
			h++
		}
		slots[h&mask] = hash&^mask | uint32(k+1)
	}
	d.slots, d.mask = slots, mask
}

// Grow is like slices.Grow, but doubles even a large capacity. Growing by a quarter copies each element five times.
func Grow[T any](s []T, n int) []T {
	if cap(s)-len(s) >= n {
		return s
	}
	return append(make([]T, 0, max(2*len(s), len(s)+n)), s...)
}
