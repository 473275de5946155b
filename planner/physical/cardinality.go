package physical

import (
	"cmp"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// capRows caps an estimate at limit. A negative limit means no limit.
func capRows(rows, limit int64) int64 {
	if limit < 0 {
		return rows
	}
	return min(rows, limit)
}

// rowsPerGroup is the assumed group size when there are no statistics.
const rowsPerGroup = 10

func guessGroups(rows int64, keys int) int64 {
	if keys == 0 {
		return 1
	}
	return (rows + rowsPerGroup - 1) / rowsPerGroup
}

// guessFiltered assumes that equality with a constant keeps a tenth of the rows and any other conjunct a third.
func guessFiltered(rows int64, cond expr.Expr) int64 {
	if cond == nil {
		return rows
	}
	for _, c := range expr.Conjuncts(cond) {
		divisor := int64(3)
		if call, ok := c.(*expr.Call); ok && call.Name == "=" && slices.ContainsFunc(call.Operands, isLiteral) {
			divisor = 10
		}
		rows = (rows + divisor - 1) / divisor
	}
	return rows
}

func isLiteral(e expr.Expr) bool {
	_, ok := e.(*expr.Literal)
	return ok
}

func saturatingMul(a, b int64) int64 {
	if a > 0 && b > math.MaxInt64/a {
		return math.MaxInt64
	}
	return a * b
}

// columnStats traces an output column of n to a table column and returns its statistics. Tables with a row filter have
// none, since estimates would reveal hidden rows.
func (b *builder) columnStats(n fragment.Node, column int) (ColumnStats, bool) {
	for {
		switch x := n.(type) {
		case *fragment.Scan:
			if b.opts.Column == nil || b.plan.rowFiltered[x.Table.ID] || column >= len(x.Columns) ||
				x.Columns[column] >= schema.VirtualSourceID {
				return ColumnStats{}, false
			}
			return b.opts.Column(x.Table, x.Columns[column])
		case *fragment.Filter:
			n = x.Input
		case *fragment.SetAside:
			n = x.Input
		case *fragment.Sort:
			n = x.Input
		case *fragment.Project:
			c, ok := x.Exprs[column].(*expr.Column)
			if !ok {
				return ColumnStats{}, false
			}
			n, column = x.Input, c.Index
		case *fragment.Generate:
			generated := len(tablefunc.Fields(x.Calls, nil))
			if column < generated {
				return ColumnStats{}, false
			}
			n, column = x.Input, column-generated+tablefunc.Arity(x.Calls)
		case *fragment.Aggregate:
			if column >= len(x.Keys) {
				return ColumnStats{}, false
			}
			n, column = x.Input, x.Keys[column]
		case *fragment.HashJoin:
			if width := len(x.Probe.Fields()); column >= width {
				n, column = x.Build, column-width
			} else {
				n = x.Probe
			}
		case *fragment.Receive:
			n = b.stages[x.Stage].Root
		default:
			return ColumnStats{}, false
		}
	}
}

// distinctGroups multiplies the distinct counts of the keys. It returns 0 if any is unknown.
func (b *builder) distinctGroups(in fragment.Node, keys []int) float64 {
	out := 1.0
	for _, k := range keys {
		s, ok := b.columnStats(in, k)
		if !ok || s.Distinct <= 0 {
			return 0
		}
		out *= float64(s.Distinct)
	}
	return out
}

// How much each further column adds to the number of combinations, as a factor of its exponent.
const (
	dependentColumns   = 0.25 // as they tend to be, like a unit and its test
	independentColumns = 1
)

// rowsPerCombination estimates how many rows of a table agree in some columns, or returns 0. It includes hidden rows,
// so it may only choose between plans that compute the same values.
func (b *builder) rowsPerCombination(t *schema.Table, columns []uint32, independence float64) float64 {
	totals, groups := b.snap.Totals(t.ID), 1.0
	var distinct []float64
	for _, id := range columns {
		switch {
		case id == schema.VirtualSourceID || id == schema.VirtualPeriodID || id == schema.VirtualDeliveryID:
			groups = float64(totals.Deliveries)
		case id >= schema.VirtualSourceID || b.opts.Column == nil:
			return 0
		default:
			stats, ok := b.opts.Column(t, id)
			if !ok {
				return 0
			}
			distinct = append(distinct, float64(stats.Distinct))
		}
	}

	slices.SortFunc(distinct, func(a, b float64) int { return cmp.Compare(b, a) })
	for i, n := range distinct {
		groups *= math.Pow(n, math.Pow(independence, float64(i)))
	}
	return float64(totals.Rows) / max(groups, 1)
}
