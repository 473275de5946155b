package grouping

import (
	"context"
	"fmt"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
)

// NewLimit returns a limit to the first rows by the given keys.
type NewLimit func(keys []operator.OrderKey, rows int) operator.KeyLimit

// New returns the workers of an Aggregate node over in. A nil demand materializes every group.
func New(
	r *operator.Runtime, n *fragment.Aggregate, in *operator.Pipe, demand *Demand, newLimit NewLimit,
) (*operator.Pipe, error) {
	a := &aggNode{
		rt:     r,
		node:   n,
		in:     in,
		fields: n.Fields(),
		stats:  &operator.Counters{Name: aggregateNames[n.Mode], Inputs: []*operator.Counters{in.Stats}},
	}
	if err := a.resolve(len(in.Fields)); err != nil {
		return nil, err
	}

	a.keys = groupkey.New(a.keyTypes, a.workerBytes(), r.Env.Debug)
	a.keys.OneSource = readsOneSource(n.Input)
	a.demand = a.usableDemand(demand)
	a.findRareGroups()
	a.firstKeys, a.newLimit = a.limitKeys(), newLimit
	a.stats.Detail = fmt.Sprintf("%d keys, %d aggregates", len(n.Keys), len(n.Calls))
	shared := &aggregation{agg: a}
	p := &operator.Pipe{Fields: a.fields, Stats: a.stats}
	for range max(len(in.Workers), 1) {
		p.Workers = append(p.Workers, &aggregateOp{shared: shared, cursor: spillCursor{agg: a}})
	}
	return p, nil
}

// aggregateOp emits the merged groups. The workers of one aggregation claim partitions in turn.
type aggregateOp struct {
	shared *aggregation
	cursor spillCursor
	out    groupOutput
}

func (p *aggregateOp) Next(ctx context.Context) (*batch.Batch, error) {
	a := p.shared.agg
	if err := p.shared.prepare(ctx); err != nil {
		return nil, err
	}

	for {
		if err := ctx.Err(); err != nil {
			return nil, err
		}

		begin := time.Now()
		b, err := p.nextBatch()
		if b != nil || err != nil {
			a.stats.CountTime(begin)
			if b != nil {
				a.stats.CountOutput(b)
			}
			return b, err
		}

		ok, err := p.advance(ctx)
		a.stats.CountTime(begin)
		if !ok || err != nil {
			return nil, err
		}
	}
}

func (p *aggregateOp) nextBatch() (*batch.Batch, error) {
	if s := p.shared; s.merged != nil && s.agg.spilled == nil {
		return s.merged.nextBatch(s.agg)
	}
	return p.out.nextBatch(p.shared.agg)
}

// advance claims the next table to emit, which may be empty. It returns false when none is left.
func (p *aggregateOp) advance(ctx context.Context) (bool, error) {
	p.out.releaseTable()

	s := p.shared
	switch {
	case s.agg.spilled != nil:
		t, err := p.cursor.nextTable(ctx)
		if t == nil || err != nil {
			return false, err
		}
		return true, p.out.startTable(s.agg, t)
	case s.radix != nil:
		part := int(s.nextPart.Add(1)) - 1
		if part >= s.radix.numPartitions() {
			return false, nil
		}
		t, err := s.radix.mergePartition(part, &p.out)
		if t == nil || err != nil {
			return err == nil, err
		}
		return true, p.out.startTable(s.agg, t)
	}

	return false, nil
}
