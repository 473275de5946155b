package physical

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// largeBuild is the build side size, in rows, from which a shuffle join is considered.
const largeBuild = 1 << 20

// BuildSide identifies the build side of a join in all plans of one query, by its columns and its estimated rows.
type BuildSide string

func buildSideOf(fields []batch.Field, rows int64) BuildSide {
	return BuildSide(fmt.Sprint(fields, rows))
}

// noteBroadcast adds a join's build side to Plan.Broadcasts.
func (b *builder) noteBroadcast(build fragment.Node, rows int64) {
	if b.plan.Broadcasts == nil {
		b.plan.Broadcasts = map[int]BuildSide{}
	}
	b.plan.Broadcasts[build.(*fragment.Receive).Stage] = buildSideOf(build.Fields(), rows)
}

// exceedsMemory reports whether a hash table is too large to build on every node.
func (b *builder) exceedsMemory(fields []batch.Field, rows int64) bool {
	if len(b.opts.Oversized) > 0 && slices.Contains(b.opts.Oversized, buildSideOf(fields, rows)) {
		return true
	}
	return fragment.TooLargeToBroadcast(saturatingMul(rows, fragment.BuildRowBytes(fields)), b.opts.Memory)
}

// shuffleKeys returns the keys by which to shuffle the two sides of a join, or nothing if the build side is broadcast.
// buildRows is the best estimate of that side, whereas subplan.rows errs high.
func (b *builder) shuffleKeys(
	j *fragment.HashJoin, probe, build subplan, buildRows int64,
) (probeKeys, buildKeys []expr.Expr) {
	// NOT IN depends on whether any partition has a NULL, or any row at all; see shuffledNotIn.
	if b.opts.Nodes < 2 || b.opts.Exchange < 0 || !probe.distributed || j.Kind == fragment.NotInJoin {
		return nil, nil
	}
	forced := b.opts.Exchange > 0 && build.distributed && build.rows >= b.opts.Exchange
	cheaper := b.opts.Exchange == 0 && b.shuffleIsCheaper(j, probe, build)
	if !forced && !cheaper && !b.exceedsMemory(build.node.Fields(), buildRows) {
		return nil, nil
	}

	for i, probeKey := range j.ProbeKeys {
		// A constant on either side would send all its rows to one node.
		if len(expr.Columns(probeKey)) > 0 && len(expr.Columns(j.BuildKeys[i])) > 0 {
			probeKeys = append(probeKeys, probeKey)
			buildKeys = append(buildKeys, j.BuildKeys[i])
		}
	}
	return probeKeys, buildKeys
}

// shuffleIsCheaper compares shuffling both sides with building the hash table once on each node.
func (b *builder) shuffleIsCheaper(j *fragment.HashJoin, probe, build subplan) bool {
	threshold := int64(largeBuild)
	if probe.rows <= build.rows { // each node would build more rows than all of them probe
		threshold /= 8
	}
	broadcastRows := saturatingMul(build.rows, int64(b.opts.Nodes-1))
	if !build.distributed || build.rows < threshold || broadcastRows < probe.rows {
		return false
	}

	for i := range j.ProbeKeys { // other keys would be computed on both ends of the shuffle
		p, isP := j.ProbeKeys[i].(*expr.Column)
		q, isQ := j.BuildKeys[i].(*expr.Column)
		if !isP || !isQ || p.Typ != q.Typ {
			return false
		}
	}
	return true
}

// shuffleBy shuffles p by some expressions. A computed key travels as an extra column, which the receiver drops.
func (b *builder) shuffleBy(p subplan, keys []expr.Expr) fragment.Node {
	fields := p.node.Fields()
	wide := &fragment.Project{Input: p.node}
	for i, f := range fields {
		wide.Exprs = append(wide.Exprs, &expr.Column{Index: i, Name: f.Name, Typ: f.Type})
		wide.Names = append(wide.Names, f.Name)
	}
	narrow := &fragment.Project{Exprs: slices.Clone(wide.Exprs), Names: slices.Clone(wide.Names)}

	var hashed []int
	for _, key := range keys {
		if c, ok := key.(*expr.Column); ok {
			hashed = append(hashed, c.Index)
			continue
		}
		hashed = append(hashed, len(wide.Exprs))
		wide.Exprs = append(wide.Exprs, key)
		wide.Names = append(wide.Names, expr.Format(key))
	}
	if len(wide.Exprs) == len(fields) {
		return b.shuffle(p, hashed).node
	}

	p.node = wide
	narrow.Input = b.shuffle(p, hashed).node
	return narrow
}
