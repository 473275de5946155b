package join

import (
	"context"
	"time"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
)

// joinOp probes with the rows of one input worker or, after a spill, with one partition at a time.
type joinOp struct {
	join      *hashJoin
	in        operator.Operator
	probe     *prober
	partition *partitionJoin
}

func (j *hashJoin) newWorker(in operator.Operator) (*joinOp, error) {
	p, err := j.newProber()
	return &joinOp{join: j, in: in, probe: p}, err
}

func (w *joinOp) Next(ctx context.Context) (*batch.Batch, error) {
	if err := w.join.prepare(ctx); err != nil {
		return nil, err
	}
	if w.join.spilled != nil {
		return w.nextSpilled(ctx)
	}
	w.probe.table = w.join.table
	return w.pull(ctx, w.in)
}

// pull returns the next output batch, reading from in as needed.
func (w *joinOp) pull(ctx context.Context, in operator.Operator) (*batch.Batch, error) {
	for {
		out, err := w.probe.next(ctx)
		if err != nil {
			return nil, err
		}
		if out != nil {
			w.join.stats.CountOutput(out)
			return out, nil
		}

		if err := w.join.rt.Err(); err != nil {
			return nil, err
		}

		b, err := in.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}

		begin := time.Now()
		err = w.probe.startBatch(b)
		w.join.stats.CountTime(begin)
		if err != nil {
			return nil, err
		}
	}
}

// nextSpilled joins one partition at a time. Workers claim partitions as they become free.
func (w *joinOp) nextSpilled(ctx context.Context) (*batch.Batch, error) {
	for {
		if w.partition == nil {
			p := int(w.join.nextPart.Add(1)) - 1
			if p >= spill.Fanout {
				return nil, nil
			}
			w.partition = &partitionJoin{worker: w, source: w.join.spilled, part: p}
		}
		b, err := w.partition.Next(ctx)
		if b != nil || err != nil {
			return b, err
		}
		w.partition = nil
	}
}

// partitionJoin joins one spilled partition or, if that is too large, its subpartitions.
type partitionJoin struct {
	worker *joinOp
	source *joinSpill
	part   int

	opened     bool
	build      *collector
	probe      operator.Operator
	table      *hashTable
	child      *partitionJoin
	nextNested int // next partition of build.nested
}

func (p *partitionJoin) Next(ctx context.Context) (*batch.Batch, error) {
	if !p.opened {
		p.opened = true
		if err := p.open(ctx); err != nil {
			return nil, err
		}
	}
	if p.build.nested != nil {
		return p.pullNested(ctx)
	}

	p.worker.probe.table = p.table
	b, err := p.worker.pull(ctx, p.probe)
	if b == nil {
		p.close()
	}
	return b, err
}

// open reads the build side of the partition into a table.
func (p *partitionJoin) open(ctx context.Context) error {
	j := p.worker.join
	build, err := p.source.build[p.part].Rewind()
	if err != nil {
		return err
	}
	if p.build, err = j.newCollector(); err != nil {
		return err
	}

	p.build.source = p.source
	if err := p.build.reload(build); err != nil {
		return err
	}
	if j.rt.Env.Debug.SpillAlways && p.source.level == 0 && p.part == 0 {
		if err := p.build.repartition(); err != nil {
			return err
		}
	}

	p.source.build[p.part].Discard()
	probe, err := p.source.probe[p.part].Rewind()
	if err != nil {
		return err
	}

	p.probe = operator.ReadSpill(probe)
	if p.build.nested != nil {
		if err := p.build.spillTo(p.build.nested); err != nil {
			return err
		}
		keys, err := newKeyEvaluator(j.rt, j.node.ProbeKeys, len(j.probe.Fields))
		if err != nil {
			return err
		}
		if err := j.spillProbe(ctx, p.probe, &keys, p.build.nested); err != nil {
			return err
		}
		p.source.probe[p.part].Discard()
		return nil
	}

	if p.table, err = j.newTable([]*collector{p.build}); err != nil {
		return err
	}
	p.table.hadNullKey, p.table.empty = p.source.hadNullKey, false
	return j.arrange(p.table)
}

func (p *partitionJoin) close() {
	p.build.release()
	if p.table != nil && p.table.ranges != nil {
		p.worker.join.rt.Release(p.worker.join.stats, p.table.ranges.reserved)
	}
	p.table = nil
	p.source.probe[p.part].Discard()
}

func (p *partitionJoin) pullNested(ctx context.Context) (*batch.Batch, error) {
	for p.nextNested < spill.Fanout {
		if p.child == nil {
			p.child = &partitionJoin{worker: p.worker, source: p.build.nested, part: p.nextNested}
		}
		b, err := p.child.Next(ctx)
		if b != nil || err != nil {
			return b, err
		}
		p.child = nil
		p.nextNested++
	}
	return nil, nil
}
