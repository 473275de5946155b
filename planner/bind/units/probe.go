package units

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// test looks for a second unit among all rows of some mixtures, and then at each of their sites.
func (c *checker) test(root logical.Node, list []mixture) doubt.Test {
	if list[0].role == standardValue { // converted by hand, so that no column is known to have the unit
		return doubt.Test{}
	}
	if list[0].isConcealed() {
		return c.testConcealed(root, list)
	}

	all, early := c.testAll(root, list)
	out := doubt.AllOf(all, doubt.Deferred(func() doubt.Test {
		each, _ := c.testSites(root, list)
		return each
	}))
	if early { // under a LIMIT, each site reads only what the query does
		each, endsEarly := c.testSites(root, list)
		if out = each; !endsEarly || each.Always() {
			out = doubt.AllOf(all, each)
		}
	}
	out.Early = early
	return out
}

// testSites holds if units meet at some site. It also reports whether a LIMIT would end all its probes early.
func (c *checker) testSites(root logical.Node, list []mixture) (_ doubt.Test, endsEarly bool) {
	type place struct {
		node   logical.Node
		traced role
	}
	var places []place
	byPlace := map[place][]mixture{}
	for _, m := range list {
		p := place{m.at.node, c.tracedLabel(m)}
		if byPlace[p] == nil {
			places = append(places, p)
		}
		byPlace[p] = append(byPlace[p], m)
	}

	var sites []doubt.Test
	endsEarly = true
	for _, p := range places {
		sites = append(sites, c.testNode(root, byPlace[p]))
		endsEarly = endsEarly && c.mayEndEarly(byPlace[p][0])
	}
	return doubt.AnyOf(sites...), endsEarly
}

// mayEndEarly is false where a LIMIT saves the probe of a site little, so that the pooled one is the cheaper way to
// rule a mixture out. Values of different rows meet in a join, which reads one of its sides whole.
func (c *checker) mayEndEarly(m mixture) bool {
	join, isJoin := m.at.node.(*logical.Join)
	isOfOtherRows := func(o origin) bool { return o.of != m.of }
	joinsRows := m.verb == combined || m.scale == compound && slices.ContainsFunc(c.valuesAt(m.at), isOfOtherRows)
	return !joinsRows && (!isJoin || join.Kind == logical.InnerJoin)
}

// tracedLabel returns the label by which a later node settles a comparison, by which a factor was chosen, or which is
// part of the value's own text. Other sites have their labels at hand.
func (c *checker) tracedLabel(m mixture) role {
	if m.verb == combined {
		return none
	}
	if m.verb == compared || m.scale == perTest || m.by != none && m.hasIn(m.by, c.rowsAt(m.at).origins(m.at.value)) {
		return m.by
	}
	return none
}

// testAll pools the rows of some mixtures, whatever they do with the value.
func (c *checker) testAll(root logical.Node, list []mixture) (_ doubt.Test, early bool) {
	var all []*results
	by := list[0].by
	seen, listed := map[*site]bool{}, map[results]bool{}
	for _, m := range list {
		values := []origin{m.origin}
		if !seen[m.at] { // a UNION brings other results into the same column
			seen[m.at], values = true, merge(c.valuesAt(m.at), m.origin)
		}
		for _, o := range values {
			if o.role != value || o.of.concealed || o.of.unitColumn() < 0 {
				continue
			}
			if m.by != by || o.of.column(by) < 0 {
				by = none
			}
			if !listed[*o.of] { // a subset has no other rows
				all, listed[*o.of] = append(all, o.of), true
			}
		}
	}

	labels := 0
	if by != none {
		labels = 1
	}
	var ways []*doubt.Rows
	for _, r := range all {
		carried := []int{r.column(by), r.unitColumn()}[1-labels:]
		ways = append(ways, doubt.Follow(root, c.budget, func(n logical.Node) *doubt.Rows {
			if !r.beginAt(n) {
				return nil
			}
			var texts []expr.Expr
			for _, column := range carried {
				texts = append(texts, asText(logical.ColumnRef(n, column)))
			}
			return doubt.NewRows(r.table, doubt.Where(n, "is not null", r.Value), []int{r.Value}, texts...)
		})...)
	}
	return doubt.Together(ways, labels+1, func(facts logical.Node) logical.Node {
		kinds := logical.Identity(&logical.Distinct{Input: facts})
		kinds.Exprs[labels] = withCapitalLiter(orEmpty(kinds.Exprs[labels]))
		return severalUnits(kinds, labels)
	}), doubt.EndEarly(ways)
}

// figure names the columns of some results, and counts the rows of their mixtures by test and unit.
func (c *checker) figure(root logical.Node, first *results, mixtures func() []mixture) *doubt.Figure {
	name := func(column int) string {
		if column < 0 {
			return ""
		}
		return first.node.Fields()[column].Name
	}
	tally := func() logical.Node {
		var ways []*doubt.Rows
		seen := map[results]bool{}
		for _, m := range mixtures() {
			for _, r := range []*results{m.of, m.partner.of} {
				if r != nil && !seen[*r] && len(seen) < maxTallied {
					ways, seen[*r] = append(ways, c.withLabels(root, r)...), true
				}
			}
		}
		return doubt.Tally(ways)
	}
	return &doubt.Figure{Value: name(first.Value), Test: name(first.Test), Unit: name(first.unitColumn()), Tally: tally}
}

// maxTallied bounds the scans whose rows a refusal counts.
const maxTallied = 8

// withLabels follows the rows of some results that have a value. They carry their test and unit.
func (c *checker) withLabels(root logical.Node, r *results) []*doubt.Rows {
	return doubt.Follow(root, c.budget, func(n logical.Node) *doubt.Rows {
		if !r.beginAt(n) {
			return nil
		}
		rows, unit := doubt.Where(n, "is not null", r.Value), doubt.Label(n, r.unitColumn())
		return doubt.NewRows(r.table, rows, []int{r.Value}, doubt.Label(n, r.Test), withCapitalLiter(unit))
	})
}

// rowsAt returns the rows that a site reads. All sites of a node share them, and so the origins of their operands.
func (c *checker) rowsAt(s *site) *rows {
	if c.inputs[s.node] == nil {
		c.inputs[s.node] = &rows{columns: s.in, budget: c.budget}
	}
	return c.inputs[s.node]
}

// valuesAt returns those of a site's operands.
func (c *checker) valuesAt(s *site) []origin {
	in := c.rowsAt(s)
	if s.other == nil {
		return in.values(s.value)
	}
	return merge(in.values(s.value), in.values(s.other)...)
}

// testNode judges each value that one node uses by its own rows.
func (c *checker) testNode(root logical.Node, list []mixture) doubt.Test {
	var sites []*site
	seen := map[*site]bool{}
	for _, m := range list {
		if seen[m.at] {
			continue
		}
		if c.isCostly(m.at) {
			return doubt.Test{}
		}
		sites, seen[m.at] = append(sites, m.at), true
	}

	first := list[0]
	s := doubt.Site{Node: first.at.node, Table: first.of.table, Rows: root, Steps: c.budget}
	for i, origins := range first.at.in {
		if hasValue(origins) {
			s.Doubted = append(s.Doubted, i)
		}
	}
	if s.Node != nil {
		s.Rows = s.Input()
	}

	var ask func(logical.Node) logical.Node
	if first.verb == combined {
		ask = c.askOfPairs(&s, sites)
	} else {
		ask = c.askOfValues(&s, sites, c.tracedLabel(first))
	}
	if ask == nil {
		return doubt.Test{}
	}
	if s.Node != nil {
		return withCut(s.Node, s.Test(root, ask))
	}

	facts := &logical.Project{Input: s.Rows}
	for _, e := range s.Facts {
		facts.AddColumn(e, "fact")
	}
	return doubt.Finds(ask(facts))
}

// isCostly reports whether the probe of a site could read far more pairs of rows than its query. It leaves out the
// conditions on values, which may be all that keeps a join small, or that ends its search for a match.
func (c *checker) isCostly(s *site) bool {
	join, isJoin := s.node.(*logical.Join)
	_, isFilter := s.node.(*logical.Filter)
	switch {
	case isFilter && s.isKey:
		return !slices.ContainsFunc(c.valuesAt(s), func(o origin) bool { return o.from != oneRow })
	case !isJoin || join.Kind == logical.InnerJoin && !s.isKey:
		return false
	case join.Kind == logical.AsofJoin:
		return true
	}

	in, width := c.rowsAt(s), logical.Width(join.Left)
	return !slices.ContainsFunc(expr.Conjuncts(join.On), func(e expr.Expr) bool {
		columns, read := expr.Columns(e), in.readBy(e)
		joinsSides := isCall(e, "=", "<=>") && len(columns) > 1 && columns[0] < width && slices.Max(columns) >= width
		return joinsSides && !hasValue(read) && len(choosers(read)) == 0 // as by the patient
	})
}

// trace adds a label of some values to the rows of a site. It returns nil if one of them has none.
func (c *checker) trace(s *doubt.Site, values []expr.Expr, what role) []expr.Expr {
	wide, labels := reported.Labels(s.Rows, values, c.labelOf(what), c.companions)
	if wide != nil {
		s.Rows = wide
	}
	return labels
}

// maxDistinctFacts is the number of facts up to which removing duplicate rows first makes a probe faster.
const maxDistinctFacts = 64

// askOfValues gives a site its facts, and returns the question whether a value has two units in rows that meet.
func (c *checker) askOfValues(s *doubt.Site, sites []*site, by role) func(logical.Node) logical.Node {
	// Many comparisons of one value in one condition ask the same.
	type use struct {
		value  int
		within expr.Expr
	}
	var values expr.List
	var uses []use
	seen := map[use]bool{}
	for _, at := range sites {
		expr.Charge(c.budget, at.value)
		i, _ := values.Add(at.value)
		if u := (use{i, at.within}); !seen[u] {
			uses, seen[u] = append(uses, u), true
		}
	}

	labels := sites[0].meetsWithin()
	isGuarded := slices.ContainsFunc(uses, func(u use) bool { return u.within != nil })
	if pivot := doubt.AsPivot(values.Exprs, func(int) int { return 0 }); pivot != nil && !isGuarded {
		labels, values, uses = append(slices.Clip(labels), pivot.Key), expr.List{Exprs: pivot.Values}, nil
		for i := range pivot.Values {
			uses = append(uses, use{value: i})
		}
	}

	units := c.trace(s, values.Exprs, unit)
	if units == nil {
		return nil
	}
	if by != none {
		traced := c.trace(s, values.Exprs, by)
		if traced == nil {
			return nil
		}
		labels = slices.Concat(labels, traced)
	}

	s.Facts = slices.Clone(labels)
	var guardOf func(expr.Expr) expr.Expr
	for _, u := range uses {
		fact := units[u.value]
		if u.within != nil {
			if guardOf == nil {
				guardOf = s.Guards()
			}
			fact = only(guardOf(u.within), fact)
		}
		s.Facts = append(s.Facts, fact)
	}
	expr.Charge(c.budget, s.Facts...)
	return func(facts logical.Node) logical.Node {
		if len(uses) <= maxDistinctFacts {
			facts = &logical.Distinct{Input: facts}
		}
		return severalUnits(facts, len(labels))
	}
}

// askOfPairs is askOfValues for the question whether the two operands of a site differ in their units.
func (c *checker) askOfPairs(s *doubt.Site, sites []*site) func(logical.Node) logical.Node {
	var values []expr.Expr
	for _, at := range sites {
		values = append(values, at.value, at.other)
	}
	units, tests := c.trace(s, values, unit), c.trace(s, values, test)
	if units == nil || tests == nil {
		return nil
	}

	differ, guardOf := []expr.Expr{literal.Bool(false)}, s.Guards()
	for i, at := range sites {
		cond := logical.And(guardOf(at.within), compareTexts("<>", units[2*i], units[2*i+1]))
		if at.ifSameTest {
			cond = logical.And(cond, compareTexts("=", tests[2*i], tests[2*i+1]))
		}
		expr.Charge(c.budget, cond)
		differ = append(differ, cond)
	}
	s.Facts = []expr.Expr{&expr.Logic{Op: expr.Or, Operands: differ}}
	return func(facts logical.Node) logical.Node {
		return doubt.Any(&logical.Filter{Input: facts, Cond: logical.ColumnRefs(facts)[0]})
	}
}

// compareTexts is a comparison of two labels, however large they are.
func compareTexts(operator string, a, b expr.Expr) expr.Expr {
	return &expr.Call{Name: operator, Operands: []expr.Expr{a, b}, Typ: schema.TypeBoolean}
}

// withCut completes the test of a top N, whose order changes no row of the answer unless it leaves some out.
func withCut(n logical.Node, test doubt.Test) doubt.Test {
	top, ok := n.(*logical.Sort)
	if !ok || top.Offset > 0 || test.Always() {
		return test
	}
	return doubt.AllOf(doubt.Finds(doubt.MoreThan(top.Count, top.Input)), test)
}

// severalUnits asks for rows that agree in their first columns, and have two values in one of the others.
func severalUnits(facts logical.Node, labels int) logical.Node {
	by := logical.SelectColumns(facts, logical.Ordinals(0, labels))
	groups := &logical.Aggregate{Input: facts, Keys: by.Exprs, Names: by.Names}
	for _, e := range logical.ColumnRefs(facts)[labels:] {
		groups.Calls = append(groups.Calls, must(logical.ResolveCall("min", e)), must(logical.ResolveCall("max", e)))
	}

	differ := []expr.Expr{literal.Bool(false)}
	for pair := range slices.Chunk(logical.ColumnRefs(groups)[labels:], 2) {
		differ = append(differ, call("<>", pair[0], pair[1]))
	}
	return doubt.Any(&logical.Filter{Input: groups, Cond: &expr.Logic{Op: expr.Or, Operands: differ}})
}
