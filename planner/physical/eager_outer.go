package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/schema"
)

// The build side of a left join can be grouped too, as in hospitals LEFT JOIN labs ... GROUP BY hospital. A probe row
// without a match then gets the states of one row of NULLs, in which COUNT(*) is 1 and COUNT(labs.value) is 0.

// ofNulls returns the value of e if all its columns are NULL, or nil if that is unknown.
func (b *builder) ofNulls(e expr.Expr) *expr.Literal {
	l, _ := expr.Fold(expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok {
			return &expr.Literal{Value: schema.NullValue(c.Typ)}
		}
		return x
	}), &expr.Env{Zone: b.zone}).(*expr.Literal)
	return l
}

// paddedStates returns the state columns for an unmatched row of n, or nil if its build side cannot be grouped. The
// keys must be columns, so that a NULL in the first marks such a row.
func (g *eagerRewrite) paddedStates(n *fragment.HashJoin, args []expr.Expr) (states []expr.Expr) {
	computed := func(e expr.Expr) bool { _, ok := e.(*expr.Column); return !ok }
	if n.Kind != fragment.LeftJoin || len(n.BuildKeys) == 0 || slices.ContainsFunc(n.BuildKeys, computed) {
		return nil
	}

	for _, c := range g.calls {
		var row []*batch.Vector
		for range c.Args {
			l := g.b.ofNulls(args[0])
			if args = args[1:]; l == nil {
				return nil
			}
			row = append(row, batch.NewConst(l.Value, 1))
		}
		state := stateOf(c.Spec, row)
		if state == nil {
			return nil
		}
		states = append(states, state...)
	}
	return states
}

// stateOf returns the partial state of an aggregate over one row, or nil if that fails.
func stateOf(spec aggregate.Spec, row []*batch.Vector) (columns []expr.Expr) {
	state, err := aggregate.New(spec)
	if err != nil {
		return nil
	}
	if state.Grow(1); state.Update(&accum.Rows{Len: 1}, row) != nil {
		return nil
	}

	types, _ := aggregate.StateTypes(spec) // fails only where New does
	var builders []*batch.Builder
	for _, t := range types {
		builders = append(builders, batch.NewBuilder(t, 1))
	}
	state.AppendState(builders, []int32{0})
	for _, b := range builders {
		columns = append(columns, &expr.Literal{Value: b.Finish().Value(0)})
	}
	return columns
}

// padStates replaces the states of the unmatched rows of a left join, whose build side e has grouped.
func padStates(e *preAggregated, padded []expr.Expr) {
	join := e.node.(*fragment.HashJoin)
	key := expr.Remap(join.BuildKeys[0], func(k int) int { return k + len(join.Probe.Fields()) })
	unmatched := []expr.Expr{&expr.Call{Name: "is null", Operands: []expr.Expr{key}, Typ: schema.TypeBoolean}}

	out := &fragment.Project{Input: join}
	for i, f := range join.Fields() {
		var column expr.Expr = &expr.Column{Index: i, Name: f.Name, Typ: f.Type}
		if at := i - e.states; at >= 0 && at < len(padded) {
			column = &expr.Case{Whens: unmatched, Thens: padded[at : at+1], Else: column, Typ: f.Type}
		}
		out.Exprs, out.Names = append(out.Exprs, column), append(out.Names, f.Name)
	}
	e.node = out
}
