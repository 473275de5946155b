package units

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// standardView is the projection at the top of one.
type standardView struct {
	*logical.Project
	table *schema.Table

	code, likely    int
	labels, numbers []int // the other standard columns
}

func asStandardView(n logical.Node) (v standardView, ok bool) {
	if v.Project, ok = n.(*logical.Project); !ok {
		return v, false
	}
	if v.likely = slices.Index(v.Names, measure.LikelyColumn); v.likely < 0 {
		return v, false
	}
	v.code = slices.Index(v.Names, measure.CodeColumn)
	if v.code < 0 || v.Exprs[v.code].Type() != v.Exprs[v.likely].Type() {
		return v, false
	}
	if _, passedOn := v.Exprs[v.code].(*expr.Column); passedOn {
		return v, false
	}

	for i, name := range v.Names {
		switch {
		case i == v.code || !measure.IsStandardColumn(name):
		case v.Exprs[i].Type().IsNumeric():
			v.numbers = append(v.numbers, i)
		default:
			v.labels = append(v.labels, i)
		}
	}
	for len(n.Inputs()) > 0 {
		n = n.Inputs()[0]
	}
	scan, ok := n.(*logical.Scan)
	if ok {
		v.table = scan.Table
	}
	return v, ok
}

func followViews(root logical.Node, budget *steps.Budget, start func(standardView) *doubt.Rows) []*doubt.Rows {
	return doubt.Follow(root, budget, func(n logical.Node) *doubt.Rows {
		if v, ok := asStandardView(n); ok {
			return start(v)
		}
		return nil
	})
}

func (v standardView) unmapped() logical.Node { return doubt.Where(v.Project, "is null", v.code) }

func (v standardView) all(rows logical.Node) *doubt.Rows {
	return doubt.NewRows(v.table, rows, slices.Concat(v.labels, v.numbers, []int{v.code}))
}

// units returns the view's rows, to find out what becomes of their delivered units.
func (v standardView) units(m Meaning) *doubt.Rows {
	columns := []int{slices.Index(v.Names, measure.BestUnitColumn)}
	for _, r := range m.Results {
		if r.Unit >= 0 {
			columns = append(columns, slices.Index(v.Names, v.table.Columns[r.Unit].Name))
		}
	}
	return doubt.NewRows(v.table, v.Project, slices.DeleteFunc(columns, func(c int) bool { return c < 0 }))
}

// ofUnknownTests returns the unmapped results that may be of any code.
func (v standardView) ofUnknownTests() *doubt.Rows {
	return v.all(doubt.Where(v.unmapped(), "is null", v.likely))
}

// ofKnownTests returns the others under their likely code, which they carry: glucose in a new unit is not missing from
// cholesterol.
func (v standardView) ofKnownTests() *doubt.Rows {
	rows := logical.Identity(doubt.Where(v.unmapped(), "is not null", v.likely))
	rows.Exprs[v.code] = rows.Exprs[v.likely]
	doubted := slices.Concat(v.labels, v.numbers)
	return doubt.NewRows(v.table, rows, doubted, doubt.Label(rows, v.likely), doubt.Label(rows, -1))
}

// Unmapped returns doubts if a condition or aggregate reads a standard column, and so skips the results for which that
// is NULL. A figure of a test that is mapped in only some of its units is wrong. A test that is not mapped at all may
// be of any code, which is worth a warning, unless that would tell what a view with its owner's rights leaves out.
func Unmapped(root logical.Node, tables map[*schema.Table]Meaning, budget *steps.Budget) (doubts []doubt.Doubt) {
	ways := followViews(root, budget, func(v standardView) *doubt.Rows { return v.all(v.unmapped()) })
	if slices.ContainsFunc(ways, func(r *doubt.Rows) bool { return r.Grouped }) {
		// The group of a code lacks its unmapped results, unless those would be in groups of their own units anyway.
		byUnit := followViews(root, budget, func(v standardView) *doubt.Rows { return v.units(tables[v.table]) })
		for i, r := range ways {
			r.Grouped = r.Grouped && !byUnit[i].Grouped
		}
	}
	among := func(list []*doubt.Rows, counts func(*doubt.Rows) bool) (out []*doubt.Rows) {
		for i, r := range list {
			if counts(ways[i]) {
				out = append(out, r)
			}
		}
		return out
	}
	test := func(counts func(*doubt.Rows) bool, kind func(standardView) *doubt.Rows) doubt.Test {
		return doubt.Deferred(func() doubt.Test {
			count := func(n logical.Node) logical.Node { return doubt.MoreThan(0, n) }
			ofKind := doubt.Deferred(func() doubt.Test {
				return doubt.Each(among(followViews(root, budget, kind), counts), count)
			})
			// Usually there are none at all, and the probes by code need not run.
			leftOut := among(ways, counts)
			out := doubt.AllOf(doubt.FallShort(leftOut), doubt.Each(leftOut, count), ofKind)
			out.Early = doubt.EndEarly(leftOut)
			return out
		})
	}

	const advice = "; assay measure unmapped lists them, and so does the condition code_std IS NULL"
	isUsed := func(r *doubt.Rows) bool { return r.Used || r.Grouped }
	if slices.ContainsFunc(ways, isUsed) {
		tally := func() logical.Node {
			return doubt.Tally(among(followViews(root, budget, standardView.ofKnownTests), isUsed))
		}
		doubts = append(doubts, doubt.Doubt{
			Code: doubt.Unmapped, Message: "any results in an unmapped unit are missing from their test" + advice,
			Test: test(isUsed, standardView.ofKnownTests), Figure: &doubt.Figure{Tally: tally},
		})
	}
	if isShown := func(r *doubt.Rows) bool { return r.Used && !r.Hidden }; slices.ContainsFunc(ways, isShown) {
		doubts = append(doubts, doubt.Doubt{
			Code: doubt.Unmapped, Message: "any results whose test is not mapped are left out of this answer" + advice,
			Test: test(isShown, standardView.ofUnknownTests), Minor: true,
		})
	}
	return doubts
}
