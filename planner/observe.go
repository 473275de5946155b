package planner

import (
	"context"
	"sync"

	"github.com/assaydb/assay/storage/batch"
)

// Observe calls rows with each batch before Next returns it; an error ends the result instead. It calls
// done once, when the result ends or is closed. Call Observe before the first Next.
func (r *Result) Observe(rows func(*batch.Batch) error, done func()) {
	r.source = &observedRows{rowSource: r.source, rows: rows, done: sync.OnceFunc(done)}
}

type observedRows struct {
	rowSource
	rows func(*batch.Batch) error
	done func()
	err  error
}

func (o *observedRows) next(ctx context.Context) (b *batch.Batch, _ error) {
	if o.err == nil {
		b, o.err = o.rowSource.next(ctx)
	}
	if b != nil && o.err == nil {
		o.err = o.rows(b)
	}

	if b == nil || o.err != nil {
		o.done()
		return nil, o.err
	}
	return b, nil
}

func (o *observedRows) close() error {
	defer o.done()
	return o.rowSource.close()
}
