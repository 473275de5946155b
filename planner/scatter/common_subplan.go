package scatter

import (
	"context"
	"errors"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// A common subplan completes before any reader starts, and its rows stay until the last has finished. So readers never
// wait for each other, and one that stops early does not affect the rest.

// subplanStream feeds all rows of a common subplan, or of another buffered stage, to a local operator.
type subplanStream struct {
	q        *queryRun
	exchange *exchangeStage
	stage    int // the reader's alias stage
	started  bool
	unread   []*taskOutput
	losses   lossCounts
	current  operator.Stream
	fetched  *exchangeBuffer // local copy of a remote buffer
}

func (q *queryRun) newSubplanStream(stage int) *subplanStream {
	wayShared.HitIf(q.plan.Origin(stage) != stage)
	return &subplanStream{q: q, exchange: q.exchangeFor(stage), stage: stage}
}

// Fields returns the stage's columns.
func (s *subplanStream) Fields() []batch.Field { return s.exchange.f.Root.Fields() }

// Stable implements operator.Lasting: buffers are immutable.
func (s *subplanStream) Stable() bool { return true }

// Next computes the subplan if necessary and then reads its buffers in sequence.
func (s *subplanStream) Next(ctx context.Context) (*batch.Batch, error) {
	if err := s.exchange.materialize(ctx); err != nil {
		return nil, err
	}
	for {
		if s.current == nil {
			if more, err := s.openNext(ctx); !more || err != nil {
				return nil, err
			}
		}
		b, err := s.current.Next(ctx)
		if b != nil || err != nil {
			return b, err
		}
		if err := s.closeCurrent(); err != nil {
			return nil, err
		}
	}
}

// openNext opens the next buffer. A remote one is copied in full first, so that it can be recomputed if its node fails
// midway.
func (s *subplanStream) openNext(ctx context.Context) (more bool, err error) {
	if !s.started {
		s.started = true
		s.unread = s.exchange.allOutputs()
	}

	for len(s.unread) > 0 {
		next := s.unread[0]
		if next.lost.Load() {
			if err := s.exchange.restore(ctx); err != nil {
				return false, err
			}
			s.unread = slices.Concat(s.exchange.replacementsOf(next), s.unread[1:])
			continue
		}

		err := s.fetch(ctx, s.q.refTo(next, s.stage, 0, s.exchange.partitions))
		if err == nil {
			s.unread = s.unread[1:]
			return true, nil
		}
		if ctx.Err() != nil || !s.q.reportLoss(err, &s.losses) {
			return false, err
		}
	}
	s.exchange.finishReader(s.stage, false)
	return false, nil
}

func (s *subplanStream) fetch(ctx context.Context, at fragment.BufferRef) (err error) {
	local := s.q.local
	if at.Node == local.node {
		s.current, err = local.buffers.openStream(&at, s.Fields())
		return err
	}

	in := local.newFetchStream(s.Fields(), at)
	defer func() { _ = in.Close() }() // the outcome is already known
	if s.fetched, err = s.q.holdBack(ctx, in); err != nil {
		return err
	}
	s.current = &bufferStream{&bufferCursor{buf: s.fetched, end: 1}, s.fetched.fields}
	return nil
}

// closeCurrent releases the local copy of a buffer.
func (s *subplanStream) closeCurrent() error {
	var err error
	if s.current != nil {
		err = s.current.Close()
	}
	if s.fetched != nil {
		err = errors.Join(err, s.fetched.release())
	}
	s.current, s.fetched = nil, nil
	return err
}

// Close ends this reader. The subplan's buffers remain for the others.
func (s *subplanStream) Close() error {
	s.exchange.finishReader(s.stage, false)
	return s.closeCurrent()
}

// Stats reports the subplan under its first reader only, so that nothing is counted twice.
func (s *subplanStream) Stats() *operator.Stats { return s.q.sharedStats(s.stage) }
