package scatter

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// fuse collapses a plan that runs entirely in this process into one stage. Each Receive is replaced by its stage, and
// two-phase operators become single-phase. Partial states are exact, so the result is the same. Only common subplans
// and reusable stages, with their inputs, remain separate.
func (q *queryRun) fuse() *fragment.Plan {
	p := q.plan
	out := *p
	out.Stages = slices.Clone(p.Stages)
	fuseStage := func(k int) {
		out.Stages[k].Root, out.Stages[k].Output = q.fuseNode(p.Stages[k].Root), fragment.Distribution{}
	}
	fuseStage(0)
	for _, k := range p.Shared {
		fuseStage(k)
	}
	return &out
}

func (q *queryRun) fuseNode(n fragment.Node) fragment.Node {
	p := q.plan
	n = fragment.MapInputs(n, func(in fragment.Node) fragment.Node { return q.fuseNode(in) })
	switch n := n.(type) {
	case *fragment.Receive:
		if p.Origin(n.Stage) == n.Stage && !q.reuses(n.Stage) {
			return q.fuseNode(p.Stages[n.Stage].Root)
		}
	case *fragment.SetAside:
		return n.Input
	case *fragment.Sort:
		return fuseTopN(n)
	case *fragment.Window:
		return fuseWindow(n)
	case *fragment.Aggregate:
		return fuseAggregate(n)
	}
	return n
}

// fuseAggregate merges a Final aggregation with the matching Partial below it.
func fuseAggregate(n *fragment.Aggregate) fragment.Node {
	part, ok := n.Input.(*fragment.Aggregate)
	if !ok || n.Mode != fragment.Final || part.Mode != fragment.Partial || len(n.Keys) != len(part.Keys) ||
		len(n.Calls) != len(part.Calls) {
		return n
	}

	out := &fragment.Aggregate{
		Input:  part.Input,
		Mode:   fragment.Complete,
		Calls:  slices.Clone(part.Calls),
		Weight: part.Weight,
	}
	for _, k := range n.Keys {
		if k < 0 || k >= len(part.Keys) {
			return n
		}
		out.Keys = append(out.Keys, part.Keys[k])
	}

	for i := range out.Calls {
		out.Calls[i].Name = n.Calls[i].Name
	}
	return out
}

// fuseTopN drops a top-N below an identical one.
func fuseTopN(n *fragment.Sort) fragment.Node {
	if in, ok := n.Input.(*fragment.Sort); ok && n.Limit >= 0 && in.Ties == n.Ties && in.Limit == n.Limit &&
		in.Offset+n.Offset == 0 && slices.Equal(in.Keys, n.Keys) {
		n.Input = in.Input
	}
	return n
}

// fuseWindow drops the per-node sort and row limit below a window. The operator hash-partitions rows faster than it
// merges sorted ones.
func fuseWindow(n *fragment.Window) fragment.Node {
	in, ok := n.Input.(*fragment.Sort)
	if !ok || !n.Sorted || in.Limit >= 0 || in.Offset > 0 || !slices.Equal(in.Keys, n.Keys()) {
		return n
	}
	n.Sorted, n.Input = false, in.Input
	if part, ok := n.Input.(*fragment.Window); ok && len(part.Calls) == 0 && part.First == n.First &&
		slices.Equal(part.Keys(), n.Keys()) {
		n.Input = part.Input
	}
	return n
}
