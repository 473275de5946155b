package sorting

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// keyLimit implements operator.KeyLimit.
type keyLimit struct {
	keys  []operator.OrderKey
	rows  int
	order rowOrder // over the chunks
	// The first chunk holds the first rows so far, in order, and the others the rows added since. Their columns are the
	// keys, then for each NullsHigh key whether it is NULL.
	chunks  []chunk
	waiting int // rows that have not been sorted yet
	sorted  int
	bytes   int // of all texts
}

// maxLimitBytes bounds the texts that a keyLimit holds. It may ignore any rows; its bound is then merely looser.
const maxLimitBytes = 8 << 20

// NewKeyLimit returns a limit to the first rows by the given keys.
func NewKeyLimit(keys []operator.OrderKey, rows int) operator.KeyLimit {
	return newKeyLimit(keys, rows)
}

func newKeyLimit(keys []operator.OrderKey, rows int) *keyLimit {
	l := &keyLimit{keys: keys[:min(len(keys), maxBoundKeys)], rows: rows}
	flag := len(l.keys)
	for i, k := range l.keys {
		if k.NullsHigh {
			l.order = append(l.order, fragment.SortKey{Column: flag, Desc: k.Desc})
			flag++
		}
		l.order = append(l.order, fragment.SortKey{Column: i, Desc: k.Desc})
	}
	return l
}

func (l *keyLimit) Add(column func(ordinal int) *batch.Vector) expr.Expr {
	last := l.add(l.copyKeys(column))
	if last == nil {
		return nil
	}
	keys := make([]expr.OrderKey, len(l.keys))
	for i, k := range l.keys {
		column := &expr.Column{Index: k.Column, Typ: last[i].Type}
		keys[i] = expr.OrderKey{Expr: column, Desc: k.Desc, NullsHigh: k.NullsHigh}
	}
	return expr.SortsBefore(keys, last, true)
}

// copyKeys returns rows in the form of a chunk, or nil if their texts are too long. It does not change l.
func (l *keyLimit) copyKeys(column func(ordinal int) *batch.Vector) *batch.Batch {
	out, bytes := &batch.Batch{}, 0
	for _, k := range l.keys {
		v := column(k.Column)
		if bytes += textBytes(v); bytes > maxLimitBytes {
			return nil
		}
		out.Len, out.Cols = v.Len, append(out.Cols, v.Flatten())
	}
	for i, k := range l.keys {
		if k.NullsHigh {
			out.Cols = append(out.Cols, nullFlags(out.Cols[i]))
		}
	}
	return out
}

// add counts a result of copyKeys. It returns the keys of the last row within the limit, or nil if it has no new ones.
func (l *keyLimit) add(added *batch.Batch) []schema.Value {
	if added == nil || l.bytes+allTextBytes(added) > maxLimitBytes {
		return nil
	}
	l.chunks = append(l.chunks, chunk{Batch: added})
	if l.bytes, l.waiting = l.bytes+allTextBytes(added), l.waiting+added.Len; !l.isDue() {
		return nil
	}

	fields := make([]batch.Field, len(added.Cols))
	for i, v := range added.Cols {
		fields[i].Type = v.Type
	}
	all := concatChunks(nil, fields, l.chunks, allOf)
	best := gatherRows(all, l.order.permutation(all)[:min(all.Len, l.rows)])
	l.chunks, l.waiting, l.sorted, l.bytes = []chunk{{Batch: best}}, 0, best.Len, allTextBytes(best)

	last := make([]schema.Value, len(l.keys))
	for i := range last {
		last[i] = best.Cols[i].Value(l.rows - 1)
	}
	return last
}

// isDue waits until the rows have grown by a quarter, so that each is sorted a few times at most.
func (l *keyLimit) isDue() bool { return l.sorted+l.waiting >= l.rows && 4*l.waiting >= l.rows }

func allTextBytes(b *batch.Batch) (n int) {
	for _, v := range b.Cols {
		n += textBytes(v)
	}
	return n
}

func textBytes(v *batch.Vector) (n int) {
	switch {
	case v.Type.Class() != schema.ClassBytes || v.Enc == batch.Numbered || v.Enc == batch.UUIDs:
		return 0
	case v.Enc == batch.Flat:
		return len(v.Data)
	}
	for i := range v.Len {
		if !v.IsNull(i) {
			n += len(v.Bytes(i))
		}
	}
	return n
}

func nullFlags(v *batch.Vector) *batch.Vector {
	flags := &batch.Vector{Type: schema.TypeBoolean, Len: v.Len, I: make([]int64, v.Len)}
	for i := 0; v.Valid != nil && i < v.Len; i++ {
		flags.I[i] = int64(1 - v.Valid[i])
	}
	return flags
}
