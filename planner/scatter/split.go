package scatter

import (
	"context"
	"iter"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/schema"
)

// readFraction is the fraction of a segment's bytes that a scan's columns make up.
type readFraction float64

func scanFraction(scan *fragment.Scan) readFraction {
	all := int64(0)
	for i := range scan.Segments {
		all += scan.Segments[i].Bytes
	}
	if scan.Bytes <= 0 || all <= scan.Bytes {
		return 1
	}
	return readFraction(scan.Bytes) / readFraction(all)
}

func (p readFraction) scale(bytes int64) int64 { return int64(p * readFraction(bytes)) }

// Task sizes. They bound the work lost with a node. Tasks that do not aggregate are small, because their rows are held
// back until they complete, unless they drop most rows (task_size.go).
//
// With 7 million segments on 100 nodes, a node scans 70,000. Doubling reaches maxTaskSegments after about 500 tasks, so
// a shuffle leaves about 50,000 buffers, of the million that a fragment can name. The other sizes describe one task or
// one receiver, and do not depend on the cluster.
const (
	taskRows         = 1 << 19
	blockingTaskRows = 1 << 28
	rowsPerReceiver  = 1 << 17  // shuffled rows that justify one more receiving node
	bytesPerReceiver = 32 << 20 // the same for few rows with large states
	passThroughRows  = 1 << 13  // rows per shuffle task whose output is as large as its input
	// segments in the first tasks of all nodes together; small, so that work starts during scheduling
	initialSegments = 1024
	maxTaskSegments = 4096
	// Every receiver of a shuffle fetches from every task. To limit the number of tasks in a huge scan, a node's task
	// size doubles after this many.
	tasksPerDoubling = 32
)

// splitStage divides a stage into tasks, lazily. With onePerNode, each node gets at most one, apart from the
// last task of a stage by source.
func (r *stageRun) splitStage(ctx context.Context, onePerNode bool) iter.Seq[*task] {
	q, f := r.q, r.f
	if f.BySource {
		return q.sourceTasks(f, onePerNode)
	}
	switch n := drivingLeaf(f.Root).(type) {
	case *fragment.Scan:
		return q.scanTasks(ctx, f, scanSegments(n), r.sizer, onePerNode)
	case *fragment.Receive:
		return q.shuffleTasks(f, n, onePerNode)
	}
	return func(func(*task) bool) {}
}

// scanTasks divides some segments of a stage's driving scan.
func (q *queryRun) scanTasks(
	ctx context.Context, f *fragment.Fragment, segments iter.Seq2[*schema.Segment, int32], sizer *taskSizer,
	onePerNode bool,
) iter.Seq[*task] {
	scan, aggregates := drivingLeaf(f.Root).(*fragment.Scan), isBlocking(f.Root)
	leavesBuffers := f.Output.Kind != fragment.Single || q.plan.SharedNumber(f.Stage) > 0

	return func(yield func(*task) bool) {
		open, emitted := make([]*task, len(q.nodes)), make([]int, len(q.nodes))
		maxSegments, read := make([]int, len(q.nodes)), scanFraction(scan)
		for seg, ordinal := range segments {
			bytes := read.scale(seg.Bytes)
			n := q.sched.assignSegment(seg, bytes)
			if open[n] == nil {
				open[n] = &task{node: n}
				maxSegments[n] = min(max(initialSegments/len(q.nodes), 16, 2*maxSegments[n]), maxTaskSegments)
			}

			maxRows := int64(blockingTaskRows)
			if !aggregates {
				maxRows = sizer.rowsFor(sizer != nil && q.isCold(seg))
				open[n].isEnlarged = sizer != nil && !onePerNode && open[n].rows() >= taskRows
			}
			part := open[n].addSegment(scan, seg, ordinal)
			open[n].bytes += bytes
			hasRoom := len(part.segments) < maxSegments[n] && part.rows < maxRows<<(emitted[n]/tasksPerDoubling)
			if onePerNode || hasRoom {
				continue
			}
			if leavesBuffers {
				emitted[n]++
			}
			if ctx.Err() != nil || !yield(open[n]) {
				return
			}
			open[n] = nil
		}

		for _, t := range open {
			if t != nil && !yield(t) {
				return
			}
		}
	}
}

// shuffleTasks divides a stage by the partitions of its input. A small input stays on the coordinator.
func (q *queryRun) shuffleTasks(f *fragment.Fragment, r *fragment.Receive, onePerNode bool) iter.Seq[*task] {
	return func(yield func(*task) bool) {
		k := q.exchangeFor(r.Stage)
		rows, bytes := k.totalSize()
		count := min(len(q.nodes), int(max(rows/rowsPerReceiver, bytes/bytesPerReceiver))+1)
		if !onePerNode {
			rowsPerTask := int64(passThroughRows)
			if reduces(f.Root) {
				rowsPerTask = taskRows
			}
			count = min(k.partitions, max(count, int(rows/rowsPerTask)))
		}

		for i := range count {
			t := &task{
				bytes: bytes / int64(count),
				first: i * k.partitions / count,
				end:   (i + 1) * k.partitions / count,
			}
			if t.node = i; !onePerNode {
				t.node = 0
				if count > 1 {
					t.node = q.sched.assignAnywhere(t.bytes)
				}
			}

			if !yield(t) {
				return
			}
		}
	}
}
