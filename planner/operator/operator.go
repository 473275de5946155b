package operator

import (
	"context"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// Operator is one worker's instance of a plan node. One goroutine at a time may use it.
type Operator interface {
	// Next returns the next batch, which is valid until the following call. At the end, and on every later call, it
	// returns nil.
	Next(ctx context.Context) (*batch.Batch, error)
}

// Pipe is a plan node that is ready to run: one or more workers, each of which yields part of the node's rows.
type Pipe struct {
	Workers []Operator
	Fields  []batch.Field
	Stats   *Counters
}

// ColumnError returns the error for a column ordinal that is out of range. what names its user.
func ColumnError(what string, column, columns int) error {
	return errs.New(errs.Invalid, "bad-fragment", "%s refers to column %d of %d", what, column, columns)
}
