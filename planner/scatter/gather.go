package scatter

import (
	"context"
	"errors"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// gatherStream returns a stage's rows from all nodes, in any order. A task's rows are held back until it completes, so
// a retry cannot produce duplicates.
type gatherStream struct {
	*stageRun
	ctx    context.Context
	cancel context.CancelFunc
	once   sync.Once
	queue  chan batchOrError
	wg     sync.WaitGroup
}

func (q *queryRun) newGatherStream(ctx context.Context, f *fragment.Fragment) *gatherStream {
	g := &gatherStream{stageRun: q.newStageRun(f), queue: make(chan batchOrError, queueBatches)}
	g.ctx, g.cancel = context.WithCancel(ctx)
	return g
}

func (g *gatherStream) produce() {
	defer g.wg.Done()
	defer close(g.queue)
	defer g.finishReading(false)
	if err := g.forEachTask(g.ctx, g.forwardTask); err != nil {
		_ = g.send(g.ctx, batchOrError{err: err}) // fails only if the reader is gone
	}
}

func (g *gatherStream) send(ctx context.Context, it batchOrError) error {
	select {
	case g.queue <- it:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// heldRows is the complete output of a task.
type heldRows struct {
	buffer *exchangeBuffer
	stats  *operator.Stats
}

// holdBack reads a stream to its end, into a buffer that the caller must release.
func (q *queryRun) holdBack(ctx context.Context, in operator.Stream) (*exchangeBuffer, error) {
	out := q.workspace.newBuffer(in.Fields(), fragment.Distribution{})
	out.transient, out.grant = true, q.holdback
	err := out.fill(ctx, in)
	if err == nil {
		return out, nil
	}
	if out.writeFailed {
		err = coordinatorError{err}
	}
	return nil, errors.Join(err, out.release())
}

func (g *gatherStream) tryTask(ctx context.Context, t *task, node int) (heldRows, error) {
	s, _, err := g.q.startFragment(ctx, node, g.q.taskFragment(g.f, t))
	if err != nil {
		return heldRows{}, err
	}
	defer func() { _ = s.Close() }() // the outcome is already known
	buffer, err := g.q.holdBack(ctx, s)
	return heldRows{buffer, s.Stats()}, err
}

// forwardTask runs a task to completion and then forwards its rows.
func (g *gatherStream) forwardTask(ctx context.Context, t *task, release func()) error {
	runner := hedgedRunner[heldRows]{stageRun: g.stageRun, try: g.tryTask, discard: func(h heldRows) {
		_ = h.buffer.release() // a leftover file goes at the next start
	}}
	results, err := runner.run(ctx, t)
	release()
	defer runner.discardAll(results)

	for _, result := range results {
		result.cancel()
		g.stats.add(result.value.stats)
		if err == nil {
			err = g.forwardRows(ctx, result.value.buffer)
		}
	}
	return err
}

func (g *gatherStream) forwardRows(ctx context.Context, held *exchangeBuffer) error {
	rows := bufferStream{&bufferCursor{buf: held, end: 1}, held.fields}
	for {
		b, err := rows.Next(ctx)
		if b == nil || err != nil {
			return err
		}
		if err := g.send(ctx, batchOrError{b: b}); err != nil {
			return err
		}
	}
}

// Fields returns the stage's columns.
func (g *gatherStream) Fields() []batch.Field { return g.f.Root.Fields() }

// Stable implements operator.Lasting.
func (g *gatherStream) Stable() bool { return true }

// Next returns a batch from any completed task.
func (g *gatherStream) Next(ctx context.Context) (*batch.Batch, error) {
	g.once.Do(func() {
		g.wg.Add(1)
		go g.produce()
	})
	return dequeue(ctx, g.ctx, g.queue)
}

// Stop cancels the senders once a LIMIT is satisfied.
func (g *gatherStream) Stop() { g.cancel() }

// Close stops the senders and waits for them.
func (g *gatherStream) Close() error {
	g.cancel()
	g.once.Do(func() {})
	g.wg.Wait()
	return nil
}

// Stats returns one subtree per node.
func (g *gatherStream) Stats() *operator.Stats { return g.statsTree("Gather") }
