package expr

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// doubleKernel is + - * / over DOUBLE. If a result is not finite, the row function tells overflow from infinite input.
func doubleKernel(op byte) columnFunc {
	var nonZero []byte // of the divisors
	return func(in *kernelNode) *batch.Vector {
		out, x, y := in.result(), in.floats(0), in.floats(1)
		if op != '/' {
			if !kernel.CombineFloats(op, out.F, x, y) {
				return nil
			}
			return out
		}

		if nonZero = resize(nonZero, len(x)); !divideDoubles(out.F, nonZero, x, y) {
			return nil
		}
		if !kernel.AllValid(nonZero) {
			out.Valid = kernel.MergeValid(nonZero, nonZero, out.Valid)
		}
		return out
	}
}

// divideDoubles writes 0 where the divisor is 0, and reports whether every result is finite.
func divideDoubles(dst []float64, nonZero []byte, x, y []float64) bool {
	var special uint64 // the largest exponent carries into the top bit
	for i, d := range y[:len(x)] {
		ok := boolInt(math.Float64bits(d)<<1 != 0)
		bits := math.Float64bits(normalizeZero(x[i]/d)) & -uint64(ok)
		dst[i], nonZero[i] = math.Float64frombits(bits), byte(ok)
		special |= bits&(0x7ff<<52) + 1<<52
	}
	return special>>63 == 0
}
