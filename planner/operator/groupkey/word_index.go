package groupkey

import (
	"math/bits"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// maxDirectBits is the width of the widest key that indexes an array, which then takes 8 MiB.
const maxDirectBits = 21

// wordIndex assigns IDs to words. A narrow word is its own slot; wider ones are hashed, with linear probing.
type wordIndex struct {
	words      []uint64 // by ID
	slots      []int32  // ID plus one, or 0
	bits       uint     // width of the words
	directBits uint
	direct     bool
	rows       int     // looked up so far
	missed     []int32 // scratch
}

func (x *wordIndex) bytes() int64 { return int64(8*cap(x.words) + 4*(cap(x.slots)+cap(x.missed))) }

// replace installs another encoding of the same keys.
func (x *wordIndex) replace(words []uint64, width uint) {
	x.words, x.bits, x.slots, x.direct = words, width, nil, false
}

// prepare must precede the lookup of n words. An array is allocated only once enough rows have come to pay for it.
func (x *wordIndex) prepare(n int) {
	x.rows += n
	switch need := len(x.words) + n; {
	case x.direct:
	case x.bits <= x.directBits && x.rows >= 1<<x.bits/16:
		wayDirect.Hit()
		wayDirectLate.HitIf(x.slots != nil)
		x.slots, x.direct = make([]int32, 1<<x.bits), true
		for id, word := range x.words {
			x.slots[word] = int32(id + 1)
		}
	case len(x.slots) < 2*(need+len(x.words)):
		wayHashedWords.Hit()
		x.slots = make([]int32, 2<<bits.Len(uint(need+len(x.words))))
		for id, word := range x.words {
			*findSlot(x.slots, x.words, word) = int32(id + 1)
		}
	}
}

func hashWord(word uint64) uint64 {
	hi, lo := bits.Mul64(word, spread)
	return hi ^ lo>>32
}

// findSlot returns the slot of a hashed word, or the empty one where it belongs.
func findSlot(slots []int32, words []uint64, word uint64) *int32 {
	for at := hashWord(word); ; at++ {
		if s := &slots[at&uint64(len(slots)-1)]; *s == 0 || words[*s-1] == word {
			return s
		}
	}
}

func (x *wordIndex) intern(dst []int32, words []uint64) {
	slots, dst := x.slots, dst[:len(words)]
	if !x.direct {
		x.internHashed(dst, words)
		return
	}

	missing := int32(0)
	for i, word := range words { // no branch, so that cache misses overlap
		id := slots[word] - 1
		dst[i] = id
		missing |= id
	}
	if missing >= 0 {
		return
	}
	for i, id := range dst {
		if id < 0 {
			dst[i] = x.idAt(&slots[words[i]], words[i])
		}
	}
}

// internHashed first tries one slot for every word, in loops without branches, so that their cache misses overlap.
func (x *wordIndex) internHashed(dst []int32, words []uint64) {
	slots, known := x.slots, x.words
	if len(known) == 0 {
		for i, word := range words {
			dst[i] = x.idAt(findSlot(slots, x.words, word), word)
		}
		return
	}

	for i, word := range words {
		id := slots[hashWord(word)&uint64(len(slots)-1)] - 1
		dst[i] = id &^ (id >> 31) // an empty slot tries the first word
	}
	x.missed = accum.Resize(x.missed, len(words))
	missed, n := x.missed, 0
	for i, word := range words {
		diff := known[dst[i]] ^ word
		missed[n] = int32(i)
		n += int((diff | -diff) >> 63)
	}
	for _, i := range missed[:n] {
		dst[i] = x.idAt(findSlot(slots, x.words, words[i]), words[i])
	}
}

func (x *wordIndex) idAt(slot *int32, word uint64) int32 {
	if *slot == 0 {
		x.add(slot, word)
	}
	return *slot - 1
}

func (x *wordIndex) add(slot *int32, word uint64) {
	id := len(x.words)
	x.words = accum.Grow(x.words, id+1)
	x.words[id], *slot = word, int32(id+1)
}
