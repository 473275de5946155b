package scatter

import (
	"context"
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

// forwardTask runs a task to completion and then forwards its rows.
func (g *gatherStream) forwardTask(ctx context.Context, t *task, release func()) error {
	done, err := runHedged(ctx, g.stageRun, t, func(ctx context.Context, node Transport) (*exchangeBuffer, error) {
		s, err := node.Run(ctx, g.q.taskFragment(g.f, t))
		if err != nil {
			return nil, err
		}
		defer func() { _ = s.Close() }() // the outcome is already known

		out := g.q.local.newBuffer(s.Fields(), fragment.Distribution{})
		out.transient, out.grant = true, g.q.holdback
		if err := out.fill(ctx, s); err != nil {
			_ = out.release()
			return nil, err
		}
		g.stats.add(s.Stats())
		return out, nil
	}, func(out *exchangeBuffer) { _ = out.release() })
	release()
	if err != nil {
		return err
	}

	done.cancel()
	defer func() { _ = done.value.release() }()
	rows := bufferStream{&bufferCursor{buf: done.value, end: 1}, done.value.fields}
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
