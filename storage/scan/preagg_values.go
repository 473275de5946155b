package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// preAggCursor tracks how a reader emits its current row group, and how far it has got.
type preAggCursor struct {
	state     emitMode
	previous  emitMode         // state chosen for the previous row group
	varying   int              // the one column that varies; -1 if all rows are equal
	constants []constantColumn // the other columns
	values    *batch.Vector    // its distinct values, Flat; nil if all rows are NULL
	rows      []uint32         // row count per value; nil if not counted
	nulls     int64
	next      int // index of the next value; NULL is emitted last
	weights   []int64
	sel       []int32
}

// constantColumn is a column with a single value in the whole row group.
type constantColumn struct {
	column int
	value  schema.Value
}

type emitMode uint8

const (
	emitUndecided emitMode = iota
	emitRows               // ordinary rows
	emitValues             // distinct values with weights
	emitDone               // nothing left
)

// nextFromRowGroup returns the next batch of the current row group, or nil at its end.
func (r *reader) nextFromRowGroup() (*batch.Batch, error) {
	if r.preAgg.state == emitUndecided {
		b, err := r.chooseEmitMode()
		r.preAgg.countWay()
		if b != nil || err != nil {
			return b, err
		}
		if r.preAgg.state == emitRows && !r.unit.asRows {
			r.scan.queue.splitRows(r.unit)
		}
	}

	switch r.preAgg.state {
	case emitRows:
		return r.nextFromPages()
	case emitValues:
		return r.nextValues()
	}
	return nil, nil
}

// chooseEmitMode decides how to emit the row group. If its statistics suffice, it returns the only batch.
func (r *reader) chooseEmitMode() (*batch.Batch, error) {
	r.preAgg.state = emitRows
	clear(r.passed)
	if r.unit.asRows {
		return nil, nil
	}

	p := &r.scan.preAgg
	if b := r.totals(); b != nil {
		r.preAgg.state = emitDone
		r.countAllPagesPruned()
		r.scan.counts.rows.Add(int64(b.Len))
		r.out = *b
		return &r.out, nil
	}

	rows, byValue := r.planValues()
	if !byValue {
		return nil, nil
	}
	h := &segment.Histogram{Nulls: rows}
	if r.preAgg.varying >= 0 {
		var err error
		r.expectHistogram(r.preAgg.varying)
		if h, err = r.sources[r.preAgg.varying].histogram(p.counted); err != nil {
			r.preAgg.state = emitUndecided // decide again after the file is healed
			return nil, err
		}
	}
	if h == nil {
		return nil, nil
	}

	r.preAgg.state, r.preAgg.next = emitValues, 0
	r.preAgg.values, r.preAgg.rows, r.preAgg.nulls = h.Values, h.Rows, h.Nulls
	if h.FromPages {
		r.scan.counts.pages.Add(int64(r.unit.file.Pages(r.unit.group)))
		r.scan.counts.rows.Add(r.unit.file.RowGroupRows(r.unit.group))
		return nil, nil
	}

	r.countAllPagesPruned()
	if h.Values != nil {
		r.scan.counts.rows.Add(int64(h.Values.Len))
	}
	return nil, nil
}

// planValues reports whether the visible rows of the row group differ in one column at most, and counts them.
func (r *reader) planValues() (rows int64, byValue bool) {
	if !r.scan.preAgg.byValue || r.unit.file.anyRetired {
		return 0, false
	}
	if visible, counts := r.countsWithoutHidden(); counts {
		return visible, visible >= 0 // otherwise reading the rows marks them for the next scan
	}
	return r.unit.file.RowGroupRows(r.unit.group), r.findVaryingColumn()
}

// findVaryingColumn uses statistics to find the one column in which the rows of the row group differ. It returns false
// if there are several.
func (r *reader) findVaryingColumn() bool {
	p, s := &r.scan.preAgg, &r.preAgg
	s.varying, s.constants = p.value, s.constants[:0]
	if p.value >= 0 && !r.sources[p.value].standsIn {
		return true
	}

	s.varying = -1
	rows := r.unit.file.RowGroupRows(r.unit.group)
	bound := func(k int) (schema.Bound, bool) { return r.outputBound(k, rows) }
	if !r.unit.allMatch && r.scan.infallible && !r.scan.opt.NoFilterOrder {
		for i, c := range r.scan.filter { // a conjunct that all rows pass needs no column
			r.passed[i] = r.passed[i] || expr.Prune(c.expr, r.scan.zone, bound, rows) == expr.All
		}
	}

	for k, c := range r.scan.columns {
		if k == p.weight || !r.needsColumn(k) {
			continue
		}
		if b, ok := bound(k); ok && isConstant(b, rows) {
			if b.Nulls == rows {
				b.Min = schema.NullValue(c.typ)
			}
			s.constants = append(s.constants, constantColumn{k, b.Min})
			continue
		}

		if s.varying >= 0 || c.id >= schema.VirtualSourceID {
			return false
		}
		s.varying = k
	}
	return true
}

// isConstant reports whether b proves that all rows are NULL or that all have the same value.
func isConstant(b schema.Bound, rows int64) bool {
	singleValue := b.Nulls == 0 && !b.Min.Null && b.Min.Compare(b.Max) == 0
	return b.Exact && (b.Nulls == rows || singleValue)
}

// needsColumn reports whether a column is in the output or in a conjunct that some row may fail.
func (r *reader) needsColumn(k int) bool {
	if k < r.scan.req.Output {
		return true
	}
	return !r.unit.allMatch && slices.ContainsFunc(r.order.steps, func(i int) bool {
		return !r.provenByStats(i) && slices.Contains(r.scan.steps[i].columns, k)
	})
}

func (r *reader) countAllPagesPruned() {
	n := int64(r.unit.file.Pages(r.unit.group))
	r.scan.counts.pages.Add(n)
	r.scan.counts.pagesPruned.Add(n)
}

// histogram returns the column's distinct values in the row group, cast to the requested type, or nil if they are
// expensive to get.
func (c *columnSource) histogram(counted bool) (*segment.Histogram, error) {
	if !c.stored {
		// added after the file was written
		return &segment.Histogram{Nulls: c.unit.file.RowGroupRows(c.unit.group)}, nil
	}

	h, err := c.chunk.Histogram(counted)
	if err != nil || h == nil || h.Values == nil || c.storedType == c.typ {
		return h, err
	}

	out := *h
	if out.Values, err = castVector(h.Values, c.typ); err != nil {
		return nil, columnError(c.unit.file, c.columnSpec, err)
	}
	return &out, nil
}

// nextValues returns the next distinct values that pass the filter, with their weights.
func (r *reader) nextValues() (*batch.Batch, error) {
	s, n := &r.preAgg, 0
	if s.values != nil {
		n = s.values.Len
	}

	for s.next < n {
		lo, hi := s.next, min(s.next+batch.MaxRows, n)
		b, err := r.valueBatch(s.values.Slice(lo, hi), lo)
		if err != nil {
			return nil, err
		}
		if s.next = hi; b != nil {
			return b, nil
		}
	}

	s.state = emitDone
	if s.nulls == 0 {
		return nil, nil
	}

	null := &batch.Vector{Len: 1}
	if s.varying >= 0 {
		null = batch.NewConst(schema.NullValue(r.scan.columns[s.varying].typ), 1)
	}
	return r.valueBatch(null, -1)
}

// valueBatch filters v, the distinct values starting at index lo, and attaches their weights. lo is -1 for the last
// batch, which represents the NULL rows or, if no column varies, all rows.
func (r *reader) valueBatch(v *batch.Vector, lo int) (*batch.Batch, error) {
	clear(r.cols)
	p, s := &r.scan.preAgg, &r.preAgg
	if s.varying >= 0 {
		r.cols[s.varying] = v
	}

	for _, x := range s.constants {
		r.cols[x.column] = batch.NewConst(x.value, v.Len)
	}

	var sel []int32
	if lo >= 0 && s.rows != nil {
		sel = s.selectOccurring(lo, v.Len)
	}
	if p.weight >= 0 {
		r.cols[p.weight] = s.weightsOf(lo, v.Len)
	}

	var err error
	if !r.unit.allMatch {
		if sel, err = r.filter(0, v.Len, sel); err != nil {
			return nil, err
		}
	}
	if sel != nil && len(sel) == 0 {
		return nil, nil
	}
	r.out = batch.Batch{Cols: r.cols[:r.scan.req.Output], Len: v.Len, Sel: sel}
	return &r.out, nil
}

// selectOccurring selects the values with a non-zero row count. It returns nil if that is all of them.
func (s *preAggCursor) selectOccurring(lo, n int) []int32 {
	all := true
	for _, rows := range s.rows[lo : lo+n] {
		all = all && rows > 0
	}

	if all {
		return nil
	}

	s.sel = s.sel[:0]
	for i, rows := range s.rows[lo : lo+n] {
		if rows > 0 {
			s.sel = append(s.sel, int32(i))
		}
	}

	if s.sel == nil {
		return []int32{}
	}
	return s.sel
}

func (s *preAggCursor) weightsOf(lo, n int) *batch.Vector {
	switch {
	case lo < 0:
		return batch.NewConst(schema.IntValue(schema.TypeInt64, s.nulls), n)
	case s.rows == nil:
		v := *unitWeight
		v.Len = n
		return &v
	}

	s.weights = s.weights[:0]
	for _, rows := range s.rows[lo : lo+n] {
		s.weights = append(s.weights, int64(rows))
	}
	return &batch.Vector{Type: schema.TypeInt64, Len: n, I: s.weights}
}
