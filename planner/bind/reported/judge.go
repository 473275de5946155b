package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// judge builds the doubt about one part, whose first finding gives the message.
type judge struct {
	finding
	root   logical.Node
	tables Tables
}

// doubt looks for any limit or word among the rows that reach the root, and then for one that can change the answer.
// The orders in ranked count if the answer has the bare value, and those in unshown in any case.
func (j judge) doubt(findings, ranked, unshown []finding) doubt.Doubt {
	d := j.warning()
	d.Test = doubt.Deferred(func() doubt.Test { return j.test(findings, ranked, unshown) })
	return d
}

func (j judge) test(findings, ranked, unshown []finding) doubt.Test {
	t := j.scan.Table
	base, _ := t.Base(t.Columns[j.column])
	isReturned := func(f finding) bool { return f.part == j.part && f.at.node == nil && f.use != Iterated }
	onlyDigitsCount := j.role == schema.TextRole && !slices.ContainsFunc(findings, isReturned)
	follow := func(digitTest func(expr.Expr) expr.Expr) []*doubt.Rows {
		return doubt.Follow(j.root, j.tables.Budget(), func(n logical.Node) *doubt.Rows {
			if !doubt.Shows(n, j.scan) {
				return nil
			}
			rows := doubt.Where(n, "is not null", j.column)
			if onlyDigitsCount {
				rows = &logical.Filter{Input: rows, Cond: digitTest(logical.ColumnRef(n, j.column))}
			}
			return doubt.NewRows(t, rows, []int{base})
		})
	}
	ways := follow(mayHaveDigit)

	sites := doubt.Deferred(func() doubt.Test { return j.sites(findings, ranked, unshown) })
	early := doubt.EndEarly(ways)
	if early {
		sites = sites.Built()
	}
	if !early || sites.Always() {
		if onlyDigitsCount {
			inRows := doubt.Deferred(func() doubt.Test { return doubt.Each(follow(hasDigit), doubt.Any) })
			sites = doubt.AllOf(inRows, sites)
		}
		sites = doubt.AllOf(doubt.Each(ways, doubt.Any), sites)
	}
	sites.Early = early
	return sites
}

// sites holds if a limit or word can change the answer where it is used.
func (j judge) sites(findings, ranked, unshown []finding) doubt.Test {
	var sites []doubt.Test
	orders := unshown
	for _, places := range j.placesByNode(findings) {
		if places[0].node == nil {
			sites, orders = append(sites, j.inOutput(places[0])), ranked
		} else {
			sites = append(sites, j.atNode(places)...)
		}
	}
	for _, places := range j.placesByNode(orders) {
		if j.role == schema.TextRole { // an order is like any other comparison for a word
			sites = append(sites, j.atNode(places)...)
		} else {
			sites = append(sites, j.displaces(places[0]))
		}
	}
	return doubt.AnyOf(sites...)
}

// placesByNode returns where the part is used.
func (j judge) placesByNode(findings []finding) (groups [][]*place) {
	groupOf, seen := map[logical.Node]int{}, map[*place]bool{}
	for _, f := range findings {
		if f.part != j.part || !f.base || seen[f.at] {
			continue
		}
		at, ok := groupOf[f.at.node]
		if !ok {
			at, groups = len(groups), append(groups, nil)
		}
		groups[at], groupOf[f.at.node], seen[f.at] = append(groups[at], f.at), at, true
	}
	return groups
}

// inOutput looks for a limit or word in the answer itself. Its probe keeps all columns, since those break ties.
func (j judge) inOutput(at *place) doubt.Test {
	r := newRelevance(j.finding, j.root, at.in, j.tables)
	use := Returned
	if at.use == Iterated {
		use = aggregated
	}

	var terms []expr.Expr
	isComputed := func(o origin) bool { return o.computed && r.isDoubted(o) }
	onlyComputed := at.use == Returned && j.isFigure() // the other columns are cells
	for _, column := range logical.ColumnRefs(j.root) {
		if !onlyComputed || r.reads(column, isComputed) {
			terms = append(terms, r.of(column, use))
		}
	}
	return j.finds(r, &logical.Filter{Input: r.in.nodes[0], Cond: anyOf(terms)})
}

// atNode returns the tests for the uses within one node.
func (j judge) atNode(places []*place) (tests []doubt.Test) {
	n := places[0].node
	r := newRelevance(j.finding, n.Inputs()[0], places[0].in, j.tables)
	join, isJoin := n.(*logical.Join)
	if isJoin && join.Kind == logical.AsofJoin { // a limit may also change which row is the nearest
		return []doubt.Test{{}}
	}
	if isJoin {
		r.in.nodes[0] = j.site(r, n).Input()
	}
	_, isFilter := n.(*logical.Filter)

	var terms []expr.Expr
	var byUse [pickOrder + 1][]*place
	for _, at := range places {
		if at.use == grouped && partitionOf(n) != nil {
			tests = append(tests, j.mergesSigns(at))
			continue
		}
		use := at.use
		if isFilter || isJoin && join.Kind != logical.NotInJoin {
			use = filtered
		}
		if how := groupUseOf(at); j.role == schema.ComparatorRole && how != anyLimit && r.companion(at.expr) != nil {
			byUse[how], use = append(byUse[how], at), Deferred
		}
		terms = append(terms, r.of(at.expr, use))
	}

	if cond := anyOf(withMergedCases(terms)); cond != nil {
		tests = append(tests, j.reaches(r, n, cond))
	}
	for how, some := range byUse {
		if len(some) > 0 {
			tests = append(tests, j.changesGroups(r, n.(*logical.Aggregate), groupUse(how), some))
		}
	}
	return tests
}

// reaches looks for an input row of a node that passes a condition and counts for the answer.
func (j judge) reaches(r *relevance, n logical.Node, cond expr.Expr) doubt.Test {
	expr.Charge(j.tables.Budget(), cond)
	rows, err := Align(r.in.nodes[0], j.tables)
	if r.failed() || err != nil {
		return doubt.Test{}
	}
	rows, restate := r.common.computeOnce(rows)
	site := j.site(r, n)
	site.Rows, site.Facts = rows, []expr.Expr{restate(cmp.Or(cond, literal.Bool(true)))}
	return site.Test(j.root, func(facts logical.Node) logical.Node {
		return doubt.Any(&logical.Filter{Input: facts, Cond: logical.ColumnRefs(facts)[0]})
	})
}

func (j judge) site(r *relevance, n logical.Node) doubt.Site {
	return doubt.Site{
		Node: n, Table: j.scan.Table, Steps: j.tables.Budget(),
		Doubted: r.columns(r.isDoubted), Unknown: r.columns(isBase),
	}
}

// finds completes a probe that reads the query's own rows.
func (j judge) finds(r *relevance, probe logical.Node) doubt.Test {
	logical.ChargeNode(j.tables.Budget(), probe)
	probe, err := Align(probe, j.tables)
	if r.failed() || err != nil {
		return doubt.Test{}
	}
	return doubt.Finds(probe)
}
