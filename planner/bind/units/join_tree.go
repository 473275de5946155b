package units

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// joinTree says which tables a plan joins, and from which of them each output column comes. Whatever is no join, filter
// or choice of columns counts as one table. The tables are numbered from left to right.
type joinTree struct {
	root    *joinNode
	tableOf []int32
}

// joinNode is a join of two parts, or without them one table.
type joinNode struct {
	left, right *joinNode
	tables      int
}

// joinTrees remembers the tree of each plan, so that a join does not walk the whole chain below it again.
type joinTrees map[logical.Node]joinTree

func (known joinTrees) of(n logical.Node) joinTree {
	tree, ok := known[n]
	if !ok {
		tree = known.build(n)
		known[n] = tree
	}
	return tree
}

func (known joinTrees) build(n logical.Node) joinTree {
	switch n := n.(type) {
	case *logical.Filter:
		return known.of(n.Input)
	case *logical.Project: // a join with USING, or one that has gained the signs of its values, is below one
		isComputed := func(e expr.Expr) bool {
			_, isColumn := e.(*expr.Column)
			return !isColumn
		}
		if slices.ContainsFunc(n.Exprs, isComputed) {
			break
		}
		below, tableOf := known.of(n.Input), make([]int32, len(n.Exprs))
		for i, e := range n.Exprs {
			tableOf[i] = below.tableOf[e.(*expr.Column).Index]
		}
		return joinTree{below.root, tableOf}
	case *logical.Join:
		left := known.of(n.Left)
		if !n.Kind.OutputsRight() {
			return left
		}
		right := known.of(n.Right)
		tableOf := slices.Concat(left.tableOf, right.tableOf)
		for i := len(left.tableOf); i < len(tableOf); i++ {
			tableOf[i] += int32(left.root.tables)
		}
		return joinTree{&joinNode{left.root, right.root, left.root.tables + right.root.tables}, tableOf}
	}
	return joinTree{&joinNode{tables: 1}, make([]int32, logical.Width(n))}
}
