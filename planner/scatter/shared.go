package scatter

import (
	"context"
	"errors"
	"fmt"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A stage that several read is complete before anyone reads it, and its rows stay until the query ends. So no reader waits for another, and one
// that stops early takes nothing from the others.

// rereading gives the rows of such a stage to an operator of this process, from the first to the last.
type rereading struct {
	q     *query
	k     *keptStage
	stage int // that stands for this reading
	share int // that is read next
	now   operator.Stream
	here  *output // rows that were fetched from another node
}

func (q *query) rereading(stage int) *rereading {
	wayShared.Hit()
	return &rereading{q: q, k: q.keep(stage), stage: stage}
}

// Fields returns the stage's columns.
func (s *rereading) Fields() []batch.Field { return s.k.f.Root.Fields() }

// Lasting is part of operator.Lasting: kept rows do not change.
func (s *rereading) Lasting() bool { return true }

// Next has the stage computed, if nobody has yet, and reads where its rows lie, one node after another.
func (s *rereading) Next(ctx context.Context) (*batch.Batch, error) {
	if err := s.k.complete(ctx); err != nil {
		return nil, err
	}
	for {
		if s.now == nil {
			if more, err := s.open(ctx); !more || err != nil {
				return nil, err
			}
		}
		b, err := s.now.Next(ctx)
		if b != nil || err != nil {
			return b, err
		}
		if err := s.Close(); err != nil {
			return nil, err
		}
	}
}

// open begins with the next share. One of another node is brought here first: the node may be lost on the way, and then its rows are made again.
func (s *rereading) open(ctx context.Context) (more bool, err error) {
	for losses := 0; ; losses++ {
		at, ok := s.k.at(s.share)
		if !ok {
			return false, nil
		}
		err := s.fetch(ctx, at)
		if err == nil {
			s.share++
			return true, nil
		}
		lost := (*LostError)(nil)
		if !errors.As(err, &lost) || losses == mostLosses || ctx.Err() != nil {
			return false, err
		}
		if err := s.q.again(ctx, lost.Output); err != nil {
			return false, err
		}
	}
}

func (s *rereading) fetch(ctx context.Context, at fragment.Kept) (err error) {
	local := s.q.local
	if at.Node == local.node {
		s.now, err = local.kept.open(&at, s.Fields())
		return err
	}
	out := local.newOutput(s.Fields(), fragment.Distribution{})
	out.passing, out.grant = true, s.q.passing
	in := &fetching{local: local, fields: s.Fields(), from: []fragment.Kept{at}}
	if err := errors.Join(out.fill(ctx, in), in.Close()); err != nil {
		return errors.Join(err, out.close())
	}
	s.here, s.now = out, &keptStream{&reading{of: out, end: 1}, out.fields}
	return nil
}

// Close drops what was fetched. The rows themselves stay for other readers.
func (s *rereading) Close() error {
	var err error
	if s.now != nil {
		err = s.now.Close()
	}
	if s.here != nil {
		err = errors.Join(err, s.here.close())
	}
	s.now, s.here = nil, nil
	return err
}

// Stats shows what the stage did under one of its readers, so that nothing is counted twice.
func (s *rereading) Stats() *operator.Stats { return s.q.sharedStats(s.stage) }

// sharedStats is what EXPLAIN ANALYZE shows where a stage is read that several read.
func (q *query) sharedStats(stage int) *operator.Stats {
	of, number := q.plan.Origin(stage), q.plan.SharedNumber(stage)
	for k, o := range q.plan.Shared {
		if o == of && k < stage {
			return &operator.Stats{Name: fmt.Sprintf("Reads shared %d", number)}
		}
	}
	q.mu.Lock()
	k := q.kept[of]
	q.mu.Unlock()
	name := fmt.Sprintf("Shared %d", number)
	if k == nil {
		return &operator.Stats{Name: name}
	}
	return k.run.tree(name)
}

// complete has the stage computed, once, whoever asks first. What several read is computed on the query's behalf, so that a reader who gives up
// ends only his own waiting.
func (k *keptStage) complete(ctx context.Context) error {
	if !k.shared {
		k.once.Do(func() { k.failed = k.compute(ctx) })
		return k.failed
	}
	k.once.Do(func() {
		k.q.tasks.Add(1)
		go func() {
			defer k.q.tasks.Done()
			defer close(k.done)
			k.failed = k.compute(k.q.ctx)
		}()
	})
	select {
	case <-k.done:
		return k.failed
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// at says where a share lies now; false past the last.
func (k *keptStage) at(share int) (fragment.Kept, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if share >= len(k.shares) {
		return fragment.Kept{}, false
	}
	at := k.shares[share].at
	at.First, at.End = 0, k.parts
	return at, true
}

// holdHere runs a stage in this process and holds its rows as they come, as long as they fit into half of the query's memory.
func (k *keptStage) holdHere(ctx context.Context) error {
	f := *k.f
	f.Stage = 0 // as the coordinator's own it sees all rows
	s, err := k.q.here(ctx, &f)
	if err != nil {
		return err
	}
	out := k.q.local.newOutput(s.Fields(), fragment.Distribution{})
	out.passing, out.grant = true, k.q.holding
	if err := out.fill(ctx, s); err != nil {
		return errors.Join(err, out.close(), s.Close())
	}
	k.run.stats.add(s.Stats())
	share := &keptShare{at: fragment.Kept{Stage: k.f.Stage, Node: k.q.local.node, ID: schema.NewID()}, here: out, left: Left{Rows: out.rows, Bytes: out.reserved}}
	k.q.local.kept.put(share.at.ID, out)
	k.add(share)
	return s.Close()
}
