package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A probe repeats the query's own plan up to a bare use, so it has the same row policies and conditions. Its rows have
// two more columns, which say whom an identifier stands for: the number and the source.
//
//	SELECT test, COUNT(DISTINCT patient) FROM labs WHERE value > 5 GROUP BY test
//	SELECT ... FROM labs WHERE value > 5 GROUP BY test, patient HAVING MIN(_source) <> MAX(_source)
const personColumns = 2

// bareSite is a place where a plan tells rows apart, or pairs them, by an identifier.
type bareSite struct {
	rows logical.Node
	keys []expr.Expr // that tell the rows apart; nil for a join
	uses []expr.Expr // the identifier, or the two sides of a join's equality

	patientNumber // of uses
}

// MergeProbe returns a plan that has a row if the use really takes two patients for one. It returns nil if only rows
// or columns that the reader may not see could tell. showsSource reports whether the reader sees a table's sources.
func (t *Tracer) MergeProbe(use BareUse, showsSource func(*schema.Table) bool) logical.Node {
	p := prober{t, showsSource}
	all := &logical.Union{}
	for _, site := range use.sites {
		probe := p.probe(site)
		if probe == nil {
			return nil
		}
		found := &logical.Project{Input: probe}
		found.AddColumn(&expr.Literal{Value: schema.BoolValue(true)}, "found")
		all.Branches = append(all.Branches, found)
	}
	switch len(all.Branches) {
	case 0:
		return nil
	case 1:
		return all.Branches[0]
	}
	return all
}

type prober struct {
	*Tracer
	showsSource func(*schema.Table) bool
}

func (p prober) probe(site bareSite) logical.Node {
	in := p.Trace(site.rows)
	rows, people := site.rows, 0
	var last expr.Expr // the use whose person the rows end in
	for _, e := range site.uses {
		column := identifierIn(e, in)
		if column < 0 {
			continue
		}
		if rows = p.carry(rows, column); rows == nil {
			return nil
		}
		people++
		last = e
	}
	if people == 0 {
		return nil
	}

	merged := mergedPeople(site, rows, people)
	if site.cut {
		return &logical.Join{Kind: logical.SemiJoin, Left: merged, Right: tellsMostApart(rows, last)}
	}
	return merged
}

// tellsMostApart returns a plan that has a row if a value has at least nine variants for ten patients of a source. It
// is then used as their number, and not as a bucket. rows end in the person.
func tellsMostApart(rows logical.Node, value expr.Expr) logical.Node {
	person := logical.ColumnRefs(rows)[logical.Width(rows)-personColumns:]
	people := &logical.Aggregate{
		Input: rows, Keys: []expr.Expr{value, person[1], person[0]}, Names: []string{"value", "source", "number"},
	}
	count := must(logical.CountCall())
	variants := &logical.Aggregate{
		Input: people, Keys: logical.ColumnRefs(people)[:2], Names: people.Names[:2], Calls: []logical.Call{count},
	}
	mean := must(logical.ResolveCall("avg", logical.ColumnRef(variants, 2)))
	perVariant := &logical.Aggregate{Input: variants, Calls: []logical.Call{mean}}
	most := &expr.Literal{Value: schema.Value{Type: schema.TypeDouble, F: 10.0 / 9}}
	return &logical.Filter{Input: perVariant, Cond: must(expr.NewCall("<=", logical.ColumnRef(perVariant, 0), most))}
}

func must[T any](out T, err error) T {
	if err != nil {
		panic("BUG: a probe of patients' numbers does not resolve: " + err.Error())
	}
	return out
}

// mergedPeople returns a plan that has a row if a site takes patients of two sources for one. rows end in one person,
// or in the two that a join pairs.
func mergedPeople(site bareSite, rows logical.Node, people int) logical.Node {
	number, source := logical.Width(rows)-personColumns, logical.Width(rows)-1
	if people == 2 {
		return &logical.Filter{Input: rows, Cond: differ(rows, source-personColumns, source)}
	}

	// One number of a group, or of a list that is joined, stands for patients of two sources.
	// The patients for whom CASE WHEN ... THEN patient END is NULL are not counted.
	isNull := &expr.Call{Name: "is null", Operands: site.uses[:1], Typ: schema.TypeBoolean}
	named := &logical.Filter{Input: rows, Cond: &expr.Logic{Op: expr.Not, Operands: []expr.Expr{isNull}}}
	groups := &logical.Aggregate{Input: named, Keys: site.keys}
	if keysDecide := site.keys != nil && site.computed && !site.mixed; !keysDecide { // as numbers, 007 and 7 are one
		groups.Keys = append(slices.Clip(site.keys), logical.ColumnRef(rows, number))
	}
	groups.Names = slices.Repeat([]string{"key"}, len(groups.Keys))
	groups.Calls = []logical.Call{aggregateOfText("min", rows, source), aggregateOfText("max", rows, source)}
	return &logical.Filter{Input: groups, Cond: differ(groups, len(groups.Keys), len(groups.Keys)+1)}
}

// identifierIn returns the first column that an expression reads and that identifies a patient, or -1.
func identifierIn(e expr.Expr, in []Column) int {
	for _, column := range expr.Columns(e) {
		if in[column].Identifies() {
			return column
		}
	}
	return -1
}

func differ(n logical.Node, a, b int) expr.Expr {
	operands := []expr.Expr{logical.ColumnRef(n, a), logical.ColumnRef(n, b)}
	return &expr.Call{Name: "<>", Operands: operands, Typ: schema.TypeBoolean}
}

func aggregateOfText(name string, n logical.Node, column int) logical.Call {
	return must(logical.ResolveCall(name, logical.ColumnRef(n, column)))
}

// carry returns the rows of n, followed by the person whom a column identifies, or nil.
func (p prober) carry(n logical.Node, column int) logical.Node {
	switch n := n.(type) {
	case *logical.Scan:
		return p.carryScan(n)
	case *logical.Project:
		return p.carryProject(n, column)
	case *logical.Aggregate:
		return p.carryAggregate(n, column)
	case *logical.Union:
		return p.carryUnion(n, column)
	case *logical.Join:
		return p.carryJoin(n, column)
	case *logical.Window:
		return p.carryWindow(n, column)
	case *logical.Limit:
		if in := p.carry(n.Input, column); in != nil {
			return n.Widened(in)
		}
	case *logical.Barrier:
		if in := p.carry(n.Input, column); in != nil && n.View == "" { // a granted view need not show its sources
			return &logical.Barrier{Input: in}
		}
	case *logical.Filter, *logical.Sort, *logical.Distinct:
		if in := p.carry(n.Inputs()[0], column); in != nil {
			return logical.MapInputs(n, func(logical.Node) logical.Node { return in })
		}
	}
	return nil
}

func (p prober) carryScan(n *logical.Scan) logical.Node {
	t := n.Table
	if !t.HasSubject() || !t.Subject.PerSource || !p.showsSource(t) {
		return nil
	}
	out := logical.Identity(n)
	out.AddColumn(person.Identifier(t), "number")
	out.AddColumn(person.Source(t), "source")
	return out
}

func (p prober) carryProject(n *logical.Project, column int) logical.Node {
	from := identifierIn(n.Exprs[column], p.Trace(n.Input))
	if from < 0 {
		return nil
	}
	in := p.carry(n.Input, from)
	if in == nil {
		return nil
	}
	out := &logical.Project{Input: in, Exprs: slices.Clip(n.Exprs), Names: slices.Clip(n.Names)}
	for _, e := range logical.ColumnRefs(in)[logical.Width(n.Input):] {
		out.AddColumn(e, "person")
	}
	return out
}

// carryAggregate lets any person stand for a group. A group with several is a site of its own.
func (p prober) carryAggregate(n *logical.Aggregate, column int) logical.Node {
	if column >= len(n.Keys) {
		return nil
	}
	from := identifierIn(n.Keys[column], p.Trace(n.Input))
	if from < 0 {
		return nil
	}
	out := *n
	if out.Input = p.carry(n.Input, from); out.Input == nil {
		return nil
	}
	for i := range personColumns {
		out.Calls = append(slices.Clip(out.Calls), aggregateOfText("min", out.Input, logical.Width(n.Input)+i))
	}
	return &out
}

func (p prober) carryUnion(n *logical.Union, column int) logical.Node {
	out := &logical.Union{}
	for _, branch := range n.Branches {
		if !p.Trace(branch)[column].Identifies() {
			nobody := logical.Identity(branch)
			for range personColumns {
				nobody.AddColumn(person.Unknown(), "person")
			}
			branch = nobody
		} else if branch = p.carry(branch, column); branch == nil {
			return nil
		}
		out.Branches = append(out.Branches, branch)
	}
	return out
}

func (p prober) carryJoin(n *logical.Join, column int) logical.Node {
	left := logical.Width(n.Left)
	if column >= left {
		if right := p.carry(n.Right, column-left); right != nil {
			return n.With(n.Left, right, n.On)
		}
		return nil
	}

	wide, on := p.carry(n.Left, column), n.On
	if wide == nil {
		return nil
	}
	if on != nil {
		on = expr.Remap(on, func(c int) int { return shifted(c, left) })
	}
	return personLast(n.With(wide, n.Right, on), left)
}

// carryWindow leaves the results of the window functions behind the person, and then moves that to the end.
func (p prober) carryWindow(n *logical.Window, column int) logical.Node {
	width := logical.Width(n.Input)
	if column >= width {
		return nil
	}
	out := *n
	if out.Input = p.carry(n.Input, column); out.Input == nil {
		return nil
	}
	return personLast(&out, width)
}

// shifted returns the ordinal of a column after a person has been inserted at an ordinal.
func shifted(column, at int) int {
	if column < at {
		return column
	}
	return column + personColumns
}

// personLast moves the person at an ordinal to the end: (a, number, source, b) becomes (a, b, number, source).
func personLast(n logical.Node, at int) logical.Node {
	all := logical.Ordinals(0, logical.Width(n))
	return logical.SelectColumns(n, slices.Concat(all[:at], all[at+personColumns:], all[at:at+personColumns]))
}

// conditionsBelow returns the conditions that a row of one of n's inputs must pass to reach the answer. above are those
// for the rows of n.
func conditionsBelow(n logical.Node, side int, above []expr.Expr) (below []expr.Expr) {
	// pass keeps the conditions whose columns all come from the input. from gives -1 for any other.
	pass := func(conditions []expr.Expr, from func(int) int) {
		for _, e := range conditions {
			if !expr.AnyColumn(e, func(c int) bool { return from(c) < 0 }) {
				below = append(below, expr.Remap(e, from))
			}
		}
	}

	switch n := n.(type) {
	case *logical.Filter:
		return slices.Concat(expr.Conjuncts(n.Cond), above)
	case *logical.Project:
		pass(above, func(c int) int { return ordinalOf(n.Exprs[c]) })
	case *logical.Join:
		left := logical.Width(n.Left)
		if n.Kind == logical.InnerJoin && n.On != nil {
			above = slices.Concat(expr.Conjuncts(n.On), above)
		}
		if side == 0 {
			pass(above, func(c int) int {
				if c >= left {
					return -1
				}
				return c
			})
		} else if n.Kind == logical.InnerJoin {
			pass(above, func(c int) int { return c - left })
		}
	}
	return below
}

func ordinalOf(e expr.Expr) int {
	if c, ok := e.(*expr.Column); ok {
		return c.Index
	}
	return -1
}

// pairsOf returns the pairs of rows that a filter or join lets through, and that matter to the answer.
func pairsOf(n logical.Node, above []expr.Expr) logical.Node {
	join, ok := n.(*logical.Join)
	if !ok {
		return &logical.Filter{Input: n.Inputs()[0], Cond: logical.And(conditionsBelow(n, 0, above)...)}
	}
	if join.Kind != logical.InnerJoin { // a pair also decides on its left row if a later condition drops it
		above = conditionsBelow(n, 0, above)
	}
	on := logical.And(append([]expr.Expr{join.On}, above...)...)
	return &logical.Join{Left: join.Left, Right: join.Right, On: on}
}
