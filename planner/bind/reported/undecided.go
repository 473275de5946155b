package reported

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A formula may decide on some signs only: IF(value__comparator = '<', value / 2, value) still takes >60 for 60. Such a
// formula is doubted if a row has one of the other signs.

// noteUndecided records the signs for which a formula over one sign is the same as for a measurement. origins are its
// own, before it has decided any. A formula whose rows another condition chooses is left alone.
func (c *checker) noteUndecided(e expr.Expr, in [][]origin, origins []origin) {
	signs := slices.DeleteFunc(expr.Columns(e), func(i int) bool { return !slices.ContainsFunc(in[i], origin.isSign) })
	if len(signs) != 1 || c.at == nil || signs[0] >= len(c.at.in) || !e.Type().IsNumeric() {
		return
	}
	isOpen := func(o origin) bool { return !o.decided && o.hasSignIn(in[signs[0]]) }
	open := slices.IndexFunc(origins, isOpen)
	if open < 0 || len(c.at.node.Inputs()) != 1 || countCases(c.at.expr) != countCases(e) {
		return
	}

	withSign := func(e, sign expr.Expr) expr.Expr {
		expr.Charge(c.budget, e)
		return expr.Simplify(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
			if column, ok := x.(*expr.Column); ok && column.Index == signs[0] {
				return sign
			}
			return x
		}), nil)
	}
	measured := withSign(e, nullText())
	readsValue := expr.AnyColumn(measured, func(i int) bool { return slices.ContainsFunc(in[i], isOpen) })
	if !readsValue || countCases(measured) > 0 {
		return
	}

	at := *c.at
	at.expr = logical.ColumnRef(at.node.Inputs()[0], signs[0])
	at.signs = slices.DeleteFunc([]string{"<", "<=", ">", ">="}, func(sign string) bool {
		isNamed := func(x expr.Expr) bool { // by a condition, even if its branch is that of a measurement
			return x.Type().Kind == schema.Boolean && isTrue(withSign(x, literal.Text(sign))) &&
				!isTrue(withSign(x, nullText()))
		}
		return !expr.Equal(withSign(e, literal.Text(sign)), measured) || contains(e, isNamed)
	})
	if len(at.signs) > 0 {
		c.undecided = append(c.undecided, newFinding(origins[open], aggregated, "", &at))
	}
}

func isTrue(e expr.Expr) bool {
	l, ok := e.(*expr.Literal)
	return ok && !l.Value.Null && l.Value.I != 0
}

func countCases(e expr.Expr) (n int) {
	if _, ok := e.(*expr.Case); ok {
		n++
	}
	for _, operand := range e.Args() {
		n += countCases(operand)
	}
	return n
}

// doubtUndecided returns the doubts about the findings of noteUndecided.
func doubtUndecided(findings []finding, root logical.Node, tables Tables) (doubts []doubt.Doubt) {
	for _, f := range withoutUnused(findings, root, tables.Budget()) {
		if len(doubts) == maxDoubts || !tables.MayHold(f.scan, f.column) {
			continue
		}
		j := judge{f, root, tables}
		message := fmt.Sprintf("a formula says how some limits in column %q count, but takes the others for "+
			"measurements; cover every sign, or compute with LIMITS_AS(%s, 'half')", j.name, QuoteName(j.name))
		test := doubt.Deferred(func() doubt.Test {
			r := newRelevance(f, f.at.node.Inputs()[0], f.at.in, tables)
			return j.reaches(r, f.at.node, r.isAmong(f.at.expr, false, f.at.signs...))
		})
		doubts = append(doubts, doubt.Doubt{Code: doubt.Limits, Message: message, Test: test, Figure: j.figure()})
	}
	return doubts
}
