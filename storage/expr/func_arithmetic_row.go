package expr

import (
	"math"
	"math/big"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
)

// exactRow computes one exact result from scaled integers; ok is false when it is NULL (division by zero).
type exactRow func(a, b decimal.Int128) (w decimal.Int128, ok bool, err error)

// arithmeticRow returns the row function of an arithmetic call. It defines the semantics that the fast paths must
// match.
func arithmeticRow(c *Call) rowFunc {
	if len(c.Operands) == 1 {
		return negateRow(c.Typ)
	}
	if c.Operands[0].Type().Kind == schema.Double {
		return doubleRow(c.Name, c.Typ)
	}

	f, t := exactFunc(c), c.Typ
	return func(r *row) error {
		w, ok, err := f(r.wide(0), r.wide(1))
		if err != nil || !ok {
			return err
		}
		if !inRange(w, t) {
			return rangeError{t}
		}
		r.setWide(w)
		return nil
	}
}

func negateRow(t schema.Type) rowFunc {
	if t.Kind == schema.Double {
		return func(r *row) error { r.setFloat(-r.f64(0)); return nil }
	}
	return func(r *row) error {
		w, ok := r.wide(0).Neg()
		if !ok || !inRange(w, t) {
			return rangeError{t}
		}
		r.setWide(w)
		return nil
	}
}

func doubleRow(name string, t schema.Type) rowFunc {
	f := map[string]func(a, b float64) float64{
		"+": func(a, b float64) float64 { return a + b }, "-": func(a, b float64) float64 { return a - b },
		"*": func(a, b float64) float64 { return a * b }, "/": func(a, b float64) float64 { return a / b },
		"%": doubleRemainder, "div": func(a, b float64) float64 { return math.Trunc(a / b) },
	}[name]
	divides := name == "/" || name == "%" || name == "div"
	return func(r *row) error {
		a, b := r.f64(0), r.f64(1)
		if divides && b == 0 {
			return nil
		}

		x := f(a, b)
		if math.IsInf(x, 0) && !math.IsInf(a, 0) && !math.IsInf(b, 0) {
			return rangeError{schema.TypeDouble}
		}
		if t.Kind == schema.Double {
			r.setFloat(x)
			return nil
		}

		i, ok := floatToInt(x, t)
		if !ok {
			return rangeError{t}
		}
		r.setInt(i)
		return nil
	}
}

func exactFunc(c *Call) exactRow {
	sa, sb, s := int(c.Operands[0].Type().Scale), int(c.Operands[1].Type().Scale), int(c.Typ.Scale)
	wide := rangeError{c.Typ}
	switch c.Name {
	case "+", "-":
		add := decimal.Int128.Add
		if c.Name == "-" {
			add = decimal.Int128.Sub
		}
		return func(a, b decimal.Int128) (decimal.Int128, bool, error) {
			x, ok1 := a.Rescale(sa, s)
			y, ok2 := b.Rescale(sb, s)
			w, ok := add(x, y)
			if !ok1 || !ok2 || !ok {
				return w, false, wide
			}
			return w, true, nil
		}
	case "*":
		return multiply(sa+sb-s, wide)
	case "/":
		return divide(s-sa+sb, wide)
	}
	return remainder(c.Name, sa, sb, wide)
}

func multiply(drop int, wide rangeError) exactRow {
	return func(a, b decimal.Int128) (decimal.Int128, bool, error) {
		w, ok := a.Mul(b)
		if ok {
			w, ok = w.Rescale(drop, 0)
		} else if drop > 0 {
			w, ok = bigQuotient(new(big.Int).Mul(a.Big(), b.Big()), decimal.Pow10(drop).Big())
		}
		if !ok {
			return w, false, wide
		}
		return w, true, nil
	}
}

// divide returns a*10^up / b, rounded half away from zero.
func divide(up int, wide rangeError) exactRow {
	return func(a, b decimal.Int128) (decimal.Int128, bool, error) {
		if b.Sign() == 0 {
			return b, false, nil
		}
		if q, ok := divide64(a, b, up); ok {
			return q, true, nil
		}

		n, ok := a.Rescale(0, up)
		if ok {
			n, ok = n.DivRound(b)
		} else {
			n, ok = bigQuotient(new(big.Int).Mul(a.Big(), new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(up)), nil)),
				b.Big())
		}
		if !ok {
			return n, false, wide
		}
		return n, true, nil
	}
}

// divide64 is divide for operands that fit 64 bits throughout.
func divide64(a, b decimal.Int128, up int) (decimal.Int128, bool) {
	x, okX := a.Int64()
	y, okY := b.Int64()
	if !okX || !okY || up > schema.MaxInt64Digits || y == math.MinInt64 {
		return a, false
	}

	n, fits := decimal.MulInt64(x, decimal.Pow10Int64[up]).Int64()
	if !fits || n == math.MinInt64 {
		return a, false
	}

	q, r := n/y, n%y
	if r = max(r, -r); r >= max(y, -y)-r {
		q++
		if (n < 0) != (y < 0) {
			q -= 2
		}
	}
	return decimal.FromInt64(q), true
}

// bigQuotient divides beyond 128 bits, rounding half away from zero.
func bigQuotient(n, d *big.Int) (decimal.Int128, bool) {
	q, r := new(big.Int).QuoRem(n, d, new(big.Int))
	if r.Abs(r).Lsh(r, 1).CmpAbs(d) >= 0 {
		q.Add(q, big.NewInt(int64(n.Sign()*d.Sign())))
	}
	return decimal.FromBig(q)
}

func remainder(name string, sa, sb int, wide rangeError) exactRow {
	s := max(sa, sb)
	return func(a, b decimal.Int128) (decimal.Int128, bool, error) {
		if b.Sign() == 0 {
			return b, false, nil
		}

		x, ok1 := a.Rescale(sa, s)
		y, ok2 := b.Rescale(sb, s)
		if !ok1 || !ok2 {
			return bigRemainder(name, a, b, sa, sb, wide)
		}

		q, m, ok := x.QuoRem(y)
		if name == "%" {
			return m, true, nil
		}
		if !ok {
			return q, false, wide
		}
		return q, true, nil
	}
}

func bigRemainder(name string, a, b decimal.Int128, sa, sb int, wide rangeError) (decimal.Int128, bool, error) {
	s := max(sa, sb)
	up := func(x decimal.Int128, from int) *big.Int {
		return new(big.Int).Mul(x.Big(), decimal.Pow10(s-from).Big())
	}
	q, m := new(big.Int).QuoRem(up(a, sa), up(b, sb), new(big.Int))
	if name == "%" {
		q = m
	}

	w, ok := decimal.FromBig(q)
	if !ok {
		return w, false, wide
	}
	return w, true, nil
}

// doubleRemainder equals math.Mod, which takes a step per bit of the quotient. A remainder needs no rounding, so one
// fused operation gives it if the whole quotient is right. The division may have rounded that up.
func doubleRemainder(a, b float64) float64 {
	x, y := math.Abs(a), math.Abs(b)
	q := math.Trunc(x / y)
	r := math.FMA(-q, y, x)
	if r < 0 {
		r = math.FMA(1-q, y, x)
	}
	if q >= 1<<52 || math.IsNaN(r) {
		return math.Mod(a, b)
	}
	return math.Copysign(r, a)
}
