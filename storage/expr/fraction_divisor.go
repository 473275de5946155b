package expr

import (
	"math"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// SplitSummand returns x and a constant c such that the Unrounded e is x / c, and x has all its digits. Then SUM(e) is
// SUM(x) / c, which needs no division per row. For the conversion of units
//
//	CASE WHEN molar THEN v / 88.4 ELSE v END    x = CASE WHEN molar THEN v ELSE v * 88.4 END, c = 88.4
//
// It reports false if x or its sum might overflow where e and its sum do not.
func SplitSummand(e Expr) (x, c Expr, ok bool) {
	q, ok := overConstant(e)
	if !ok || q.divisor == nil {
		return nil, nil, false
	}
	divisor, _ := isLiteral(q.divisor)
	t := q.dividend.Type()
	noLarger := math.Abs(toFloat(divisor)) <= math.Pow10(int(e.Type().Scale)-int(t.Scale))
	return q.dividend, q.divisor, noLarger || t.Class() == schema.ClassInt64
}

// inWithoutDivisor turns n / 4 IN (1, 2) into n IN (4, 8). It returns nil for other operands.
func inWithoutDivisor(in *In) Expr {
	q, ok := overConstant(in.Operand)
	if !ok || len(in.List) == 0 {
		return nil
	}
	var list []Expr
	for _, v := range in.List {
		product, ok := exactly("*", retype(&Literal{v}, DisplayType(v.Type)), q.divisor)
		if !ok {
			return nil
		}
		list = append(list, product)
	}
	if in.HasNull {
		list = append(list, &Literal{schema.NullValue(list[0].Type())})
	}
	out, err := NewIn(q.dividend, list, in.Negate)
	if err != nil {
		return nil
	}
	return out
}

// constantQuotient is an exact number divided by a literal other than 0.
type constantQuotient struct {
	dividend Expr
	divisor  Expr // nil for 1
}

func overConstant(e Expr) (_ constantQuotient, ok bool) {
	if !unrounded(e) {
		return constantQuotient{dividend: e}, e.Type().IsExact()
	}

	switch x := e.(type) {
	case *Literal:
		return constantQuotient{dividend: retype(x, DisplayType(x.Type()))}, true
	case *Cast: // only implicit casts have an Unrounded target
		return overConstant(x.Operand)
	case *Case:
		return caseOverConstant(x)
	case *Call:
		if len(x.Operands) == 2 {
			return callOverConstant(x)
		}
	}
	return constantQuotient{}, false
}

func callOverConstant(c *Call) (q constantQuotient, ok bool) {
	switch c.Name {
	case "+", "-":
		terms, divisor, ok := overCommonConstant(c.Operands)
		if !ok {
			return q, false
		}
		q.dividend, ok = exactly(c.Name, terms[0], terms[1])
		return constantQuotient{q.dividend, divisor}, ok
	case "*", "/":
		a, okA := overConstant(c.Operands[0])
		b, okB := overConstant(c.Operands[1])
		if !okA || !okB || c.Name == "/" && !isExactConstant(b.dividend, false) {
			return q, false
		}
		if c.Name == "/" {
			b.dividend, b.divisor = b.divisor, b.dividend
		}
		q.dividend, okA = exactly("*", a.dividend, b.dividend)
		q.divisor, okB = exactly("*", a.divisor, b.divisor)
		return q, okA && okB
	}
	return q, false
}

func caseOverConstant(c *Case) (constantQuotient, bool) {
	branches := slices.Clone(c.Thens)
	if c.Else != nil {
		branches = append(branches, c.Else)
	}
	branches, divisor, ok := overCommonConstant(branches)
	if !ok {
		return constantQuotient{}, false
	}

	unified, t, err := Unify(branches)
	if err != nil || slices.ContainsFunc(branches, func(e Expr) bool { return !widens(e.Type(), t) }) {
		return constantQuotient{}, false
	}
	out := &Case{Whens: c.Whens, Thens: unified[:len(c.Thens)], Typ: t}
	if c.Else != nil {
		out.Else = unified[len(c.Thens)]
	}
	return constantQuotient{out, divisor}, true
}

// overCommonConstant extends each of the quotients by the different divisors of the others.
func overCommonConstant(list []Expr) (dividends []Expr, divisor Expr, ok bool) {
	var divisors, own []Expr
	for _, e := range list {
		q, ok := overConstant(e)
		if !ok {
			return nil, nil, false
		}
		dividends, own = append(dividends, q.dividend), append(own, q.divisor)
		if q.divisor != nil && !slices.ContainsFunc(divisors, func(d Expr) bool { return Equal(d, q.divisor) }) {
			divisors = append(divisors, q.divisor)
		}
	}

	product := func(except Expr) (p Expr, ok bool) {
		for _, d := range divisors {
			if except != nil && Equal(d, except) {
				continue
			}
			if p, ok = exactly("*", p, d); !ok {
				return nil, false
			}
		}
		return p, true
	}
	for i := range dividends {
		factor, ok := product(own[i])
		if ok {
			dividends[i], ok = exactly("*", dividends[i], factor)
		}
		if !ok {
			return nil, nil, false
		}
	}
	divisor, ok = product(nil)
	return dividends, divisor, ok
}

// exactly returns a op b as a DECIMAL, unless that could overflow or round. A nil factor is 1.
func exactly(op string, a, b Expr) (Expr, bool) {
	if a == nil {
		return b, true
	}
	if b == nil {
		return a, true
	}

	operands := []Expr{a, b}
	if a.Type().IsInteger() && b.Type().IsInteger() {
		a = cast(a, schema.DecimalType(digits(a)))
	}
	e, err := NewCall(op, a, b)
	if c, ok := e.(*Call); err != nil || !ok || !cannotOverflow(c) {
		return nil, false
	}
	if areLiterals(operands) {
		e = Fold(e, nil)
	}
	return e, true
}
