package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// maxAlternatives bounds how often ruleAlternatives reads the inputs of a join.
const maxAlternatives = 6

// ruleAlternatives gives each alternative of a join condition a hash join of its own, where otherwise all pairs would
// be tested. An inner join ON a.x = b.k OR a.y = b.k becomes the union of two joins:
//
//	ON a.x = b.k
//	ON a.y = b.k AND (a.x = b.k) IS NOT TRUE
//
// It leaves the inputs of a split join alone, since each level would multiply the plan.
func ruleAlternatives(n Node, env *expr.Env) Node { return splitJoins(n, nil, env) }

// splitJoins applies the rule to n, whose listed columns are keys of the inner joins directly above it.
func splitJoins(n Node, keys []int, env *expr.Env) Node {
	j, ok := n.(*Join)
	if ok && j.Kind != InnerJoin && j.Kind != NotInJoin && keyColumns(j.On, columnCount(j.Left)) == nil {
		if alternatives, rest := keyedAlternatives(j); alternatives != nil {
			return rulePushdown(splitOtherJoin(j, alternatives, rest), env)
		}
	}
	if !ok || j.Kind != InnerJoin {
		return MapInputs(n, func(in Node) Node { return splitJoins(in, nil, env) })
	}

	left := columnCount(j.Left)
	keys = append(slices.Clone(keys), keyColumns(j.On, left)...)
	var leftKeys, rightKeys []int
	for _, c := range keys {
		if c < left {
			leftKeys = append(leftKeys, c)
		} else if c < columnCount(j) {
			rightKeys = append(rightKeys, c-left)
		}
	}

	// If both sides have keys, some order of the joins needs no test of all pairs.
	if alternatives, rest := keyedAlternatives(j); alternatives != nil && (leftKeys == nil || rightKeys == nil) {
		return rulePushdown(splitInnerJoin(j, alternatives, rest), env)
	}
	return &Join{j.Kind, splitJoins(j.Left, leftKeys, env), splitJoins(j.Right, rightKeys, env), j.On}
}

// keyColumns returns the columns that a condition, which may be nil, reads in equalities between the two sides.
func keyColumns(on expr.Expr, left int) (columns []int) {
	if on == nil {
		return nil
	}
	for _, e := range expr.Conjuncts(on) {
		if c, ok := asCrossComparison(e, left); ok && (c.Name == "=" || c.Name == "<=>") {
			columns = append(columns, expr.Columns(e)...)
		}
	}
	return columns
}

// keyedAlternatives finds an OR in the join's condition of which every operand has a key, and returns them and the
// other conjuncts. Keys are computed for all rows, so none may be able to fail.
func keyedAlternatives(j *Join) (alternatives []expr.Expr, rest expr.Expr) {
	if j.On == nil {
		return nil, nil
	}
	conds, left := expr.Conjuncts(j.On), columnCount(j.Left)
	for i, c := range conds {
		or, ok := c.(*expr.Logic)
		if ok && or.Op == expr.Or && len(or.Operands) <= maxAlternatives && expr.Infallible(or) &&
			!slices.ContainsFunc(or.Operands, func(e expr.Expr) bool { return keyColumns(e, left) == nil }) {
			return or.Operands, And(slices.Concat(conds[:i], conds[i+1:])...)
		}
	}
	return nil, nil
}

func splitInnerJoin(j *Join, alternatives []expr.Expr, rest expr.Expr) *Union {
	union := &Union{}
	for _, e := range alternatives {
		union.Branches = append(union.Branches, &Join{InnerJoin, j.Left, j.Right, And(e, rest)})
		rest = And(rest, predicate("is not true", e))
	}
	return union
}

// splitOtherJoin splits a left, semi or anti join. Each alternative sees the rows that the earlier ones left unmatched.
func splitOtherJoin(j *Join, alternatives []expr.Expr, rest expr.Expr) Node {
	matched, unmatched := &Union{}, j.Left
	for _, e := range alternatives {
		matched.Branches = append(matched.Branches, &Join{SemiJoin, unmatched, j.Right, And(e, rest)})
		unmatched = &Join{AntiJoin, unmatched, j.Right, And(e, rest)}
	}

	switch j.Kind {
	case SemiJoin:
		return matched
	case AntiJoin:
		return unmatched
	}
	return &Union{append(splitInnerJoin(j, alternatives, rest).Branches, appendNulls(unmatched, j.Right.Fields()))}
}
