package physical

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// The cost of buffering a row, in nanoseconds, and the fraction of the work that no key filter can save.
const (
	bufferWork        = 10
	fixedWorkFraction = 0.3
)

// maxDefaultKeys limits the columns that are hashed when a shuffle has no natural key.
const maxDefaultKeys = 4

// planShared plans a common subplan on first use and adds a reader for it.
func (b *builder) planShared(n *logical.Shared) (subplan, error) {
	p := b.common[n.Group]
	if p == nil {
		before := b.workSoFar()
		in, err := b.planInput(n.Input)
		if err != nil {
			return subplan{}, err
		}
		p = b.buffer(in, b.workSoFar()-before)
		b.common[n.Group] = p
	}
	return b.addReader(p), nil
}

// buffer makes a subplan a stage that is computed once for several readers. work is what computing it costs.
func (b *builder) buffer(in subplan, work time.Duration) *commonSubplan {
	in.sortedBy = nil
	p := &commonSubplan{subplan: in, work: work}
	b.addWork(in.rows, bufferWork)
	p.stage = b.newStage(in).node.(*fragment.Receive).Stage
	return p
}

// workSoFar returns the CPU time estimated so far.
func (b *builder) workSoFar() time.Duration {
	return b.plan.work + time.Duration(saturatingMul(b.plan.Bytes, byteWork))
}

// addReader adds an alias stage that reads p. If p is distributed, each node reads some of its partitions.
func (b *builder) addReader(p *commonSubplan) subplan {
	f := b.stages[p.stage]
	f.Stage = len(b.stages)
	if p.distributed {
		f.Output = fragment.Distribution{Kind: fragment.Hash, Keys: defaultShuffleKeys(f.Root)}
	}

	b.stages = append(b.stages, f)
	r := &subplanReader{common: p, fraction: 1}
	p.readers = append(p.readers, r)
	b.readers[f.Stage] = r
	b.addWork(p.rows, rowWork)
	out := p.subplan
	out.node = &fragment.Receive{Stage: f.Stage, Output: f.Root.Fields()}
	return out
}

func defaultShuffleKeys(n fragment.Node) []int {
	return ordinalRange(0, min(len(n.Fields()), maxDefaultKeys))
}

// recordKeyFilter records that a join looks up only that many keys of a column. It follows the path that the join's key
// filter takes at run time.
func (b *builder) recordKeyFilter(n fragment.Node, column int, keys float64) {
	if len(b.readers) == 0 {
		return
	}
	switch x := n.(type) {
	case *fragment.Filter:
		b.recordKeyFilter(x.Input, column, keys)
	case *fragment.Project:
		if c, ok := x.Exprs[column].(*expr.Column); ok {
			b.recordKeyFilter(x.Input, c.Index, keys)
		}
	case *fragment.Aggregate:
		if column < len(x.Keys) {
			b.recordKeyFilter(x.Input, x.Keys[column], keys)
		}
	case *fragment.HashJoin:
		if width := len(x.Probe.Fields()); column >= width {
			b.recordKeyFilter(x.Build, column-width, keys)
		} else {
			b.recordKeyFilter(x.Probe, column, keys)
		}
	case *fragment.Receive:
		r := b.readers[x.Stage]
		if r == nil {
			b.recordKeyFilter(b.stages[x.Stage].Root, column, keys)
			return
		}
		if !b.keyFilterReachesScan(b.stages[x.Stage].Root, column) {
			return
		}
		all := float64(r.common.rows)
		if s, ok := b.columnStats(x, column); ok && s.Distinct > 0 {
			all = float64(s.Distinct)
		}
		r.fraction = math.Min(r.fraction, keys/math.Max(all, 1))
	}
}

// keyFilterReachesScan reports whether a key filter on a column of n could be pushed down to a scan.
func (b *builder) keyFilterReachesScan(n fragment.Node, column int) bool {
	switch x := n.(type) {
	case *fragment.Scan:
		return x.Columns[column] < schema.VirtualSourceID && !x.PreAggregation.ByValue && x.PreAggregation.Totals == nil
	case *fragment.Filter:
		return b.keyFilterReachesScan(x.Input, column)
	case *fragment.Project:
		c, ok := x.Exprs[column].(*expr.Column)
		return ok && b.keyFilterReachesScan(x.Input, c.Index)
	case *fragment.Aggregate:
		return column < len(x.Keys) && b.keyFilterReachesScan(x.Input, x.Keys[column])
	case *fragment.HashJoin:
		if width := len(x.Probe.Fields()); column >= width {
			return b.keyFilterReachesScan(x.Build, column-width)
		}
		return b.keyFilterReachesScan(x.Probe, column)
	case *fragment.Receive:
		return b.keyFilterReachesScan(b.stages[x.Stage].Root, column)
	}
	return false
}

// recordKeyFilters calls recordKeyFilter for each probe key that supports a key filter.
func (b *builder) recordKeyFilters(j *fragment.HashJoin, build float64) {
	if j.Kind != fragment.InnerJoin && j.Kind != fragment.SemiJoin {
		return
	}
	for _, k := range j.ProbeKeys {
		if c, ok := k.(*expr.Column); ok && c.Typ.Class() == schema.ClassInt64 && c.Typ.Kind != schema.Uint64 {
			b.recordKeyFilter(j.Probe, c.Index, build)
		}
	}
}

// finishCommonSubplans records the reader stages in the plan, and the subplans that are not worth buffering.
func (b *builder) finishCommonSubplans() {
	b.plan.Shared = map[int]int{}
	for _, group := range slices.Sorted(maps.Keys(b.common)) {
		p := b.common[group]
		if !p.worthBuffering() {
			b.plan.Inline = append(b.plan.Inline, group)
		}
	}

	for stage, r := range b.readers {
		b.plan.Shared[stage] = r.common.stage
		if out := b.stages[stage].Output; out.Kind == fragment.Hash && !b.stages[stage].BySource {
			b.stages[r.common.stage].Output = out
		}
	}
}

// worthBuffering compares computing and buffering the subplan once with computing it for each reader.
func (p *commonSubplan) worthBuffering() bool {
	inlined := 0.0
	for _, r := range p.readers {
		inlined += fixedWorkFraction + (1-fixedWorkFraction)*r.fraction
	}
	buffering := float64(saturatingMul(p.rows, int64(bufferWork+rowWork*len(p.readers))))
	return float64(p.work)+buffering < inlined*float64(p.work)
}
