package convert

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// Converter turns chunks into batches according to a Plan. It is not safe for concurrent use.
type Converter struct {
	// NoKernels parses numbers and times cell by cell, as a reference for differential tests.
	NoKernels bool

	plan    *Plan
	coders  []coder      // per column
	readers []cellReader // per column
	check   checker
	why     []Reason // per row, of the leftmost bad cell
	where   []int32  // its column
	plain   plainNumbers
	dense   encoding.Compactor
	rest    []int32       // rows of the current column that its fast path left to fill
	old     *batch.Vector // the current column in a recycled result, or nil

	groups          []*columnGroup
	chunks, backoff int // chunks since the last search for column groups, and the backoff

	watch *Watch // nil unless the load is speculative
}

// Result is one chunk converted: the rows that fit, and the records that do not.
type Result struct {
	Batch   *batch.Batch
	Records int64 // of the chunk
	Rejects []Reject
	Hashes  []schema.ColumnHash // per column, of the batch
	Nulls   []int64

	raw        []*batch.Vector // the columns before rows were dropped
	plainCells []int64         // per field: cells that matched the Watch summary, or -1 if some did not
}

// Reject is a record that was not converted. Column is -1 if the whole record is malformed.
type Reject struct {
	Record int32
	Column int32
	Fault  csvscan.Fault // set instead of Reason when the scanner found it
	Reason Reason
}

// NewConverter returns a converter for a plan, which must not change afterwards. The converters of one load share its
// dictionaries; nil creates private ones. watch may be nil.
func NewConverter(p *Plan, shared *Dictionaries, watch *Watch) *Converter {
	if shared == nil {
		shared = NewDictionaries(p, false)
	}

	c := &Converter{
		plan:    p,
		coders:  make([]coder, len(p.Types)),
		readers: make([]cellReader, len(p.Types)),
		backoff: 1, // a small file would end before the search has paid
		watch:   watch,
	}
	for j := range c.coders {
		c.readers[j] = newCellReader(p, j)
		c.coders[j].dict = &shared.columns[j]
		c.coders[j].code = c.newCode(j)
	}
	return c
}

// Convert converts a chunk, reusing the memory of old if it is not nil. The result does not alias the chunk.
func (c *Converter) Convert(ch *csvscan.Chunk, old *Result) *Result {
	r := &Result{Records: int64(len(ch.Records)), raw: make([]*batch.Vector, len(c.plan.Types))}
	if old == nil || len(old.raw) != len(r.raw) {
		old = r
	}

	if cap(ch.Data)-len(ch.Data) < csvscan.Padding {
		ch.Data = slices.Grow(ch.Data, csvscan.Padding)
	}
	if c.watch != nil {
		c.beginWatch()
	}
	rows := c.check.rows(ch, c.plan.Width, &c.plan.Rules, &r.Rejects)
	n := len(rows)
	c.why = append(c.why[:0], make([]Reason, n)...)
	c.where = append(c.where[:0], make([]int32, n)...)
	b := &batch.Batch{Len: n, Cols: make([]*batch.Vector, len(c.plan.Types))}
	bad := c.convertGroups(ch, rows, r, old)
	for j := range c.plan.Types {
		if r.raw[j] == nil {
			var faults bool
			c.old = old.raw[j]
			r.raw[j], faults = c.column(ch, rows, j)
			bad = bad || faults
		}
		b.Cols[j] = r.raw[j]
	}

	for _, k := range c.plan.Companions {
		c.old = old.raw[k.Column]
		r.raw[k.Column] = c.companion(ch, rows, k, r.raw[k.Base])
		b.Cols[k.Column] = r.raw[k.Column]
	}
	if bad = c.checkKey(b) || bad; bad {
		b = c.drop(b, rows, r)
		ch.JoinColumns() // rejects are described by their rows
	}

	r.Batch = b
	c.hashColumns(r)
	if c.watch != nil {
		c.endWatch(r, bad)
		c.sieveFields(ch, rows, r)
	}
	c.regroup(ch, b)
	return r
}

// checkKey reports whether it has found rows without their key.
func (c *Converter) checkKey(b *batch.Batch) (bad bool) {
	for _, j := range c.plan.Key {
		v := b.Cols[j]
		isText := v.Type.IsText()
		for row := 0; row < b.Len && (isText || v.HasNulls()); row++ {
			if c.why[row] == OK && (v.IsNull(row) || isText && len(trim(v.Bytes(row))) == 0) {
				c.fault(row, j, NoKey)
				bad = true
			}
		}
	}
	return bad
}

func (c *Converter) hashColumns(r *Result) {
	n := len(r.Batch.Cols)
	r.Hashes, r.Nulls = make([]schema.ColumnHash, n), make([]int64, n)
	for j, v := range r.Batch.Cols {
		r.Hashes[j], r.Nulls[j] = c.hash(v, j)
	}
}

// drop moves the rows with a bad cell to the rejects, in record order with those found before.
func (c *Converter) drop(b *batch.Batch, rows []rowRef, r *Result) *batch.Batch {
	b.Sel = make([]int32, 0, len(rows))
	for i, why := range c.why {
		if why == OK {
			b.Sel = append(b.Sel, int32(i))
			continue
		}
		r.Rejects = append(r.Rejects, Reject{Record: rows[i].record, Column: c.where[i], Reason: why})
	}
	slices.SortFunc(r.Rejects, func(a, b Reject) int { return cmp.Compare(a.Record, b.Record) })
	return b.Compact()
}

// column converts one column of the rows and reports whether any cell was bad.
func (c *Converter) column(ch *csvscan.Chunk, rows []rowRef, j int) (*batch.Vector, bool) {
	t := c.plan.Types[j]
	field := c.plan.Fields[j]
	if field < 0 || c.readers[j].form.Placeholders {
		return batch.NewConst(schema.NullValue(t), len(rows)), false
	}
	isSign, isTime := c.readers[j].form.Signs, slices.Contains(c.plan.Times, j)
	if ch.IsColumnar() && !isSign && !isTime {
		if v, bad, ok := c.recoded(&ch.Columns[field], j); ok {
			return v, bad
		}
	}
	data, cells := c.check.column(ch, rows, field)
	switch {
	case isSign:
		return c.signs(data, cells, j)
	case isTime:
		return c.times(data, cells, j)
	}
	if v, bad, ok := c.coded(data, cells, j); ok {
		return v, bad
	}
	if t.Class() == schema.ClassBytes {
		bad := t.Kind == schema.JSON && c.checkJSON(data, cells, j)
		return c.texts(data, cells, j), bad
	}

	v := &batch.Vector{Type: t, Len: len(rows)}
	r := &c.readers[j]
	switch t.Class() {
	case schema.ClassInt64:
		v.I = reuse(c, len(rows), func(o *batch.Vector) []int64 { return o.I })
		return v, fill(c, data, cells, j, v, v.I, r.int64Parser())
	case schema.ClassInt128:
		v.W = reuse(c, len(rows), func(o *batch.Vector) []decimal.Int128 { return o.W })
		return v, fill(c, data, cells, j, v, v.W, r.int128Parser())
	}
	v.F = reuse(c, len(rows), func(o *batch.Vector) []float64 { return o.F })
	return v, fill(c, data, cells, j, v, v.F, r.doubleParser())
}

// fillPlain converts the cells in the usual notation of v's type, and returns the rows of the others.
func (c *Converter) fillPlain(data []byte, cells []csvscan.Field, r *cellReader, v *batch.Vector) []int32 {
	switch {
	case !c.NoKernels && v.Type.IsNumeric():
		return c.numbers(data, cells, r, v)
	case !c.NoKernels && r.readsPlainTimes():
		c.rest = plainTimes(c.rest[:0], data, cells, v)
	default:
		c.rest = allRows(c.rest, len(cells))
	}
	return c.rest
}

// allRows returns 0 to n-1 in the memory of rows.
func allRows(rows []int32, n int) []int32 {
	rows = slices.Grow(rows[:0], n)[:n]
	for i := range rows {
		rows[i] = int32(i)
	}
	return rows
}

// fill parses the cells of a non-text column into out, the payload of v.
func fill[T any](
	c *Converter, data []byte, cells []csvscan.Field, j int, v *batch.Vector, out []T,
	parse func([]byte) (T, Reason),
) (bad bool) {
	r, hasNullWords := &c.readers[j], len(c.plan.Rules.Null) > 0
	for _, row := range c.fillPlain(data, cells, r, v) {
		i, cell := int(row), data[cells[row].Start:cells[row].End()]
		if len(cell) == 0 || hasNullWords && r.rules.isNull(cell) {
			c.setNull(v, i)
			continue
		}

		var why Reason
		if out[i], why = parse(cell); why == OK {
			r.watch(cell)
			continue
		}
		switch out[i], why = retry(r, cell, parse, why); why {
		case OK:
		case storeNull:
			c.setNull(v, i)
		default:
			c.fault(i, j, why)
			bad = true
		}
	}
	return bad
}

// fault records a bad cell. The leftmost one in a row wins, regardless of conversion order.
func (c *Converter) fault(row, column int, why Reason) {
	if c.why[row] == OK || int32(column) < c.where[row] {
		c.why[row], c.where[row] = why, int32(column)
	}
}

func (c *Converter) setNull(v *batch.Vector, row int) {
	if v.Valid == nil {
		v.Valid = reuse(c, v.Len, func(o *batch.Vector) []byte { return o.Valid })
		v.Valid = encoding.AppendOnes(v.Valid[:0], v.Len)
	}
	v.Valid[row] = 0
}

// reuse returns n elements with stale contents, from the recycled vector if it is large enough.
func reuse[T any](c *Converter, n int, of func(*batch.Vector) []T) []T {
	if c.old != nil {
		if b := of(c.old); cap(b) >= n {
			return b[:n]
		}
		return make([]T, n, n+n/8) // chunks vary in length
	}
	return make([]T, n)
}
