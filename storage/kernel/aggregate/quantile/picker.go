package quantile

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// Picker computes the same results as a state, for a caller that keeps the values in order.
type Picker struct {
	interpolator
	n, k int // the last number of values, and the position among them
	frac decimal.Int128
}

// NewPicker returns a Picker of one percentile.
func NewPicker(c Config) *Picker { return &Picker{interpolator: newInterpolator(c)} }

// Append appends the percentile of n values of a flat vector, of which the k-th smallest is in row rowOf(k).
func (p *Picker) Append(out *batch.Builder, v *batch.Vector, n int, rowOf func(k int) int32) error {
	if n == 0 {
		out.Null()
		return nil
	}
	if n != p.n {
		p.n = n
		p.k, p.frac = p.at.locate(n)
	}
	lo := rowOf(p.k)
	hi := lo
	if p.frac.Sign() != 0 {
		hi = rowOf(p.k + 1)
	}

	switch class := v.Type.Class(); {
	case class == schema.ClassBytes:
		out.Bytes(v.Bytes(int(lo)))
	case class == schema.ClassFloat64:
		out.Float64(p.interpolate(canonical(v.F[lo]), canonical(v.F[hi]), p.frac))
	case class == schema.ClassInt128:
		return p.emitExact(out, v.W[lo], v.W[hi], p.frac)
	case v.Type.Kind == schema.Uint64:
		return p.emitExact(out, decimal.FromUint64(uint64(v.I[lo])), decimal.FromUint64(uint64(v.I[hi])), p.frac)
	default:
		return p.emitExact(out, decimal.FromInt64(v.I[lo]), decimal.FromInt64(v.I[hi]), p.frac)
	}
	return nil
}

// canonical returns the double that a state stores for x.
func canonical(x float64) float64 { return accum.FloatFromKey(kernel.FloatKey(x)) }
