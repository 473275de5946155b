package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A filler is a constant that a query puts in the place of the values that it leaves out. The 0 is one in both of
//
//	SUM(IF(test = 'ZN', value, 0))
//	SUM(value * (test = 'ZN'))
//
// but not in SUM(IF(value > 9, 1, 0)), where it says as much about its row as the 1 does.

// planColumn is one output column of a plan.
type planColumn struct {
	node    logical.Node
	ordinal int
}

// fillers returns those of an expression over a plan, including any that the plan has put into its columns.
func (w *weaver) fillers(input logical.Node, e expr.Expr) (found []schema.Value) {
	operands := e.Args()
	switch e := e.(type) {
	case *expr.Column:
		return w.fillersOfColumn(planColumn{input, e.Index})
	case *expr.Case:
		operands = branchesOf(e)
		for _, branch := range operands {
			if value, ok := constantOf(branch); ok && !value.Null && !isIndicator(e) {
				found = withValues(found, value)
			}
		}
	case *expr.Call:
		keepsZero := slices.Contains([]string{"*", "/", "round", "abs"}, e.Name)
		if !keepsZero && expr.LetValue(e) == nil {
			return nil
		}
		if e.Name == "*" && slices.ContainsFunc(operands, isIndicator) {
			found = withValues(found, schema.IntValue(schema.TypeInt64, 0))
		}
	}

	for _, operand := range operands {
		found = withValues(found, w.fillers(input, operand)...)
	}
	return found
}

func (w *weaver) fillersOfColumn(c planColumn) []schema.Value {
	found, known := w.knownFillers[c]
	if known {
		return found
	}

	switch n := c.node.(type) {
	case *logical.Project:
		found = w.fillers(n.Input, n.Exprs[c.ordinal])
	case *logical.Union:
		for _, branch := range n.Branches {
			found = withValues(found, w.fillersOfColumn(planColumn{branch, c.ordinal})...)
		}
	case *logical.Aggregate, *logical.Generate: // their columns are no longer those of their input
	default:
		ordinal := c.ordinal
		for _, input := range n.Inputs() {
			if ordinal >= 0 && ordinal < logical.Width(input) {
				found = w.fillersOfColumn(planColumn{input, ordinal})
			}
			ordinal -= logical.Width(input)
		}
	}
	w.knownFillers[c] = found
	return found
}

// isIndicator reports whether an expression is a condition, or only chooses among constants.
func isIndicator(e expr.Expr) bool {
	switch e := e.(type) {
	case *expr.Cast:
		return isIndicator(e.Operand)
	case *expr.Case:
		return !slices.ContainsFunc(branchesOf(e), func(branch expr.Expr) bool {
			_, isConstant := constantOf(branch)
			return !isConstant
		})
	}
	return e.Type().Kind == schema.Boolean
}

func branchesOf(e *expr.Case) []expr.Expr {
	if e.Else == nil {
		return e.Thens
	}
	return append(slices.Clip(e.Thens), e.Else)
}

// constantOf returns the literal beneath the conversions of an expression.
func constantOf(e expr.Expr) (schema.Value, bool) {
	switch e := e.(type) {
	case *expr.Cast:
		return constantOf(e.Operand)
	case *expr.Literal:
		return e.Value, true
	}
	return schema.Value{}, false
}

// withValues adds to a set, and does not modify it.
func withValues(set []schema.Value, more ...schema.Value) []schema.Value {
	for _, value := range more {
		if !slices.Contains(set, value) {
			set = append(slices.Clip(set), value)
		}
	}
	return set
}
