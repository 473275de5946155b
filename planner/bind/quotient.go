package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// lowerQuotients is the last step of binding: it removes Unrounded types from a tree (see expr.Lowering). Each such
// column keeps the value that it shows. Where an operator computes with one or compares it, its input gets a further
// column with the exact fraction, so a statement that only shows quotients pays nothing.
func lowerQuotients(n logical.Node) logical.Node {
	if !hasQuotients(n) {
		return n
	}
	return withFractions(n, nil)
}

func hasQuotients(n logical.Node) bool {
	switch n.(type) {
	case *logical.Aggregate, *logical.Window:
		if slices.ContainsFunc(n.Fields(), func(f batch.Field) bool { return f.Type.Unrounded }) {
			return true
		}
	}
	return slices.ContainsFunc(expressions(n), expr.HasQuotient) || slices.ContainsFunc(n.Inputs(), hasQuotients)
}

// demand lowers expressions over one input and lists the columns whose fractions they need.
type demand struct {
	expr.Lowering
	width  int   // of the input; the fractions follow its columns
	wanted []int // ordinals of the input
}

func newDemand(width int, wanted []int) *demand {
	d := &demand{width: width, wanted: slices.Clone(wanted)}
	d.Column = func(c *expr.Column) expr.Expr {
		if !slices.Contains(d.wanted, c.Index) {
			d.wanted = append(d.wanted, c.Index)
		}
		return &expr.Column{Index: width + slices.Index(d.wanted, c.Index), Name: exactName(c.Name), Typ: schema.TypeBinary}
	}
	return d
}

func exactName(column string) string { return "exact " + column }

// as lowers a number that is cast to a numeric type.
func (d *demand) as(e expr.Expr, t schema.Type) expr.Expr {
	return d.Value(&expr.Cast{Operand: e, To: t})
}

// withFractions lowers a tree. The result has the columns of n, then the fractions of the wanted ones.
func withFractions(n logical.Node, wanted []int) logical.Node {
	switch n := n.(type) {
	case *logical.Project:
		return lowerProject(n, wanted)
	case *logical.Filter:
		d := newDemand(len(n.Fields()), wanted)
		cond := d.Value(n.Cond)
		return reordered(&logical.Filter{withFractions(n.Input, d.wanted), cond}, span(0, d.width+len(wanted)))
	case *logical.Join:
		return lowerJoin(n, wanted)
	case *logical.Aggregate:
		return lowerAggregate(n, wanted)
	case *logical.Window:
		return lowerWindow(n, wanted)
	case *logical.Distinct:
		width, all := len(n.Fields()), slices.Clone(wanted)
		for _, c := range quotientColumns(n) {
			if !slices.Contains(all, c) {
				all = append(all, c)
			}
		}
		return reordered(&logical.Distinct{withFractions(n.Input, all)}, span(0, width+len(wanted)))
	case *logical.Sort:
		out := *n
		out.Input, out.Keys = withFractions(n.Input, wanted), slices.Clone(n.Keys)
		for _, c := range span(len(n.Fields()), len(wanted)) { // every output column breaks ties
			out.Keys = append(out.Keys, logical.SortKey{Column: c})
		}
		return &out
	}
	if len(n.Inputs()) == 0 && len(wanted) > 0 {
		panic("BUG: a table or constant rows with an unrounded column")
	}
	return logical.Rebuild(n, func(in logical.Node) logical.Node { return withFractions(in, wanted) })
}

func quotientColumns(n logical.Node) []int {
	var out []int
	for i, f := range n.Fields() {
		if f.Type.Unrounded {
			out = append(out, i)
		}
	}
	return out
}

// asFractions lowers a tree whose rows become constant rows: its quotients are replaced by their fractions.
func asFractions(n logical.Node) logical.Node {
	quotients, order := quotientColumns(n), span(0, len(n.Fields()))
	if len(quotients) == 0 {
		return lowerQuotients(n)
	}
	for k, c := range quotients {
		order[c] = len(order) + k
	}
	return reordered(withFractions(n, quotients), order)
}

// constantRows returns rows as a node with the given columns. The values of Unrounded columns are fractions.
func constantRows(fields []batch.Field, rows [][]schema.Value) logical.Node {
	n := &logical.Values{Columns: slices.Clone(fields), Rows: rows}
	p := logical.Identity(n)
	for _, c := range quotientColumns(n) {
		n.Columns[c].Type = schema.TypeBinary
		fraction := &expr.Column{Index: c, Name: exactName(fields[c].Name), Typ: schema.TypeBinary}
		p.Exprs[c] = &expr.Cast{Operand: fraction, To: fields[c].Type}
	}
	return unlessIdentity(p)
}

func lowerProject(n *logical.Project, wanted []int) logical.Node {
	d := newDemand(len(n.Input.Fields()), nil)
	out := &logical.Project{Names: slices.Clone(n.Names)}
	for _, e := range n.Exprs {
		out.Exprs = append(out.Exprs, d.Value(e))
	}
	for _, c := range wanted {
		out.Exprs, out.Names = append(out.Exprs, d.Fraction(n.Exprs[c])), append(out.Names, exactName(n.Names[c]))
	}
	out.Input = withFractions(n.Input, d.wanted)
	return out
}

func lowerJoin(n *logical.Join, wanted []int) logical.Node {
	out, left := *n, len(n.Left.Fields())
	d := newDemand(len(n.Both()), wanted)
	if n.On != nil {
		out.On = d.Value(n.On)
	}

	// The new join has the left columns, their fractions, the right columns and their fractions.
	var ofLeft, ofRight []int
	leftOrder, rightOrder := span(0, left), span(left, d.width-left)
	for k, c := range d.wanted {
		if c < left {
			ofLeft, leftOrder = append(ofLeft, c), append(leftOrder, d.width+k)
		} else {
			ofRight, rightOrder = append(ofRight, c-left), append(rightOrder, d.width+k)
		}
	}
	now := make([]int, d.width+len(d.wanted))
	for i, c := range slices.Concat(leftOrder, rightOrder) {
		now[c] = i
	}

	out.Left, out.Right = withFractions(n.Left, ofLeft), withFractions(n.Right, ofRight)
	if n.On != nil {
		out.On = expr.Remap(out.On, func(c int) int { return now[c] })
	}
	return reordered(&out, slices.Concat(now[:len(n.Fields())], now[d.width:][:len(wanted)]))
}

// reordered returns the listed columns of n.
func reordered(n logical.Node, order []int) logical.Node {
	all, p := logical.Identity(n), &logical.Project{Input: n}
	for _, c := range order {
		p.Exprs, p.Names = append(p.Exprs, all.Exprs[c]), append(p.Names, all.Names[c])
	}
	return unlessIdentity(p)
}

func unlessIdentity(p *logical.Project) logical.Node {
	if plain(p) && slices.Equal(p.Fields(), p.Input.Fields()) {
		return p.Input
	}
	return p
}
