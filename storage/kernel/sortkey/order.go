package sortkey

import (
	"bytes"
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// Order returns the indexes of keys in ascending order of the keys, equal ones in their given order. It is a radix
// sort that skips the bytes in which all keys agree.
func Order(keys []uint64) []int32 {
	order, spare := make([]int32, len(keys)), make([]int32, len(keys))
	var differing uint64
	for i, key := range keys {
		order[i] = int32(i)
		differing |= key ^ keys[0]
	}

	for shift := 0; shift < 64; shift += 8 {
		if byte(differing>>shift) == 0 {
			continue
		}
		var next [256]int32
		for _, key := range keys {
			next[byte(key>>shift)]++
		}
		at := int32(0)
		for digit, n := range next {
			next[digit], at = at, at+n
		}
		for _, i := range order {
			slot := &next[byte(keys[i]>>shift)]
			spare[*slot] = i
			*slot++
		}
		order, spare = spare, order
	}
	return order
}

// OrderTexts returns the rows of a flat vector without NULLs in ascending order of their texts. It sorts by the first
// sixteen bytes as numbers, and compares only texts that agree in those.
func OrderTexts(v *batch.Vector) []int32 {
	text := func(row int32) []byte { return v.Data[v.Off[row]:v.Off[row+1]] }
	first, second := make([]uint64, v.Len), make([]uint64, v.Len)
	for row := range second {
		s := text(int32(row))
		second[row] = Text(s[min(len(s), 8):])
	}
	bySecond := Order(second)
	loadHeads(first, v, bySecond)
	order := Order(first)

	heads := make([][2]uint64, v.Len)
	for i, k := range order {
		order[i], heads[i] = bySecond[k], [2]uint64{first[k], second[bySecond[k]]}
	}
	for from, to := 0, 0; from < len(order); from = to {
		for to < len(order) && heads[to] == heads[from] {
			to++
		}
		slices.SortFunc(order[from:to], func(a, b int32) int { return bytes.Compare(text(a), text(b)) })
	}
	return order
}
