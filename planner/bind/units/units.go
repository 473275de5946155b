package units

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

type checker struct {
	tables       map[*schema.Table]Meaning
	companions   reported.Tables
	budget       *steps.Budget
	mixtures     []mixture
	inputs       map[logical.Node]*rows // see rowsAt
	joins        joinTrees
	havings      doubt.Havings
	feedsFigures bool // the output is stored, or the rows of a recursion

	viewDepth int                     // how many views with their owners' rights enclose the visited node
	borrowed  map[logical.Node]bool   // the nodes within such views
	atViews   map[viewColumn]*results // the values that such views return without their labels
}

func newChecker(tables map[*schema.Table]Meaning) *checker {
	return &checker{
		tables: tables, inputs: map[logical.Node]*rows{}, joins: joinTrees{},
		borrowed: map[logical.Node]bool{}, atViews: map[viewColumn]*results{},
	}
}

// visit returns the rows of a plan. Its lists of columns and of fixed origins may be those that sites below still read,
// so the caller may append to them but not change them. A chain of joins thus shares one list.
func (c *checker) visit(n logical.Node) rows {
	logical.ChargeNode(c.budget, n)
	out := rows{nodes: []logical.Node{n}, budget: c.budget}
	if b, ok := n.(*logical.Barrier); ok && b.View != "" {
		return c.visitBorrowed(b)
	}
	if c.viewDepth > 0 {
		c.borrowed[n] = true
	}

	c.havings.Visit(n)
	in := rows{nodes: n.Inputs(), budget: c.budget}
	inherited := 0 // the comparisons of the first input, which is mostly the only one that has any
	for i, input := range in.nodes {
		r := c.visit(input)
		if i == 0 {
			in.columns, in.fixed = r.columns, r.fixed
			in.compared, in.settled, inherited = r.compared, r.settled, len(r.compared)
			continue
		}
		in.columns, in.fixed = append(in.columns, r.columns...), append(in.fixed, r.fixed...)
		in.compared = append(in.compared, r.compared...)
	}
	if _, isPolicy := n.(*logical.Barrier); isPolicy {
		in.compared, inherited = nil, 0
	}
	in.markLookups(n, c.joins)
	in.known = map[expr.Expr][]origin{}
	in.visitExpressions(n)
	out.fixed = in.fixed

	switch n.(type) {
	case *logical.Scan, *logical.Values, *logical.Project, *logical.Generate, *logical.Union, *logical.Aggregate:
		out.columns = make([][]origin, logical.Width(n))
	default:
		out.columns = in.columns
	}

	switch n := n.(type) {
	case *logical.Scan, *logical.Values:
		c.leafOrigins(n, out)
	case *logical.Project:
		for i, e := range n.Exprs {
			out.columns[i] = in.selected(e)
		}
		c.viewOrigins(n, in, out.columns)
	case *logical.Generate:
		copy(out.columns[n.Generated():], in.columns[n.Generated()-n.Shift():])
	case *logical.Union:
		out.fixed = nil // each branch may have fixed another unit
		united := make([]originSet, len(out.columns))
		for i, origins := range in.columns {
			for _, o := range origins {
				o.from = min(o.from, checked)
				united[i%len(united)].add(o)
			}
		}
		for i, set := range united {
			out.columns[i] = slices.Clip(set.list)
		}
	case *logical.Aggregate:
		c.visitAggregate(n, &in, &out)
	case *logical.Window:
		c.visitWindow(n, &in, &out)
	case *logical.Sort:
		c.checkRanking(n, &in, nil)
	case *logical.Distinct:
		c.checkColumns(n, in)
	default:
		if join, ok := n.(*logical.Join); ok {
			in.restrictJoin(join)
		} else {
			for _, condition := range logical.Expressions(n) {
				in.restrict(condition)
			}
		}
		out.columns, out.fixed = in.columns, in.fixed
		if width := logical.Width(n); width < len(in.columns) { // a semi join, whose sites still read the others
			out.columns = in.columns[:width:width]
		}
	}
	if !slices.Equal(in.fixed, in.settled) {
		inherited = 0
	}
	open := in.compared[inherited:] // the others would come out the same again
	c.budget.Charge(len(open) * (mixtureSteps + len(in.fixed)/maxSearched))
	out.compared, out.settled = append(in.compared[:inherited], settle(open, in.fixed)...), in.fixed
	return out
}

// visitExpressions finds the comparisons of a node over these rows, and the tallies that it reads.
func (r *rows) visitExpressions(n logical.Node) {
	_, selects := n.(*logical.Project)
	for _, e := range logical.Expressions(n) {
		if _, isPlain := e.(*expr.Column); isPlain && selects {
			continue
		}
		for _, column := range expr.Columns(e) {
			if column < len(r.columns) {
				markShown(r.columns[column])
			}
		}

		first := len(r.compared)
		r.compared = r.appendComparisons(r.compared, e)
		for _, m := range r.compared[first:] {
			m.at.node, m.at.in, m.at.within = n, r.columns, e
		}
	}
}

// selected returns the origins of a projection's column. A constant may stand for the test or unit that its branch of a
// UNION has chosen, as in SELECT 'K', ... UNION ALL SELECT 'NA', ...
func (r *rows) selected(e expr.Expr) []origin {
	if l, ok := e.(*expr.Literal); !ok || l.Value.Null {
		return r.origins(e)
	}
	return merge([]origin{{role: label}}, choosers(r.fixed)...)
}

func (c *checker) leafOrigins(n logical.Node, out rows) {
	t := tableAt(n)
	if c.tables[t].Mapping {
		for column, what := range map[string]role{
			"factor": factor, "divisor": factor, "code": standardUnit, "standard_unit": standardUnit,
		} {
			if i := t.Column(column); i >= 0 {
				out.columns[i] = []origin{{role: what}}
			}
		}
	}

	all := c.resultsAt(n)
	for _, r := range all {
		r.setOrigins(out.columns)
	}
	for i, f := range n.Fields() {
		switch {
		case t == nil && f.Type.IsText(): // VALUES may name tests, as constants in a UNION do
			out.columns[i] = []origin{{role: label}}
		case len(all) == 0 || len(out.columns[i]) > 0:
		case f.Name == schema.VirtualSource || f.Name == catalog.StoredName(schema.VirtualSource):
			out.columns[i] = []origin{{role: byHospital}}
		case f.Type.IsInteger() && isNameOfCount(f.Name), isNameOfTrait(f.Name):
		case f.Type.IsNumeric(), f.Type.IsText(): // a range may have been delivered as text
			out.columns[i] = []origin{{role: sibling}}
		}
	}
}

// isNameOfCount tells the n of a stored total / n from a reference limit in whole numbers.
func isNameOfCount(column string) bool {
	return slices.ContainsFunc(strings.Split(strings.ToLower(column), "_"), func(word string) bool {
		return slices.Contains([]string{"n", "count", "cnt", "num", "number", "results", "rows", "patients"}, word)
	})
}

// isNameOfTrait reports whether a column describes the patient or the delivery, as body_weight_kg does. It is then
// neither in the unit of a result nor a factor that converts it.
func isNameOfTrait(column string) bool {
	words := strings.Split(strings.Trim(strings.ToLower(column), "_"), "_")
	return slices.Contains([]string{"patient", "body", "age", "weight", "height", "bmi", "bsa", "period"}, words[0])
}

// viewOrigins replaces those of a standard view's own columns, which are results in their own right.
func (c *checker) viewOrigins(n *logical.Project, in rows, out [][]origin) {
	all := c.resultsAt(n)
	if len(all) == 0 {
		return
	}
	for i := range out { // the joins equate the local test with standard codes, but most rows match none
		out[i] = filter(out[i], func(o origin) bool { return o.role != standardUnit })
	}

	for _, r := range all {
		local := filter(in.readBy(n.Exprs[r.Value]), origin.isValue)
		if len(local) == 0 { // the value is masked
			continue
		}

		out[r.Value], out[r.Unit], out[r.Test] = nil, nil, nil
		r.setOrigins(out)
		for i, e := range n.Exprs {
			_, isPlain := e.(*expr.Column)
			if isPlain && r.kind == standard && slices.Contains(out[i], origin{role: test, of: local[0].of}) {
				out[i] = merge(out[i], origin{role: test, of: r})
			}
		}
	}
}
