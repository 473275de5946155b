package datagen

import (
	"context"
	"fmt"
	"io"
	"iter"

	"golang.org/x/sync/errgroup"
)

// chunk is a run of rows that can be generated independently.
type chunk struct {
	rows int64
	text func(dst []byte) []byte // appends the rows
}

// renderedChunk is the CSV text of a chunk.
type renderedChunk struct {
	text []byte
	rows int64
}

// writeChunks writes the header, then renders chunks in parallel and writes them in order. At most two per worker are
// buffered.
func writeChunks(
	ctx context.Context, w io.Writer, header string, chunks iter.Seq[chunk], workers int, progress Progress,
) error {
	if _, err := io.WriteString(w, header); err != nil {
		return fmt.Errorf("write header: %w", err)
	}

	workers = workerCount(workers)
	g, ctx := errgroup.WithContext(ctx)
	queue := make(chan chan renderedChunk, 2*workers)
	slots := make(chan []byte, 2*workers)
	for range cap(slots) {
		slots <- make([]byte, 0, chunkRows*160)
	}

	g.Go(func() error { return renderChunks(ctx, chunks, queue, slots, workers) })
	g.Go(func() error {
		for next := range queue {
			p := <-next
			if _, err := w.Write(p.text); err != nil {
				return fmt.Errorf("write rows: %w", err)
			}
			progress.report(p.rows, len(p.text))
			slots <- p.text[:0]
		}
		return nil
	})
	return g.Wait()
}

// renderChunks queues a promise for each chunk, in order, and starts a worker to fulfill it.
func renderChunks(
	ctx context.Context, chunks iter.Seq[chunk], queue chan<- chan renderedChunk, slots <-chan []byte, workers int,
) error {
	defer close(queue)
	var g errgroup.Group
	g.SetLimit(workers)
	defer g.Wait() //nolint:errcheck // the workers return nil

	for p := range chunks {
		var buf []byte
		select {
		case buf = <-slots:
		case <-ctx.Done():
			return ctx.Err()
		}
		promise := make(chan renderedChunk, 1)
		queue <- promise // cannot deadlock: slots bounds the queue
		g.Go(func() error {
			promise <- renderedChunk{p.text(buf), p.rows}
			return nil
		})
	}
	return nil
}
