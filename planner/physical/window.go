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
	p, err := b.planInput(n.Input)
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
	if p.distributed && n.First.By != window.AllRows {
		part := *w
		p.node = &part
	}

	switch {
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
