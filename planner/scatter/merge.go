package scatter

import (
	"context"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// mergeStream exposes a stage as one sorted stream per node and implements operator.Merger.
//
// Rows are forwarded as they arrive. Sort breaks ties by all columns, so a task yields the same sequence on every node.
// If a node fails after 10,000 rows, its replacement skips the first 10,000.
type mergeStream struct {
	*stageRun
	ctx    context.Context
	cancel context.CancelFunc
	once   sync.Once
	inputs []*mergeInput
	wg     sync.WaitGroup
}

// mergeInput is the sorted stream of one node.
type mergeInput struct {
	merge *mergeStream
	queue chan batchOrError
}

func (q *queryRun) newMergeStream(ctx context.Context, f *fragment.Fragment) *mergeStream {
	s := &mergeStream{stageRun: q.newStageRun(f)}
	s.ctx, s.cancel = context.WithCancel(ctx)
	for range q.nodes {
		s.inputs = append(s.inputs, &mergeInput{merge: s, queue: make(chan batchOrError, queueBatches)})
	}
	return s
}

// startTasks starts all nodes at once, whichever input is read first.
func (s *mergeStream) startTasks() {
	defer s.wg.Done()
	err := s.q.awaitInputs(s.ctx, s.f)
	begun := make([]bool, len(s.inputs))
	if err == nil {
		for t := range s.q.splitStage(s.ctx, s.f, true) {
			begun[t.node] = true
			s.wg.Add(1)
			go func(p *mergeInput) {
				defer s.wg.Done()
				defer close(p.queue)
				if err := p.streamTask(t); err != nil {
					p.send(batchOrError{err: err})
				}
			}(s.inputs[t.node])
		}
	}

	for i, p := range s.inputs {
		if begun[i] {
			continue
		}
		if err != nil {
			p.send(batchOrError{err: err})
		}
		close(p.queue)
	}
}

func (p *mergeInput) send(it batchOrError) bool {
	select {
	case p.queue <- it:
		return true
	case <-p.merge.ctx.Done():
		return false
	}
}

// peekedStream is a task's stream together with its first batch.
type peekedStream struct {
	operator.Stream
	b *batch.Batch
}

// streamTask forwards a task's rows, resuming on another node after a failure.
func (p *mergeInput) streamTask(t *task) error {
	delivered := int64(0)
	for {
		winner, err := runHedged(p.merge.ctx, p.merge.stageRun, t,
			func(ctx context.Context, node Transport) (*peekedStream, error) {
				return p.resume(ctx, node, t, delivered)
			}, func(h *peekedStream) { _ = h.Close() })
		if err != nil {
			return err
		}

		retry, err := p.forward(winner.value, &delivered)
		winner.cancel()
		if !retry {
			return err
		}
		if t.node = p.merge.q.nextNode(t); t.node < 0 {
			if !t.nextRound(p.merge.ctx) {
				return failures{{p.merge.q.nodes[winner.node].Node(), err}}.summarize(t)
			}
			t.node = p.merge.q.nextNode(t)
		}
	}
}

// resume starts a task and skips the rows already delivered.
func (p *mergeInput) resume(ctx context.Context, node Transport, t *task, delivered int64) (*peekedStream, error) {
	s, err := node.Run(ctx, p.merge.q.taskFragment(p.merge.f, t))
	if err != nil {
		return nil, err
	}

	for {
		b, err := s.Next(ctx)
		if err == nil && b == nil && delivered > 0 {
			err = errs.New(errs.Corrupt, "rows-differ",
				"node %s returned fewer sorted rows than another node for the same segments (%d missing)",
				node.Node(), delivered)
		}
		if err != nil {
			_ = s.Close()
			return nil, err
		}

		if b == nil {
			return &peekedStream{s, nil}, nil
		}
		if n := int64(b.NumSelected()); n <= delivered {
			delivered -= n
			continue
		}
		return &peekedStream{s, skipRows(b, int(delivered))}, nil
	}
}

// skipRows returns a batch without its first rows.
func skipRows(b *batch.Batch, rows int) *batch.Batch {
	if rows == 0 {
		return b
	}
	b = b.Compact()
	return b.Slice(rows, b.Len)
}

// forward sends the rest of a stream and counts its rows. retry reports that another node should take over.
//
// A partial batch is usually the last, so forward reads ahead before sending it. The task's statistics arrive with the
// end of the stream, which a satisfied LIMIT would never read.
func (p *mergeInput) forward(h *peekedStream, delivered *int64) (retry bool, err error) {
	defer func() { _ = h.Close() }()
	for b := h.b; b != nil; {
		owned, rows := operator.CloneBatch(b), int64(b.NumSelected())
		ahead := rows < batch.MaxRows
		if ahead {
			b, err = p.readBatch(h)
		}
		if !p.send(batchOrError{b: owned}) {
			return false, nil
		}

		*delivered += rows
		if !ahead {
			b, err = p.readBatch(h)
		}
		if err != nil {
			return p.merge.ctx.Err() == nil && isRetryable(err), err
		}
	}

	if h.b == nil {
		p.merge.stats.add(h.Stats())
	}
	return false, nil
}

// readBatch reads one batch and records the task's statistics at the end of the stream.
func (p *mergeInput) readBatch(h *peekedStream) (*batch.Batch, error) {
	b, err := h.Next(p.merge.ctx)
	if b == nil && err == nil {
		p.merge.stats.add(h.Stats())
	}
	return b, err
}

// Fields returns the stage's columns.
func (s *mergeStream) Fields() []batch.Field { return s.f.Root.Fields() }

// Parts returns the per-node streams. Use either these or Next.
func (s *mergeStream) Parts() []operator.Stream {
	out := make([]operator.Stream, len(s.inputs))
	for i, p := range s.inputs {
		out[i] = p
	}
	return out
}

// Next is valid only with a single node; several streams must be merged through Parts.
func (s *mergeStream) Next(ctx context.Context) (*batch.Batch, error) { return s.inputs[0].Next(ctx) }

// Stop cancels the senders once a LIMIT is satisfied.
func (s *mergeStream) Stop() { s.cancel() }

// Close stops the senders and waits for them.
func (s *mergeStream) Close() error {
	s.cancel()
	s.once.Do(func() {})
	s.wg.Wait()
	return nil
}

// Stats returns one subtree per node.
func (s *mergeStream) Stats() *operator.Stats { return s.statsTree("Merge") }

func (p *mergeInput) Fields() []batch.Field  { return p.merge.Fields() }
func (p *mergeInput) Stats() *operator.Stats { return nil }
func (p *mergeInput) Close() error           { return nil }

func (p *mergeInput) Next(ctx context.Context) (*batch.Batch, error) {
	p.merge.once.Do(func() {
		p.merge.wg.Add(1)
		go p.merge.startTasks()
	})
	return dequeue(ctx, p.merge.ctx, p.queue)
}
