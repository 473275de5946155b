package completeness

import (
	"slices"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Read is a scan that rows must pass on their way into an answer. That may be a materialized view's scan of its table,
// or a query's scan of the view.
type Read struct {
	Scan *logical.Scan
	Snap *catalog.Snapshot
	Zone *time.Location

	// HoldsOnly reports whether a text is the only value of a column within a segment.
	HoldsOnly func(seg *schema.Segment, column uint32, text string) bool
	Samples   *SampleCache // may be nil

	AllSources bool // each row sums up all sources, so the scan's _source says nothing
}

// selection is the slots that may pass some filters.
type selection struct {
	sources, periods []bool
	pairs            []func(source, period int) bool // for conditions on both, such as an OR
}

// filter applies the conditions of one Read to a selection.
type filter struct {
	Read
	attendance *sources.Attendance
	roles      map[int]role // by the scan's ordinal
	sample     []schema.Segment
	tableZone  *time.Location // see timesIn
}

func (f *filter) narrow(sel *selection) {
	for _, cond := range []expr.Expr{f.Scan.RowFilter, f.Scan.Filter} {
		if cond == nil {
			continue
		}
		for _, term := range expr.Conjuncts(cond) {
			f.apply(term, sel)
		}
	}
}

func (f *filter) apply(term expr.Expr, sel *selection) {
	var roles role
	columns, others := decidingColumns(term)
	if len(columns) == 0 && others {
		return
	}
	for _, ordinal := range columns {
		r := f.roleOf(ordinal)
		roles, others = roles|r, others || r == unrelated
	}

	a := f.attendance
	bySource, byPeriod := roles&isSource != 0, roles&(isPeriod|inPeriod) != 0 || len(columns) == 0
	switch {
	case roles == isSource && !others && f.evaluate(term, sel.sources, func(i int) string { return a.Sources[i] }):
		return
	case roles == isPeriod && !others && f.evaluate(term, sel.periods, func(i int) string { return a.Periods[i].Name }):
		return
	case bySource && byPeriod:
		sel.pairs = append(sel.pairs, func(source, period int) bool { return f.mayPass(term, source, period) })
	}

	for i := 0; bySource && i < len(sel.sources); i++ {
		sel.sources[i] = sel.sources[i] && f.mayPass(term, i, -1)
	}
	for i := 0; byPeriod && i < len(sel.periods); i++ {
		sel.periods[i] = sel.periods[i] && f.mayPass(term, -1, i)
	}
}

// decidingColumns returns the columns that a condition reads outside its tests of opt-outs, and whether it has such a
// test. Those read each row's source, but never rule one out.
func decidingColumns(term expr.Expr) (columns []int, testsOptOuts bool) {
	rest := expr.Rewrite(term, func(e expr.Expr) expr.Expr {
		if call, ok := e.(*expr.Call); ok && call.Name == expr.IsListed {
			testsOptOuts = true
			return &expr.Literal{Value: schema.BoolValue(false)}
		}
		return e
	})
	return expr.Columns(rest), testsOptOuts
}

func (f *filter) roleOf(ordinal int) role {
	r, known := f.roles[ordinal]
	if known {
		return r
	}

	id := f.Scan.Columns[ordinal]
	switch t := logical.ColumnField(f.Scan.Table, id).Type; {
	case id == schema.VirtualSourceID && !f.AllSources:
		r = isSource
	case id == schema.VirtualPeriodID:
		r = isPeriod
	case id < schema.VirtualSourceID && (t.IsText() || t.IsTemporal()):
		r = f.roleOfStored(id, t)
	}
	f.roles[ordinal] = r
	return r
}

// evaluate clears the entries of keep whose text fails a condition on one column. It reports whether that worked.
func (f *filter) evaluate(term expr.Expr, keep []bool, text func(int) string) bool {
	program, err := expr.Compile(expr.Remap(term, func(int) int { return 0 }), &expr.Env{Zone: f.Zone})
	if err != nil {
		return false
	}

	var asked []int // an error for a source that the reader may not know of must not change the outcome
	column := batch.NewBuilder(schema.TypeVarchar, len(keep))
	for i, kept := range keep {
		if kept {
			asked = append(asked, i)
			column.Value(schema.TextValue(text(i)))
		}
	}
	passed, err := program.Filter(&batch.Batch{Len: len(asked), Cols: []*batch.Vector{column.Finish()}})
	if err != nil {
		return false
	}

	clear(keep)
	for _, row := range passed {
		keep[asked[row]] = true
	}
	return true
}

// mayPass reports whether a row of a slot may satisfy a condition. -1 stands for any source or period.
func (f *filter) mayPass(term expr.Expr, source, period int) bool {
	bound := func(ordinal int) (schema.Bound, bool) {
		switch r := f.roles[ordinal]; {
		case r == isSource && source >= 0:
			return only(f.attendance.Sources[source]), true
		case r == isPeriod && period >= 0:
			return only(f.attendance.Periods[period].Name), true
		case r == inPeriod && period >= 0:
			t := logical.ColumnField(f.Scan.Table, f.Scan.Columns[ordinal]).Type
			return f.timesIn(&f.attendance.Periods[period], t), true
		}
		return schema.Bound{}, false
	}
	return expr.Prune(term, f.Zone, bound, 1) != expr.None
}

func only(text string) schema.Bound {
	return schema.Bound{Min: schema.TextValue(text), Max: schema.TextValue(text), Exact: true}
}

// RowsShown says whether a row filter shows all, some or none of a source's rows. Its ordinals are those of
// bind.Access.
func RowsShown(t *schema.Table, rowFilter expr.Expr, source string) expr.Verdict {
	if rowFilter == nil {
		return expr.All
	}
	bound := func(ordinal int) (schema.Bound, bool) { return only(source), ordinal == len(t.Columns) }
	return expr.Prune(rowFilter, time.UTC, bound, 1)
}

// Without returns a scan that leaves out some sources, which are sorted.
func Without(scan *logical.Scan, dropped []string) *logical.Scan {
	out := *scan
	at := slices.Index(out.Columns, schema.VirtualSourceID)
	if at < 0 {
		at, out.Columns = len(out.Columns), append(slices.Clip(out.Columns), schema.VirtualSourceID)
	}

	column := &expr.Column{Index: at, Name: schema.VirtualSource, Typ: schema.TypeVarchar}
	test := &expr.In{Operand: column, Negate: true}
	for _, source := range dropped {
		test.List = append(test.List, schema.TextValue(source))
	}
	out.Filter = logical.And(out.Filter, test)
	return &out
}
