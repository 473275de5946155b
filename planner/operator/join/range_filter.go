package join

import (
	"iter"
	"math"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Comparison is "probe op build", which every matching pair satisfies. Each operand reads the columns of its own side.
type Comparison struct {
	op           string
	probe, build expr.Expr
}

// filterColumn returns the only column of the probe operand, if a filter can test it, or nil. An
// outer join below may replace a dropped value by NULL, so a NULL must not match; and since groups and keys take -0 for
// 0, nothing may be computed from a DOUBLE.
func (c Comparison) filterColumn(env expr.Env) (only *expr.Column) {
	ofNull := expr.Rewrite(c.probe, func(e expr.Expr) expr.Expr {
		column, ok := e.(*expr.Column)
		if !ok {
			return e
		}
		only = column
		return &expr.Literal{Value: schema.NullValue(column.Typ)}
	})
	env.Warnings = nil
	l, ok := expr.Fold(ofNull, &env).(*expr.Literal)
	if !ok || !l.Value.Null || len(expr.Columns(c.probe)) != 1 || only.Typ.Class() == schema.ClassBytes ||
		only.Typ.Kind == schema.Double && c.probe != only {
		return nil
	}
	return only
}

// mirrored gives the operator for exchanged operands.
var mirrored = map[string]string{"=": "=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}

// comparisonsIn returns the conjuncts of a join condition, which may be nil, that compare one side with the other.
func comparisonsIn(cond expr.Expr, probeColumns int) (found []Comparison) {
	if cond == nil {
		return nil
	}
	for _, e := range expr.Conjuncts(cond) {
		call, ok := e.(*expr.Call)
		if !ok || mirrored[call.Name] == "" {
			continue
		}
		c := Comparison{call.Name, call.Operands[0], call.Operands[1]}
		if !readsOnly(c.probe, 0, probeColumns) {
			c = Comparison{mirrored[c.op], c.build, c.probe}
		}
		if c, ok := c.across(probeColumns); ok {
			found = append(found, c)
		}
	}
	return found
}

// across makes the build operand of a comparison of pairs refer to the build side, if each operand reads its own side.
func (c Comparison) across(probeColumns int) (_ Comparison, ok bool) {
	if !readsOnly(c.probe, 0, probeColumns) || !readsOnly(c.build, probeColumns, math.MaxInt) || !c.isOrdered() {
		return c, false
	}
	c.build = expr.Remap(c.build, func(i int) int { return i - probeColumns })
	return c, true
}

func (c Comparison) isOrdered() bool {
	return c.build.Type() == c.probe.Type() && c.build.Type().Kind != schema.JSON
}

// Range is a Comparison that can filter a column of the side that probes.
type Range struct {
	Comparison
	Column int
}

// Ranges finds them among the inequalities of a join and of the condition above it, if any, and among keys that are
// computed, like DATE(x).
func Ranges(r *operator.Runtime, n *fragment.HashJoin, above expr.Expr) (ranges []Range) {
	if ShouldSwap(r, n) {
		n = reverse(n)
	}
	width := len(n.Probe.Fields())
	found := append(comparisonsIn(n.Cond, width), comparisonsIn(above, width)...)
	for i, key := range n.ProbeKeys {
		_, plain := key.(*expr.Column)
		if c := (Comparison{"=", key, n.BuildKeys[i]}); !plain && c.isOrdered() {
			found = append(found, c)
		}
	}

	for _, c := range found {
		if column := c.filterColumn(r.ExprEnv); column != nil {
			ranges = append(ranges, Range{c, column.Index})
		}
	}
	return ranges
}

// maxRangeRows bounds the build rows whose range one goroutine finds. More rows seldom have a narrow one.
const maxRangeRows = 1 << 14

// extremes is the range of an expression over the rows of a table.
type extremes struct {
	of          expr.Expr
	least, most schema.Value
}

// publishRange tells the scans that "time >= b.since" needs no time before the earliest b.since, and so on.
func (j *hashJoin) publishRange(f KeyFilter) {
	c := f.Range
	at := slices.IndexFunc(j.table.extremes, func(e extremes) bool { return expr.Equal(e.of, c.build) })
	if at < 0 {
		return
	}
	least, most := j.table.extremes[at].least, j.table.extremes[at].most

	test := func(op string, v schema.Value) expr.Expr {
		return &expr.Call{Name: op, Operands: []expr.Expr{c.probe, &expr.Literal{Value: v}}, Typ: schema.TypeBoolean}
	}
	var cond expr.Expr
	switch c.op[0] {
	case '<':
		cond = test(c.op, most)
	case '>':
		cond = test(c.op, least)
	default:
		cond = &expr.Logic{Op: expr.And, Operands: []expr.Expr{test(">=", least), test("<=", most)}}
	}
	for _, s := range f.Scans {
		s.SetRange(cond)
	}
}

// rangeOf returns the extremes of an expression over the table, which are NULL if it has no value. ok is false if it
// fails in some row.
func (j *hashJoin) rangeOf(e expr.Expr) (least, most schema.Value, ok bool) {
	least, most = schema.NullValue(e.Type()), schema.NullValue(e.Type())
	r := j.newRanker(e)
	for _, b := range j.table.batches(expr.Columns(e)) {
		v := r.eval(b)
		if v == nil {
			return least, most, false
		}
		for row := range b.Len {
			x := v.Value(row)
			if !x.Null && (least.Null || x.Compare(least) < 0) {
				least = x
			}
			if !x.Null && (most.Null || x.Compare(most) > 0) {
				most = x
			}
		}
	}
	return least, most, true
}

// batches yields the rows of the table with the listed columns, and the number of each batch's first row.
func (t *hashTable) batches(columns []int) iter.Seq2[int, *batch.Batch] {
	return func(yield func(int, *batch.Batch) bool) {
		b := &batch.Batch{Cols: make([]*batch.Vector, len(t.cols))}
		for lo := 0; lo < t.rows; lo += batch.MaxRows {
			b.Len = min(t.rows-lo, batch.MaxRows)
			for _, c := range columns {
				b.Cols[c] = t.cols[c].Slice(lo, lo+b.Len)
			}
			if !yield(lo, b) {
				return
			}
		}
	}
}
