package sorting

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/window"
)

// onlyTotals reports whether every function aggregates its whole partition, as in x / SUM(x) OVER (PARTITION BY k).
// Such a window is a GROUP BY whose results are copied to the rows, which need no order.
func onlyTotals(n *fragment.Window) bool {
	return n.First.By == window.AllRows &&
		!slices.ContainsFunc(n.Calls, func(c fragment.WindowCall) bool { return !c.Spec.IsTotal(n.Peers) })
}

// appendTotals appends the results of a window of onlyTotals to b, given the partition of each row.
func (w *windowNode) appendTotals(b *batch.Batch, ids []int32, partitions int) (*batch.Batch, error) {
	wayWindowTotals.Hit()
	for _, c := range w.node.Calls {
		state, err := aggregate.New(*w.specOf(c).Aggregate)
		if err != nil {
			return nil, err
		}

		state.Grow(partitions)
		args := &batch.Batch{Cols: columnsAt(b, c.Args)}
		for lo := 0; lo < b.Len; lo += batch.MaxRows {
			hi := min(b.Len, lo+batch.MaxRows)
			if err := w.rt.Err(); err != nil {
				return nil, err
			}
			rows := &accum.Rows{Len: hi - lo, Groups: ids[lo:hi]}
			if err := state.Update(rows, args.Slice(lo, hi).Cols); err != nil {
				return nil, err
			}
		}

		totals := batch.NewBuilder(c.Spec.Result, partitions)
		if err := state.Result(totals, operator.AllRows(partitions)); err != nil {
			return nil, err
		}
		b.Cols = append(b.Cols, totals.Finish().Gather(ids))
	}
	return b, nil
}
