package scatter

import (
	"context"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// queueBatches is how many batches a stage may queue for the coordinator before backpressure applies. A merge has a
	// queue for each node, so 100 nodes queue 400 batches.
	queueBatches = 4
	// minTasksPerNode lets one task compute while another is sent.
	minTasksPerNode = 2
	// The operators of a task use all the node's cores, but not while it begins or ends, nor for few row groups. So a
	// larger node runs a task for every coresPerTask, if the query has taskMemoryBytes for each.
	coresPerTask    = 4
	taskMemoryBytes = 1 << 30
)

// tasksPerNode returns a node's concurrency within a stage. The coordinator takes its own size for that of its peers.
func tasksPerNode(cores int, queryMemory int64) int {
	return max(minTasksPerNode, min(cores/coresPerTask, int(queryMemory/taskMemoryBytes)))
}

type batchOrError struct {
	b   *batch.Batch
	err error
}

// dequeue returns the next batch, or nil once the sender has closed the queue.
func dequeue(ctx, sender context.Context, queue <-chan batchOrError) (*batch.Batch, error) {
	select {
	case it := <-queue:
		if it.b == nil && it.err == nil && sender.Err() != nil {
			break // closed by cancellation
		}
		return it.b, it.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	return nil, errs.New(errs.Canceled, "canceled", "the query was closed")
}

// readAll returns the remaining batches of a stream.
func readAll(ctx context.Context, s operator.Stream) (rows []*batch.Batch, err error) {
	for {
		b, err := s.Next(ctx)
		if b == nil || err != nil {
			return rows, err
		}
		rows = append(rows, operator.Retain(s, b))
	}
}

// labeledStream adds the node's name to a stream's statistics.
type labeledStream struct {
	operator.Stream
	node string
}

// Stable implements operator.Lasting.
func (n *labeledStream) Stable() bool {
	l, ok := n.Stream.(operator.StableStream)
	return ok && l.Stable()
}

// Drain implements operator.Drainable.
func (n *labeledStream) Drain(ctx context.Context, consume func(*batch.Batch) error) error {
	return operator.Drain(ctx, n.Stream, consume)
}

func (n *labeledStream) Stats() *operator.Stats {
	s := n.Stream.Stats()
	if s != nil {
		s.Node = n.node
	}
	return s
}
