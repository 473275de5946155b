package expr

import (
	"cmp"
	"math"
	"math/big"
	"math/bits"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// fractionNode evaluates a tree of fraction calls, one step at a time over the batch, in 64 bits. Rows that overflow or
// are NULL fall back to fraction_big.go, which defines the semantics.
//
// For 70 / (175 * 175) * 10000 the steps give 70/30625 and 700000/30625, which is rounded once to 22.8571.
type fractionNode struct {
	slow   *rowNode // its arguments are the leaves of the tree
	root   *term
	op     string  // final operation on the root's value; "" encodes it
	digits int     // the argument with the digits to round to
	left   []int32 // rows for the slow path
	values []ratio // of the root, by position in the rows
	next   int     // the position of the row that is encoded next
}

// term is one step of the tree.
type term struct {
	op    string // "" for a leaf
	a, b  *term
	arg   int // of a leaf; the first of the three of a sum
	scale int // its ratios count units of 10^-scale, which keeps them small

	ratios          []ratio
	num, den, spare big.Int
}

// ratio is num/den with den > 0 and num > MinInt64. A zero den marks overflow or NULL and propagates.
type ratio struct{ num, den int64 }

func checkedRatio(num, den int64, ok bool) ratio {
	if !ok {
		return ratio{}
	}
	return ratio{num, den}
}

// product reports ok for results below 2^62 in magnitude, so that two of them can be added.
func product(a, b int64) (int64, bool) {
	hi, lo := bits.Mul64(uint64(max(a, -a)), uint64(max(b, -b)))
	return a * b, hi|lo>>62 == 0
}

// bothSmall reports whether all four numbers have at most 31 bits, so that their products need no check.
func bothSmall(x, y ratio) bool {
	const half = 1 << 30
	return uint64((x.num+half)|(y.num+half)|x.den|y.den) < 2*half
}

func (x ratio) times(y ratio) ratio {
	if bothSmall(x, y) {
		return ratio{x.num * y.num, x.den * y.den}
	}
	return x.checkedTimes(y)
}

func (x ratio) checkedTimes(y ratio) ratio {
	num, ok1 := product(x.num, y.num)
	den, ok2 := product(x.den, y.den)
	return checkedRatio(num, den, ok1 && ok2)
}

// shiftPoint multiplies ratios by 10^places.
func shiftPoint(list []ratio, places int) {
	if places == 0 {
		return
	}
	if max(places, -places) > schema.MaxInt64Digits {
		clear(list)
		return
	}
	factor := ratio{decimal.Pow10Int64[max(places, 0)], decimal.Pow10Int64[max(-places, 0)]}
	for i, x := range list {
		list[i] = x.times(factor)
	}
}

func compileFractions(c *Call, env *Env) (node, error) {
	var leaves []Expr
	n := &fractionNode{}
	if makesFraction(c) {
		n.root = newTerm(c, &leaves)
	} else {
		n.op, n.root = fractionOp(c), newTerm(c.Operands[0], &leaves)
		n.digits, leaves = len(leaves), append(leaves, c.Operands[1:]...)
	}

	args, err := compileAll(leaves, env)
	if err != nil {
		return nil, err
	}

	n.slow = newRowNode(c, args, true, n.bigRow)
	if n.op == "" {
		n.slow.f, n.slow.strict = n.encodeRow, false
	}
	n.slow.stop = env.Stop
	return n, nil
}

func newTerm(e Expr, leaves *[]Expr) *term {
	if !makesFraction(e) {
		*leaves = append(*leaves, e)
		return &term{arg: len(*leaves) - 1, scale: int(e.Type().Scale)}
	}
	t, operands := &term{op: fractionOp(e), arg: len(*leaves)}, e.Args()
	switch t.op {
	case "value":
		return newTerm(operands[0], leaves)
	case "sum":
		*leaves, t.scale = append(*leaves, operands...), int(operands[0].Type().Scale)
		return t
	case "abs":
		t.a = newTerm(operands[0], leaves)
		t.scale = t.a.scale
		return t
	}

	t.a, t.b = newTerm(operands[0], leaves), newTerm(operands[1], leaves)
	switch t.op {
	case "*":
		t.scale = t.a.scale + t.b.scale
	case "/":
		t.scale = t.a.scale - t.b.scale
	default:
		t.scale = max(t.a.scale, t.b.scale)
	}
	return t
}

func (n *fractionNode) eval(b *batch.Batch, rows []int32) (*batch.Vector, error) {
	r := &n.slow.r
	for i, arg := range n.slow.args {
		v, err := arg.eval(b, rows)
		if err != nil {
			return nil, err
		}
		r.in[i] = bindCell(expandRuns(v))
	}
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	n.values, n.next = n.root.eval(r, rows), 0
	if n.op == "" {
		shiftPoint(n.values, -n.root.scale)
		return n.slow.loop(b.Len, rows)
	}
	r.out = n.slow.buf.reset(n.slow.typ, b.Len)
	n.finish(r, rows)
	n.left = n.left[:0]
	for k, x := range n.values {
		if x.den == 0 {
			n.left = append(n.left, rows[k])
		}
	}
	return r.out, n.slow.evalRows(n.left)
}

func (n *fractionNode) encodeRow(r *row) error {
	x := n.values[n.next]
	n.next++
	if x.den != 0 {
		r.extend(func(dst []byte) []byte { return appendRatio(dst, x) })
		return nil
	}
	for i := range r.in {
		if r.null(i) {
			return nil
		}
	}
	return n.bigRow(r)
}

// finish writes the results and zeroes the values that need the slow path.
func (n *fractionNode) finish(r *row, rows []int32) {
	switch n.op {
	case "sign":
		for k, x := range n.values {
			r.out.I[rows[k]] = int64(cmp.Compare(x.num, 0))
		}
	case "double":
		shiftPoint(n.values, -n.root.scale)
		for k, x := range n.values {
			r.out.F[rows[k]] = float64(x.num) / float64(x.den)
			if max(x.num, -x.num, x.den) > 1<<53 { // the conversions would round, too
				n.values[k] = ratio{}
			}
		}
	default:
		if digits := &r.in[n.digits]; !digits.fixed || !digits.move(0) {
			clear(n.values)
			return
		}
		n.round(r, rows, n.places(r))
	}
}

// places is the number of digits after the point that the current row is rounded to.
func (n *fractionNode) places(r *row) int {
	limit, wanted := int64(n.slow.typ.Scale), r.i64(n.digits)
	if n.op == "residue" {
		limit = decimal.MaxDigits
	}
	return int(max(min(wanted, limit), -decimal.MaxDigits))
}

// rounding says which inexact results move away from zero.
type rounding struct{ fromHalf, negative, positive bool }

func roundingOf(op string) rounding {
	return rounding{fromHalf: op == "round" || op == "residue", negative: op == "floor", positive: op == "ceil"}
}

// step returns the correction to a truncated quotient whose remainder has the given sign.
func (m rounding) step(sign int64, atLeastHalf bool) int64 {
	if m.fromHalf {
		return sign * int64(boolInt(atLeastHalf))
	}
	return sign * int64(boolInt(m.negative && sign < 0 || m.positive && sign > 0))
}

func (n *fractionNode) round(r *row, rows []int32, places int) {
	t, mode, residue := n.slow.typ, roundingOf(n.op), n.op == "residue"
	zeros, wide := max(int(t.Scale)-places, 0), t.Class() == schema.ClassInt128
	lo, hi := range64(t)
	up := min(max(places-n.root.scale, 0), schema.MaxInt64Digits) // this much of the shift is done in 128 bits
	shiftPoint(n.values, places-n.root.scale-up)

	for k, x := range n.values {
		if x.den == 0 {
			continue
		}

		q, rest := x.rounded(decimal.Pow10Int64[up], mode)
		v, small := q.Int64()
		switch direct := small && zeros == 0 && v >= lo && v <= hi; {
		case residue:
			r.out.I[rows[k]] = residueOf(rest, x.den)
		case direct && wide:
			r.out.W[rows[k]] = q
		case direct:
			r.out.I[rows[k]] = v
		default:
			if r.at = int(rows[k]); !r.setRounded(q, places, t) {
				n.values[k] = ratio{}
			}
		}
	}
}

// rounded returns x*factor as q + rest/x.den.
func (x ratio) rounded(factor int64, mode rounding) (q decimal.Int128, rest int64) {
	sign, den := x.num>>63|1, uint64(x.den)
	hi, lo := bits.Mul64(uint64(x.num*sign), uint64(factor))
	if hi >= den {
		q.Hi, hi = int64(hi/den), hi%den
	}
	lo, left := bits.Div64(hi, lo, den)
	step := mode.step(sign*int64(min(left, 1)), 2*left >= den)
	lo, carry := bits.Add64(lo, uint64(step&1), 0)
	if q.Hi, q.Lo = q.Hi+int64(carry), lo; sign < 0 {
		q, _ = q.Neg()
	}
	return q, sign*int64(left) - step*x.den
}

// range64 bounds the 64-bit scaled integers that are values of an exact type.
func range64(t schema.Type) (lo, hi int64) {
	switch {
	case t.Kind == schema.Uint64:
		return 0, math.MaxInt64
	case t.Kind == schema.Decimal && t.Class() == schema.ClassInt64:
		return 1 - decimal.Pow10Int64[t.Precision], decimal.Pow10Int64[t.Precision] - 1
	}
	return intRange(t.Kind)
}

// residueOf is rest/den, which is at most 1/2, in parts of residueUnit, rounded half away from zero.
func residueOf(rest, den int64) int64 {
	hi, lo := bits.Mul64(uint64(max(rest, -rest)), residueUnit)
	q, left := bits.Div64(hi, lo, uint64(den))
	return (int64(q) + int64(boolInt(2*left >= uint64(den)))) * (rest>>63 | 1)
}

// eval returns the term's value for each of the rows. The caller may overwrite them.
func (t *term) eval(r *row, rows []int32) []ratio {
	if t.a == nil {
		t.ratios = resize(t.ratios, len(rows))
		t.load(r, rows)
		return t.ratios
	}
	xs := t.a.eval(r, rows)
	if t.op == "abs" {
		for i, x := range xs {
			xs[i].num = max(x.num, -x.num)
		}
		return xs
	}

	ys := t.b.eval(r, rows)[:len(xs)]
	switch t.op {
	case "*":
		for i, y := range ys {
			xs[i] = xs[i].times(y)
		}
	case "/":
		for i, y := range ys {
			sign := (y.num>>63 | 1) * min(y.den, 1)
			xs[i] = xs[i].times(ratio{y.den * sign, y.num * sign})
		}
	default:
		shiftPoint(xs, t.scale-t.a.scale)
		shiftPoint(ys, t.scale-t.b.scale)
		overCommonDenominator(t.op[0], xs, ys)
	}
	return xs
}

func overCommonDenominator(op byte, xs, ys []ratio) {
	for i, y := range ys {
		x := xs[i]
		a, b, den := x.num*y.den, y.num*x.den, x.den*y.den
		if !bothSmall(x, y) && !crossProductsFit(x, y) {
			xs[i] = ratio{}
			continue
		}
		switch {
		case op == '+':
			a += b
		case op == '-':
			a -= b
		case b != 0:
			a %= b
		default:
			den = 0
		}
		xs[i] = ratio{a, den}
	}
}

func crossProductsFit(x, y ratio) bool {
	_, ok1 := product(x.num, y.den)
	_, ok2 := product(y.num, x.den)
	_, ok3 := product(x.den, y.den)
	return ok1 && ok2 && ok3
}

func (t *term) load(r *row, rows []int32) {
	c, out := r.in[t.arg], t.ratios[:len(rows)]
	switch typ := c.vec.Type; {
	case t.op == "" && c.fixed:
		kernel.Fill(out, t.loadRow(r, 0))
	case t.op == "" && typ.Class() == schema.ClassInt64 && typ.Kind != schema.Uint64:
		loadRatios(out, c.vec.I, c.codes, c.valid, rows)
	case t.op == "" && typ.Class() == schema.ClassInt128 && c.codes == nil:
		for k, i := range rows {
			v, fits := c.vec.W[i].Int64()
			out[k] = checkedRatio(v, 1, fits && v != math.MinInt64 && (c.valid == nil || c.valid[i] != 0))
		}
	default:
		for k, i := range rows {
			out[k] = t.loadRow(r, int(i))
		}
	}
}

// loadRatios has no branch on validity, which is unpredictable. The code of a NULL row may be anything.
func loadRatios(out []ratio, values []int64, codes []int32, valid []byte, rows []int32) {
	if len(values) == 0 {
		clear(out)
		return
	}
	for k, i := range rows {
		den := int64(1)
		if valid != nil {
			den = int64(boolInt(valid[i] != 0))
		}
		if codes != nil {
			i = codes[i] * int32(den)
		}
		if out[k] = (ratio{values[i] * den, den}); out[k].num == math.MinInt64 {
			out[k] = ratio{}
		}
	}
}

func (t *term) loadRow(r *row, i int) ratio {
	switch {
	case !r.in[t.arg].move(i):
	case r.typ(t.arg).Kind == schema.Binary:
		return readRatio(r.text(t.arg))
	case t.op == "":
		v, fits := r.wide(t.arg).Int64()
		return checkedRatio(v, 1, fits && v != math.MinInt64)
	case r.in[t.arg+1].move(i) && r.in[t.arg+2].move(i):
		units, part := recoverSum(r.wide(t.arg), r.wide(t.arg+1), r.i64(t.arg+2))
		v, fits := units.Int64()
		v, ok := product(v, part.den)
		return checkedRatio(v+part.num, part.den, fits && ok)
	}
	return ratio{}
}
