package join

import (
	"runtime"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// intIndex maps an integer key to its group. A narrow range is indexed directly. Other keys are stored beside their
// group in an open-addressing table. Barring collisions, a probe costs one memory access either way.
type intIndex struct {
	min    int64
	direct []int32 // group + 1, by key - min; nil if slots are used
	mask   uint64
	slots  []intSlot
}

type intSlot struct {
	key   int64
	group int32 // plus one; 0 marks an empty slot
}

// directSlots is the maximum number of direct index slots per build row.
const directSlots = 8

// indexInts indexes a flat vector and sets the group of each row, -1 for NULL.
func indexInts(v *batch.Vector, groupOf []int32) (k *intIndex, groups int) {
	k = &intIndex{}
	lo, hi, found := int64(0), int64(0), false
	for i, x := range v.I[:len(groupOf)] {
		if v.Valid != nil && v.Valid[i] == 0 {
			continue
		}
		if !found {
			lo, hi, found = x, x, true
		}
		lo, hi = min(lo, x), max(hi, x)
	}

	k.min = lo
	if span := uint64(hi) - uint64(lo); span < uint64(len(groupOf))*directSlots+1<<12 {
		wayJoinArray.Hit()
		k.direct = make([]int32, span+1)
	} else {
		wayJoinIntegers.Hit()
		k.slots = make([]intSlot, slotCount(len(groupOf)))
		k.mask = uint64(len(k.slots) - 1)
	}

	next := int32(0)
	for i, x := range v.I[:len(groupOf)] {
		if k.direct == nil && i%prefetchRows == 0 {
			k.prefetch(v.I[i:min(i+prefetchRows, len(groupOf))])
		}
		if v.Valid != nil && v.Valid[i] == 0 {
			groupOf[i] = -1
			continue
		}
		at := k.slotFor(x)
		if *at == 0 {
			next++
			*at = next
		}
		groupOf[i] = *at - 1
	}
	return k, int(next)
}

// prefetch is hashTable.prefetch for keys.
func (k *intIndex) prefetch(keys []int64) {
	sum := int32(0)
	for _, x := range keys {
		sum += k.slots[kernel.HashUint64(uint64(x))&k.mask].group
	}
	runtime.KeepAlive(sum)
}

// slotFor returns the group slot of x, claiming one if x is new.
func (k *intIndex) slotFor(x int64) *int32 {
	if k.direct != nil {
		return &k.direct[x-k.min]
	}
	at := kernel.HashUint64(uint64(x)) & k.mask
	for k.slots[at].group != 0 && k.slots[at].key != x {
		at = (at + 1) & k.mask
	}
	k.slots[at].key = x
	return &k.slots[at].group
}

// findHashed returns the group of x in the slots, or -1.
func (k *intIndex) findHashed(x int64) int32 {
	at := kernel.HashUint64(uint64(x)) & k.mask
	for k.slots[at].group != 0 && k.slots[at].key != x {
		at = (at + 1) & k.mask
	}
	return k.slots[at].group - 1
}

// lookup sets groups[r] for each listed row r. None may be NULL.
func (k *intIndex) lookup(groups []int32, v *batch.Vector, rows []int32) {
	values := v.Flatten().I
	if k.direct == nil {
		var keys [prefetchRows]int64
		for part := range slices.Chunk(rows, prefetchRows) {
			for i, r := range part {
				keys[i] = values[r]
			}
			k.prefetch(keys[:len(part)])
			for i, r := range part {
				groups[r] = k.findHashed(keys[i])
			}
		}
		return
	}

	direct, lo := k.direct, uint64(k.min)
	for _, r := range rows {
		g := int32(-1)
		if at := uint64(values[r]) - lo; at < uint64(len(direct)) {
			g = direct[at] - 1
		}
		groups[r] = g
	}
}
