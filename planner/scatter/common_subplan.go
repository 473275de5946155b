package scatter

import (
	"context"
	"errors"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

// A common subplan completes before any reader starts, and its rows stay until the query ends. So readers never wait
// for each other, and one that stops early does not affect the rest.

// subplanStream feeds all rows of a common subplan, or of another buffered stage, to a local operator.
type subplanStream struct {
	q          *queryRun
	exchange   *exchangeStage
	stage      int // the reader's alias stage
	nextOutput int // index of the next task output
	current    operator.Stream
	fetched    *exchangeBuffer // local copy of a remote buffer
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
		if err := s.Close(); err != nil {
			return nil, err
		}
	}
}

// openNext opens the next buffer. A remote one is copied in full first, so that it can be recomputed if its node fails
// midway.
func (s *subplanStream) openNext(ctx context.Context) (more bool, err error) {
	for losses := 0; ; losses++ {
		at, ok := s.exchange.bufferAt(s.nextOutput)
		if !ok {
			return false, nil
		}

		err := s.fetch(ctx, at)
		if err == nil {
			s.nextOutput++
			return true, nil
		}

		lost := (*LostError)(nil)
		if !errors.As(err, &lost) || losses == maxRecomputes || ctx.Err() != nil {
			return false, err
		}
		if err := s.q.recompute(ctx, lost.Output); err != nil {
			return false, err
		}
	}
}

func (s *subplanStream) fetch(ctx context.Context, at fragment.BufferRef) (err error) {
	local := s.q.local
	if at.Node == local.node {
		s.current, err = local.buffers.openStream(&at, s.Fields())
		return err
	}

	out := local.newBuffer(s.Fields(), fragment.Distribution{})
	out.transient, out.grant = true, s.q.holdback
	in := local.newFetchStream(s.Fields(), at)
	if err := errors.Join(out.fill(ctx, in), in.Close()); err != nil {
		return errors.Join(err, out.release())
	}
	s.fetched, s.current = out, &bufferStream{&bufferCursor{buf: out, end: 1}, out.fields}
	return nil
}

// Close releases the local copy. The subplan's buffers remain for other readers.
func (s *subplanStream) Close() error {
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

// Stats reports the subplan under its first reader only, so that nothing is counted twice.
func (s *subplanStream) Stats() *operator.Stats { return s.q.sharedStats(s.stage) }
