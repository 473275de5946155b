package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A query can say by itself how limits count: it keeps one kind of result, groups by the sign, or computes with the
// sign and its number. Only the values that pass such a step are decided. Any other use of a sign, such as a count of
// it, leaves the figures to their probes.

// signSet has a bit for a measurement and one for each sign, in the order of outcomes.
type signSet uint8

const (
	noSign     signSet = 0b00001
	signsBelow signSet = 0b00110
	signsAbove signSet = 0b11000
	allSigns           = noSign | signsBelow | signsAbove
)

func (s signSet) isOfOneKind() bool {
	return s&^noSign == 0 || s&^signsBelow == 0 || s&^signsAbove == 0
}

func (o origin) isSign() bool { return !o.base && o.role == schema.ComparatorRole }

// hasSignIn reports whether the sign of a value is among some origins.
func (o origin) hasSignIn(signs []origin) bool {
	return o.base && slices.ContainsFunc(signs, func(sign origin) bool {
		return sign.isSign() && sign.part == o.part && sign.picked == o.picked
	})
}

// decidedBy marks the values whose sign is among some origins. It does not change the list.
func decidedBy(signs, origins []origin) []origin {
	isNewlyDecided := func(o origin) bool { return !o.decided && o.hasSignIn(signs) }
	if !slices.ContainsFunc(origins, isNewlyDecided) {
		return origins
	}
	out := slices.Clone(origins)
	for i, o := range out {
		out[i].decided = o.decided || o.hasSignIn(signs)
	}
	return out
}

// columnsDecidedBy is decidedBy for each column.
func (c *checker) columnsDecidedBy(signs []origin, in [][]origin) [][]origin {
	if !slices.ContainsFunc(signs, origin.isSign) {
		return in
	}
	c.budget.Charge(len(in))
	out := make([][]origin, len(in))
	for i, origins := range in {
		out[i] = decidedBy(signs, origins)
	}
	return out
}

// signColumns returns the columns of an expression that reads nothing but signs.
func signColumns(e expr.Expr, in [][]origin) []int {
	if expr.AnyColumn(e, func(column int) bool { return !slices.ContainsFunc(in[column], origin.isSign) }) {
		return nil
	}
	return expr.Columns(e)
}

// outcomes evaluates an expression of one sign for NULL, <, <=, > and >=. It returns nil if it cannot.
func (c *checker) outcomes(e expr.Expr) (values []schema.Value) {
	for _, sign := range []expr.Expr{
		nullText(), literal.Text("<"), literal.Text("<="), literal.Text(">"), literal.Text(">="),
	} {
		expr.Charge(c.budget, e)
		result, ok := expr.Fold(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
			if _, isColumn := x.(*expr.Column); isColumn && x.Type() == schema.TypeVarchar {
				return sign
			}
			return x
		}), nil).(*expr.Literal)
		if !ok {
			return nil
		}
		values = append(values, result.Value)
	}
	return values
}

// signFilter is what the conjuncts of a condition require of signs.
type signFilter struct {
	in      [][]origin
	dropped map[int]signSet // by column
	equated []origin        // as by a.value__comparator <=> b.value__comparator
}

func (c *checker) signFilterOf(cond expr.Expr, in [][]origin) signFilter {
	f := signFilter{in: in}
	for _, e := range expr.Conjuncts(cond) {
		switch columns := signColumns(e, in); {
		case len(columns) == 2 && isCall(e, "=", "<=>"):
			f.equated = slices.Concat(f.equated, in[columns[0]], in[columns[1]])
		case len(columns) == 1:
			for i, passes := range c.outcomes(e) {
				if passes.Null || passes.I == 0 {
					remember(&f.dropped, columns[0], f.dropped[columns[0]]|1<<i)
				}
			}
		}
	}
	return f
}

// leavingOneKind returns the signs of which the filter keeps only measurements, or only the limits of one direction.
func (f signFilter) leavingOneKind() (signs []origin) {
	for column, dropped := range f.dropped {
		if (allSigns &^ dropped).isOfOneKind() {
			signs = append(signs, f.in[column]...)
		}
	}
	return signs
}

// settles reports whether the filter drops the limits that would pass a comparison without being certain to. That
// spells CERTAINLY_ABOVE by hand: value >= 5 AND COALESCE(value__comparator, '=') NOT IN ('<', '<=').
func (f signFilter) settles(conjunct expr.Expr, value origin) bool {
	comparison := conjunct
	if isCall(conjunct, signedMarker) {
		comparison = conjunct.Args()[0]
	}
	if isCall(comparison, "=", "<=>") && value.hasSignIn(f.equated) {
		return true
	}

	uncertain := signsBelow | signsAbove
	if isCall(comparison, "<", "<=", ">", ">=") {
		isLeft := expr.AnyColumn(comparison.Args()[0], func(column int) bool {
			return slices.ContainsFunc(f.in[column], value.samePart)
		})
		if uncertain = signsAbove; isCall(comparison, ">", ">=") == isLeft {
			uncertain = signsBelow
		}
	}

	for column, dropped := range f.dropped {
		if uncertain&^dropped == 0 && value.hasSignIn(f.in[column]) {
			return true
		}
	}
	return false
}

// passing returns the columns of the rows that pass a condition.
func (c *checker) passing(cond expr.Expr, in [][]origin) [][]origin {
	return c.columnsDecidedBy(c.signFilterOf(cond, in).leavingOneKind(), in)
}

// useConjuncts records the comparisons of an AND that its tests of signs leave open.
func (c *checker) useConjuncts(and expr.Expr, in [][]origin) {
	filter := c.signFilterOf(and, in)
	in = c.columnsDecidedBy(filter.leavingOneKind(), in)
	for _, e := range expr.Conjuncts(and) {
		known := len(c.findings)
		c.use(e, compared, in)
		if len(filter.dropped)+len(filter.equated) > 0 {
			c.dropFindings(known, func(f finding) bool { return filter.settles(e, f.origin) })
		}
	}
}

// groupedBy returns the columns of the rows that agree in some keys.
func (c *checker) groupedBy(keys []expr.Expr, in [][]origin) [][]origin {
	var signs []origin
	for _, key := range keys {
		if columns := signColumns(key, in); len(columns) == 1 && c.setsLimitsApart(key) {
			signs = append(signs, in[columns[0]]...)
		} else if isCall(key, wholeMarker) && key.Type().IsText() { // AS_REPORTED
			for _, column := range expr.Columns(key) {
				signs = append(signs, in[column]...)
			}
		}
	}
	return c.columnsDecidedBy(signs, in)
}

// setsLimitsApart reports whether a function of a sign gives no limit the result of a measurement.
func (c *checker) setsLimitsApart(e expr.Expr) bool {
	if _, isColumn := e.(*expr.Column); isColumn {
		return true
	}
	values := c.outcomes(e)
	return values != nil && !slices.Contains(values[1:], values[0])
}
