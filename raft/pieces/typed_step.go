package pieces

import (
	"context"

	"github.com/assaydb/assay/storage/schema"
)

// Step is a function that any node can run for a piece. In and Out travel as JSON.
//
// Its methods only convert values for the untyped core, because the compiler builds them again for each pair of types
// in every package that can reach them.
type Step[In, Out any] struct{ core step }

// Piece is one call of a step.
type Piece[In any] struct {
	Input In
	// Prepare, if set, completes the input when its turn has come. Calls never overlap, and have no effect on Input.
	Prepare func(*In) error
	// Key identifies the work within its step and job. If it is empty, the whole input does.
	Key string
	// Fresh keeps the result from being recorded or recalled.
	Fresh bool

	Bytes int64     // that it reads, for sharing and for the remaining time
	Near  schema.ID // a segment or delivery whose holders should run it; zero for any node
	Node  string    // the only node that can run it
}

// NewStep registers a step. Its name is part of the peer protocol. When it runs, the node's catalog has all that the
// driver's had.
func NewStep[In, Out any](r *Runner, name string, run func(context.Context, In) (Out, error)) *Step[In, Out] {
	s := &Step[In, Out]{step{
		runner: r, name: name, decodeInput: decodeAs[In], decodeResult: decodeAs[Out],
		run: func(ctx context.Context, in any) (any, error) {
			typed, _ := in.(In)
			return run(ctx, typed)
		},
	}}
	s.core.register()
	return s
}

func decodeAs[T any](fill func(into any) error) (any, error) {
	var value T
	err := fill(&value)
	return value, err
}

// Map runs the pieces of the context's job, and returns their results in order. It stops at the first failure that
// neither another node nor waiting cures.
func (s *Step[In, Out]) Map(ctx context.Context, phase string, all []Piece[In]) ([]Out, error) {
	results := make([]Out, len(all))
	return results, s.Each(ctx, phase, all, func(i int, out Out, err error) error {
		results[i] = out
		return err
	})
}

// Each is Map that passes each outcome to done, and stops if that fails. Calls of done never overlap, with each other
// or with Prepare.
func (s *Step[In, Out]) Each(
	ctx context.Context, phase string, all []Piece[In], done func(int, Out, error) error,
) error {
	untyped := make([]piece, len(all))
	for i := range all {
		p := &all[i]
		untyped[i] = piece{input: p.Input, key: p.Key, fresh: p.Fresh, bytes: p.Bytes, near: p.Near, node: p.Node}
		if p.Prepare != nil {
			untyped[i].prepare = func() (any, error) {
				in := p.Input
				err := p.Prepare(&in)
				return in, err
			}
		}
	}
	return s.core.each(ctx, phase, untyped, func(i int, out any, err error) error {
		typed, _ := out.(Out) // a failed piece may have no result
		return done(i, typed, err)
	})
}
