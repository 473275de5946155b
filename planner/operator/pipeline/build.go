package pipeline

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/grouping"
	"github.com/assaydb/assay/planner/operator/join"
	"github.com/assaydb/assay/planner/operator/sorting"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// builder turns a tree of plan nodes into pipes. Hints travel down the tree; pipes are built on the way back up.
type builder struct {
	rt      *operator.Runtime
	inputs  operator.Inputs
	scans   *pushdown
	demands grouping.Demands
	used    usedColumns
	needed  neededBranches
	tables  *join.SharedTables
}

func (b *builder) build(n fragment.Node) (*operator.Pipe, error) {
	switch n := n.(type) {
	case *fragment.Scan:
		return operator.NewScan(b.rt, n, b.scans.hintsFor(n))
	case *fragment.Values:
		return operator.NewValues(b.rt, n)
	case *fragment.Receive:
		return newReceive(b.rt, n, b.inputs)
	case *fragment.Filter:
		return b.buildFilter(n)
	case *fragment.Project:
		if leaf, ok := n.Input.(*fragment.Scan); ok {
			b.scans.projection[leaf] = n.Exprs
		}
		return buildUnary(b, n, n.Input, operator.NewProject)
	case *fragment.Generate:
		return buildUnary(b, n, n.Input, operator.NewGenerate)
	case *fragment.SetAside:
		return buildUnary(b, n, n.Input, operator.NewSetAside)
	case *fragment.Expand:
		return buildUnary(b, n, n.Input, operator.NewExpand)
	case *fragment.Window:
		return b.buildWindow(n)
	case *fragment.Sort:
		return b.buildSort(n)
	case *fragment.Aggregate:
		return b.buildAggregate(n)
	case *fragment.Limit:
		return b.buildLimit(n)
	case *fragment.HashJoin:
		return b.buildJoin(n, nil)
	case *fragment.Union:
		return b.buildUnion(n)
	}
	return nil, errs.New(errs.Invalid, "bad-fragment", "operator %T is unknown to this node", n)
}

// unaryConstructor builds the pipe of a node from the pipe of its only input.
type unaryConstructor[N fragment.Node] func(*operator.Runtime, N, *operator.Pipe) (*operator.Pipe, error)

func buildUnary[N fragment.Node](
	b *builder, n N, input fragment.Node, construct unaryConstructor[N],
) (*operator.Pipe, error) {
	in, err := b.build(input)
	if err != nil {
		return nil, err
	}
	return construct(b.rt, n, in)
}

func (b *builder) buildAggregate(n *fragment.Aggregate) (*operator.Pipe, error) {
	demand := b.demands[n]
	if !b.rt.Env.Debug.NoPivots {
		n = narrowPivot(n)
	}
	b.scans.pushNumbered(n)
	in, err := b.build(n.Input)
	if err != nil {
		return nil, err
	}
	return grouping.New(b.rt, n, in, demand, sorting.NewKeyLimit)
}

func (b *builder) buildWindow(n *fragment.Window) (*operator.Pipe, error) {
	b.scans.pushWindowOrder(n)
	in, err := b.build(n.Input)
	if err != nil {
		return nil, err
	}
	return sorting.NewWindow(b.rt, n, in, b.used[n])
}

func (b *builder) buildFilter(n *fragment.Filter) (*operator.Pipe, error) {
	if !b.rt.Env.Debug.NoEmptySides {
		b.needed.find(n)
	}
	j, ok := n.Input.(*fragment.HashJoin)
	if !ok || j.Kind != fragment.InnerJoin {
		return buildUnary(b, n, n.Input, operator.NewFilter)
	}

	in, err := b.buildJoin(j, n.Cond)
	if err != nil {
		return nil, err
	}
	return operator.NewFilter(b.rt, n, in)
}

// buildJoin builds a join. above, if not nil, is a condition that its rows must pass next.
func (b *builder) buildJoin(n *fragment.HashJoin, above expr.Expr) (*operator.Pipe, error) {
	if err := join.CheckKeys(n); err != nil {
		return nil, err
	}

	var filters []join.KeyFilter
	switch {
	case join.ShouldSwap(b.rt, n):
		filters = b.scans.pushKeyFilters(n.Build, n.BuildKeys, join.Ranges(b.rt, n, nil))
	case join.LooksAhead(n):
		filters = b.scans.pushKeyFilters(n.Build, n.BuildKeys, nil)
	case n.Kind == fragment.InnerJoin || n.Kind == fragment.SemiJoin:
		filters = b.scans.pushKeyFilters(n.Probe, n.ProbeKeys, join.Ranges(b.rt, n, above))
	}

	probe, err := b.build(n.Probe)
	if err != nil {
		return nil, err
	}
	build, err := b.build(n.Build)
	if err != nil {
		return nil, err
	}
	return join.New(b.rt, n, probe, build, b.used[n], filters, b.tables)
}

func (b *builder) buildSort(n *fragment.Sort) (*operator.Pipe, error) {
	scans := b.scans.pushTopN(n, sorting.Streams(b.rt, n))
	in, err := b.build(n.Input)
	if err != nil {
		return nil, err
	}
	return sorting.NewSort(b.rt, n, in, scans)
}

func (b *builder) buildUnion(n *fragment.Union) (*operator.Pipe, error) {
	var branches []*operator.Pipe
	for _, branch := range n.Branches {
		in, err := b.build(branch)
		if err != nil {
			return nil, err
		}
		branches = append(branches, in)
	}
	return operator.NewUnion(n, branches, b.needed[n])
}

// buildLimit reads a plain scan with a single worker, in segment and row order, so that every run returns the same
// rows. Any other limit is deterministic only if its input is ordered.
func (b *builder) buildLimit(n *fragment.Limit) (*operator.Pipe, error) {
	if n.Count >= 0 {
		b.scans.pushLimit(n.Input)
	}
	parallelism := b.rt.Env.Parallelism
	if isScanChain(n.Input) {
		b.rt.Env.Parallelism = 1
	}
	in, err := b.build(n.Input)
	b.rt.Env.Parallelism = parallelism
	if err != nil {
		return nil, err
	}
	return operator.NewLimit(b.rt, n, in, b.senders(n.Input)), nil
}

// senders returns the remote streams that feed n through streaming operators only.
func (b *builder) senders(n fragment.Node) []operator.Stopper {
	switch n := n.(type) {
	case *fragment.Receive:
		if s, ok := b.inputs[n.Stage].(operator.Stopper); ok {
			return []operator.Stopper{s}
		}
	case *fragment.Filter:
		return b.senders(n.Input)
	case *fragment.Project:
		return b.senders(n.Input)
	}
	return nil
}

// isScanChain reports whether n is a scan under filters and projections only.
func isScanChain(n fragment.Node) bool {
	switch n := n.(type) {
	case *fragment.Scan:
		return true
	case *fragment.Filter:
		return isScanChain(n.Input)
	case *fragment.Project:
		return isScanChain(n.Input)
	}
	return false
}
