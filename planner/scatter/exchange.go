package scatter

import (
	"context"
	"errors"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// awaitInputs completes every stage that f reads. A fragment is sent only after that, and fetching a buffer needs no
// admission permit, so fragments never wait for each other and cannot deadlock.
func (q *queryRun) awaitInputs(ctx context.Context, f *fragment.Fragment) error {
	for _, r := range fragment.Find[*fragment.Receive](f.Root) {
		if err := q.exchangeFor(r.Stage).materialize(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (ex *exchangeStage) compute(ctx context.Context) error {
	switch {
	case ex.q.isDistributed(ex.f):
	case ex.shared && ex.partitions == 1:
		return ex.materializeLocally(ctx)
	default:
		return ex.computeOnCoordinator(ctx)
	}

	err := ex.run.forEachTask(ctx, func(ctx context.Context, t *task, release func()) error {
		defer release()
		s, err := ex.runTask(ctx, t)
		if err == nil {
			ex.addOutput(s)
		}
		return err
	})
	if err == nil && setsAside(ex.f) {
		err = ex.runLastTask(ctx)
	}
	if err != nil {
		return err
	}
	return ex.consolidate(ctx)
}

// consolidate reduces the requests per receiver: it merges the small local outputs and sorts the rest by node, so that
// they can be fetched together.
func (ex *exchangeStage) consolidate(ctx context.Context) error {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	var small, large []*taskOutput
	apart := ex.shared && ex.f.BySource // a reader may ask for the rows of one bundle
	for _, s := range ex.outputs {
		if s.buffer != nil && s.buffer.frames == nil && !apart {
			small = append(small, s)
		} else {
			large = append(large, s)
		}
	}

	if len(small) > 1 || len(ex.outputs) == 0 { // an empty input still needs a buffer
		merged, err := ex.mergeOutputs(ctx, small)
		if err != nil {
			return err
		}
		small = []*taskOutput{merged}
	}

	ex.outputs = append(large, small...)
	slices.SortStableFunc(ex.outputs, func(a, b *taskOutput) int { return strings.Compare(a.ref.Node, b.ref.Node) })
	return nil
}

// mergeOutputs combines several local outputs into one.
func (ex *exchangeStage) mergeOutputs(ctx context.Context, list []*taskOutput) (*taskOutput, error) {
	var all []*batch.Batch
	for _, s := range list {
		all = append(all, s.buffer.batches...)
	}
	merged, err := ex.bufferLocally(ctx, all)
	if err != nil {
		return nil, err
	}
	for _, s := range list {
		err = errors.Join(err, s.release(ex.q))
	}
	return merged, err
}

// computeOnCoordinator runs a stage that scans nothing.
func (ex *exchangeStage) computeOnCoordinator(ctx context.Context) error {
	f := *ex.f
	f.Output.ID, f.Output.Parts = schema.NewID(), ex.partitions
	s, err := ex.q.runLocalStage(ctx, &f)
	if err != nil {
		return err
	}
	output, err := ex.drain(ctx, s, ex.q.local.node, f.Output.ID)
	if err == nil {
		ex.run.stats.add(s.Stats())
		ex.addOutput(output)
	}
	return err
}

// runTask computes one task. Its buffer outlives ctx and stays until the query ends.
func (ex *exchangeStage) runTask(ctx context.Context, t *task) (*taskOutput, error) {
	done, err := runHedged(ctx, ex.run, t, func(ctx context.Context, node Transport) (*taskOutput, error) {
		f := ex.q.taskFragment(ex.f, t)
		f.Output.ID, f.Output.Parts = schema.NewID(), ex.partitions
		bufferCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
		stop := context.AfterFunc(ctx, cancel)
		s, err := node.Run(bufferCtx, f)
		if err != nil {
			cancel()
			return nil, err
		}

		output, err := ex.drain(ctx, s, node.Node(), f.Output.ID)
		if err != nil || !stop() {
			cancel()
			return nil, errors.Join(err, context.Cause(ctx))
		}

		ex.run.stats.add(s.Stats())
		output.cancel = cancel
		return output, nil
	}, func(s *taskOutput) { _ = s.release(ex.q) })
	if err != nil {
		return nil, err
	}

	done.cancel()
	done.value.task = t
	return done.value, nil
}

// drain reads a BufferedStream to its end and returns the location of its rows.
func (ex *exchangeStage) drain(ctx context.Context, s operator.Stream, node string, id schema.ID) (*taskOutput, error) {
	var small []*batch.Batch
	for {
		b, err := s.Next(ctx)
		if err != nil {
			return nil, errors.Join(err, s.Close())
		}
		if b == nil {
			break
		}
		small = append(small, operator.Retain(s, b))
	}

	if buffered, ok := s.(BufferedStream); ok && buffered.Buffered().Rows > 0 {
		return &taskOutput{
			ref:    fragment.BufferRef{Stage: ex.f.Stage, Node: node, ID: id},
			size:   buffered.Buffered(),
			stream: s,
		}, nil
	}
	output, err := ex.bufferLocally(ctx, small)
	return output, errors.Join(err, s.Close())
}

// bufferLocally stores rows in an exchange buffer on this node.
func (ex *exchangeStage) bufferLocally(ctx context.Context, rows []*batch.Batch) (*taskOutput, error) {
	to := ex.f.Output
	to.Parts = ex.partitions
	out := ex.q.local.newBuffer(ex.f.Root.Fields(), to)
	s := &taskOutput{ref: fragment.BufferRef{Stage: ex.f.Stage, Node: ex.q.local.node, ID: schema.NewID()}, buffer: out}
	for _, b := range rows {
		s.size.Rows, s.size.Bytes = s.size.Rows+int64(b.NumSelected()), s.size.Bytes+b.MemBytes()
	}
	if err := out.fill(ctx, &sliceStream{rows, out.fields}); err != nil {
		return nil, errors.Join(err, out.release())
	}
	ex.q.local.buffers.register(s.ref.ID, out)
	return s, nil
}

// recompute reruns the task whose buffer was lost. Concurrent callers share one rerun.
func (q *queryRun) recompute(ctx context.Context, id schema.ID) error {
	q.mu.Lock()
	var all []*exchangeStage
	for _, k := range q.exchanges {
		all = append(all, k)
	}
	q.mu.Unlock()
	for _, k := range all {
		k.mu.Lock()
		i := slices.IndexFunc(k.outputs, func(s *taskOutput) bool { return s.ref.ID == id })
		var s *taskOutput
		if i >= 0 {
			s = k.outputs[i]
		}
		k.mu.Unlock()
		if s != nil && s.task != nil {
			return k.replaceOutput(ctx, s)
		}
	}
	return nil // already replaced
}

func (ex *exchangeStage) replaceOutput(ctx context.Context, old *taskOutput) error {
	old.recomputeMu.Lock()
	defer old.recomputeMu.Unlock()
	ex.mu.Lock()
	i := slices.Index(ex.outputs, old)
	ex.mu.Unlock()
	if i < 0 {
		return nil
	}

	t := *old.task
	t.tried = make([]bool, len(ex.q.nodes))
	for n, node := range ex.q.nodes {
		t.tried[n] = node.Node() == old.ref.Node && len(ex.q.nodes) > 1
	}

	t.node = ex.q.nextNode(&t)
	s, err := ex.runTask(ctx, &t)
	if err != nil {
		return err
	}

	ex.mu.Lock()
	ex.outputs[i] = s
	ex.mu.Unlock()
	return old.release(ex.q)
}

func (s *taskOutput) release(q *queryRun) error {
	if s.buffer != nil {
		q.local.buffers.unregister(s.ref.ID)
		return s.buffer.release()
	}
	if s.cancel != nil {
		s.cancel()
	}
	return s.stream.Close()
}

func (ex *exchangeStage) releaseAll() error {
	ex.mu.Lock()
	defer ex.mu.Unlock()
	var err error
	for _, s := range ex.outputs {
		err = errors.Join(err, s.release(ex.q))
	}
	ex.outputs = nil
	return err
}

// materialize computes the stage once. A common subplan runs under the query's context, so a reader that gives up
// cancels only its own wait.
func (ex *exchangeStage) materialize(ctx context.Context) error {
	if !ex.shared {
		ex.once.Do(func() { ex.err = ex.compute(ctx) })
		return ex.err
	}

	ex.once.Do(func() {
		ex.q.wg.Add(1)
		go func() {
			defer ex.q.wg.Done()
			defer close(ex.done)
			ex.err = ex.compute(ex.q.ctx)
		}()
	})
	select {
	case <-ex.done:
		return ex.err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// materializeLocally runs a common subplan in this process. Its batches may use half of the query's memory before they
// spill.
func (ex *exchangeStage) materializeLocally(ctx context.Context) error {
	f := *ex.f
	f.Stage = 0 // stage 0 tells the operators that they see all rows
	s, err := ex.q.runLocalStage(ctx, &f)
	if err != nil {
		return err
	}

	out := ex.q.local.newBuffer(s.Fields(), fragment.Distribution{})
	out.transient, out.grant = true, ex.q.subplanMemory
	if err := out.fill(ctx, s); err != nil {
		return errors.Join(err, out.release(), s.Close())
	}

	ex.run.stats.add(s.Stats())
	output := &taskOutput{
		ref:    fragment.BufferRef{Stage: ex.f.Stage, Node: ex.q.local.node, ID: schema.NewID()},
		buffer: out,
		size:   BufferSize{Rows: out.rows, Bytes: out.reserved},
	}
	ex.q.local.buffers.register(output.ref.ID, out)
	ex.addOutput(output)
	return s.Close()
}

// forEachTask waits for the stage's inputs and then calls do for each task, with bounded concurrency. The first error
// cancels the rest. do must call release once the node is free for another task.
func (r *stageRun) forEachTask(ctx context.Context, do func(ctx context.Context, t *task, release func()) error) error {
	if err := r.q.awaitInputs(ctx, r.f); err != nil {
		return err
	}

	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(r.q.maxTasksInFlight())
	semaphores := make([]chan struct{}, len(r.q.nodes))
	for i := range semaphores {
		semaphores[i] = make(chan struct{}, tasksPerNode)
	}

	for t := range r.q.splitStage(ctx, r.f, false) {
		if ctx.Err() != nil {
			break
		}
		g.Go(func() error {
			select {
			case semaphores[t.node] <- struct{}{}:
			case <-ctx.Done():
				return context.Cause(ctx)
			}
			return do(ctx, t, func() {
				r.q.sched.release(t.node, t.bytes)
				<-semaphores[t.node]
			})
		})
	}
	return g.Wait()
}

// maxTasksInFlight bounds the running and queued tasks of a stage.
func (q *queryRun) maxTasksInFlight() int { return tasksPerNode*len(q.nodes) + 2 }
