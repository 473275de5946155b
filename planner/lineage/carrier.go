package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/subject"
)

// carrier takes one text from the tables of some people to the top of a traced plan, past masks and select lists.
type carrier struct {
	*Tracer
	people   []somebody
	value    func(leaf) expr.Expr // nil if that table has none
	isSource bool
	found    []somebody // whose text it has taken
}

// carry returns a plan with the same rows and the text as a last column, or nil if its rows are not about those people
// one by one. It modifies no node.
func (c *carrier) carry(n logical.Node) logical.Node {
	switch n := n.(type) {
	case *logical.Scan, *logical.Values:
		return c.fromLeaf(n)
	case *logical.Join:
		return c.throughJoin(n)
	case *logical.Union:
		return c.throughUnion(n)
	case *logical.Aggregate:
		return c.throughGroups(*n)
	case *logical.Distinct:
		all := logical.Identity(n.Input)
		return c.throughGroups(logical.Aggregate{Input: n.Input, Keys: all.Exprs, Names: all.Names})
	}

	input := c.carry(n.Inputs()[0])
	if input == nil {
		return nil
	}
	out := logical.MapInputs(n, func(logical.Node) logical.Node { return input })
	switch n := n.(type) {
	case *logical.Project:
		return withColumn(&logical.Project{Input: input, Exprs: n.Exprs, Names: n.Names}, lastColumn(input))
	case *logical.Window:
		return columnToEnd(out, len(input.Fields())-1)
	}
	return out
}

func (c *carrier) fromLeaf(n logical.Node) logical.Node {
	from, ok := c.leaves[n]
	if !ok || !c.covers(c.people, from.who) {
		return nil
	}
	text := c.value(from)
	if text == nil {
		return nil
	}
	c.found = union(c.found, from.who)
	return withColumn(logical.Identity(n), text)
}

func (c *carrier) throughJoin(n *logical.Join) logical.Node {
	if left := c.carry(n.Left); left != nil {
		width := len(n.Left.Fields())
		return columnToEnd(n.With(left, n.Right, shiftRight(n.On, width, 1)), width)
	}
	if !n.Kind.OutputsRight() {
		return nil
	}
	if right := c.carry(n.Right); right != nil {
		return n.With(n.Left, right, n.On)
	}
	return nil
}

// shiftRight returns the condition of a join, which may be nil, once its left input has gained some columns. With two
// on the left and one added, column 2 becomes column 3.
func shiftRight(on expr.Expr, width, added int) expr.Expr {
	if on == nil {
		return nil
	}
	return logical.ReplaceExpr(on, func(e expr.Expr) (expr.Expr, bool) {
		if column, ok := e.(*expr.Column); ok && column.Index >= width {
			return logical.ShiftColumns(column, added), true
		}
		return nil, false
	})
}

// throughUnion gives up if the rows of any branch are about people whom it cannot name.
func (c *carrier) throughUnion(n *logical.Union) logical.Node {
	out, carried := &logical.Union{}, false
	for _, branch := range n.Branches {
		wider := c.carry(branch)
		switch {
		case wider != nil:
			carried = true
		case slices.ContainsFunc(c.Trace(branch), Column.Personal):
			return nil
		default:
			wider = withColumn(logical.Identity(branch), person.Unknown())
		}
		out.Branches = append(out.Branches, wider)
	}
	if !carried {
		return nil
	}
	return out
}

// throughGroups passes groups by person. Grouped by the bare number, a row can be about the people of several sources.
func (c *carrier) throughGroups(n logical.Aggregate) logical.Node {
	keys := c.Exprs(n.Keys, c.Trace(n.Input))
	at := slices.IndexFunc(keys, func(k Column) bool { return k.Kind == Identifier && c.covers(c.people, k.of) })
	if at < 0 {
		return nil
	}
	defer func(all []somebody) { c.people = all }(c.people)
	c.people = keys[at].of
	width := len(n.Fields())
	if n.Input = c.carry(n.Input); n.Input == nil {
		return nil
	}

	n.Calls = append(slices.Clip(n.Calls), extreme("min", lastColumn(n.Input)), extreme("max", lastColumn(n.Input)))
	ends, several := logical.ColumnRefs(&n)[width:], person.Unknown() // as in the total of a ROLLUP
	if c.isSource {
		several = person.Constant(subject.SeveralSources)
	}
	sole := choose(compare("<>", ends...), several, ends[0])
	return withColumn(logical.SelectColumns(&n, logical.Ordinals(0, width)), sole)
}

func withColumn(p *logical.Project, e expr.Expr) logical.Node {
	p.Exprs, p.Names = slices.Clip(p.Exprs), slices.Clip(p.Names)
	p.AddColumn(e, "carried")
	return p
}

func lastColumn(n logical.Node) expr.Expr { return logical.ColumnRefs(n)[len(n.Fields())-1] }

func columnToEnd(n logical.Node, at int) logical.Node {
	return logical.SelectColumns(n, append(slices.Delete(logical.Ordinals(0, len(n.Fields())), at, at+1), at))
}
