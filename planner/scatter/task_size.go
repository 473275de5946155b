package scatter

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// A task that does not aggregate should return about taskRows. If it only read so many, the search for one patient
// would take a task for each segment, and wait for each one's round trips in turn.
//
// So tasks that can drop rows grow while they return few, and those of cold segments begin as large as an aggregate's.
// That is a guess. A task that returns far too many rows is abandoned and run in small parts, so the coordinator never
// holds back much more than it would have without guessing.
const (
	maxTaskGrowth    = blockingTaskRows / taskRows
	taskGrowthFactor = 4
	maxHeldRows      = 2 * taskRows
)

var errTooManyRows = errors.New("the task returns too many rows to hold back")

// taskSizer chooses how many rows the tasks of one stage read. It is safe for concurrent use.
type taskSizer struct {
	growth atomic.Int64 // times taskRows; 0 until a task has shown what it returns
}

// rowsFor returns the size of a task that ends with a local or a cold segment. z may be nil.
func (z *taskSizer) rowsFor(isCold bool) int64 {
	if z == nil {
		return taskRows
	}
	growth := z.growth.Load()
	if growth == 0 && isCold {
		growth = maxTaskGrowth
	}
	return max(growth, 1) * taskRows
}

// observe sizes the next tasks by what one has read and returned.
func (z *taskSizer) observe(read, returned int64) {
	if z != nil && read >= taskRows {
		z.growth.Store(max(1, min(read/max(returned, 1), taskGrowthFactor*read/taskRows, maxTaskGrowth)))
	}
}

// newTaskSizer returns nil unless a stage streams a scan and can drop its rows.
func newTaskSizer(f *fragment.Fragment) *taskSizer {
	leaf, scans := drivingLeaf(f.Root).(*fragment.Scan)
	if !scans || f.BySource || isBlocking(f.Root) {
		return nil
	}
	others := len(fragment.Find[*fragment.Filter](f.Root)) + len(fragment.Find[*fragment.HashJoin](f.Root))
	if leaf.Filter == nil && others == 0 {
		return nil
	}
	return &taskSizer{}
}

// rows returns the rows of a task's segments.
func (t *task) rows() (rows int64) {
	for _, part := range t.scans {
		rows += part.rows
	}
	return rows
}

// boundedStream fails once it has returned maxHeldRows.
type boundedStream struct {
	operator.Stream
	rows int
}

// Next implements operator.Stream.
func (s *boundedStream) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := s.Stream.Next(ctx)
	if b != nil {
		if s.rows += b.NumSelected(); s.rows > maxHeldRows {
			return nil, coordinatorError{errTooManyRows}
		}
	}
	return b, err
}

// runInSmallParts runs the segments of an abandoned task in tasks of the smallest size, one after another.
func (g *gatherStream) runInSmallParts(ctx context.Context, t *task, forward func(*batch.Batch) error) error {
	g.sizer.growth.Store(1)
	segments := func(yield func(*schema.Segment, int32) bool) {
		for _, seg := range t.segments() {
			if !yield(seg.Segment, seg.ordinal) {
				return
			}
		}
	}
	for part := range g.q.scanTasks(ctx, g.f, segments, nil, false) {
		release := func() { g.q.sched.release(part.node, part.bytes) }
		if err := g.runHeldBack(ctx, g.stageRun, part, release, forward); err != nil {
			return err
		}
	}
	return context.Cause(ctx) // a cancellation may have cut the list of parts short
}

// isCold reports whether no node stores a segment.
func (q *queryRun) isCold(seg *schema.Segment) bool {
	if store, knows := q.local.env.Storage.(scan.ColdOpener); knows {
		return store.IsCold(seg)
	}
	return false
}
