package units

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
)

// The unit of concealed results is hidden from their reader, or left out by a view with its owner's rights. A probe of
// the query's own rows would let the reader ask which of any two rows agree in it. So these results are judged by whole
// tests: the reader's conditions only choose the tests, and without a visible test they choose nothing.

// concealedMessage names nothing, because the reader may know nothing of the unit's column.
const concealedMessage = "results whose unit you may not read have several units; " +
	"choose a test that has just one, or ask for access to the unit"

func (m mixture) isConcealed() bool {
	return m.of != nil && m.of.concealed || m.partner.of != nil && m.partner.of.concealed
}

// visitBorrowed checks the figures that a view with its owner's rights computes. A value that leaves it without its
// test or unit begins anew there, with the labels that the view shows.
func (c *checker) visitBorrowed(view *logical.Barrier) rows {
	c.viewDepth++
	inner := c.visit(view.Input)
	c.viewDepth--

	shown := labelsIn(inner.columns...)
	lacksLabel := func(o origin) bool {
		return !o.isLabel() && (o.of == nil || !o.hasUnitIn(shown) || o.of.Test >= 0 && !o.hasIn(test, shown))
	}
	out := inner
	out.nodes, out.columns = []logical.Node{view}, slices.Clone(inner.columns)
	var anew []*results
	for i, origins := range inner.columns {
		out.columns[i] = slices.DeleteFunc(slices.Clone(origins), lacksLabel)
		if !hasValue(filter(origins, lacksLabel)) {
			continue
		}

		markPooled(origins...)
		out.columns[i] = filter(out.columns[i], origin.isLabel)
		r := inner.resultsOfView(view, i)
		c.atViews[viewColumn{view.View, i}] = r
		if r.table != nil {
			anew = append(anew, r)
		}
	}
	for _, r := range anew {
		c.borrowed[view] = true
		r.setOrigins(out.columns)
	}
	return out
}

// viewColumn identifies a column by names, since a probe widens copies of the view's plan.
type viewColumn struct {
	view   string
	column int
}

// resultsOfView describes a column of these rows for the reader of their view. The results have no table if the column
// is known to have one unit.
func (r *rows) resultsOfView(view *logical.Barrier, column int) *results {
	out := &results{Result: measure.Result{Value: column, Unit: -1, Test: -1, Name: -1, Copied: true}, node: view}
	values := filter(r.columns[column], func(o origin) bool { return o.role == value && o.of.hasUnits() })
	hasOneUnit := len(values) == 1 && (values[0].from == uniform || values[0].hasUnitIn(r.fixed))
	if len(values) == 0 || hasOneUnit {
		return out
	}

	out.table = values[0].of.table
	out.Unit = slices.IndexFunc(r.columns, func(origins []origin) bool {
		lacksUnit := func(o origin) bool { return !o.hasIn(unit, origins) }
		return !hasValue(origins) && !slices.ContainsFunc(values, lacksUnit)
	})
	out.Test = firstFound(r.findLabel(values, test), r.findLabel(values, name))
	out.concealed = out.Unit < 0
	return out
}

// testConcealed holds if a test that reaches the answer has several units in any of its rows, or if tests with
// different units meet.
func (c *checker) testConcealed(root logical.Node, list []mixture) doubt.Test {
	pairs := &logical.Union{}
	seen, hasTests, keepsTestsApart := map[results]bool{}, true, true
	for _, m := range list {
		keepsTestsApart = keepsTestsApart && m.by != none
		for _, o := range c.valuesAt(m.at) {
			if o.role == value && o.of.hasUnits() && !seen[*o.of] {
				seen[*o.of], hasTests = true, hasTests && o.of.testColumn() >= 0
				pairs.Branches = append(pairs.Branches, c.unitsOfTests(root, o.of)...)
			}
		}
	}

	var facts logical.Node = pairs
	switch len(pairs.Branches) {
	case 0:
		return doubt.Test{}
	case 1:
		facts = pairs.Branches[0]
	}
	inOneTest := doubt.Finds(severalUnits(facts, 1))
	inAll := doubt.Finds(severalUnits(logical.SelectColumns(facts, []int{1}), 0))
	switch {
	case !hasTests:
		return inAll
	case keepsTestsApart:
		return inOneTest
	}
	testsMeet := doubt.Deferred(func() doubt.Test { // at its sites, the test stands in for the unit
		each, _ := c.testSites(root, list)
		return each
	})
	return doubt.AllOf(inAll, doubt.AnyOf(inOneTest, testsMeet))
}

// unitsOfTests returns a plan for the test and the unit in all rows of the tests that reach the answer, or none.
func (c *checker) unitsOfTests(root logical.Node, r *results) []logical.Node {
	var source logical.Node
	testOf := func(n logical.Node) expr.Expr { return orEmpty(doubt.Label(n, r.testColumn())) }
	ways := doubt.Follow(root, c.budget, func(n logical.Node) *doubt.Rows {
		if !r.beginAt(n) {
			return nil
		}
		source = n
		return doubt.NewRows(r.table, doubt.Where(n, "is not null", r.Value), []int{r.Value}, testOf(n))
	})
	if source == nil {
		return nil
	}
	values := []expr.Expr{logical.ColumnRef(source, r.Value)}
	wide, units := reported.Labels(source, values, c.storedUnit, c.companions)
	if wide == nil {
		return nil
	}

	labels := &logical.Project{Input: wide}
	labels.AddColumn(testOf(wide), "test")
	labels.AddColumn(units[0], "unit")
	reached := doubt.Together(ways, 1, func(tests logical.Node) logical.Node {
		on := call("=", logical.ColumnRef(labels, 0), logical.ShiftColumns(logical.ColumnRef(tests, 0), 2))
		pairs, chosen := &logical.Distinct{Input: labels}, &logical.Distinct{Input: tests}
		return &logical.Join{Kind: logical.SemiJoin, Left: pairs, Right: chosen, On: on}
	})
	return []logical.Node{reached.Probe}
}

// storedUnit is the reported.LabelOf for the true unit of values, whoever may read it.
func (c *checker) storedUnit(n logical.Node, column int) expr.Expr {
	if hidden, ok := c.tables[tableAt(n)].HiddenUnits[column]; ok {
		return (&results{Result: measure.Result{Value: column, Unit: hidden}}).label(n, unit)
	}
	if _, isView := n.(*logical.Barrier); isView {
		return nil
	}
	return c.labelOf(unit)(n, column)
}
