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
	order rowOrder // over best
	best  chunk    // the first rows so far, in order: for each key whether it is NULL, then its value
}

// maxLimitBytes bounds the texts that a keyLimit holds. It may ignore any rows; its bound is then merely looser.
const maxLimitBytes = 8 << 20

// NewKeyLimit returns a limit to the first rows by the given keys.
func NewKeyLimit(keys []operator.OrderKey, rows int) operator.KeyLimit {
	l := &keyLimit{keys: keys[:min(len(keys), maxBoundKeys)], rows: rows}
	for i, k := range l.keys {
		if k.NullsHigh {
			l.order = append(l.order, fragment.SortKey{Column: 2 * i, Desc: k.Desc})
		}
		l.order = append(l.order, fragment.SortKey{Column: 2*i + 1, Desc: k.Desc})
	}
	return l
}

func (l *keyLimit) Add(column func(ordinal int) *batch.Vector) expr.Expr {
	added, fields := &batch.Batch{}, []batch.Field{}
	bytes := 0
	for i, k := range l.keys {
		v := column(k.Column)
		if bytes += textBytes(v); l.best.Batch != nil {
			bytes += len(l.best.Cols[2*i+1].Data)
		}
		if bytes > maxLimitBytes {
			return nil
		}
		v = v.Flatten()
		added.Len, added.Cols = v.Len, append(added.Cols, nullFlags(v), v)
		fields = append(fields, batch.Field{Type: schema.TypeBoolean}, batch.Field{Type: v.Type})
	}
	if l.best.Batch != nil {
		added = concatChunks(nil, fields, []chunk{l.best, {Batch: added}}, allOf)
	}

	l.best.Batch = gatherRows(added, l.order.permutation(added)[:min(added.Len, l.rows)])
	if l.best.Len < l.rows {
		return nil
	}
	last := make([]schema.Value, len(l.keys))
	for i := range last {
		last[i] = l.best.Cols[2*i+1].Value(l.rows - 1)
	}
	return before(l.keys, last, true)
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
