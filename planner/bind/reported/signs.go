package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// ReadSigns gives each comparison of a resolved plan the signs of its operands. One that it leaves alone compares the
// bare numbers, and Check doubts it wherever a sign would matter.
//
// It stops at a row policy, which must not begin to show rows that it has hidden.
func ReadSigns(n logical.Node, tables Tables) logical.Node {
	s := signReader{tracer{tables: tables, role: schema.ComparatorRole}}
	return s.visit(n)
}

// signReader has a tracer that remembers which columns have no sign. Most that are compared have none.
type signReader struct{ known tracer }

func (s *signReader) visit(n logical.Node) logical.Node {
	if b, ok := n.(*logical.Barrier); ok && b.View == "" {
		return n
	}
	n = logical.MapInputs(n, s.visit)
	list := logical.Expressions(n)
	if len(list) == 0 || needsBareCondition(n) {
		return n
	}

	s.known.tables.Budget().Charge(1)
	scratch := newInputs(n)
	comparesSigned := func(e expr.Expr) bool {
		return isComparison(e) && s.known.lose(e.Args(), scratch)
	}
	if !slices.ContainsFunc(list, func(e expr.Expr) bool { return contains(e, comparesSigned) }) {
		return n
	}

	logical.ChargeNode(s.known.tables.Budget(), n)
	node := signedNode{tables: s.known.tables, in: newInputs(n)}
	return node.in.withExprs(n, node.rewrite)
}

// needsBareCondition reports whether the operator of a join depends on the form of its condition: NOT IN needs plain
// equalities for its hash table, and ASOF one inequality.
func needsBareCondition(n logical.Node) bool {
	join, ok := n.(*logical.Join)
	if !ok {
		return false
	}
	isCorrelatedNotIn := join.Kind == logical.AntiJoin &&
		slices.ContainsFunc(expr.Conjuncts(join.On), func(e expr.Expr) bool { return isCall(e, "is not false") })
	return isCorrelatedNotIn || join.Kind == logical.NotInJoin || join.Kind == logical.AsofJoin
}

// signedNode rewrites the comparisons of one node.
type signedNode struct {
	tables   Tables
	in       *inputs
	operands expr.List
	signs    []expr.Expr // of the operands; nil if it is lost
}

// maxSignedNodes bounds a comparison that reads signs. It repeats its operands, which may be nested comparisons.
const maxSignedNodes = 400

func (s *signedNode) rewrite(e expr.Expr) expr.Expr {
	switch {
	case isCall(e, signedMarker): // the plan of a write is resolved twice
		return e
	case isCall(e, bareMarker):
		return predicate(bareMarker, expr.MapArgs(e.Args()[0], s.rewrite))
	}

	e = expr.MapArgs(e, s.rewrite)
	comparesNumbers := isComparison(e) && e.Args()[0].Type().IsNumeric()
	if !comparesNumbers || expr.Size(e, maxSignedNodes) >= maxSignedNodes || expr.IsOpen(e) {
		return e
	}

	var signs []expr.Expr
	for _, operand := range e.Args() {
		signs = append(signs, s.signOf(operand))
	}
	if slices.Contains(signs, nil) || !slices.ContainsFunc(signs, func(x expr.Expr) bool { return !isConstant(x) }) {
		return e
	}
	return predicate(signedMarker, append([]expr.Expr{e}, signs...)...)
}

// signOf returns NULL for a number that has no sign, and nil for one that has lost it.
func (s *signedNode) signOf(operand expr.Expr) expr.Expr {
	at, added := s.operands.Add(operand)
	if !added {
		return s.signs[at]
	}

	t := tracer{tables: s.tables, role: schema.ComparatorRole}
	sign := t.carry(operand, s.in, nil)
	if t.lost || t.err != nil {
		sign = nil
	} else if sign == nil {
		sign = nullText()
	}
	s.signs = append(s.signs, sign)
	return sign
}

// OnNumbers makes the conditions within a mask on a table compare bare numbers, without any doubt.
func OnNumbers(mask expr.Expr, t *schema.Table) expr.Expr {
	hasSigns := func(column int) bool {
		return column < len(t.Columns) && t.Companion(column, schema.ComparatorRole) >= 0
	}
	return expr.Rewrite(mask, func(e expr.Expr) expr.Expr {
		if isComparison(e) && expr.AnyColumn(e, hasSigns) {
			return whole(expr.MapArgs(e, plain))
		}
		return e
	})
}

func contains(e expr.Expr, matches func(expr.Expr) bool) bool {
	if matches(e) {
		return true
	}
	for operand := range expr.Operands(e) {
		if contains(operand, matches) {
			return true
		}
	}
	return false
}
