package scan

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// PreAggregation lets a scan replace the rows of a row group with a few weighted rows. The weight is in the column
// schema.RowWeightID, and the consumer counts each row that many times, so no partial aggregate state has to pass from
// storage to the operator.
//
// For example, a row group of 1,000 rows with min 2, max 9 and sum 5,010 becomes
//
//	value    2   9     5   6
//	weight   1   1   989   9
//
// which has the same COUNT, MIN, MAX, SUM and AVG. Where no cheap replacement exists, the scan returns ordinary rows
// of weight 1. Row filters and masks are unaffected: they are conjuncts of the predicate and projections above the
// scan.
type PreAggregation struct {
	// ByValue applies to row groups in which only one stored column of the filter and output varies. Each of its
	// distinct values is filtered once and returned with its row count. Elsewhere it lets runs of equal rows become
	// one; see preagg_runs.go.
	ByValue bool
	// Uncounted, with ByValue and a single column, means that the consumer ignores weights, as MIN and DISTINCT do.
	Uncounted bool
	// Totals applies to row groups in which every row passes the filter. It lists the properties to preserve for each
	// output column; rows are then synthesized from statistics without reading a page. Nil disables it.
	Totals []Need
}

// Need is a bit set of the column properties that pre-aggregated rows must preserve.
type Need uint8

// Column properties.
const (
	NeedCount    Need = 1 << iota // number of non-NULL values
	NeedExtremes                  // minimum and maximum
	NeedSum                       // sum
	NeedValue                     // the value itself, so the column must be constant
)

// preAggPlan is a validated PreAggregation. weight and value are column ordinals, or -1.
type preAggPlan struct {
	weight  int
	byValue bool
	value   int // the varying column; -1 if it depends on the row group
	counted bool
	totals  []Need // nil if disabled
}

func planPreAggregation(s *tableScan) (preAggPlan, error) {
	p, want := preAggPlan{weight: -1, value: -1}, &s.req.PreAggregation
	stored, columns := -1, 0
	for k, c := range s.columns {
		if c.id == schema.RowWeightID {
			p.weight = k
			continue
		}
		stored = k
		columns++
	}

	one := columns == 1 && s.columns[stored].id < schema.VirtualSourceID
	needsWeight := want.ByValue && !want.Uncounted || want.Totals != nil
	badWeight := needsWeight && p.weight < 0 || p.weight >= s.req.Output
	badTotals := want.Totals != nil && len(want.Totals) != s.req.Output
	badByValue := want.ByValue && (columns == 0 || want.Uncounted && !one)
	if badWeight || badTotals || badByValue {
		return p, errs.New(errs.Internal, "bad-scan",
			"scan of table %q: invalid pre-aggregation of %d columns, weight in column %d of %d",
			s.req.Table.Name, columns, p.weight, s.req.Output)
	}

	if s.opt.NoStandIns || s.opt.NoPruning || s.top != nil {
		return p, nil
	}
	if want.ByValue && !s.opt.NoDictionary {
		// Reading a large string dictionary costs more than reading the rows as batch.Numbered. Asking for counts makes
		// Histogram decline such dictionaries.
		p.byValue, p.counted = true, !want.Uncounted || len(s.req.Numbered) > 0
		if one {
			p.value = stored
		}
	}
	p.totals = want.Totals
	return p, nil
}

// weightedValue represents a number of rows with the same value.
type weightedValue struct {
	value schema.Value
	rows  int64
}

// totals synthesizes weighted rows for the whole row group. It returns nil if the statistics are insufficient.
func (r *reader) totals() *batch.Batch {
	p := &r.scan.preAgg
	if p.totals == nil || !r.unit.allMatch || r.unit.file.anyRetired {
		return nil
	}

	rows := r.unit.file.RowGroupRows(r.unit.group)
	lists := make([][]weightedValue, r.scan.req.Output)
	for k := range lists {
		if k == p.weight {
			continue
		}
		if lists[k] = r.columnTotals(k, rows, p.totals[k]); lists[k] == nil {
			return nil
		}
	}
	return r.zip(lists, rows)
}

// columnTotals synthesizes weighted values that preserve the needed properties of a column. NULL comes last.
func (r *reader) columnTotals(k int, rows int64, need Need) []weightedValue {
	b, ok := r.outputBound(k, rows)
	if !ok || b.Nulls < 0 || b.Nulls > rows {
		return nil
	}

	n, null := rows-b.Nulls, weightedValue{schema.NullValue(r.scan.columns[k].typ), b.Nulls}
	if n == 0 {
		return []weightedValue{null}
	}
	if b.Min.Null || b.Max.Null || need&^NeedCount != 0 && !b.Exact {
		return nil
	}

	out := []weightedValue{{b.Min, n}}
	switch same := b.Exact && b.Min.Compare(b.Max) == 0; {
	case need&NeedValue != 0 && (!same || b.Nulls > 0):
		return nil
	case same || need&^NeedCount == 0:
	case n < 2:
		return nil
	case need&NeedSum == 0:
		out = []weightedValue{{b.Min, 1}, {b.Max, n - 1}}
	default:
		if out = r.sumTotals(k, b, n); out == nil {
			return nil
		}
	}

	if b.Nulls > 0 {
		out = append(out, null)
	}
	return out
}

// sumTotals synthesizes n values with the column's sum: the minimum, the maximum, and the rest spread evenly.
func (r *reader) sumTotals(k int, b schema.Bound, n int64) []weightedValue {
	f, c := r.unit.file, r.scan.columns[k]
	column := f.Column(c.id)
	if column < 0 || f.Columns()[column].Type != c.typ {
		return nil
	}

	sum, ok := f.Sum(r.unit.group, column)
	if !ok {
		return nil
	}

	sum, _ = sum.Sub(b.Min.Wide())
	sum, _ = sum.Sub(b.Max.Wide())
	out := []weightedValue{{b.Min, 1}, {b.Max, 1}}
	if n == 2 {
		return out
	}

	q, rest, ok := sum.QuoRem(decimal.FromInt64(n - 2))
	if ok && rest.Sign() < 0 {
		q, _ = q.AddInt64(-1)
		rest, _ = rest.AddInt64(n - 2)
	}

	mean, fits := q.Int64()
	more, _ := rest.Int64()
	if !ok || !fits || mean < b.Min.I || mean > b.Max.I || mean == b.Max.I && more > 0 {
		return nil
	}
	if n-2-more > 0 {
		out = append(out, weightedValue{schema.IntValue(c.typ, mean), n - 2 - more})
	}
	if more > 0 {
		out = append(out, weightedValue{schema.IntValue(c.typ, mean+1), more})
	}
	return out
}

// zip combines the weighted values of all columns into rows. A row ends wherever a value of any column ends.
func (r *reader) zip(lists [][]weightedValue, rows int64) *batch.Batch {
	builders := make([]*batch.Builder, len(lists))
	for k, c := range r.scan.columns[:len(lists)] {
		builders[k] = batch.NewBuilder(c.typ, 8)
	}

	n, weight := 0, r.scan.preAgg.weight
	for left := rows; left > 0; n++ {
		step := left
		for k, l := range lists {
			if k != weight {
				step = min(step, l[0].rows)
			}
		}

		for k := range lists {
			if k == weight {
				builders[k].Int64(step)
				continue
			}
			builders[k].Value(lists[k][0].value)
			if lists[k][0].rows -= step; lists[k][0].rows == 0 {
				lists[k] = lists[k][1:]
			}
		}
		left -= step
	}

	out := &batch.Batch{Len: n, Cols: make([]*batch.Vector, len(builders))}
	for k, b := range builders {
		out.Cols[k] = b.Finish()
	}
	return out
}
