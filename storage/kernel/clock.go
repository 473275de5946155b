package kernel

import "math/bits"

// Time units in microseconds.
const (
	Second = 1_000_000
	Minute = 60 * Second
	Hour   = 60 * Minute
	Day    = 24 * Hour
)

// Between writes (b[i]-a[i])/unit, truncated toward zero. Common units have their own loops, so that the compiler turns
// the division into a multiplication.
func Between(dst, a, b []int64, unit int64) {
	dst, b = dst[:len(a)], b[:len(a)]
	switch unit {
	case 1:
		for i, x := range a {
			dst[i] = b[i] - x
		}
	case Second:
		for i, x := range a {
			dst[i] = (b[i] - x) / Second
		}
	case Minute:
		for i, x := range a {
			dst[i] = (b[i] - x) / Minute
		}
	case Hour:
		for i, x := range a {
			dst[i] = (b[i] - x) / Hour
		}
	case Day:
		for i, x := range a {
			dst[i] = (b[i] - x) / Day
		}
	default:
		for i, x := range a {
			dst[i] = (b[i] - x) / unit
		}
	}
}

// DayCodes writes the dictionary code of each row's day. x holds wall-clock microseconds if clock is set, and day
// numbers otherwise. table[k] is the code of day from+k, or negative if unassigned. Days without a code yield a
// negative value, and missing reports whether there were any.
func DayCodes(dst []int32, x []int64, from int64, clock bool, table []int32) (missing bool) {
	dst = dst[:len(x)]
	all, lo := int32(0), from
	if !clock {
		for i, v := range x {
			c := int32(-1)
			if k := uint64(v - lo); k < uint64(len(table)) {
				c = table[k]
			}
			dst[i] = c
			all |= c
		}
		return all < 0
	}

	lo *= Day
	if done := len(x) &^ 7; haveSIMD && done >= simdRows && len(table) > 0 {
		const zeros = 13 // Day is an odd multiple of 2^13
		if dayCodesAVX2(&dst[0], &x[0], done/8, lo, zeros, 1.0/(Day>>zeros), &table[0], len(table)) {
			all = -1
		}
		dst, x = dst[done:], x[done:]
	}
	for i, v := range x {
		c := int32(-1)
		if k := uint64(v-lo) / Day; k < uint64(len(table)) {
			c = table[k]
		}
		dst[i] = c
		all |= c
	}
	return all < 0
}

// dayBias is a whole number of days that reaches back before year 1. Adding it makes a timestamp nonnegative without
// changing its time of day.
const dayBias = 740_000 * Day

// HourCodes writes the hour, 0 to 23, of each wall-clock time. An invalid time yields an arbitrary hour.
func HourCodes(dst []int32, x []int64) {
	dst, x = clockBlocks(dst, x, Hour, 24)
	for i, v := range x {
		dst[i] = int32(uint32(uint64(v+dayBias)/Hour) % 24)
	}
}

// MinuteCodes writes the minute, 0 to 59.
func MinuteCodes(dst []int32, x []int64) {
	dst, x = clockBlocks(dst, x, Minute, 60)
	for i, v := range x {
		dst[i] = int32(uint64(v+dayBias) / Minute % 60)
	}
}

// SecondCodes writes the second, 0 to 59.
func SecondCodes(dst []int32, x []int64) {
	dst = dst[:len(x)]
	for i, v := range x {
		dst[i] = int32(uint64(v+dayBias) / Second % 60)
	}
}

// clockBlocks counts the units of wall-clock times modulo cycle with vector instructions, and returns the rows that are
// left. The unit must be a multiple of 256, which a second is not.
func clockBlocks(dst []int32, x []int64, unit uint64, cycle float64) ([]int32, []int64) {
	done := 0
	if haveSIMD && len(x) >= simdRows {
		zeros := bits.TrailingZeros64(unit)
		done = len(x) &^ 3
		clockUnitsAVX2(&dst[:done][0], &x[0], done/4, dayBias, zeros, 1/float64(unit>>zeros), cycle, 1/cycle)
	}
	return dst[done:len(x)], x[done:]
}
