package kernel

import "math/bits"

// Offsets holds 64-bit integers in half the space, as Base + Step*N[i]. The arithmetic wraps around.
type Offsets struct {
	Base, Step int64
	N          []uint32
}

// offsetSteps suit small numbers, and microseconds that are whole seconds or milliseconds.
var offsetSteps = [...]int64{1, 1_000_000, 1000}

// offsetSample is how many values must fit before memory is allocated for all.
const offsetSample = 64

// NarrowInts returns the values as Offsets, if all are within 2^31 steps of the first. Rows that valid marks as NULL
// get any value; valid may be nil.
func NarrowInts(values []int64, valid []byte) (o Offsets, ok bool) {
	first := 0
	for valid != nil && first < len(values) && valid[first] == 0 {
		first++
	}
	if first == len(values) {
		return o, false
	}

	var sample [offsetSample]uint32
	for _, o.Step = range offsetSteps {
		o.Base = values[first] - o.Step<<31
		if !o.narrow(sample[:min(len(values), offsetSample)], values, valid) {
			continue
		}
		if o.N == nil {
			o.N = make([]uint32, len(values))
		}
		if o.narrow(o.N, values, valid) {
			return o, true
		}
	}
	return o, false
}

// narrow fills dst and reports whether all values fit. Multiplying by the inverse of the step's odd part and rotating
// by its trailing zeros divides a multiple of the step exactly, and turns any other number into a huge one.
func (o Offsets) narrow(dst []uint32, values []int64, valid []byte) bool {
	zeros := bits.TrailingZeros64(uint64(o.Step))
	odd := uint64(o.Step) >> zeros
	inverse := odd // right in 3 bits, and each of Newton's steps doubles that
	for range 5 {
		inverse *= 2 - odd*inverse
	}

	all, values := uint64(0), values[:len(dst)]
	if valid == nil {
		if blocks := len(dst) / 4; haveSIMD && blocks > 0 {
			if !narrowOffsetsAVX2(&dst[0], &values[0], blocks, o.Base+o.Step<<31, o.Step, 1/float64(o.Step)) {
				return false
			}
			dst, values = dst[4*blocks:], values[4*blocks:]
		}
		for i, x := range values {
			n := bits.RotateLeft64(uint64(x-o.Base)*inverse, -zeros)
			dst[i], all = uint32(n), all|n
		}
		return all>>32 == 0
	}
	for i, bit := range valid[:len(dst)] {
		n := bits.RotateLeft64(uint64(values[i]-o.Base)*inverse, -zeros)
		keep := -uint64(bit & 1)
		n = n&keep | 1<<31&^keep // the first value, so that a NULL's payload is of the column's type
		dst[i], all = uint32(n), all|n
	}
	return all>>32 == 0
}

// Widen writes the values to dst, which has their length.
func (o Offsets) Widen(dst []int64) {
	done := 0
	if blocks := len(dst) / 16; haveSIMD && blocks > 0 {
		addOffsetsAVX2(&dst[0], &o.N[0], blocks, o.Base, o.Step)
		done = 16 * blocks
	}
	for i := done; i < len(dst); i++ {
		dst[i] = o.Base + o.Step*int64(o.N[i])
	}
}
