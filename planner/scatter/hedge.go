package scatter

import (
	"context"
	"errors"
	"time"
)

// attemptResult is the outcome of running a task on one node. cancel releases what it still holds there.
type attemptResult[T any] struct {
	value  T
	node   int
	cancel context.CancelFunc
	err    error
}

// maxRecomputes bounds the lost input buffers that are recomputed for one task.
const maxRecomputes = 8

// runHedged runs a task until one attempt succeeds. It retries on another node after a retryable failure and sends a
// hedged request if the task becomes a straggler. The first success wins. The other attempts are canceled and awaited,
// and discard receives any value they produced.
func runHedged[T any](
	ctx context.Context, r *stageRun, t *task, try func(context.Context, Transport) (T, error), discard func(T),
) (attemptResult[T], error) {
	a := &attempts[T]{
		stage:   r,
		task:    t,
		try:     try,
		results: make(chan attemptResult[T]),
		running: map[int]context.CancelFunc{},
	}
	begin := time.Now()
	tick := time.NewTicker(r.q.stragglerCheckInterval())
	defer tick.Stop()

	a.launch(ctx, t.node)
	for {
		select {
		case x := <-a.results:
			delete(a.running, x.node)
			if x.err == nil {
				a.cancelAll(discard)
				r.latency.observe(t.bytes, time.Since(begin))
				return x, nil
			}

			x.cancel()
			if err := a.retryAfter(ctx, x.node, x.err); err != nil {
				a.cancelAll(discard)
				return attemptResult[T]{}, err
			}
		case <-tick.C:
			if next := r.hedgeTarget(t, time.Since(begin), len(a.running)); next >= 0 {
				a.launch(ctx, next)
			}
		case <-ctx.Done():
			a.cancelAll(discard)
			return attemptResult[T]{}, context.Cause(ctx)
		}
	}
}

// attempts tracks the concurrent attempts at one task.
type attempts[T any] struct {
	stage *stageRun
	task  *task
	try   func(context.Context, Transport) (T, error)

	results    chan attemptResult[T]
	running    map[int]context.CancelFunc // by node
	failed     failures
	recomputes int
}

func (a *attempts[T]) launch(ctx context.Context, node int) {
	ctx, cancel := context.WithCancel(ctx)
	a.task.tried[node] = true
	a.running[node] = cancel

	q := a.stage.q
	name := q.nodes[node].Node()
	q.addLoad(name, a.task.bytes)
	go func() {
		value, err := a.try(ctx, q.nodes[node])
		q.addLoad(name, -a.task.bytes)
		a.results <- attemptResult[T]{value, node, cancel, err}
	}()
}

// cancelAll cancels the running attempts and waits for them.
func (a *attempts[T]) cancelAll(discard func(T)) {
	for _, cancel := range a.running {
		cancel()
	}
	for range a.running {
		if x := <-a.results; x.err == nil {
			discard(x.value)
		}
	}
}

// retryAfter handles a failed attempt. It returns nil if at least one attempt is running afterwards, and otherwise the
// error that ends the task.
func (a *attempts[T]) retryAfter(ctx context.Context, node int, cause error) error {
	if ctx.Err() != nil || !isRetryable(cause) {
		return cause
	}

	q := a.stage.q
	name := q.nodes[node].Node()
	q.log.Warn("query task failed on a node", "query", a.stage.f.Query, "stage", a.stage.f.Stage, "node", name,
		"error", cause)
	a.failed = append(a.failed, failure{name, cause})

	var lost *LostError
	if errors.As(cause, &lost) && a.recomputes < maxRecomputes {
		a.recomputes++
		if err := q.recompute(ctx, lost.Output); err != nil {
			return err
		}
		a.task.tried[node] = false // the input failed, not this node
	}

	switch next := q.nextNode(a.task); {
	case next >= 0:
		a.launch(ctx, next)
	case len(a.running) > 0: // a hedged request may still succeed
	case a.task.nextRound(ctx):
		a.launch(ctx, q.nextNode(a.task))
	case ctx.Err() != nil:
		return context.Cause(ctx)
	default:
		return a.failed.summarize(a.task)
	}
	return nil
}

// stragglerCheckInterval is how often a running task is considered for hedging.
func (s *Scatter) stragglerCheckInterval() time.Duration {
	return max(s.hedgeDelay/8, time.Millisecond)
}

// hedgeTarget returns the node for a hedged request if the task is a straggler, or -1.
func (r *stageRun) hedgeTarget(t *task, since time.Duration, running int) int {
	late := float64(since) / float64(r.latency.hedgeAfter(t.bytes)) / float64(running)
	if late <= 1 {
		return -1
	}
	if next := r.q.nextNode(t); next >= 0 && r.latency.tryHedge(late > 4) {
		return next
	}
	return -1
}

// nextNode returns the untried node that stores most of the task's segments, breaking ties by load. It returns -1 if
// all have been tried.
func (q *queryRun) nextNode(t *task) int {
	stored := make([]int, len(q.nodes))
	for i := range t.segments[:min(len(t.segments), 64)] {
		for n := range stored {
			if !t.tried[n] && q.sched.storesSegment(&t.segments[i], n) {
				stored[n]++
			}
		}
	}

	best, least := -1, int64(0)
	for n := range q.nodes {
		if t.tried[n] {
			continue
		}
		if load := q.addLoad(q.nodes[n].Node(), 0); best < 0 || stored[n] > stored[best] ||
			stored[n] == stored[best] && load < least {
			best, least = n, load
		}
	}
	return best
}
