package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// trust says what a probe knows of a column.
type trust uint8

const (
	known   trust = iota
	unknown       // it depends on other rows, so no condition on it can be tested
	doubted       // it depends on the doubted value
)

// Rows are the doubtful rows on their way up a plan.
type Rows struct {
	Used     bool // a condition, an aggregate or a top N has read the doubted value
	Grouped  bool // it is a key of groups that are aggregated
	Hidden   bool // a view with its owner's rights does not show all of them as they are
	borrowed bool // they have passed such a view

	table  *schema.Table
	budget *steps.Budget

	// The rows have the columns of the node that they have reached, but plan has only those that are known, and ends in
	// the carried ones. So a join with a wide table, or a projection that only picks columns, adds nothing to it.
	plan    logical.Node
	carried int
	trust   []trust // of each column
	at      []int32 // the ordinal in plan of each column that is known

	narrowest logical.Node // the plan after the last condition
	frozen    bool         // later conditions do not narrow them, since they may have displaced other rows
	inexact   bool         // they are no longer rows of the query, with the doubted value as it is

	complete bool           // an aggregate, a window or a sort has read all of them
	limit    *logical.Limit // the first that they have reached before that
}

// NewRows returns rows that begin with the columns of a table. A probe ends in the carried columns.
func NewRows(t *schema.Table, rows logical.Node, doubtedColumns []int, carried ...expr.Expr) *Rows {
	width := logical.Width(rows)

	// In WHERE a > 60 AND b > 60, each of two limits would otherwise hide the other.
	var others []int
	for i, f := range rows.Fields() {
		for _, role := range schema.Roles() {
			if f.Type.TakesCompanions() && t.Column(role.Name(f.Name)) >= 0 {
				others = append(others, i)
			}
		}
	}
	plan := logical.Identity(rows)
	for _, e := range carried {
		plan.AddColumn(e, "carried")
	}
	return newRows(t, plan, width, doubtedColumns, others)
}

// newRows takes a plan whose columns from width on are carried.
func newRows(t *schema.Table, plan logical.Node, width int, doubtedColumns, unknownColumns []int) *Rows {
	r := &Rows{table: t, plan: plan, narrowest: plan, carried: logical.Width(plan) - width}
	r.trust, r.at = make([]trust, width), make([]int32, width)
	for c := range r.at {
		r.at[c] = int32(c)
	}
	for _, c := range unknownColumns {
		r.trust[c] = unknown
	}
	for _, c := range doubtedColumns {
		r.trust[c] = doubted
	}
	return r
}

// Follow takes rows up to the root of a plan, from each node for which start returns some. They have its columns.
func Follow(n logical.Node, budget *steps.Budget, start func(logical.Node) *Rows) (ways []*Rows) {
	budget.Charge(1)
	if r := start(n); r != nil {
		r.budget = budget
		return []*Rows{r}
	}
	for side, in := range n.Inputs() {
		for _, r := range Follow(in, budget, start) {
			r.pass(n, side)
			ways = append(ways, r)
		}
	}
	return ways
}

func (r *Rows) pass(n logical.Node, side int) {
	if join, ok := n.(*logical.Join); ok { // it leaves the columns of the rows as they are
		r.budget.Charge(logical.Width(join.Right))
		expr.Charge(r.budget, join.On)
	} else {
		logical.ChargeNode(r.budget, n)
	}

	switch n := n.(type) {
	case *logical.Filter:
		r.filter(n.Cond)
	case *logical.Project:
		if !r.Used && !r.inexact { // so far they have changed no other column and no other row
			r.filter(r.guardOf(n.Exprs...))
		}
		r.project(n.Exprs)
	case *logical.Join:
		r.join(n, side)
	case *logical.Aggregate:
		r.aggregate(n)
		r.complete = true
	case *logical.Window:
		r.window(n)
		r.complete = true
	case *logical.Generate:
		r.keep(n.Generated()-n.Shift(), len(r.trust))
		r.pad(n.Generated(), 0)
	case *logical.Barrier:
		r.Hidden = r.Hidden || r.inexact || r.frozen || !slices.Contains(r.trust, doubted)
		r.plan = &logical.Barrier{Input: r.plan, View: n.View}
		r.narrow()

		// With conditions of their own, readers could ask about each hidden row. They learn only whether the view as a
		// whole has a doubtful one.
		r.frozen, r.borrowed = r.frozen || r.Hidden, r.borrowed || n.View != ""
	case *logical.Sort:
		if n.Count >= 0 || n.Offset > 0 {
			r.frozen, r.Used = true, r.Used || len(n.Keys) > 0 && r.trust[n.Keys[0].Column] == doubted
		}
		r.complete = true
	case *logical.Limit:
		r.frozen = true
		if !r.complete && r.limit == nil && n.Count >= 0 {
			r.limit = n
		}
	case *logical.Distinct:
		r.inexact, r.complete = true, true
	}
}

// keep drops the columns outside a range.
func (r *Rows) keep(from, to int) { r.trust, r.at = r.trust[from:to], r.at[from:to] }

// overPlan restates an expression of known columns for the plan.
func (r *Rows) overPlan(e expr.Expr) expr.Expr {
	return expr.Remap(e, func(c int) int { return int(r.at[c]) })
}

func (r *Rows) narrow() {
	if !r.frozen {
		r.narrowest = r.plan
	}
}

// trustOf returns the worst of what some expressions read. A nil one is unknown.
func (r *Rows) trustOf(list ...expr.Expr) (worst trust) {
	for _, e := range list {
		if e == nil {
			worst = max(worst, unknown)
			continue
		}
		expr.AnyColumn(e, func(c int) bool {
			worst = max(worst, r.trust[c])
			return worst == doubted
		})
	}
	return worst
}

// project computes only what is known. Nothing reads the other columns.
func (r *Rows) project(list []expr.Expr) {
	next, at := make([]trust, len(list)), make([]int32, len(list))
	computes := false
	for i, e := range list {
		next[i] = r.trustOf(e)
		if column, plain := e.(*expr.Column); plain {
			at[i] = r.at[column.Index]
		} else if next[i] == known {
			computes = true
		} else {
			r.inexact = true
		}
	}

	if computes {
		out := &logical.Project{Input: r.plan}
		for i, e := range list {
			if next[i] == known {
				at[i] = int32(len(out.Exprs))
				out.AddColumn(r.overPlan(e), "probed")
			}
		}
		for _, e := range lastColumns(r.plan, r.carried).Exprs {
			out.AddColumn(e, "carried")
		}
		r.plan = out
	}
	r.trust, r.at = next, at
}

// pad adds unknown columns.
func (r *Rows) pad(before, after int) {
	r.inexact = r.inexact || before+after > 0
	r.trust = append(slices.Insert(r.trust, 0, slices.Repeat([]trust{unknown}, before)...),
		slices.Repeat([]trust{unknown}, after)...)
	r.at = append(slices.Insert(r.at, 0, make([]int32, before)...), make([]int32, after)...)
}

func (r *Rows) filter(cond expr.Expr) {
	if cond = r.weaken(cond); cond != nil {
		r.plan = &logical.Filter{Input: r.plan, Cond: r.overPlan(cond)}
		r.narrow()
	}
}

// weaken takes whatever cannot be tested as true, which is nil.
func (r *Rows) weaken(cond expr.Expr) expr.Expr {
	if cond == nil || r.trustOf(cond) == known {
		return cond
	}
	r.inexact = true

	logic, ok := cond.(*expr.Logic)
	if !ok || logic.Op == expr.Not {
		call, isCall := cond.(*expr.Call)
		seeksThem := isCall && call.Name == "is null"
		r.Used = r.Used || r.trustOf(cond) == doubted && !seeksThem
		return nil
	}

	var terms []expr.Expr
	for _, term := range logic.Operands {
		terms = append(terms, r.weaken(term))
	}
	if logic.Op == expr.And {
		return logical.And(terms...)
	}
	return anyOf(terms)
}

func anyOf(terms []expr.Expr) expr.Expr {
	switch {
	case len(terms) == 0 || slices.Contains(terms, nil):
		return nil
	case len(terms) == 1:
		return terms[0]
	}
	return &expr.Logic{Op: expr.Or, Operands: terms}
}

// aggregate lets each row stand for its group, so that conditions on the keys still apply.
func (r *Rows) aggregate(n *logical.Aggregate) {
	isKey := r.trustOf(n.Keys...) == doubted
	r.Grouped = r.Grouped || isKey && len(n.Calls) > 0
	affectsAll := r.Used || isKey
	var guards []expr.Expr // as in AVG(value) FILTER (WHERE test = 'CHOL')
	for _, call := range n.Calls {
		for _, arg := range call.Args {
			if r.trustOf(arg) == doubted {
				guards, r.Used = append(guards, r.guardOf(arg)), true
			}
		}
	}
	if !affectsAll {
		r.filter(anyOf(guards))
	}

	r.project(n.Keys)
	r.pad(0, logical.Width(n)-len(n.Keys))
	r.inexact, r.frozen = true, r.frozen || n.Sets != nil
}

// window lets each row stand for its partition, if it can change the results of the others.
func (r *Rows) window(n *logical.Window) {
	read := slices.Clone(n.Partition)
	for _, key := range n.Order {
		read = append(read, key.Column)
	}
	for _, call := range n.Calls {
		read = append(read, call.Args...)
	}

	r.Used = r.Used || slices.ContainsFunc(read, func(c int) bool { return r.trust[c] == doubted })
	for c := range r.trust {
		if r.Used && !slices.Contains(n.Partition, c) {
			r.trust[c] = max(r.trust[c], unknown)
		}
	}
	r.pad(0, len(n.Calls))
}
