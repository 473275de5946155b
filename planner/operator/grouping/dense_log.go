package grouping

import (
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
)

// dense is a rowLog for keys in a groupkey.DenseRange. The key's offset replaces the hash, and the key takes no
// other space. All keys in the range, from all workers, end up in its tables and no other keys do, so its groups are
// disjoint from the hashed ones.
type denseLog struct {
	*rowLog
	keyRange *groupkey.DenseRange
	offsets  []uint32
	inside   []int32
	outside  []int32
}

// addInRange logs the rows whose key is in the range. It returns the remaining rows, or nil.
func (l *denseLog) addInRange(b *batch.Batch) (rest *batch.Batch, err error) {
	wayIdentifierLog.HitIf(l.keyRange.HasIdentifiers())
	wayDenseLog.Hit()
	v := b.Cols[l.tables.agg.node.Keys[0]]
	if v.Valid == nil && b.Sel == nil {
		if cap(l.offsets) < b.Len {
			l.offsets = make([]uint32, max(b.Len, batch.MaxRows))
		}
		l.offsets = l.offsets[:b.Len]
		if l.keyRange.Offsets(l.offsets, v) {
			return nil, l.add(b, l.offsets)
		}
	}

	l.offsets = l.offsets[:0]
	l.inside = l.inside[:0]
	l.outside = l.outside[:0]
	for k := range b.NumSelected() {
		row := operator.RowAt(b, k)
		if offset, ok := l.keyRange.OffsetAt(v, row); ok {
			l.offsets, l.inside = append(l.offsets, offset), append(l.inside, int32(row))
		} else {
			l.outside = append(l.outside, int32(row))
		}
	}
	if len(l.inside) > 0 {
		if err := l.add(&batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.inside}, l.offsets); err != nil {
			return nil, err
		}
	}
	if len(l.outside) == 0 {
		return nil, nil
	}
	wayDenseLogLeft.Hit()
	wayIdentifierLogLeft.HitIf(l.keyRange.HasIdentifiers())
	return &batch.Batch{Cols: b.Cols, Len: b.Len, Sel: l.outside}, nil
}

func (l *denseLog) memBytes() int64 {
	return l.rowLog.memBytes() + int64(4*(cap(l.offsets)+cap(l.inside)+cap(l.outside)))
}
