package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// wides holds a 128-bit integer for each row of a tile, or is nil for all ones.
type wides []decimal.Int128

// wideRatios is ratios in 128 bits. With 16 places, as doubles have when they are printed in full, a number above 461
// is already too large for 64. math/big takes many times as long. Marked rows hold any values.
type wideRatios struct{ num, den wides }

var wideOne = decimal.FromInt64(1)

// retryWide computes the rows that are left in 128 bits, and keeps those that are still left.
func (n *fractionNode) retryWide(r *row) {
	still := n.left[:0] // it never passes the rows that are being read
	for part := range slices.Chunk(n.left, tileRows) {
		n.tile.reset(len(part))
		n.finishWide(r, part, n.root.evalWide(&n.tile, r, part))
		still = n.tile.settle(still, part, n.validity)
	}
	n.left = still
}

// finishWide is finish for every operation but encoding.
func (n *fractionNode) finishWide(r *row, rows []int32, x wideRatios) {
	t, scale := &n.tile, n.root.scale
	switch n.op {
	case "sign":
		for k, num := range x.num {
			r.out.I[rows[k]] = int64(num.Sign())
		}
	case "double":
		for k, den := range t.flatWides(x.den) {
			f, ok := x.num[k].QuoFloat64(den, scale)
			r.out.F[rows[k]] = normalizeZero(f)
			t.mark(k, ok)
		}
	default:
		if digits := &r.in[n.digits]; !digits.fixed || !digits.move(0) {
			t.failAll()
			return
		}
		places := n.places(r)
		x.den = t.flatWides(t.shiftWides(x.den, max(scale-places, 0)))
		n.setQuotients(r, rows, x, places)
	}
}

func (n *fractionNode) setQuotients(r *row, rows []int32, x wideRatios, places int) {
	t, typ := &n.tile, n.slow.typ
	digits, quotients := max(places-n.root.scale, 0), t.wideBuffer()
	division := t.startDivision(x, digits)
	if division.round(quotients, digits, roundingOf(n.op)); n.op == "residue" {
		division.round(quotients, residueDigits, kernel.HalfAwayFromZero)
		for k, q := range quotients {
			r.out.I[rows[k]] = int64(q.Lo)
		}
		return
	}

	anyFits := typ.Precision == decimal.MaxDigits && places == int(typ.Scale) // as all below maxQuotient do
	for k, q := range quotients {
		if r.at = int(rows[k]); anyFits {
			r.out.W[r.at] = q
		} else {
			t.mark(k, r.setRounded(q, places, typ))
		}
	}
}

// evalWide is eval in 128 bits. The caller may overwrite the result.
func (t *term) evalWide(in *tile, r *row, rows []int32) wideRatios {
	if t.a == nil {
		return t.loadWide(in, r, rows)
	}
	x := t.a.evalWide(in, r, rows)
	if t.op == "abs" {
		in.turnNegatives(x.num, nil)
		return x
	}

	y := t.b.evalWide(in, r, rows)
	for k := 0; (t.op == "/" || t.op == "%") && k < len(y.num); k++ {
		if y.num[k] == (decimal.Int128{}) {
			y.num[k], in.failed[k] = wideOne, in.failed[k]|byZero
		}
	}
	switch t.op {
	case "*":
		return wideRatios{in.mulWides(x.num, y.num), in.mulWides(x.den, y.den)}
	case "/":
		in.turnNegatives(y.num, x.num)
		return wideRatios{in.mulWides(x.num, y.den), in.mulWides(x.den, y.num)}
	}

	a := in.shiftWides(in.mulWides(x.num, y.den), t.scale-t.a.scale)
	in.combineWides(t.op, a, in.shiftWides(in.mulWides(y.num, x.den), t.scale-t.b.scale))
	return wideRatios{a, in.mulWides(x.den, y.den)}
}

// loadWide returns a leaf's values in rows that are not NULL.
func (t *term) loadWide(in *tile, r *row, rows []int32) wideRatios {
	c, x := &r.in[t.arg], wideRatios{num: in.wideBuffer()}
	switch typ := c.vec.Type; {
	case t.op == "sum":
		x.den = in.wideBuffer()
		for k, i := range rows {
			for arg := range 3 {
				r.in[t.arg+arg].move(int(i))
			}
			units, part := recoverSum(r.wide(t.arg), r.wide(t.arg+1), r.i64(t.arg+2))
			x.den[k] = decimal.FromInt64(part.den)
			whole, ok := units.Mul(x.den[k])
			in.mark(k, ok)
			x.num[k], ok = whole.AddInt64(part.num)
			in.mark(k, ok)
		}
	case typ.Kind == schema.Binary:
		x.den = in.wideBuffer()
		for k, i := range rows {
			v := readRatio(c.textAt(i))
			x.num[k], x.den[k] = decimal.FromInt64(v.num), decimal.FromInt64(v.den)
			in.mark(k, v.den != 0)
		}
	case typ.Class() == schema.ClassInt128:
		gatherWides(x.num, c, rows, func(at int32) decimal.Int128 { return c.vec.W[at] })
	case typ.Kind == schema.Uint64:
		gatherWides(x.num, c, rows, func(at int32) decimal.Int128 { return decimal.FromUint64(uint64(c.vec.I[at])) })
	default:
		gatherWides(x.num, c, rows, func(at int32) decimal.Int128 { return decimal.FromInt64(c.vec.I[at]) })
	}
	return x
}

// gatherWides sets dst[k] to the value of rows[k]. It is small enough to be inlined, together with value.
func gatherWides(dst wides, c *cell, rows []int32, value func(at int32) decimal.Int128) {
	for k, at := range rows {
		if c.fixed {
			at = 0
		} else if c.codes != nil {
			at = c.codes[at]
		}
		dst[k] = value(at)
	}
}

// mark leaves row k to a slower method unless ok.
func (t *tile) mark(k int, ok bool) { t.failed[k] |= byte(boolInt(!ok)) }

func (t *tile) wideBuffer() wides { return t.wides.take(len(t.failed)) }

func (t *tile) widen(x ratios) wideRatios {
	out := wideRatios{t.wideBuffer(), t.wideBuffer()}
	kernel.Widen(out.num, t.flat(x.num))
	kernel.Widen(out.den, t.flat(x.den))
	return out
}

func (t *tile) flatWides(x wides) wides {
	if x == nil {
		x = t.wideBuffer()
		kernel.Fill(x, wideOne)
	}
	return x
}

func (t *tile) mulWides(x, y wides) wides {
	if x == nil {
		return y
	}
	if y == nil {
		return x
	}
	out := t.wideBuffer()
	for k, a := range x {
		var ok bool
		out[k], ok = a.Mul(y[k])
		t.mark(k, ok)
	}
	return out
}

// shiftWides multiplies by 10^places.
func (t *tile) shiftWides(x wides, places int) wides {
	switch {
	case places == 0:
		return x
	case places > decimal.MaxDigits:
		t.failAll()
		return x
	}
	factors := t.wideBuffer()
	kernel.Fill(factors, decimal.Pow10(places))
	return t.mulWides(x, factors)
}

// turnNegatives negates the negative numbers of x, and the same rows of along unless that is nil.
func (t *tile) turnNegatives(x, along wides) {
	for k, v := range x {
		if v.Hi >= 0 {
			continue
		}
		var ok bool
		x[k], ok = v.Neg()
		if t.mark(k, ok); along != nil {
			along[k], ok = along[k].Neg()
			t.mark(k, ok)
		}
	}
}

// combineWides replaces a by a op b, for +, -, %, least or greatest.
func (t *tile) combineWides(op string, a, b wides) {
	for k, y := range b {
		ok := true
		switch op[0] {
		case '+':
			a[k], ok = a[k].Add(y)
		case '-':
			a[k], ok = a[k].Sub(y)
		case '%':
			if t.failed[k] == 0 {
				_, a[k], _ = a[k].QuoRem(y)
			}
		default:
			if y.Less(a[k]) == (op == "least") {
				a[k] = y
			}
		}
		t.mark(k, ok)
	}
}
