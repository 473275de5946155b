package expr

import (
	"math"
	"math/bits"

	"github.com/assaydb/assay/storage/schema"
)

// divisorFunction makes GCD or LCM.
func divisorFunction(name, doc string) *function {
	bind := func(f *function, args []Expr) (Expr, error) {
		for _, a := range args {
			if t := a.Type(); t.Kind != schema.Null && (!t.IsExact() || t.Scale > 0) {
				return nil, typeMismatch(a, "an integer")
			}
		}
		return signature(schema.TypeInt64, "u")(f, args)
	}
	compute := func(r *row) error {
		a, b := r.magnitude(0), r.magnitude(1)
		high, n := uint64(0), a
		for m := b; m != 0; {
			n, m = m, n%m
		}

		if name == "lcm" && n != 0 {
			high, n = bits.Mul64(a/n, b)
		}
		if high != 0 || n > math.MaxInt64 {
			return rangeError{schema.TypeInt64}
		}
		r.setInt(int64(n))
		return nil
	}
	return &function{
		Function: Function{name, "math", []string{upperSignature(name, "a, b")}, doc, NullStrict, Immutable},
		min:      2, max: 2, bind: bind, row: stateless(compute),
	}
}

func (r *row) magnitude(n int) uint64 {
	if v := r.i64(n); v < 0 && !r.unsigned(n) {
		return -uint64(v)
	}
	return uint64(r.i64(n))
}
