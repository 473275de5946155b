package operator

import (
	"context"

	"github.com/assaydb/assay/storage/batch"
)

// Stream is a running query or part of one. Next and Close are called from one goroutine; Stats from any.
type Stream interface {
	// Fields names and types the columns.
	Fields() []batch.Field
	// Next returns the next batch, which is never empty and is valid until the following Next or Close. At the end, and
	// on every later call, it returns nil.
	Next(ctx context.Context) (*batch.Batch, error)
	// Close cancels any remaining work, waits for it, and releases files and memory. It is idempotent.
	Close() error
	// Stats returns a snapshot of the operator tree's counters.
	Stats() *Stats
}

// Inputs are the streams of other stages by stage number.
type Inputs map[int]Stream

// Merger is a Stream whose senders can also be read separately, in order to merge sorted rows.
type Merger interface {
	Stream
	// Parts returns the senders' streams; the caller reads them instead of the whole and does not close them.
	Parts() []Stream
}

// Divisible is a Stream of unordered rows that several goroutines can read at once.
type Divisible interface {
	// Divide returns at most n streams, but at least one. The caller reads them instead of the whole, and does not
	// close them.
	Divide(n int) []Stream
}

// Drainable is a Stream whose workers can each consume their own batches, so that no single goroutine has to.
type Drainable interface {
	// Drain takes the place of all calls of Next. A batch is valid until consume returns.
	Drain(ctx context.Context, consume func(*batch.Batch) error) error
}

// Drain passes all batches of a stream to consume, which must be safe for concurrent use.
func Drain(ctx context.Context, s Stream, consume func(*batch.Batch) error) error {
	if d, ok := s.(Drainable); ok {
		return d.Drain(ctx, consume)
	}
	return drainOne(ctx, s, consume)
}

func drainOne(ctx context.Context, in Operator, consume func(*batch.Batch) error) error {
	for {
		b, err := in.Next(ctx)
		if b == nil || err != nil {
			return err
		}
		if err := consume(b); err != nil {
			return err
		}
	}
}

// Stopper is a remote Stream whose senders can be stopped before it is closed.
type Stopper interface{ Stop() }

// StableStream is a Stream that can promise not to reuse the vectors of its batches, which spares consumers a copy.
type StableStream interface {
	Stream
	Stable() bool
}

// Retain returns a version of b, a batch from s, that stays valid after the next call to s.Next.
func Retain(s Stream, b *batch.Batch) *batch.Batch {
	if l, ok := s.(StableStream); ok && l.Stable() {
		b = b.Compact()
		return &batch.Batch{Cols: b.Cols, Len: b.Len}
	}
	return CloneBatch(b)
}

// CloneBatch returns a copy of b that shares only dictionaries with it.
func CloneBatch(b *batch.Batch) *batch.Batch {
	if b.Sel != nil {
		return b.Compact()
	}
	all := AllRows(b.Len)
	out := &batch.Batch{Len: b.Len, Cols: make([]*batch.Vector, len(b.Cols))}
	for i, c := range b.Cols {
		out.Cols[i] = c.Gather(all)
	}
	return out
}
