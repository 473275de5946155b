package join

import (
	"context"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// An ASOF join cannot swap its sides, and would sort all results to look up those of a few patients. So it first reads
// the beginning of its left side. If that is all of it, its keys filter the scans of the right side. This needs no
// estimate, which a table with hidden rows does not give.

// maxAheadBytes bounds the rows that all workers hold back, beside one batch each.
const maxAheadBytes = 2 << 20

// LooksAhead reports whether a join's filters get the keys of its probe side, although it is not swapped.
func LooksAhead(n *fragment.HashJoin) bool { return n.Kind == fragment.AsofJoin }

// heldRows is a worker of the probe side, of which some rows have been read early.
type heldRows struct {
	in    operator.Operator
	rows  batch.Batch
	next  int
	size  int // of a batch
	ended bool
}

func (h *heldRows) Next(ctx context.Context) (*batch.Batch, error) {
	if from := h.next; from < h.rows.Len {
		h.next = min(from+h.size, h.rows.Len)
		return h.rows.Slice(from, h.next), nil
	}
	if h.rows = (batch.Batch{}); h.ended {
		return nil, nil
	}
	return h.in.Next(ctx)
}

func (h *heldRows) fill(ctx context.Context, fields []batch.Field, limit int64) error {
	columns := make([]*batch.Collector, len(fields))
	for i, f := range fields {
		columns[i] = batch.NewCollector(f.Type)
	}
	for size := int64(0); size < limit && h.rows.Len <= maxFilterTexts; {
		b, err := h.in.Next(ctx)
		if err != nil {
			return err
		}
		if h.ended = b == nil; h.ended {
			break
		}
		size = 0
		h.rows.Len += b.NumSelected()
		for i, c := range columns {
			c.Add(b.Cols[i], b.Sel)
			size += c.MemBytes()
		}
	}
	for _, c := range columns {
		h.rows.Cols = append(h.rows.Cols, c.Finish())
	}
	return nil
}

// holdProbeSide prepares lookAhead.
func (j *hashJoin) holdProbeSide() {
	held := *j.probe
	held.Workers = nil
	for _, in := range j.probe.Workers {
		h := &heldRows{in: in, size: j.rt.Env.Debug.BatchRows}
		j.held, held.Workers = append(j.held, h), append(held.Workers, h)
	}
	j.probe = &held
}

// lookAhead gives the filters the keys of the probe side, if that is small. They get no others.
func (j *hashJoin) lookAhead(ctx context.Context) error {
	filters := j.filters
	j.filters = nil
	err := j.rt.Parallel(len(j.held), func(i int) error {
		return j.held[i].fill(ctx, j.probe.Fields, maxAheadBytes/int64(len(j.held)))
	})
	for _, h := range j.held {
		if err != nil || !h.ended {
			return err
		}
	}

	for _, f := range filters {
		column, ok := j.node.ProbeKeys[f.Key].(*expr.Column)
		if !ok {
			continue
		}
		wayJoinAhead.Hit()
		keys := batch.NewCollector(column.Typ)
		for _, h := range j.held {
			if h.rows.Len > 0 {
				keys.Add(h.rows.Cols[column.Index], nil)
			}
		}
		flat := keys.FinishFlat()
		f.publish(flat, lazyKeySet(flat), j.node.BuildKeys[f.Key].Type())
	}
	return nil
}
