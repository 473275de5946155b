package scatter

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A reusable stage has a task for each unit: a large segment, or the segments of a source (reuse_units.go). Segments
// never change, so the coordinator keeps each task's partial aggregates, and next time runs only the tasks of the units
// that are new. The other nodes see ordinary tasks.

// Partials keeps the partial aggregates of one caller's query. It must be safe for concurrent use.
type Partials interface {
	Load(PartialKey) (_ Partial, found bool)
	// Store copies the rows, if there is room.
	Store(PartialKey, Partial)
}

// PartialKey identifies a stage's computation and the rows of one unit.
type PartialKey [48]byte

// Partial is the outcome of a unit's task. Its rows must not be modified.
type Partial struct {
	Rows     []*batch.Batch
	Warnings []expr.Warning
}

const (
	// maxPartialBytes bounds the rows of a unit that are collected to be kept.
	maxPartialBytes = 16 << 20
	// maxUnitsPerNode bounds the units that a node computes at once. One is too small to occupy many cores.
	maxUnitsPerNode = 8
)

// reuses reports whether a stage runs unit by unit. The planner may have added to a stage after it has marked it.
func (q *queryRun) reuses(stage int) bool {
	f := &q.plan.Stages[stage]
	root, aggregates := f.Root.(*fragment.Aggregate)
	if q.partials == nil || !f.Reusable || !aggregates {
		return false
	}
	return fragment.ReusableScan(root.Input, q.plan.Stages) != nil
}

// reuseStream is the gatherStream of a reusable stage.
type reuseStream struct {
	*gatherStream

	mu         sync.Mutex
	inputStats []*operator.Stats
}

func (q *queryRun) newReuseStream(ctx context.Context, f *fragment.Fragment) *reuseStream {
	s := &reuseStream{gatherStream: q.newGatherStream(ctx, f)}
	s.work = s.forwardUnits
	return s
}

// Stats includes the stages that were read as constants.
func (s *reuseStream) Stats() *operator.Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := s.tasksStats("Gather")
	stats.Inputs = append(stats.Inputs, s.inputStats...)
	return stats
}

func (s *reuseStream) forwardUnits(ctx context.Context) (err error) {
	f := *s.f
	if f.Root, err = s.withConstantInputs(ctx, f.Root); err != nil {
		return err
	}
	run := s.q.newStageRun(&f)
	run.perNode = min(max(s.q.local.env.Parallelism, minTasksPerNode), maxUnitsPerNode)
	units, err := run.divideIntoUnits(ctx)
	if err != nil {
		return err
	}
	if units.anyCold && !f.BySource { // such units mostly wait, and hold no patients
		run.perNode = maxUnitsPerNode
	}

	var missing []*unit
	for _, u := range units.all {
		if kept, found := s.q.partials.Load(u.key); !found {
			missing = append(missing, u)
		} else if err := s.replay(ctx, kept); err != nil {
			return err
		}
	}
	return run.dispatch(ctx, units.tasksFor(missing), func(ctx context.Context, t *task, release func()) error {
		return s.computeUnit(ctx, run, t, release)
	})
}

// withConstantInputs replaces each input stage by its one row, which thereby becomes a part of the keys.
func (s *reuseStream) withConstantInputs(ctx context.Context, n fragment.Node) (_ fragment.Node, err error) {
	if r, receives := n.(*fragment.Receive); receives {
		return s.readConstant(ctx, r)
	}
	n = fragment.MapInputs(n, func(in fragment.Node) fragment.Node {
		if err == nil {
			in, err = s.withConstantInputs(ctx, in)
		}
		return in
	})
	return n, err
}

func (s *reuseStream) readConstant(ctx context.Context, r *fragment.Receive) (fragment.Node, error) {
	in, err := s.q.openInput(ctx, r)
	if err != nil {
		return nil, err
	}
	batches, err := readAll(ctx, in)
	constant := noRows(r)
	for _, b := range batches {
		b = b.Compact()
		for i := range b.Len {
			row := make([]schema.Value, len(b.Cols))
			for k, column := range b.Cols {
				row[k] = column.Value(i)
			}
			constant.Rows = append(constant.Rows, row)
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.inputStats = append(s.inputStats, in.Stats())
	return constant, cmp.Or(err, in.Close())
}

func (s *reuseStream) replay(ctx context.Context, kept Partial) error {
	raise(ctx, kept.Warnings)
	for _, b := range kept.Rows {
		own := &batch.Batch{Len: b.Len, Cols: slices.Clone(b.Cols)}
		if err := s.send(ctx, batchOrError{b: own}); err != nil {
			return err
		}
	}
	return nil
}

func raise(ctx context.Context, warnings []expr.Warning) {
	for _, w := range warnings {
		expr.WarningsOf(ctx).Add(w)
	}
}

// computeUnit runs a unit's task, forwards its rows and keeps them.
func (s *reuseStream) computeUnit(ctx context.Context, run *stageRun, t *task, release func()) error {
	var computed Partial
	var bytes int64
	var warnings expr.Warnings
	err := s.runHeldBack(expr.WithWarnings(ctx, &warnings), run, t, release, func(b *batch.Batch) error {
		if bytes += b.MemBytes(); bytes <= maxPartialBytes {
			computed.Rows = append(computed.Rows, new(*b))
		}
		return s.send(ctx, batchOrError{b: b})
	})

	computed.Warnings = warnings.Since(0)
	raise(ctx, computed.Warnings)
	if err == nil && ctx.Err() == nil && bytes <= maxPartialBytes {
		s.q.partials.Store(t.unit.key, computed)
	}
	return err
}
