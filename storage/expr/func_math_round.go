package expr

import (
	"math"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// wholeNumber is the type of CEIL and FLOOR: BIGINT where it is wide enough.
func wholeNumber(e Expr) schema.Type {
	t := sameNumber(e)
	if t.Kind != schema.Decimal {
		return t
	}
	digits := int(t.Precision) - int(t.Scale) + 1
	if digits <= schema.MaxInt64Digits {
		return schema.TypeInt64
	}
	return schema.DecimalType(min(digits, 38), 0)
}

// wholeRow rounds towards the sign of up.
func wholeRow(f func(float64) float64, up int) rowBuilder {
	return func(c *Call, _ *Env) (rowFunc, error) {
		t, scale := c.Typ, int(c.Operands[0].Type().Scale)
		if t.Kind == schema.Double {
			return func(r *row) error { r.setFloat(f(r.f64(0))); return nil }, nil
		}

		one := decimal.Pow10(scale)
		return func(r *row) error {
			q, m, _ := r.wide(0).QuoRem(one)
			if m.Sign() == up {
				q, _ = q.AddInt64(int64(up))
			}
			if !inRange(q, t) {
				return rangeError{t}
			}
			r.setWide(q)
			return nil
		}, nil
	}
}

func bindRound(f *function, args []Expr) (Expr, error) {
	e, err := toNumber(args[0])
	if err != nil || e.Type().Kind == schema.Null {
		return &Literal{schema.NullValue(schema.TypeDouble)}, err
	}

	digits := Expr(&Literal{schema.IntValue(schema.TypeInt64, 0)})
	if len(args) == 2 {
		if digits, err = toInteger(args[1]); err != nil {
			return nil, err
		}
	}

	t := sameNumber(e)
	if t.Kind == schema.Decimal {
		t = roundedType(t, digits)
	}
	return &Call{Name: f.Name, Operands: []Expr{e, digits}, Typ: t}, nil
}

// roundedType keeps the scale that a constant requests and adds an integer digit for the carry.
func roundedType(t schema.Type, digits Expr) schema.Type {
	s := int(t.Scale)
	if l, ok := digits.(*Literal); ok && !l.Value.Null {
		s = int(min(max(l.Value.I, 0), int64(s)))
	}
	whole := int(t.Precision) - int(t.Scale) + 1
	return schema.DecimalType(min(whole+s, 38), s)
}

func roundRow(c *Call, truncate bool) rowFunc {
	t, from := c.Typ, int(c.Operands[0].Type().Scale)
	return func(r *row) error {
		d := r.i64(1)
		if t.Kind == schema.Double {
			r.setFloat(doubleRounder(d, truncate)(r.f64(0)))
			return nil
		}

		drop := from - int(max(min(d, int64(from)), -40))
		w, ok := dropDigits(r.wide(0), drop, truncate)
		if ok {
			// w now has scale from-drop; convert it to the result's scale.
			w, ok = w.Rescale(from-drop, int(t.Scale))
		}
		if !ok || !inRange(w, t) {
			return rangeError{t}
		}
		r.setWide(w)
		return nil
	}
}

// dropDigits removes the last digits of a scaled integer.
func dropDigits(w decimal.Int128, drop int, truncate bool) (decimal.Int128, bool) {
	if drop > decimal.MaxDigits {
		return decimal.Int128{}, true
	}
	if truncate {
		q, _, ok := w.QuoRem(decimal.Pow10(drop))
		return q, ok
	}
	return w.Rescale(drop, 0)
}

// doubleRounder returns the function that rounds to d decimals.
func doubleRounder(d int64, truncate bool) func(float64) float64 {
	round, scale := math.RoundToEven, math.Pow(10, math.Abs(float64(d)))
	if truncate {
		round = math.Trunc
	}
	return func(f float64) float64 {
		switch {
		case d > 308 || math.IsInf(f, 0) || math.IsNaN(f):
			return f
		case d < -308:
			return 0
		case d < 0:
			return round(f/scale) * scale
		case math.IsInf(f*scale, 0):
			return f
		}
		return round(f*scale) / scale
	}
}
