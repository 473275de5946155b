package scatter

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
)

// fuse collapses a plan that runs entirely in this process into one stage. Each Receive is replaced by its stage, and
// two-phase operators become single-phase. Partial states are exact, so the result is the same. Only common subplans
// remain separate stages.
func fuse(p *fragment.Plan) *fragment.Plan {
	out := *p
	out.Stages = slices.Clone(p.Stages)
	fuseStage := func(k int) {
		out.Stages[k].Root, out.Stages[k].Output = fuseNode(p, p.Stages[k].Root), fragment.Distribution{}
	}
	fuseStage(0)
	for _, k := range p.Shared {
		fuseStage(k)
	}
	return &out
}

func fuseNode(p *fragment.Plan, n fragment.Node) fragment.Node {
	switch n := n.(type) {
	case *fragment.Receive:
		if p.Origin(n.Stage) != n.Stage {
			return n
		}
		return fuseNode(p, p.Stages[n.Stage].Root)
	case *fragment.Filter:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return &c
	case *fragment.Project:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return &c
	case *fragment.Sort:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return fuseTopN(&c)
	case *fragment.Window:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return fuseWindow(&c)
	case *fragment.Limit:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return &c
	case *fragment.Aggregate:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return fuseAggregate(&c)
	case *fragment.Generate:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return &c
	case *fragment.Expand:
		c := *n
		c.Input = fuseNode(p, n.Input)
		return &c
	case *fragment.Union:
		c := &fragment.Union{}
		for _, b := range n.Branches {
			c.Branches = append(c.Branches, fuseNode(p, b))
		}
		return c
	case *fragment.HashJoin:
		c := *n
		c.Probe, c.Build = fuseNode(p, n.Probe), fuseNode(p, n.Build)
		return &c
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

// fuseTopN drops a top-N with ties below an identical one.
func fuseTopN(n *fragment.Sort) fragment.Node {
	if in, ok := n.Input.(*fragment.Sort); ok && n.Ties > 0 && in.Ties == n.Ties && in.Limit == n.Limit &&
		in.Offset == 0 && slices.Equal(in.Keys, n.Keys) {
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
