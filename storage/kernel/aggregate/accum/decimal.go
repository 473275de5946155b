package accum

import (
	"math/big"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// RoundedQuo returns num/den rounded half away from zero. den must be positive.
func RoundedQuo(num, den *big.Int) *big.Int {
	neg := num.Sign() < 0
	q, r := new(big.Int).QuoRem(new(big.Int).Abs(num), den, new(big.Int))
	if r.Lsh(r, 1).Cmp(den) >= 0 {
		q.Add(q, big.NewInt(1))
	}
	if neg {
		q.Neg(q)
	}
	return q
}

// AppendExact appends an unscaled integer that fits the type t.
func AppendExact(out *batch.Builder, t schema.Type, x decimal.Int128) {
	if t.Class() == schema.ClassInt128 {
		out.Int128(x)
		return
	}
	out.Int64(int64(x.Lo))
}

// Overflow returns the error for a result of the named aggregate that does not fit its type.
func Overflow(name string, arg, result schema.Type) error {
	e := errs.New(errs.Meaning, "out-of-range", "%s of %s does not fit %s", name, arg, result)
	e.MySQL = 1690
	return e.WithHint("cast the argument to DOUBLE if digits may be lost")
}
