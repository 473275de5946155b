package physical

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/kernel/window"
)

// planWindow plans window functions. A per-partition row limit is first applied on each node. A window partition can
// span nodes, so a large input is shuffled by partition key. A small one is sorted on each node and merged on the
// coordinator.
func (b *builder) planWindow(n *logical.Window) (subplan, error) {
	if join := b.windowAsJoin(n); join != nil {
		return b.planInput(join)
	}
	p, err := b.planInput(b.windowInput(n))
	if err != nil {
		return p, err
	}

	b.addWork(p.rows, sortWork)
	w := &fragment.Window{
		Input:     p.node,
		Partition: n.Partition,
		Order:     sortKeys(n.SortKeys()[len(n.Partition):]),
		Peers:     len(n.Order),
		First:     n.First,
	}
	bySource := b.colocate(p, n.Partition, 1) // a shuffle would bring all NULLs to one node too
	if top := firstAsTopN(w); top != nil && !b.opts.NoTopN {
		p.node, w.Input = top, top
	} else if p.distributed && bySource == nil && n.First.By != window.AllRows {
		part := *w
		p.node = &part
	}

	switch {
	case bySource != nil:
		waySourceWindows.Hit()
		w.Input = bySource
	case p.distributed && b.shouldShuffle(p.rows, len(n.Partition)):
		p = b.shuffle(p, n.Partition)
		w.Input = p.node
	case p.distributed:
		p.node = &fragment.Sort{Input: p.node, Keys: w.Keys(), Limit: -1}
		p = b.gather(subplan{node: p.node, distributed: true, sortedBy: w.Keys(), rows: p.rows})
		w.Input, w.Sorted = p.node, true
	}

	for _, c := range n.Calls {
		w.Calls = append(w.Calls, fragment.WindowCall{Spec: c.Spec, Args: c.Args, Name: c.Name})
	}
	return subplan{node: w, distributed: p.distributed, rows: p.rows}, nil
}

// firstAsTopN returns a top-N of the rows that a window with one partition keeps, or nil. Unlike the window's own cut,
// it can make its scans skip rows. Applications fetch pages by ROW_NUMBER() BETWEEN 101 AND 150.
func firstAsTopN(w *fragment.Window) *fragment.Sort {
	if len(w.Partition) > 0 || len(w.Order) == 0 || w.First.Rows < 1 {
		return nil
	}
	switch w.First.By {
	case window.FirstByNumber:
		return &fragment.Sort{Input: w.Input, Keys: w.Keys(), Limit: w.First.Rows}
	case window.FirstByRank:
		if w.Peers > 0 {
			return &fragment.Sort{Input: w.Input, Keys: w.Keys(), Limit: w.First.Rows, Ties: w.Peers}
		}
	}
	return nil
}
