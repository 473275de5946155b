package scatter

import (
	"context"

	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

const (
	// queueBatches is how many batches a stage may queue for the coordinator before backpressure applies.
	queueBatches = 4
	// tasksPerNode is a node's concurrency within a stage: one task computes while another is sent.
	tasksPerNode = 2
)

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

// sliceStream streams batches from memory.
type sliceStream struct {
	rows   []*batch.Batch
	fields []batch.Field
}

func (a *sliceStream) Fields() []batch.Field { return a.fields }

func (a *sliceStream) Stats() *operator.Stats { return nil }

func (a *sliceStream) Close() error { return nil }

// Stable implements operator.Lasting.
func (a *sliceStream) Stable() bool { return true }

func (a *sliceStream) Next(context.Context) (*batch.Batch, error) {
	if len(a.rows) == 0 {
		return nil, nil
	}
	b := a.rows[0]
	a.rows = a.rows[1:]
	return b, nil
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

func (n *labeledStream) Stats() *operator.Stats {
	s := n.Stream.Stats()
	if s != nil {
		s.Node = n.node
	}
	return s
}
