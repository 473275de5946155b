package kernel

import (
	"math/bits"

	"github.com/assaydb/assay/storage/decimal"
)

// Add writes a[i]+b[i] and reports whether any sum overflowed. Wrapped sums are still written: the caller must find the
// row, since NULL and unselected rows may hold any value.
func Add(dst, a, b []int64) (overflow bool) {
	dst, b = dst[:len(a)], b[:len(a)]
	var bad int64
	for i, x := range a {
		y := b[i]
		r := x + y
		bad |= (x ^ r) & (y ^ r)
		dst[i] = r
	}
	return bad < 0
}

// AddConst writes a[i]+c and reports whether any sum overflowed.
func AddConst(dst, a []int64, c int64) (overflow bool) {
	if dst = dst[:len(a)]; c == 0 { // the offset of nearly every conversion of units
		copy(dst, a)
		return false
	}
	var bad int64
	for i, x := range a {
		r := x + c
		bad |= (x ^ r) & (c ^ r)
		dst[i] = r
	}
	return bad < 0
}

// Sub writes a[i]-b[i] and reports whether any difference overflowed.
func Sub(dst, a, b []int64) (overflow bool) {
	dst, b = dst[:len(a)], b[:len(a)]
	var bad int64
	for i, x := range a {
		y := b[i]
		r := x - y
		bad |= (x ^ y) & (x ^ r)
		dst[i] = r
	}
	return bad < 0
}

// RSubConst writes c-a[i] and reports whether any difference overflowed.
func RSubConst(dst, a []int64, c int64) (overflow bool) {
	dst = dst[:len(a)]
	var bad int64
	for i, x := range a {
		r := c - x
		bad |= (c ^ x) & (c ^ r)
		dst[i] = r
	}
	return bad < 0
}

// Mul writes a[i]*b[i] and reports whether any product overflowed.
func Mul(dst, a, b []int64) (overflow bool) {
	dst, b = dst[:len(a)], b[:len(a)]
	if haveSIMD && len(a) >= simdRows {
		return mulSigned(&dst[0], &a[0], &b[0], len(a))
	}
	var bad int64
	for i, x := range a {
		hi, lo := mul128(x, b[i])
		bad |= hi ^ (lo >> 63)
		dst[i] = lo
	}
	return bad != 0
}

// MulConst writes a[i]*c and reports whether any product overflowed.
func MulConst(dst, a []int64, c int64) (overflow bool) {
	dst = dst[:len(a)]
	if len(a) == 0 {
		return false
	}
	lo, hi := Bounds(a)
	for i, x := range a {
		dst[i] = x * c
	}
	return overflows(lo, c) || overflows(hi, c)
}

func overflows(x, y int64) bool {
	hi, lo := mul128(x, y)
	return hi != lo>>63
}

func mul128(x, y int64) (hi, lo int64) {
	h, l := bits.Mul64(uint64(x), uint64(y))
	return int64(h) - (x>>63)&y - (y>>63)&x, int64(l)
}

// AddWide writes the exact 128-bit sums of 64-bit values.
func AddWide(dst []decimal.Int128, a, b []int64) {
	dst, b = dst[:len(a)], b[:len(a)]
	for i, x := range a {
		y := b[i]
		lo, carry := bits.Add64(uint64(x), uint64(y), 0)
		dst[i] = decimal.Int128{Hi: x>>63 + y>>63 + int64(carry), Lo: lo}
	}
}

// SubWide writes the exact 128-bit differences of 64-bit values.
func SubWide(dst []decimal.Int128, a, b []int64) {
	dst, b = dst[:len(a)], b[:len(a)]
	for i, x := range a {
		y := b[i]
		lo, borrow := bits.Sub64(uint64(x), uint64(y), 0)
		dst[i] = decimal.Int128{Hi: x>>63 - y>>63 - int64(borrow), Lo: lo}
	}
}

// MulWide writes the exact 128-bit products of 64-bit values.
func MulWide(dst []decimal.Int128, a, b []int64) {
	dst, b = dst[:len(a)], b[:len(a)]
	if haveSIMD && len(a) >= simdRows {
		mulSignedWide(&dst[0], &a[0], &b[0], len(a))
		return
	}
	for i, x := range a {
		hi, lo := mul128(x, b[i])
		dst[i] = decimal.Int128{Hi: hi, Lo: uint64(lo)}
	}
}

// Narrow writes 128-bit values as 64-bit ones, and reports whether all fit.
func Narrow(dst []int64, a []decimal.Int128) (fits bool) {
	dst = dst[:len(a)]
	var bad int64
	for i, x := range a {
		bad |= x.Hi ^ int64(x.Lo)>>63
		dst[i] = int64(x.Lo)
	}
	return bad == 0
}

// Widen writes 64-bit values as 128-bit ones.
func Widen(dst []decimal.Int128, a []int64) {
	dst = dst[:len(a)]
	for i, x := range a {
		dst[i] = decimal.FromInt64(x)
	}
}
