package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// A steward also reads the patients who have opted out. If a stored total had their values, a reader could subtract
// their own total from it. So the rows of such patients get a mark, which is their number, and are totalled apart:
//
//	test  mark    SUM
//	GLU           12    stored
//	GLU   H1/P2   5     left out, since GLU has rows without a mark
//	ZINC  H1/P2   80    stored as that patient's row, which readers do not get
//
// The last rule keeps every row of a copy that uses GROUP BY or DISTINCT only to remove duplicates.

// markColumn names a mark where it is computed. It is never stored, so it counts as nobody's value.
const markColumn = "/opted out/"

// marked is a plan that may have a mark after its own columns. The mark is never NULL.
type marked struct {
	node    logical.Node
	hasMark bool
	who     []somebody // whose mark it is; nil if a Tracer does not know all of them
}

// marker rewrites a plan for WithoutOptedOut. It modifies no node.
type marker struct {
	*Tracer
	isShown func(*schema.Table) (expr.Expr, error)
	changed bool
	err     error
}

// WithoutOptedOut returns a plan whose totals leave out the patients who have opted out, or rows itself if it has no
// such totals. Totals that only choose rows stay as they are. isShown returns the predicate for the rows of a table
// that readers get, or nil if the plan reads no others.
func (t *Tracer) WithoutOptedOut(
	rows logical.Node, isShown func(*schema.Table) (expr.Expr, error),
) (_ logical.Node, err error) {
	defer t.Steps.Begin().End(&err)
	t.Trace(rows)
	m := &marker{Tracer: t, isShown: isShown}
	out := m.findTotals(rows, logical.Ordinals(0, logical.Width(rows)))
	if !m.changed {
		return rows, m.err
	}
	return out, m.err
}

// findTotals rewrites the groupings and windows from which some columns of a plan have their values.
func (m *marker) findTotals(n logical.Node, used []int) logical.Node {
	if len(used) == 0 {
		return n
	}
	logical.ChargeNode(m.Steps, n)
	width := logical.Width(n)

	switch n := n.(type) {
	case *logical.Aggregate, *logical.Distinct:
		return logical.SelectColumns(m.mark(n).node, logical.Ordinals(0, width))
	case *logical.Window:
		first := logical.Width(n.Input)
		if slices.ContainsFunc(used, func(c int) bool { return c >= first && !isRank(n.Calls[c-first]) }) {
			return logical.SelectColumns(m.mark(n).node, logical.Ordinals(0, width))
		}
	case *logical.Project:
		var read []int
		for _, c := range used {
			read = append(read, valueColumns(n.Exprs[c])...)
		}
		used = union(nil, read)
	case *logical.Generate:
		used = logical.Ordinals(0, logical.Width(n.Input))
	case *logical.Join:
		left := logical.Width(n.Left)
		inLeft, inRight := inRange(used, 0, left), inRange(used, left, width)
		return n.With(m.findTotals(n.Left, inLeft), m.findTotals(n.Right, inRight), n.On)
	}
	return logical.MapInputs(n, func(in logical.Node) logical.Node {
		return m.findTotals(in, inRange(used, 0, logical.Width(in)))
	})
}

// inRange returns the ordinals from first up to end, counted from first.
func inRange(ordinals []int, first, end int) (found []int) {
	for _, c := range ordinals {
		if c >= first && c < end {
			found = append(found, c-first)
		}
	}
	return found
}

// valueColumns is expr.Columns without the WHERE of an UPDATE, which its plan tests with IS TRUE in each new value.
func valueColumns(e expr.Expr) []int {
	return expr.Columns(logical.ReplaceExpr(e, func(x expr.Expr) (expr.Expr, bool) {
		if call, ok := x.(*expr.Call); ok && call.Name == "is true" {
			return &expr.Literal{Value: schema.BoolValue(true)}, true
		}
		return nil, false
	}))
}

// isRank reports whether a call numbers rows. Queries choose rows by such numbers, and rely on their being unique.
func isRank(call logical.WindowCall) bool {
	return slices.Contains([]string{"row_number", "rank", "dense_rank"}, call.Spec.Name)
}

// mark rewrites all totals of a plan, and appends the mark if any of its rows can have one.
func (m *marker) mark(n logical.Node) marked {
	logical.ChargeNode(m.Steps, n)
	switch n := n.(type) {
	case *logical.Scan:
		return m.markTable(n, withSubjectOf(m.Current(n.Table), n.Table))
	case *logical.Values:
		if n.Temporary == nil {
			return marked{node: n}
		}
		return m.markTable(n, n.Temporary)
	case *logical.Join:
		return m.markJoin(n)
	case *logical.Union:
		return m.markUnion(n)
	}

	in := m.mark(n.Inputs()[0])
	out := logical.MapInputs(n, func(logical.Node) logical.Node { return in.node })
	if !in.hasMark {
		return marked{node: out}
	}
	switch n := n.(type) {
	case *logical.Project:
		out = withColumn(&logical.Project{Input: in.node, Exprs: n.Exprs, Names: n.Names}, lastColumn(in.node))
	case *logical.Aggregate:
		return m.markGroups(n, in)
	case *logical.Distinct:
		all := logical.Identity(n.Input)
		return m.markGroups(&logical.Aggregate{Input: n.Input, Keys: all.Exprs, Names: all.Names}, in)
	case *logical.Window:
		out = m.markWindow(n, in)
	}
	return marked{out, true, in.who}
}

func (m *marker) markTable(n logical.Node, t *schema.Table) marked {
	isShown, err := m.isShown(t)
	if err != nil {
		m.err = err
	}
	if isShown == nil {
		return marked{node: n}
	}

	// Rows with the same mark must agree in all their patients, or their total would be nobody's.
	parts := []expr.Expr{person.KeyOf(t)}
	for _, p := range t.CarriedPatients() {
		parts = append(parts, person.Column(t, p.Identifier))
		if p.PerSource {
			parts = append(parts, person.Column(t, p.Source))
		}
	}
	for _, id := range t.PatientColumns() {
		parts = append(parts, person.Text(person.Column(t, id)))
	}
	var texts []expr.Expr
	for _, part := range parts {
		texts = append(texts, person.Coalesce(part, noMark()), person.Constant("/"))
	}

	out := logical.Identity(n)
	out.AddColumn(choose(isShown, noMark(), concat(texts...)), markColumn)
	if len(t.FurtherPatients()) > 0 || len(t.PatientColumns()) > 1 {
		return marked{node: out, hasMark: true}
	}
	return marked{out, true, m.leaves[n].who}
}

func noMark() expr.Expr { return person.Constant("") }

func concat(texts ...expr.Expr) expr.Expr {
	return &expr.Call{Name: "concat", Operands: texts, Typ: schema.TypeVarchar}
}

// whoOf returns whose marks some plans have, or nil if that is unknown for any.
func whoOf(plans ...marked) (who []somebody) {
	for _, p := range plans {
		if p.hasMark && p.who == nil {
			return nil
		}
		who = union(who, p.who)
	}
	return who
}

func (m *marker) markJoin(n *logical.Join) marked {
	tests := n.Kind == logical.SemiJoin || n.Kind == logical.AntiJoin
	left, right := m.mark(n.Left), marked{node: n.Right}
	if n.Kind.OutputsRight() || tests {
		right = m.mark(n.Right)
	}
	width := logical.Width(n.Left)
	added := logical.Width(left.node) - width
	on := shiftRight(n.On, width, added)

	// A row without a mark must meet only the rows that a reader has. Otherwise it would get a mark from a row that
	// it does not need, and be missing from its total.
	if right.hasMark && (tests || n.Kind == logical.LeftJoin && left.hasMark) {
		mayMeet := []expr.Expr{compare("=", textColumn(width+added+logical.Width(n.Right)), noMark())}
		if left.hasMark {
			mayMeet = append(mayMeet, compare("<>", textColumn(width), noMark()))
		}
		terms := []expr.Expr{anyHolds(mayMeet...)}
		if on != nil {
			terms = slices.Concat(expr.Conjuncts(on), terms)
		}
		on = logical.And(terms...)
		m.changed = m.changed || !left.hasMark
	}
	joined := n.With(left.node, right.node, on)
	if !n.Kind.OutputsRight() || !left.hasMark && !right.hasMark {
		return marked{joined, left.hasMark, left.who}
	}

	var marks []expr.Expr
	if left.hasMark {
		marks = append(marks, logical.ColumnRef(joined, width))
	}
	if right.hasMark {
		marks = append(marks, person.Coalesce(lastColumn(joined), noMark())) // an outer join may find no row
	}
	own := append(logical.Ordinals(0, width), logical.Ordinals(width+added, logical.Width(n.Right))...)
	return marked{withColumn(logical.SelectColumns(joined, own), concat(marks...)), true, whoOf(left, right)}
}

func (m *marker) markUnion(n *logical.Union) marked {
	var branches []marked
	for _, branch := range n.Branches {
		branches = append(branches, m.mark(branch))
	}
	hasMark := slices.ContainsFunc(branches, func(b marked) bool { return b.hasMark })

	out := &logical.Union{}
	for _, b := range branches {
		if hasMark && !b.hasMark {
			b.node = withColumn(logical.Identity(b.node), noMark())
		}
		out.Branches = append(out.Branches, b.node)
	}
	return marked{out, hasMark, whoOf(branches...)}
}

func (m *marker) markGroups(n *logical.Aggregate, in marked) marked {
	mark, groups := lastColumn(in.node), *n
	groups.Input = in.node
	keys := commonKeys(n, m.Exprs(n.Keys, m.Trace(n.Input)))
	if slices.ContainsFunc(keys, func(key Column) bool { return m.names(key, in.who) }) {
		groups.Calls = append(slices.Clip(n.Calls), extreme("max", mark))
		return marked{&groups, true, in.who}
	}

	m.changed = true
	if len(n.Keys) == 0 && n.Sets == nil { // it must return its row even without input
		groups.Input = &logical.Filter{Input: in.node, Cond: compare("=", mark, noMark())}
		return marked{node: &groups}
	}

	at := len(n.Keys)
	groups.Keys, groups.Names = append(slices.Clip(n.Keys), mark), append(slices.Clip(n.Names), markColumn)
	groups.Sets = slices.Clone(n.Sets)
	for i, set := range groups.Sets {
		groups.Sets[i] = append(slices.Clip(set), at)
	}
	return marked{leastMarked(columnToEnd(&groups, at), n.FirstCallColumn()), true, in.who}
}

// leastMarked keeps one of the rows that are equal in some first columns: that with the shortest mark.
func leastMarked(groups logical.Node, keys int) logical.Node {
	length, err := expr.NewCall("length", lastColumn(groups))
	if err != nil {
		panic("BUG: lineage: " + err.Error())
	}
	width := logical.Width(groups)
	numbered := &logical.Window{
		Input: withColumn(logical.Identity(groups), length), Partition: logical.Ordinals(0, keys),
		Order: []logical.SortKey{{Column: width}, {Column: width - 1}},
		Calls: []logical.WindowCall{{Spec: window.Spec{Name: "row_number", Result: schema.TypeInt64}, Name: "number"}},
	}
	isFirst := compare("=", lastColumn(numbered), &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)})
	return logical.SelectColumns(&logical.Filter{Input: numbered, Cond: isFirst}, logical.Ordinals(0, width))
}

// markWindow gives each marked patient a partition of their own, except for ranks.
func (m *marker) markWindow(n *logical.Window, in marked) logical.Node {
	columns := m.Trace(n.Input)
	mark := len(columns)
	byPatient := slices.ContainsFunc(n.Partition, func(c int) bool { return m.names(columns[c], in.who) })
	ranks := slices.DeleteFunc(slices.Clone(n.Calls), func(call logical.WindowCall) bool { return !isRank(call) })
	if byPatient || len(ranks) == len(n.Calls) {
		return columnToEnd(n.WithInput(in.node), mark)
	}

	m.changed = true
	totals := n.WithInput(in.node)
	if len(ranks) > 0 {
		below := n.WithInput(in.node)
		below.Calls, totals.Input = ranks, below
	}
	totals.Partition = append(slices.Clip(n.Partition), mark)
	totals.Calls = slices.DeleteFunc(slices.Clone(n.Calls), isRank)

	// The columns are now the input's, the mark, the ranks and the totals.
	own, nextRank, nextTotal := logical.Ordinals(0, mark), mark+1, mark+1+len(ranks)
	for _, call := range n.Calls {
		next := &nextTotal
		if isRank(call) {
			next = &nextRank
		}
		own = append(own, *next)
		*next++
	}
	return logical.SelectColumns(totals, append(own, mark))
}
