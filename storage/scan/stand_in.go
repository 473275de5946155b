package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A consumer may need only some functions of a column, such as the month of a timestamp. Where the bounds of a row
// group show that each has one result, the column's minimum stands in for all its values, and no page of it is read.

// columnUses lists, by output column, the largest parts of Request.Projection and of the predicate that read only that
// column. It is nil for a column whose own values are needed.
func (s *tableScan) columnUses() [][]expr.Expr {
	if s.req.Projection == nil || s.opt.NoStandIns || s.opt.NoPruning {
		return nil
	}

	uses := make([][]expr.Expr, len(s.columns))
	for _, e := range s.req.Projection {
		addUses(uses, e)
	}
	for _, c := range s.filter {
		addUses(uses, c.expr)
	}
	for k, c := range s.columns {
		plain := slices.ContainsFunc(uses[k], func(e expr.Expr) bool { _, ok := e.(*expr.Column); return ok })
		if plain || c.id >= schema.VirtualSourceID || c.typ.Class() != schema.ClassInt64 {
			uses[k] = nil
		}
	}
	return uses[:s.req.Output]
}

func addUses(uses [][]expr.Expr, e expr.Expr) {
	switch columns := expr.Columns(e); {
	case len(columns) > 1:
		for _, operand := range e.Args() {
			addUses(uses, operand)
		}
	case len(columns) == 1 && columns[0] >= 0 && columns[0] < len(uses):
		uses[columns[0]] = append(uses[columns[0]], e)
	}
}

// chooseStandIns replaces the columns that need not be read in the current row group.
func (r *reader) chooseStandIns() {
	rows := r.unit.file.RowGroupRows(r.unit.group)
	for k, uses := range r.scan.uses {
		if uses == nil {
			continue
		}
		b, ok := r.scan.groupBound(r.unit.file, r.unit.group, k, rows)
		varies := func(e expr.Expr) bool {
			return !expr.IsUniform(e, r.scan.zone, func(int) (schema.Bound, bool) { return b, true }, rows)
		}
		if c := r.sources[k]; ok && c.stored && !b.Min.Null && !slices.ContainsFunc(uses, varies) {
			wayStandIn.Hit()
			c.stored, c.standsIn, c.constant = false, true, batch.NewConst(b.Min, 1)
		}
	}
}

// outputBound returns the bounds of what the reader emits for a column in the current row group.
func (r *reader) outputBound(k int, rows int64) (schema.Bound, bool) {
	if c := r.sources[k]; c.standsIn {
		return schema.Bound{Min: c.constant.Value(0), Max: c.constant.Value(0), Exact: true}, true
	}
	return r.scan.groupBound(r.unit.file, r.unit.group, k, rows)
}

// absentValue returns the value, in every row, of a column that the file lacks. That is NULL for a column that was
// added after the file was written. A rollup has no times, so the planner puts a stand-in for them into its bounds.
func (f *segmentFile) absentValue(c columnSpec) schema.Value {
	if f.seg.IsRollup {
		if b, ok := f.seg.Bound(c.id); ok {
			return b.Min
		}
	}
	return schema.NullValue(c.typ)
}
