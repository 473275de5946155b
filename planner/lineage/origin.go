package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Origin is a stored or virtual column from whose cells a value is computed.
type Origin struct {
	Table  *schema.Table
	Column uint32
}

// Origins lists those of each column of a bound plan. What only chooses the rows, such as WHERE, is none.
func Origins(n logical.Node) [][]Origin { return originsOf(n, true) }

// ShownOrigins is Origins without the columns that are only counted, since a count shows none of their cells.
func ShownOrigins(n logical.Node) [][]Origin { return originsOf(n, false) }

func originsOf(n logical.Node, withCounted bool) (out [][]Origin) {
	var in [][]Origin
	for _, input := range n.Inputs() {
		in = append(in, originsOf(input, withCounted)...)
	}
	of := func(ordinals []int) (all []Origin) {
		for _, i := range ordinals {
			for _, o := range in[i] {
				if !slices.Contains(all, o) {
					all = append(all, o)
				}
			}
		}
		return all
	}

	out = make([][]Origin, len(n.Fields()))
	switch n := n.(type) {
	case *logical.Scan:
		for i := range out {
			out[i] = []Origin{{n.Table, n.Columns[i]}}
		}
	case *logical.Project:
		for i, e := range n.Exprs {
			out[i] = of(expr.Columns(e))
		}
	case *logical.Aggregate:
		for i, key := range n.Keys {
			out[i] = of(expr.Columns(key))
		}
		for i, call := range n.Calls {
			if !withCounted && (call.Spec.Name == "count" || call.Spec.Name == "approx_count_distinct") {
				continue
			}
			for _, arg := range call.Args {
				out[n.FirstCallColumn()+i] = append(out[n.FirstCallColumn()+i], of(expr.Columns(arg))...)
			}
		}
	case *logical.Window:
		copy(out, in)
		for i, call := range n.Calls {
			out[len(in)+i] = of(call.Args)
		}
	case *logical.Union:
		for i, origins := range in {
			out[i%len(out)] = append(out[i%len(out)], origins...)
		}
	case *logical.Generate:
		arity := n.Generated() - n.Shift()
		out = append(slices.Repeat([][]Origin{of(logical.Ordinals(0, arity))}, n.Generated()), in[arity:]...)
	default:
		copy(out, in)
	}
	return out
}
