package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/steps"
)

// withoutUnused drops the findings in columns that the statement never reads, such as the mean of a view from which it
// takes only the count.
func withoutUnused(findings []finding, root logical.Node, budget *steps.Budget) []finding {
	if !slices.ContainsFunc(findings, func(f finding) bool { return f.at.column > 0 }) {
		return findings
	}
	u := usage{columns: map[logical.Node][]bool{}, budget: budget}
	u.visit(root, slices.Repeat([]bool{true}, logical.Width(root)))
	return slices.DeleteFunc(findings, func(f finding) bool {
		used, visited := u.columns[f.at.node]
		return f.at.column > 0 && visited && !used[f.at.column-1]
	})
}

// usage records which output columns of each node are read.
type usage struct {
	columns map[logical.Node][]bool
	budget  *steps.Budget
}

func (u usage) visit(n logical.Node, used []bool) {
	logical.ChargeNode(u.budget, n)
	for i, isUsed := range u.columns[n] { // a node may have several readers
		used[i] = used[i] || isUsed
	}
	u.columns[n] = used

	if union, ok := n.(*logical.Union); ok {
		for _, branch := range union.Branches {
			u.visit(branch, slices.Clone(used))
		}
		return
	}
	read := inputsRead(n, used)
	for _, in := range n.Inputs() {
		width := logical.Width(in)
		u.visit(in, read[:width:width])
		read = read[width:]
	}
}

// inputsRead returns which columns of its inputs a node reads to compute some of its own.
func inputsRead(n logical.Node, used []bool) []bool {
	var read []bool
	for _, in := range n.Inputs() {
		read = append(read, make([]bool, logical.Width(in))...)
	}
	mark := func(columns ...int) {
		for _, c := range columns {
			read[c] = true
		}
	}
	markIn := func(list ...expr.Expr) {
		for _, e := range list {
			mark(expr.Columns(e)...)
		}
	}

	switch n := n.(type) {
	case *logical.Project:
		for i, e := range n.Exprs {
			if used[i] {
				markIn(e)
			}
		}
	case *logical.Aggregate:
		markIn(n.Keys...)
		for i, call := range n.Calls {
			if used[n.FirstCallColumn()+i] {
				markIn(call.Args...)
			}
		}
	case *logical.Window:
		copy(read, used)
		mark(n.Partition...)
		for _, key := range n.Order {
			mark(key.Column)
		}
		for i, call := range n.Calls {
			if used[len(read)+i] {
				mark(call.Args...)
			}
		}
	case *logical.Sort:
		copy(read, used)
		for _, key := range n.Keys {
			mark(key.Column)
		}
	case *logical.Filter, *logical.Join, *logical.Limit, *logical.Barrier:
		copy(read, used)
		markIn(logical.Expressions(n)...)
	default:
		mark(logical.Ordinals(0, len(read))...)
	}
	return read
}
