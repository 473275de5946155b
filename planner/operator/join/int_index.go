package join

import (
	"math"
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

// A direct index may have directSlots for each build row, and spareSlots more, which fit the L2 cache.
const (
	directSlots = 8
	spareSlots  = 1 << 16
)

// indexInts indexes a flat vector and sets the group of each row, -1 for NULL.
func indexInts(v *batch.Vector, groupOf []int32) (k *intIndex, groups int) {
	k = &intIndex{}
	lo, hi := kernel.Bounds(v.I[:len(groupOf)])
	if v.Valid != nil {
		lo, hi = math.MaxInt64, math.MinInt64
		for _, r := range kernel.SelectValid(nil, v.Valid, nil, len(groupOf)) {
			lo, hi = min(lo, v.I[r]), max(hi, v.I[r])
		}
	}
	if lo > hi {
		lo, hi = 0, 0
	}

	k.min = lo
	if span := uint64(hi) - uint64(lo); span < uint64(len(groupOf))*directSlots+spareSlots {
		wayJoinArray.Hit()
		if k.direct = make([]int32, span+1); v.Valid == nil {
			return k, k.fillDirect(v.I[:len(groupOf)], groupOf)
		}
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

// fillDirect is the common case of indexInts: a narrow range without NULLs.
func (k *intIndex) fillDirect(keys []int64, groupOf []int32) (groups int) {
	direct, lo, next := k.direct, k.min, int32(0)
	for i, x := range keys {
		g := direct[x-lo]
		if g == 0 {
			next++
			g, direct[x-lo] = next, next
		}
		groupOf[i] = g - 1
	}
	return int(next)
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

// findHashed is lookup in the slots, for up to prefetchRows rows. It advances like hashTable.findHashes.
func (k *intIndex) findHashed(groups []int32, values []int64, rows []int32) {
	var loaded [prefetchRows]intSlot
	var undecided [prefetchRows]int32
	slots, mask := k.slots, k.mask
	for step := uint64(0); len(rows) > 0; step++ {
		for i, r := range rows {
			loaded[i%prefetchRows] = slots[(kernel.HashUint64(uint64(values[r]))+step)&mask]
		}
		n := uint(0)
		for i, r := range rows {
			s := &loaded[i%prefetchRows]
			groups[r], undecided[n%prefetchRows] = s.group-1, r
			n += bit(s.group != 0) & bit(s.key != values[r])
		}
		rows = undecided[:n]
	}
}

// lookup sets groups[r] for each listed row r. None may be NULL.
func (k *intIndex) lookup(groups []int32, v *batch.Vector, rows []int32) {
	values := v.Flatten().I
	if k.direct == nil {
		for part := range slices.Chunk(rows, prefetchRows) {
			k.findHashed(groups, values, part)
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
