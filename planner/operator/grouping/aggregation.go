package grouping

import (
	"context"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/planner/operator/spill"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/panics"
)

// aggregation coordinates the workers of one Aggregate node.
//
// Each input worker is drained by its own goroutine into its own sink. Small tables are then merged into one; large
// ones are merged by hash partition, in parallel and on demand. A table that exceeds the memory grant is spilled and
// starts over empty.
type aggregation struct {
	agg  *aggNode
	once sync.Once
	err  error

	sinks      []*sink
	logs       logTargets
	serialRows int // rows consumed before the other workers started

	merged   *mergedOutput // the result, if the tables were merged into one
	radix    *radixMerge   // the result, if they are merged by partition
	nextPart atomic.Int64  // next partition to emit
}

// prepare drains the input and combines the tables. The first caller does the work; the others wait.
func (a *aggregation) prepare(ctx context.Context) error {
	a.once.Do(func() {
		defer panics.Recover(nil, &a.err) // or the other workers would emit incomplete groups
		a.sinks = make([]*sink, len(a.agg.in.Workers))
		if a.err = a.drainSerially(ctx); a.err == nil {
			a.err = a.agg.rt.Parallel(len(a.sinks), func(i int) error { return a.drain(ctx, i, math.MaxInt) })
		}
		if a.err == nil {
			if complete := completeGroups(a.sinks); complete != nil {
				a.agg.demand.having, a.agg.incomplete = complete, true
			}
			begin := time.Now()
			a.err = a.combine()
			a.agg.stats.CountTime(begin)
		}
	})
	return a.err
}

// maxSerialStates is the number of partial states that one worker merges alone. With more workers, their tables would
// need a second merge.
const maxSerialStates = 1 << 15

// drainSerially starts a final aggregation with one worker, and drops the others if the input proves small.
func (a *aggregation) drainSerially(ctx context.Context) error {
	if !a.agg.isFinal() || len(a.sinks) == 1 || !hasSharedSource(a.agg.node.Input) {
		return nil
	}
	err := a.drain(ctx, 0, maxSerialStates)
	if a.serialRows < maxSerialStates {
		a.sinks = a.sinks[:1]
	}
	return err
}

// hasSharedSource reports whether the workers of n pull from one source, so that all are exhausted when one is. Workers
// of joins and scans have rows of their own.
func hasSharedSource(n fragment.Node) bool {
	switch n := n.(type) {
	case *fragment.Receive, *fragment.Aggregate:
		return true
	case *fragment.Expand:
		return hasSharedSource(n.Input)
	case *fragment.Project:
		return hasSharedSource(n.Input)
	case *fragment.Filter:
		return hasSharedSource(n.Input)
	}
	return false
}

// drain aggregates input i into sink i, and stops after the batch that reaches maxRows.
func (a *aggregation) drain(ctx context.Context, i, maxRows int) error {
	if a.sinks[i] == nil {
		t, err := a.agg.newTable()
		if err != nil {
			return err
		}
		a.sinks[i] = &sink{table: t, shared: &a.logs}
		if n := a.agg; len(n.firstKeys) > 0 {
			limit := n.newLimit(n.firstKeys, n.demand.top.rows)
			a.sinks[i].first = &firstGroups{limit: limit, checked: make([]*batch.Dictionary, len(n.specs))}
		}
	}

	s, rows := a.sinks[i], 0
	for n := 1; rows < maxRows; n++ {
		b, err := a.agg.in.Workers[i].Next(ctx)
		if err != nil {
			return err
		}
		if b == nil {
			return nil
		}

		begin := time.Now()
		if rows += b.NumSelected(); maxRows < math.MaxInt {
			a.serialRows = rows
		}
		if err := s.consume(b); err != nil {
			return err
		}
		if err := s.reserveOrSpill(a.agg.rt.Env.Debug.SpillAlways && n%4 == 0); err != nil {
			return err
		}
		a.agg.stats.CountTime(begin)
	}
	return nil
}

// Tables within these limits are merged into one; larger ones are partitioned by the top bits of the key hash.
const (
	mergeWholeGroups = 1 << 14
	mergeWholeBytes  = 4 << 20
	// maxFinalizeGroups is the limit for states with a parallel finalize step, which then provides the parallelism.
	maxFinalizeGroups = 1 << 16
)

// combine chooses how to merge the workers' tables.
func (a *aggregation) combine() error {
	if a.agg.spilled != nil {
		return a.spillAll()
	}

	groups, bytes := 0, int64(0)
	for _, s := range a.sinks {
		groups += s.table.numGroups()
		bytes += s.table.memBytes()
	}

	for _, s := range []*logTables{a.logs.hashed, a.logs.dense} {
		if s != nil {
			bytes += s.memBytes()
		}
	}

	logged := a.logs.hashed != nil || a.logs.dense != nil
	trivial := len(a.sinks) == 1 || len(a.agg.keyTypes) == 0
	small := groups <= mergeWholeGroups && bytes <= mergeWholeBytes
	if !logged && (trivial || small || a.mergesDirectly() || a.finalizesInParallel(groups)) {
		return a.mergeIntoOne()
	}
	partitionBytes := bytes / spill.Fanout
	for _, s := range a.sinks {
		for _, l := range s.rowLogs() {
			partitionBytes += l.spilled.mergeBytes()
		}
	}
	if !a.sinks[0].table.reserve(partitionBytes*int64(a.agg.rt.Env.Parallelism) + operator.ReserveStep) {
		return a.spillAll() // not even the partitions being merged would fit
	}

	var err error
	a.radix, err = newRadixMerge(a.agg, a.sinks, &a.logs)
	return err
}

func (a *aggregation) finalizesInParallel(groups int) bool {
	return groups <= maxFinalizeGroups &&
		slices.ContainsFunc(a.sinks, func(s *sink) bool { return s.table.hasParallelFinalize() })
}

func (a *aggregation) spillAll() error {
	return a.agg.rt.Parallel(len(a.sinks), func(i int) error {
		s := a.sinks[i]
		err := s.flushAndSpill()
		s.log, s.dense = nil, nil
		return err
	})
}

func (a *aggregation) mergeIntoOne() error {
	t := a.sinks[0].table
	for _, o := range a.sinks[1:] {
		if err := t.absorb(o.table, operator.AllRows(o.table.numGroups())); err != nil {
			return err
		}
		o.table.release()
	}

	if len(a.agg.keyTypes) == 0 && t.numGroups() == 0 {
		t.growTo(1)
	}

	a.merged = &mergedOutput{waiting: t}
	if err := t.finalize(); err != nil {
		return err
	}
	return a.sinks[0].reserveOrSpill(false) // the merged table may exceed the grant even though its inputs fit
}

// Up to these numbers of tables, one goroutine that merges their codes in order beats all of them merging by hash
// partition, which packs the keys anew and reads the states at random.
const maxDirectMerge, maxCodedMerge = 4, 2

func (a *aggregation) mergesDirectly() bool {
	return len(a.sinks) <= maxDirectMerge && !slices.ContainsFunc(a.sinks, func(s *sink) bool {
		width, direct := groupkey.CodeBits(s.table.keys, logGroups)
		return !direct && (width == 0 || len(a.sinks) > maxCodedMerge)
	})
}
