package logical

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// Generate calls functions that return rows, for each row of its input. The first columns of the input are their
// arguments. The output has the row number and the results in their place, followed by the other input columns. The
// node has no expressions and appends nothing, so a pass that rewrites expressions or adds columns can ignore it.
//
// Several calls advance together, and the shorter ones are padded with NULLs.
type Generate struct {
	Input Node
	Calls []tablefunc.Call
	Outer bool // an input row without results is returned once, with NULLs

	Zone    string // empty for the query's; see SetZone and SealBarriers
	Lenient bool   // see expr.Seal
}

// Inputs returns the input.
func (n *Generate) Inputs() []Node { return []Node{n.Input} }

// Fields returns the row number, the results, and the input's columns after the arguments.
func (n *Generate) Fields() []batch.Field { return tablefunc.Fields(n.Calls, n.Input.Fields()) }

// WithInput returns a shallow copy of n over another input with the same arguments.
func (n *Generate) WithInput(in Node) *Generate {
	out := *n
	out.Input = in
	return &out
}

// Generated returns the number of output columns that do not come from the input.
func (n *Generate) Generated() int { return len(tablefunc.Fields(n.Calls, nil)) }

// Shift returns by how much the ordinal of an input column is greater in the output.
func (n *Generate) Shift() int { return n.Generated() - tablefunc.Arity(n.Calls) }

// pushGenerate moves the conjuncts that read no result below the functions.
func pushGenerate(n *Generate, cond expr.Expr, env *expr.Env) Node {
	var below, above []expr.Expr
	for _, c := range expr.Conjuncts(cond) {
		if Sides(c, n.Generated())&LeftSide == 0 {
			below = append(below, ShiftColumns(c, -n.Shift()))
		} else {
			above = append(above, c)
		}
	}

	if len(below) > 0 {
		n = n.WithInput(push(n.Input, And(below...), env))
	}
	if len(above) > 0 {
		return &Filter{n, And(above...)}
	}
	return n
}

// pruneGenerate leaves exactly the used columns after the arguments, since each is repeated for every result.
func pruneGenerate(n *Generate, used columnSet) (Node, columnMap) {
	passed := used[n.Generated():]
	project, ok := n.Input.(*Project)
	if !ok {
		project = Identity(n.Input)
	}
	input, _ := pruneProject(project, slices.Concat(allColumns(tablefunc.Arity(n.Calls)), passed))
	return n.WithInput(input), compactMap(slices.Concat(allColumns(n.Generated()), passed))
}

// generatesInOrder reports whether n only generates rows from constants. One worker does that, always in one order.
func generatesInOrder(n Node) (ok bool) {
	for ; ; n = n.Inputs()[0] {
		switch n.(type) {
		case *Generate:
			ok = true
		case *Project, *Filter:
		case *Values:
			return ok
		default:
			return false
		}
	}
}

// previewKeys keeps the results of an input row together and in order, as far as the read columns tell the rows apart.
func (n *Generate) previewKeys(read []int) (keys []SortKey) {
	for c := n.Generated(); c < Width(n); c++ {
		if slices.Contains(read, c) {
			keys = append(keys, SortKey{Column: c})
		}
	}
	return append(keys, SortKey{Column: 0})
}

func sameGenerate(a, b *Generate) bool {
	return slices.EqualFunc(a.Calls, b.Calls, tablefunc.Call.Equal) && a.Outer == b.Outer && a.Zone == b.Zone &&
		a.Lenient == b.Lenient
}

// DescribeGenerate renders calls for EXPLAIN.
func DescribeGenerate(calls []tablefunc.Call, outer bool) string {
	var names []string
	for _, c := range calls {
		names = append(names, c.String())
	}
	s := "Generate " + strings.Join(names, ", ")
	if outer {
		s += " or NULL"
	}
	return s
}
