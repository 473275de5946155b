package aggregate

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// dictBound caches the largest magnitude in the most recent dictionary.
type dictBound struct {
	dict *batch.Dictionary
	top  uint64
}

func (b *dictBound) maxMagnitude(d *batch.Dictionary) uint64 {
	if b.dict == d {
		return b.top
	}
	vals := d.Values.I[:d.Values.Len]
	lo, hi := vals[0], vals[len(vals)-1]
	if !d.Ascending {
		for _, x := range vals {
			lo, hi = min(lo, x), max(hi, x)
		}
	}
	b.dict, b.top = d, max(magnitude(lo), magnitude(hi))
	return b.top
}

func magnitude(x int64) uint64 {
	if x < 0 {
		return -uint64(x)
	}
	return uint64(x)
}

// sumFits reports whether n values of at most the given magnitude sum to less than 2^63.
func sumFits(top uint64, n int) bool { return n == 0 || top <= math.MaxInt64/uint64(n) }

// sumCodes sums the entries that codes refer to. The sum must fit. Four independent sums hide the load latency.
func sumCodes(entries []int64, codes []int32) int64 {
	var a, b, c, d int64
	for len(codes) >= 4 {
		a += entries[codes[0]]
		b += entries[codes[1]]
		c += entries[codes[2]]
		d += entries[codes[3]]
		codes = codes[4:]
	}
	for _, code := range codes {
		a += entries[code]
	}
	return a + b + c + d
}

// sumSquares adds the entries of codes and their squares; the caller knows that both sums fit.
func sumSquares(entries []int64, codes []int32) (sum, squares int64) {
	var a, b, aa, bb int64
	for len(codes) >= 2 {
		x, y := entries[codes[0]], entries[codes[1]]
		a += x
		aa += x * x
		b += y
		bb += y * y
		codes = codes[2:]
	}

	for _, code := range codes {
		x := entries[code]
		a += x
		aa += x * x
	}
	return a + b, aa + bb
}

// minCode and maxCode require at least one code.
func minCode(codes []int32) int32 {
	a, b, c, d := codes[0], codes[0], codes[0], codes[0]
	for len(codes) >= 4 {
		a, b, c, d = min(a, codes[0]), min(b, codes[1]), min(c, codes[2]), min(d, codes[3])
		codes = codes[4:]
	}
	for _, x := range codes {
		a = min(a, x)
	}
	return min(a, b, c, d)
}

func maxCode(codes []int32) int32 {
	a, b, c, d := codes[0], codes[0], codes[0], codes[0]
	for len(codes) >= 4 {
		a, b, c, d = max(a, codes[0]), max(b, codes[1]), max(c, codes[2]), max(d, codes[3])
		codes = codes[4:]
	}
	for _, x := range codes {
		a = max(a, x)
	}
	return max(a, b, c, d)
}

// eachCodeRun calls f for every run of rows with the same group and the same code.
func eachCodeRun(runs []accum.Run, codes, ends []int32, f func(group, code int32, n int64)) {
	at, k := int32(0), 0
	for _, run := range runs {
		for at < run.End {
			end := min(run.End, ends[k])
			f(run.Group, codes[at], int64(end-at))
			if at = end; at == ends[k] {
				k++
			}
		}
	}
}
