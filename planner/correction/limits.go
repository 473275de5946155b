package correction

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/schema"
)

// context says what an expression does with a value inside it.
type context uint8

const (
	bare     context = iota // it passes the value on with its sign
	computed                // it needs a number
	compared                // it reads the sign, which LIMITS_AS would hide from it
)

// readsSign has the functions for which a limit is no plain number, and those that only count or pick a value. The
// maximum of >60 is not 60, so extremes and percentiles get their sign instead of a number.
var readsSign = []string{
	"=", "<>", "<", "<=", ">", ">=", "<=>", "between", "is null", "count", "count_if", "limits_as", "as_reported",
	"certainly_above", "certainly_below", "percentile_sign", "min", "max", "median", "percentile_cont",
	"percentile_disc", "any_value", "arg_min", "arg_max", "min_by", "max_by", "lag", "lead", "first_value",
	"last_value", "nth_value",
}

// chooseLimits says how the limits of a value count, wherever a part of the query computes with it or filters by it.
func (p *draft) chooseLimits(part any, value string, in context) {
	sqlparse.Inspect(part, func(node any) bool {
		switch n := node.(type) {
		case *sqlparse.Column:
			if at := p.withQualifier(n.Pos); in == computed && isColumn(n, value) {
				p.replace(at, "LIMITS_AS("+p.source(at)+", 'half')")
				p.assume("counts <x as half of x, and >x as x")
			}
		case *sqlparse.Call:
			if n.Name == "count" && n.Distinct && len(n.Args) == 1 && isColumn(n.Args[0], value) {
				p.countSignsApart(n.Args[0].Position(), value)
			}
			p.chooseLimits(n.Args, value, contextWithin(n, in)) // not its FILTER and OVER, which compare
			return false
		case *sqlparse.Select:
			if node != part {
				p.chooseLimits(n, value, bare)
				return false
			}
			p.keepCertainRows(n.Where, value)
		case *sqlparse.In:
			if node != part {
				p.chooseLimits(n, value, compared)
				return false
			}
		}
		return true
	})
}

// countSignsApart makes <0.5 and 0.5 two values in the COUNT(DISTINCT) of the column at a position.
func (p *draft) countSignsApart(column sqlparse.Pos, value string) {
	at := p.withQualifier(column)
	sign := p.text[at.Offset:column.Offset] + reported.QuoteName(schema.ComparatorRole.Name(value))
	p.replace(at, p.source(at)+", COALESCE("+sign+", '=')")
}

func contextWithin(c *sqlparse.Call, outer context) context {
	switch {
	case slices.Contains(readsSign, c.Name):
		return compared
	case isAggregate(c) || outer == bare:
		return computed
	}
	return outer
}

// keepCertainRows rewrites the comparisons that a WHERE requires. Under NOT or in a CASE, "not certainly above" would
// pass for "not above", so those stay.
func (p *draft) keepCertainRows(condition sqlparse.Expr, value string) {
	switch c := condition.(type) {
	case *sqlparse.Logic:
		for _, operand := range c.Operands {
			p.keepCertainRows(operand, value)
		}
	case *sqlparse.Call:
		function := map[string]string{">": "CERTAINLY_ABOVE", "<": "CERTAINLY_BELOW"}[c.Name]
		if function == "" || !isColumn(c.Args[0], value) {
			return
		}
		if bound, ok := c.Args[1].(*sqlparse.Literal); ok {
			first := p.withQualifier(c.Args[0].Position())
			whole := sqlparse.Pos{Offset: first.Offset, Length: bound.Offset + bound.Length - first.Offset}
			p.replace(whole, function+"("+p.source(first)+", "+p.source(bound.Pos)+")")
			p.assume("leaves out the results that may lie on either side")
		}
	}
}

// showSigns selects, for each extreme or percentile of a value, whether it is only a bound.
func (p *draft) showSigns(outer *sqlparse.Select, value string) {
	for _, item := range outer.Items {
		c, ok := item.Expr.(*sqlparse.Call)
		if !ok || c.Over != nil || c.Filter != nil || len(c.Args) == 0 || !isColumn(c.Args[0], value) {
			continue
		}
		fraction := map[string]string{"min": "0", "median": "0.5", "max": "1"}[c.Name]
		if l, ok := c.Args[len(c.Args)-1].(*sqlparse.Literal); ok && c.Name == "percentile_cont" {
			fraction = l.Text
		}
		if fraction != "" {
			column := p.source(p.withQualifier(c.Args[0].Position()))
			p.Items = addOnce(p.Items, "PERCENTILE_SIGN("+column+", "+fraction+")")
		}
	}
}
