package scatter

import (
	"context"
	"errors"
	"sync"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
)

var errReplanned = errors.New("the query starts again with another plan")

// replanningStream is the result of a query that may start again with another plan, until it has returned a row. The
// work so far is lost. That is at most what precedes the join, whereas a broadcast costs the side once for each node.
type replanningStream struct {
	start func(*fragment.Plan) (operator.Stream, error)

	mu       sync.Mutex
	current  operator.Stream
	next     *fragment.Plan // takes over once current has stopped
	answered bool
}

func (q *queryRun) runReplanning(ctx context.Context) (operator.Stream, error) {
	s := &replanningStream{
		start: func(p *fragment.Plan) (operator.Stream, error) { return q.RunReusing(ctx, p, q.partials) },
	}
	q.replanning = s
	first, err := q.runStages(ctx)
	if err != nil {
		return nil, err
	}
	s.current = first
	return s, nil
}

// avoidBroadcast returns an error, which stops the run, if there is a plan without that broadcast and still time for
// it.
func (s *replanningStream) avoidBroadcast(p *fragment.Plan, stage int) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil && !s.answered {
		s.next, err = p.Replan(stage)
	}
	if s.next != nil {
		return errReplanned
	}
	return err
}

func (s *replanningStream) stream() operator.Stream {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.current
}

// decide returns the plan that takes over, if any. No later one will.
func (s *replanningStream) decide() *fragment.Plan {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.answered {
		return nil
	}
	s.answered = true
	return s.next
}

// Next drops whatever the first plan returns once another has been chosen.
func (s *replanningStream) Next(ctx context.Context) (*batch.Batch, error) {
	running := s.stream()
	b, err := running.Next(ctx)
	plan := s.decide()
	if plan == nil {
		return b, err
	}

	_ = running.Close() // it has been stopped by errReplanned
	restarted, err := s.start(plan)
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	s.current = restarted
	s.mu.Unlock()
	return restarted.Next(ctx)
}

// Fields returns the columns of the result.
func (s *replanningStream) Fields() []batch.Field { return s.stream().Fields() }

// Stats describes the plan that has given the result.
func (s *replanningStream) Stats() *operator.Stats { return s.stream().Stats() }

// Close stops the query.
func (s *replanningStream) Close() error { return s.stream().Close() }
