package expr

import (
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// wideRatio is num/den with den > 0, in units of its term's scale. With 16 places, as doubles have when they are
// printed in full, a number above 461 is already too large for a ratio. math/big takes several times as long.
type wideRatio struct{ num, den decimal.Int128 }

var wideOne = decimal.FromInt64(1)

// tryWide returns a row function that computes in 128 bits. It leaves overflows and errors to otherwise.
func (n *fractionNode) tryWide(otherwise rowFunc) rowFunc {
	return func(r *row) error {
		var c wideCalc
		if x := c.eval(n.root, r); c.null || !c.failed && n.finishWide(r, x) {
			return nil
		}
		return otherwise(r)
	}
}

func (n *fractionNode) finishWide(r *row, x wideRatio) bool {
	switch n.op {
	case "sign":
		r.setInt(int64(x.num.Sign()))
		return true
	case "double":
		f, ok := x.num.QuoFloat64(x.den, n.root.scale)
		if ok {
			r.setFloat(f)
		}
		return ok
	}

	var c wideCalc
	places := n.places(r)
	if x.den = c.shift(x.den, max(n.root.scale-places, 0)); c.failed || x.den.Hi>>safeBits != 0 {
		return false
	}
	q, rest, fits := x.rounded(max(places-n.root.scale, 0), roundingOf(n.op))
	if n.op != "residue" {
		return fits && r.setRounded(q, places, n.slow.typ)
	}
	if fits {
		q, _, _ = wideRatio{rest, x.den}.rounded(residueDigits, kernel.HalfAwayFromZero)
		r.setInt(int64(q.Lo))
	}
	return fits
}

// wideCalc remembers whether any step has failed. Later results are then meaningless.
type wideCalc struct {
	failed bool
	null   bool // the first failure was a division by zero
}

func (c *wideCalc) check(x decimal.Int128, ok bool) decimal.Int128 {
	c.failed = c.failed || !ok
	return x
}

func (c *wideCalc) mul(x, y decimal.Int128) decimal.Int128 {
	switch wideOne {
	case y:
		return x
	case x:
		return y
	}
	return c.check(x.Mul(y))
}

func (c *wideCalc) shift(x decimal.Int128, places int) decimal.Int128 {
	return c.check(x.Rescale(0, places))
}

func (c *wideCalc) abs(x decimal.Int128) decimal.Int128 {
	if x.Hi < 0 {
		return c.check(x.Neg())
	}
	return x
}

func (c *wideCalc) eval(t *term, r *row) wideRatio {
	if t.a == nil {
		return c.load(t, r)
	}
	x := c.eval(t.a, r)
	if t.b == nil {
		return wideRatio{c.abs(x.num), x.den}
	}

	y, op := c.eval(t.b, r), t.op[0]
	if !c.failed && y.num.Sign() == 0 && (op == '/' || op == '%') {
		c.failed, c.null = true, true
	}
	switch op {
	case '*':
		return wideRatio{c.mul(x.num, y.num), c.mul(x.den, y.den)}
	case '/':
		if y.num.Hi < 0 {
			y = wideRatio{c.check(y.num.Neg()), c.check(y.den.Neg())}
		}
		return wideRatio{c.mul(x.num, y.den), c.mul(x.den, y.num)}
	}

	a, b := c.shift(c.mul(x.num, y.den), t.scale-t.a.scale), c.shift(c.mul(y.num, x.den), t.scale-t.b.scale)
	switch {
	case op == '+':
		a = c.check(a.Add(b))
	case op == '-':
		a = c.check(a.Sub(b))
	case !c.failed:
		_, a, _ = a.QuoRem(b)
	}
	return wideRatio{a, c.mul(x.den, y.den)}
}

func (c *wideCalc) load(t *term, r *row) wideRatio {
	switch {
	case t.op == "sum":
		units, part := recoverSum(r.wide(t.arg), r.wide(t.arg+1), r.i64(t.arg+2))
		den := decimal.FromInt64(part.den)
		return wideRatio{c.check(c.mul(units, den).AddInt64(part.num)), den}
	case r.typ(t.arg).Kind == schema.Binary:
		x := readRatio(r.text(t.arg))
		return wideRatio{c.check(decimal.FromInt64(x.num), x.den != 0), decimal.FromInt64(x.den)}
	}
	return wideRatio{r.wide(t.arg), wideOne}
}

// rounded is ratio.rounded for a denominator below 2^126. The rest is right only if q fits.
func (x wideRatio) rounded(digits int, mode kernel.Rounding) (q, rest decimal.Int128, fits bool) {
	var c wideCalc
	if rest = c.abs(x.num); !rest.Less(x.den) {
		q, rest, _ = rest.QuoRem(x.den)
	}

	fits, reciprocal := !c.failed, 1/roughly(x.den)
	for ; digits > 0 && fits; digits -= stepDigits {
		factor := decimal.Pow10Int64[min(digits, stepDigits)]
		next := int64(roughly(rest) * (float64(factor) * reciprocal)) // off by at most 1, as in divideStep
		rest, _ = wrappedMul(rest, decimal.Int128{Lo: uint64(factor)}).Sub(wrappedMul(x.den, decimal.FromInt64(next)))
		if rest.Hi < 0 {
			rest, _ = rest.Add(x.den)
			next--
		} else if !rest.Less(x.den) {
			rest, _ = rest.Sub(x.den)
			next++
		}
		q, fits = appendDigits(q, factor, next, fits)
	}

	sign := x.num.Hi>>63 | 1
	twice, _ := rest.Add(rest)
	step := roundingStep(mode, sign*int64(rest.Sign()), !twice.Less(x.den)) & 1
	q, fits = appendDigits(q, 1, step, fits)
	if rest, _ = rest.Sub(decimal.Int128{Hi: x.den.Hi & -step, Lo: x.den.Lo & uint64(-step)}); sign < 0 {
		q, _ = q.Neg()
		rest, _ = rest.Neg()
	}
	return q, rest, fits
}
