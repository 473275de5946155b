package kernel

// markedRows bounds the row numbers for which marks are kept on the stack; it covers a batch.
const markedRows = 1 << 13

// Subtract appends the rows of a (nil: 0 to n-1) that are not in b; both ascend and b is a subset.
func Subtract(dst, a, b []int32, n int) []int32 {
	if len(b) == 0 {
		return SelectValid(dst, nil, a, n)
	}
	if a != nil {
		n = len(a)
	}
	if n == len(b) {
		return dst
	}

	if last := lastRow(a, n); last >= markedRows || last > 16*n || 32*len(b) < n {
		dst, out := grow(dst, n)
		return dst[:len(dst)+subtractMerging(out, a, b, n)]
	}

	// Marking is branch-free, whereas each step of a merge depends on the previous one.
	var marks [markedRows]byte
	if a == nil {
		Fill(marks[:n], 1)
	}
	setMarks(&marks, a, 1)
	setMarks(&marks, b, 0)
	return Compact(dst, FirstRows(lastRow(a, n)+1), marks[:])
}

func setMarks(marks *[markedRows]byte, rows []int32, mark byte) {
	for _, r := range rows {
		marks[r&(markedRows-1)] = mark
	}
}

func lastRow(a []int32, n int) int {
	if a == nil {
		return n - 1
	}
	return int(a[len(a)-1])
}

// subtractMerging copies the runs of a between the rows of b.
func subtractMerging(out, a, b []int32, n int) int {
	k, i := 0, 0
	for _, r := range b {
		if a == nil {
			for ; i < int(r); i++ {
				out[k] = int32(i)
				k++
			}
			i++
			continue
		}

		for ; a[i] != r; i++ {
			out[k] = a[i]
			k++
		}
		i++
	}

	if a != nil {
		return k + copy(out[k:], a[i:])
	}

	for ; i < n; i++ {
		out[k] = int32(i)
		k++
	}
	return k
}

// Union appends the rows of a and b, which ascend and have none in common, in ascending order.
func Union(dst, a, b []int32) []int32 {
	if len(a) == 0 || len(b) == 0 {
		return append(append(dst, a...), b...)
	}

	lo, hi := min(a[0], b[0]), max(a[len(a)-1], b[len(b)-1])
	if hi >= markedRows || int(hi-lo) > 32*(len(a)+len(b)) {
		dst, out := grow(dst, len(a)+len(b))
		unionMerging(out, a, b)
		return dst[:len(dst)+len(a)+len(b)]
	}

	var marks [markedRows]byte
	setMarks(&marks, a, 1)
	setMarks(&marks, b, 1)
	return Compact(dst, FirstRows(int(hi) + 1)[lo:], marks[lo:])
}

func unionMerging(out, a, b []int32) {
	k := 0
	for len(a) > 0 && len(b) > 0 {
		if a[0] < b[0] {
			out[k], a = a[0], a[1:]
		} else {
			out[k], b = b[0], b[1:]
		}
		k++
	}
	k += copy(out[k:], a)
	copy(out[k:], b)
}

// Fill sets every element to c. It doubles the filled prefix, since copy moves 32 bytes at a time.
func Fill[T any](dst []T, c T) {
	const start = 16
	for i := range dst[:min(len(dst), start)] {
		dst[i] = c
	}
	for n := start; n < len(dst); n *= 2 {
		copy(dst[n:], dst[:n])
	}
}

// SelectCodeRuns is SelectCode for all rows of a column without NULLs, given the ends of its runs of equal codes.
func SelectCodeRuns(dst, codes, ends []int32, table []byte) []int32 {
	dst, out := grow(dst, len(codes))
	k, at := 0, int32(0)
	for _, end := range ends {
		if table[codes[at]] != 0 {
			for r := at; r < end; r++ {
				out[k] = r
				k++
			}
		}
		at = end
	}
	return dst[:len(dst)+k]
}

// MergeEnds appends the union of two ascending lists of run ends. Unlike those of Union, they may share elements.
func MergeEnds(dst, a, b []int32) []int32 {
	for len(a) > 0 && len(b) > 0 {
		end := min(a[0], b[0])
		dst = append(dst, end)
		if a[0] == end {
			a = a[1:]
		}
		if b[0] == end {
			b = b[1:]
		}
	}
	return append(append(dst, a...), b...)
}
