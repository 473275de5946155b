package sorting

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// minStreamedRows is the limit from which sorting costs more than the scan saves by knowing a bound.
	minStreamedRows = 1000
	// A filter is sparse if it drops sparseRatio rows for each that it passes, beyond the first sparseBatches.
	// Filtering then takes longer than sending, so more readers help.
	sparseRatio   = 128
	sparseBatches = 32
	sparseCheck   = time.Millisecond
)

// Streams reports whether a sort stands for a large LIMIT without ORDER BY, over a scan that one reader would return in
// that very order.
func Streams(r *operator.Runtime, n *fragment.Sort) bool {
	s, ok := n.Input.(*fragment.Scan)
	if !ok || len(n.Keys) != 1 || n.Ties > 0 || n.Limit < 0 || n.Limit+n.Offset <= minStreamedRows {
		return false
	}
	k := n.Keys[0]
	return !r.Env.Debug.NoTopN && !k.Desc && k.Column >= 0 && k.Column < s.Output &&
		s.Columns[k.Column] == schema.RowPositionID && slices.IsSorted(s.Ordinal)
}

// inOrderOp passes on the rows of a scan's first reader, which are in order while the other readers are idle. If the
// filter turns out to be sparse, it leaves the rest of the scan to the sort and all readers. The readers share one
// queue, so that rest follows all rows passed on so far.
type inOrderOp struct {
	sort     *sortOp
	filtered bool
	rows     int64
	sorting  bool
}

func (o *inOrderOp) Next(ctx context.Context) (*batch.Batch, error) {
	if o.sorting {
		return o.sort.Next(ctx)
	}
	b, err := o.pull(ctx)
	if b != nil && !o.sorting {
		waySortStreamed.Hit()
		o.rows += int64(b.NumSelected())
		o.sort.stats.CountOutput(b)
	}
	return b, err
}

func (o *inOrderOp) pull(ctx context.Context) (*batch.Batch, error) {
	in := o.sort.in
	if !o.filtered || len(in.Workers) == 1 {
		return in.Workers[0].Next(ctx)
	}

	// A reader returns only once it has found rows, so it is watched from outside.
	first := &startedOp{in: in.Workers[0]}
	first.done = o.sort.rt.Go(func() (err error) {
		first.batch, err = first.in.Next(ctx)
		return err
	})
	check := time.NewTicker(sparseCheck)
	defer check.Stop()
	for in.Stats.RowsScanned() <= int64(sparseBatches*o.sort.rt.Env.Debug.BatchRows)+sparseRatio*o.rows {
		select {
		case err := <-first.done:
			return first.batch, err
		case <-check.C:
		}
	}

	waySortStreamLeft.Hit()
	in.Workers[0], o.sorting = first, true
	return o.sort.Next(ctx)
}

// startedOp is an operator whose next batch has already been asked for.
type startedOp struct {
	in    operator.Operator
	done  <-chan error // nil once that batch has been returned
	batch *batch.Batch
}

func (s *startedOp) Next(ctx context.Context) (*batch.Batch, error) {
	if s.done == nil {
		return s.in.Next(ctx)
	}
	err := <-s.done
	s.done = nil
	return s.batch, err
}
