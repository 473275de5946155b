package groupkey

import "github.com/assaydb/assay/storage/kernel/aggregate/accum"

const (
	recentBits  = 12
	recentSlots = 1 << recentBits
	// minRecentRows keeps the slots out of tables that see only small batches.
	minRecentRows = 256
)

// recentNumbers is a direct-mapped cache of the codes of numbers. It serves keys with few values that a range cannot
// code: the bins of a histogram, which are doubles or wide decimals, or the starts of months.
type recentNumbers struct {
	slots  *[recentSlots]recentNumber
	missed []int32
}

type recentNumber struct{ word, code int64 } // code 0 marks an empty slot

func recentSlot(word int64) uint64 {
	x := uint64(word)
	return (x ^ x>>32) * 0x9e3779b97f4a7c15 >> (64 - recentBits) // round doubles differ only in their high bits
}

func (r *recentNumbers) bytes() int64 {
	if r.slots == nil {
		return 0
	}
	return int64(16*recentSlots + 4*cap(r.missed))
}

// resolve sets codes[at[i]] for each cached words[i]. It returns the others, moved to the front of words.
func (r *recentNumbers) resolve(codes, words []int64, at []int32) ([]int64, []int32) {
	if r.slots == nil {
		r.slots = new([recentSlots]recentNumber)
	}
	r.missed = accum.Resize(r.missed, len(at))
	slots, missed, n := r.slots, r.missed, 0
	for i, word := range words[:len(at)] {
		if slot := &slots[recentSlot(word)]; slot.word == word && slot.code != 0 {
			codes[at[i]] = slot.code
			continue
		}
		words[n], missed[n] = word, at[i]
		n++
	}
	return words[:n], missed[:n]
}

// add follows resolve, with the IDs of the words that it returned.
func (r *recentNumbers) add(words []int64, ids []uint32) {
	for i, word := range words {
		r.slots[recentSlot(word)] = recentNumber{word, int64(ids[i]) + 1}
	}
}
