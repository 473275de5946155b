package physical

import (
	"slices"
	"time"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A rollup has no times, but the catalog has their bounds for each group of segments. If all rows of a group are from
// March 2025, then YEAR(taken) and taken >= '2025-01-01' have the same result for each. Any time within the bounds can
// then stand in for all of them. The rollup's segment gets that time as its bounds, and the scan emits it.

// maxComposedNodes bounds the expressions that are followed through a projection, where each could double in size.
const maxComposedNodes = 64

// isDated reports whether a type is DATE or TIMESTAMP.
func isDated(t schema.Type) bool { return t.Kind == schema.Date || t.Kind == schema.Timestamp }

// markTimeUses records the largest parts of e that read nothing but one column of times.
func markTimeUses(needs []inputNeed, e expr.Expr) {
	if column, _ := findTimeUses(needs, e); column != nil {
		needs[column.Index].addTimeUse(column, e)
	}
}

// findTimeUses returns the column if e reads exactly one. If it reads several, the uses within it are recorded.
func findTimeUses(needs []inputNeed, e expr.Expr) (only *expr.Column, readsSeveral bool) {
	if column, ok := e.(*expr.Column); ok {
		return column, false
	}

	operands := e.Args()
	columns := make([]*expr.Column, len(operands))
	for i, operand := range operands {
		column, several := findTimeUses(needs, operand)
		columns[i], readsSeveral = column, readsSeveral || several
		if column != nil {
			readsSeveral = readsSeveral || only != nil && only.Index != column.Index
			only = column
		}
	}
	if !readsSeveral {
		return only, false
	}
	for i, column := range columns {
		if column != nil {
			needs[column.Index].addTimeUse(column, operands[i])
		}
	}
	return nil, true
}

func (n *inputNeed) addTimeUse(column *expr.Column, use expr.Expr) {
	if isDated(column.Typ) {
		n.timeUses = append(slices.Clip(n.timeUses), use) // the branches of a union share the array
	}
}

// markProjectedTimeUses is markTimeUses for an expression of a projection, of whose result above is needed. Over
// SELECT DATE(taken) AS day, YEAR(day) needs YEAR(DATE(taken)), and the day itself may vary.
func markProjectedTimeUses(needs []inputNeed, e expr.Expr, above inputNeed) {
	if column, ok := e.(*expr.Column); ok {
		needs[column.Index].timeUses = slices.Concat(needs[column.Index].timeUses, above.timeUses)
		return
	}

	isLarge := func(e expr.Expr) bool { return expr.Size(e, maxComposedNodes) >= maxComposedNodes }
	if !isDated(e.Type()) || isLarge(e) || slices.ContainsFunc(above.timeUses, isLarge) {
		markTimeUses(needs, e)
		return
	}

	// The projection computes e for all rows, whatever reads it. This use is undecided wherever e may fail or warn.
	markTimeUses(needs, nullTest(e))
	for _, use := range above.timeUses {
		markTimeUses(needs, expr.Rewrite(use, func(part expr.Expr) expr.Expr {
			if _, ok := part.(*expr.Column); ok {
				return e
			}
			return part
		}))
	}
}

func nullTest(e expr.Expr) expr.Expr {
	return &expr.Call{Name: "is null", Operands: []expr.Expr{e}, Typ: schema.TypeBoolean}
}

// allowsStandIn reports whether bounds can decide all that is needed of a column. One delivery may have a single date,
// but hardly a single timestamp.
func (n *inputNeed) allowsStandIn(t schema.Type) bool {
	isPlain := func(use expr.Expr) bool { _, ok := use.(*expr.Column); return ok }
	return t.Kind == schema.Date || t.Kind == schema.Timestamp && !slices.ContainsFunc(n.timeUses, isPlain)
}

// timeColumn is a column of times that a scan of rollups reads.
type timeColumn struct {
	ordinal int // in the scan
	uses    []expr.Expr

	// decided has ranges in which each use has one result. Most deliveries of a month fall into one that is known,
	// which spares evaluating the uses for each of 100,000 deliveries.
	decided []timeRange
}

// timeRange includes both ends.
type timeRange struct{ first, last int64 }

// maxDecidedRanges bounds the search in timeColumn.decided.
const maxDecidedRanges = 256

// standIn returns the bounds of a value that can replace all values within b, or false if there is none.
func (c *timeColumn) standIn(b schema.Bound, rows int64, zone *time.Location) (schema.Bound, bool) {
	switch {
	case b.Min.Null || b.Max.Null:
		return b, b.Nulls >= rows
	case len(c.uses) > 0 && (b.Nulls > 0 || !c.decides(b, zone)):
		return b, false
	}
	return schema.Bound{Column: b.Column, Min: b.Min, Max: b.Min, Exact: true}, true
}

// decides reports whether each use has one result within bounds that have no NULL.
func (c *timeColumn) decides(b schema.Bound, zone *time.Location) bool {
	r := timeRange{b.Min.I, b.Max.I}
	if slices.ContainsFunc(c.decided, func(d timeRange) bool { return d.first <= r.first && r.last <= d.last }) {
		return true
	}
	bound := func(int) (schema.Bound, bool) { return b, true }
	if slices.ContainsFunc(c.uses, func(use expr.Expr) bool { return !expr.IsUniform(use, zone, bound, 1) }) {
		return false
	}

	// Two ranges that share a time have the same results.
	overlaps := func(d timeRange) bool { return d.first <= r.last && r.first <= d.last }
	if at := slices.IndexFunc(c.decided, overlaps); at >= 0 {
		c.decided[at] = timeRange{min(c.decided[at].first, r.first), max(c.decided[at].last, r.last)}
	} else if len(c.decided) < maxDecidedRanges {
		c.decided = append(c.decided, r)
	}
	return true
}
