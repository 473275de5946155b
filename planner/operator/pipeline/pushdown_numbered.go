package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// pushNumbered lets the scan below an aggregation return text columns as batch.Numbered if they serve only as
// group keys or in COUNT(DISTINCT). Filters and projections in between may pass the column through but not read
// it.
func (p *pushdown) pushNumbered(n *fragment.Aggregate) {
	if n.Mode == fragment.Final || p.debug.NoNumbers {
		return
	}
	fields := n.Input.Fields()
	for column := range fields {
		if fields[column].Type.Kind == schema.Varchar && acceptsNumbered(n, column) {
			p.pushNumberedColumn(n.Input, column)
		}
	}
}

// acceptsNumbered reports whether an aggregation reads a column, and only in ways that support batch.Numbered.
func acceptsNumbered(n *fragment.Aggregate, column int) bool {
	accepts := slices.Contains(n.Keys, column)
	for _, c := range n.Calls {
		if c.Filter == column {
			return false
		}
		if !slices.Contains(c.Args, column) {
			continue
		}
		if c.Spec.Name != "count" || !c.Spec.Distinct || len(c.Args) != 1 {
			return false
		}
		accepts = true
	}
	return accepts
}

func (p *pushdown) pushNumberedColumn(in fragment.Node, column int) {
	for {
		switch x := in.(type) {
		case *fragment.Scan:
			if column < x.Output {
				p.numbered[x] = append(p.numbered[x], column)
			}
			return
		case *fragment.Filter:
			if slices.Contains(expr.Columns(x.Cond), column) {
				return
			}
			in = x.Input
		case *fragment.SetAside:
			if !x.IsKey(column) && slices.Contains(expr.Columns(x.Key), column) {
				return
			}
			in = x.Input
		case *fragment.Project:
			c, ok := passthroughColumn(withoutKey(x, column), column)
			if !ok {
				return
			}
			in, column = x.Input, c
		default:
			return
		}
	}
}

// withoutKey puts the identifier in place of a person's key in one column, since the key keeps its encoding.
func withoutKey(x *fragment.Project, column int) *fragment.Project {
	if column >= len(x.Exprs) {
		return x
	}
	key, ok := x.Exprs[column].(*expr.Call)
	if !ok || key.Name != expr.SubjectKey {
		return x
	}
	out := *x
	out.Exprs = slices.Concat(x.Exprs, key.Operands[1:])
	out.Exprs[column] = key.Operands[0]
	return &out
}

// passthroughColumn returns the input ordinal of an output column that the projection forwards and does not otherwise
// use.
func passthroughColumn(x *fragment.Project, column int) (int, bool) {
	if column >= len(x.Exprs) {
		return 0, false
	}

	c, ok := x.Exprs[column].(*expr.Column)
	if !ok {
		return 0, false
	}

	for i, e := range x.Exprs {
		if i != column && slices.Contains(expr.Columns(e), c.Index) {
			return 0, false
		}
	}
	return c.Index, true
}
