package physical

import "github.com/assaydb/assay/planner/fragment"

// newStage makes p a stage of its own and returns a subplan that receives from it.
func (b *builder) newStage(p subplan) subplan {
	f := b.newFragment(len(b.stages))
	f.Root = p.node
	b.stages = append(b.stages, f)
	return subplan{node: &fragment.Receive{Stage: f.Stage, Output: p.node.Fields(), Keys: p.sortedBy}, rows: p.rows}
}

// gather brings the rows of a distributed subplan to the coordinator.
func (b *builder) gather(p subplan) subplan {
	if !p.distributed {
		return p
	}
	if r := b.asSubplanRead(p.node); r != nil {
		b.stages[r.Stage].Output = fragment.Distribution{}
		return subplan{node: r, rows: p.rows}
	}
	if p.sortedBy != nil && b.runsBySource(p.node) {
		return b.gatherSortedBySource(p)
	}
	return b.newStage(p)
}

// broadcast makes p readable by every probing node.
func (b *builder) broadcast(p subplan, distributed bool) subplan {
	if !distributed {
		return b.gather(p)
	}
	p.sortedBy = nil
	g := b.gather(subplan{node: p.node, distributed: true, rows: p.rows})
	b.stages[g.node.(*fragment.Receive).Stage].Output.Kind = fragment.Broadcast
	return g
}

// shuffleGroups is the group count from which a shuffle pays. The estimate errs high; if few groups turn up at run
// time, the coordinator finishes them itself.
const shuffleGroups = 1 << 16

func (b *builder) shouldShuffle(rows int64, keys int) bool {
	threshold := b.opts.Exchange
	if threshold == 0 {
		threshold = shuffleGroups
	}
	return b.opts.Nodes > 1 && keys > 0 && threshold > 0 && rows >= threshold
}

// shuffle ends a stage and hash-partitions its rows across nodes. The result is still distributed.
func (b *builder) shuffle(p subplan, keys []int) subplan {
	in := b.newStage(subplan{node: p.node, distributed: true, rows: p.rows})
	b.stages[in.node.(*fragment.Receive).Stage].Output = fragment.Distribution{Kind: fragment.Hash, Keys: keys}
	in.distributed = true
	return in
}
