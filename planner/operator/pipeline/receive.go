package pipeline

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/operator/sorting"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/priority"
)

// receiveOp reads the output of another stage.
type receiveOp struct {
	in    operator.Stream
	stats *operator.Counters
}

func (s *receiveOp) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := s.in.Next(ctx)
	if b != nil && s.stats != nil {
		s.stats.CountOutput(b)
	}
	return b, err
}

// newReceive reads the rows of another stage. Sorted senders are merged. Unsorted rows are spread over all workers, so
// that a final aggregation can run in parallel.
func newReceive(r *operator.Runtime, n *fragment.Receive, inputs operator.Inputs) (*operator.Pipe, error) {
	in, ok := inputs[n.Stage]
	if !ok {
		return nil, errs.New(errs.Invalid, "bad-fragment", "stage %d was not sent to this node", n.Stage)
	}

	c := &operator.Counters{
		Name:   "Receive",
		Detail: fmt.Sprintf("stage %d", n.Stage),
		Inputs: []*operator.Counters{{Remote: in.Stats}},
	}
	p := &operator.Pipe{Fields: n.Output, Stats: c}
	m, separable := in.(operator.Merger)
	if len(n.Keys) > 0 && separable && len(m.Parts()) > 1 {
		var sources []operator.Operator
		for _, part := range m.Parts() {
			sources = append(sources, &receiveOp{in: part})
		}
		p.Workers = []operator.Operator{sorting.NewMerge(sources, n.Output, n.Keys, r.Env.Debug.BatchRows, c)}
		return p, nil
	}

	if len(n.Keys) > 0 || r.Env.Parallelism == 1 {
		p.Workers = []operator.Operator{&receiveOp{in: in, stats: c}}
		return p, nil
	}

	lanes := []operator.Stream{in}
	if d, ok := in.(operator.Divisible); ok {
		lanes = d.Divide(max(r.Env.Parallelism/2, 2)) // the other workers meanwhile compute what they have fetched
	}
	op := &sharedReceiveOp{idle: make(chan *receiveOp, len(lanes))}
	for _, lane := range lanes {
		op.idle <- &receiveOp{in: lane, stats: c}
	}
	for range r.Env.Parallelism {
		p.Workers = append(p.Workers, &turnTakingOp{in: op, worker: priority.Worker{Ticket: r.Ticket}})
	}
	return p, nil
}

// sharedReceiveOp lets several goroutines take turns at some streams. Each owns the batches it gets, and none sees the
// end before all streams have ended.
type sharedReceiveOp struct {
	idle  chan *receiveOp // has room for all, and is closed after the last has ended
	ended atomic.Int64
}

func (s *sharedReceiveOp) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		var lane *receiveOp
		select {
		case lane = <-s.idle:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if lane == nil {
			return nil, nil
		}

		b, err := lane.Next(ctx)
		if b != nil {
			b = operator.Retain(lane.in, b)
		}
		if b != nil || err != nil {
			s.idle <- lane
			return b, err
		}
		if s.ended.Add(1) == int64(cap(s.idle)) {
			close(s.idle)
		}
	}
}

// turnTakingOp is the source of a pipeline that has no scan.
type turnTakingOp struct {
	in     operator.Operator
	worker priority.Worker
}

func (s *turnTakingOp) Next(ctx context.Context) (*batch.Batch, error) {
	b, err := s.in.Next(ctx) // first, since it may wait for a whole stage
	if b == nil || err != nil {
		s.worker.Finish()
		return nil, err
	}
	if err := s.worker.AwaitTurn(ctx); err != nil {
		return nil, err
	}
	return b, nil
}
