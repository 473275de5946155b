package sortkey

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
