package extsort

import (
	"context"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/panics"
)

// Iterator returns the sorted rows, merging a few batches ahead of the caller.
type Iterator struct {
	next     func() (*batch.Batch, error)
	prefetch chan prefetched // nil if Config.Serial
	stop     chan struct{}
	closed   bool
	ended    bool
}

// prefetched is a batch, an error or the end.
type prefetched struct {
	batch *batch.Batch
	err   error
}

// Prefetched batches may use an eighth of the sort's memory, within these bounds, so that merging continues while a row
// group is encoded.
const (
	minPrefetch = 2
	maxPrefetch = 16
	cellCost    = 8 // approximate bytes per cell
)

func newIterator(next func() (*batch.Batch, error), cfg *Config) *Iterator {
	it := &Iterator{next: next}
	if !cfg.Serial {
		fit := cfg.MemoryBytes / 8 / int64(batch.MaxRows*cellCost*len(cfg.Types))
		it.prefetch, it.stop = make(chan prefetched, min(max(fit, minPrefetch), maxPrefetch)), make(chan struct{})
		go it.run()
	}
	return it
}

func (i *Iterator) run() {
	defer close(i.prefetch)
	for {
		b, err := i.read()
		select {
		case i.prefetch <- prefetched{b, err}:
		case <-i.stop:
			return
		}
		if b == nil || err != nil {
			return
		}
	}
}

func (i *Iterator) read() (_ *batch.Batch, err error) {
	defer panics.Recover(nil, &err)
	return i.next()
}

// Next returns the next batch, nil at the end.
func (i *Iterator) Next(ctx context.Context) (*batch.Batch, error) {
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case i.ended:
		return nil, nil
	case i.prefetch == nil:
		return i.next()
	}
	s := <-i.prefetch
	i.ended = s.batch == nil && s.err == nil
	return s.batch, s.err
}

// close ends the merging.
func (i *Iterator) close() {
	if i.prefetch == nil || i.closed {
		return
	}
	i.closed = true
	close(i.stop)
	for range i.prefetch { // until run has ended
	}
}
