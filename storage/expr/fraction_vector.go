package expr

import (
	"bytes"
	"math/bits"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// safeBits is the size of the integers that can be added without a check.
const safeBits = 62

// tileRows is the number of rows whose intermediate results fit the CPU's first cache.
const tileRows = 512

// ints holds an integer for each row of a tile. It is never modified.
type ints struct {
	values   []int64 // nil if all rows have the constant
	constant int64
	bits     int // at least those of the largest magnitude
}

func constantInts(c int64) ints { return ints{constant: c, bits: bits.Len64(uint64(max(c, -c)))} }

// ratios holds a fraction for each row of a tile. All denominators are positive.
type ratios struct{ num, den ints }

// tile computes with fractions in 64 bits, a column at a time. Sizes are tracked per column, so that the usual loops
// have no overflow check. A row that overflows, divides by zero or is NULL is marked and keeps harmless values.
type tile struct {
	failed  []byte // 1 for a marked row
	buffers [][]int64
	used    int
}

func (t *tile) reset(rows int) {
	t.failed, t.used = resize(t.failed, rows), 0
	clear(t.failed)
}

// buffer returns memory for one integer per row, valid until reset.
func (t *tile) buffer() []int64 {
	if t.used == len(t.buffers) {
		t.buffers = append(t.buffers, nil)
	}
	t.buffers[t.used] = resize(t.buffers[t.used], len(t.failed))
	t.used++
	return t.buffers[t.used-1]
}

func (t *tile) failAll() ints {
	kernel.Fill(t.failed, 1)
	return constantInts(1)
}

// appendFailed appends those of the tile's rows that are marked.
func (t *tile) appendFailed(dst, rows []int32) []int32 {
	if bytes.IndexByte(t.failed, 1) < 0 {
		return dst
	}
	n := len(dst)
	dst = append(dst, rows...)
	for k, row := range rows {
		dst[n] = row
		n += int(t.failed[k])
	}
	return dst[:n]
}

func (t *tile) flat(x ints) []int64 {
	if x.values != nil {
		return x.values[:len(t.failed)]
	}
	out := t.buffer()
	kernel.Fill(out, x.constant)
	return out
}

func measure(values []int64) ints {
	lo, hi := kernel.Bounds(values)
	return ints{values: values, bits: bits.Len64(uint64(max(lo, -lo)) | uint64(max(hi, -hi)))}
}

// product reports ok for results of at most safeBits.
func product(a, b int64) (int64, bool) {
	hi, lo := bits.Mul64(uint64(max(a, -a)), uint64(max(b, -b)))
	return a * b, hi|lo>>safeBits == 0
}

// mul returns products of at most safeBits.
func (t *tile) mul(x, y ints) ints {
	if x.values == nil {
		x, y = y, x
	}
	switch size := x.bits + y.bits; {
	case y.values == nil && y.constant == 1 && x.bits <= safeBits:
		return x
	case size > safeBits:
		return t.checkedMul(t.flat(x), t.flat(y))
	case x.values == nil:
		return constantInts(x.constant * y.constant)
	}

	out, xs := t.buffer(), t.flat(x)
	if y.values == nil {
		for i := range out {
			out[i] = xs[i] * y.constant
		}
	} else {
		for i, b := range t.flat(y) {
			out[i] = xs[i] * b
		}
	}
	return ints{values: out, bits: x.bits + y.bits}
}

func (t *tile) checkedMul(xs, ys []int64) ints {
	out := t.buffer()
	for i := range out {
		var ok bool
		if out[i], ok = product(xs[i], ys[i]); !ok {
			out[i], t.failed[i] = 1, 1
		}
	}
	return measure(out)
}

// shift multiplies by 10^places.
func (t *tile) shift(x ratios, places int) ratios {
	switch {
	case max(places, -places) > schema.MaxInt64Digits:
		x.num = t.failAll()
	case places < 0:
		x.den = t.mul(x.den, constantInts(decimal.Pow10Int64[-places]))
	default:
		x.num = t.mul(x.num, constantInts(decimal.Pow10Int64[places]))
	}
	return x
}

func (t *tile) divide(x, y ratios) ratios {
	out := ratios{t.mul(x.num, y.den), t.mul(x.den, y.num)}
	if out.den.values == nil && out.den.constant > 0 {
		return out
	}
	nums, dens := t.flat(out.num), t.flat(out.den)
	if lowest, _ := kernel.Bounds(dens); lowest > 0 {
		return out
	}

	above, below, failed := t.buffer(), t.buffer(), t.failed
	for i, den := range dens {
		sign, zero := den>>63, 1+(den|-den)>>63
		above[i], below[i] = nums[i]^sign-sign, den^sign-sign+zero
		failed[i] |= byte(zero)
	}
	return ratios{ints{values: above, bits: out.num.bits}, ints{values: below, bits: max(out.den.bits, 1)}}
}

func (t *tile) abs(x ints) ints {
	out := t.buffer()
	for i, v := range t.flat(t.mul(x, constantInts(1))) {
		out[i] = max(v, -v)
	}
	return ints{values: out, bits: x.bits}
}

// overCommonDenominator computes +, - or %.
func (t *tile) overCommonDenominator(op byte, x, y ratios) ratios {
	a, b := t.mul(x.num, y.den), t.mul(y.num, x.den)
	as, bs, out := t.flat(a), t.flat(b), t.buffer()
	switch op {
	case '+':
		kernel.Add(out, as, bs)
	case '-':
		kernel.Sub(out, as, bs)
	default:
		for i, divisor := range bs {
			if divisor == 0 {
				divisor, t.failed[i] = 1, 1
			}
			out[i] = as[i] % divisor
		}
	}
	return ratios{ints{values: out, bits: max(a.bits, b.bits) + 1}, t.mul(x.den, y.den)}
}

// round returns the rounded quotients. The numerators must have at most safeBits.
func (t *tile) round(x ratios, mode kernel.Rounding) []int64 {
	out, nums := t.buffer(), t.flat(x.num)
	if x.den.values == nil {
		kernel.DivConst(out, nums, x.den.constant, mode)
		return out
	}

	for i, den := range t.flat(x.den) {
		sign := nums[i] >> 63
		magnitude := nums[i] ^ sign - sign
		switch mode {
		case kernel.HalfAwayFromZero:
			magnitude += den >> 1
		case kernel.Floor:
			magnitude += (den - 1) & sign
		case kernel.Ceiling:
			magnitude += (den - 1) &^ sign
		}
		out[i] = int64(uint64(magnitude)/uint64(den)) ^ sign - sign
	}
	return out
}
