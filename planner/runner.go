package planner

import (
	"context"

	"github.com/assaydb/assay/storage/schema"
)

// Runner starts statements, as Engine.Query does.
type Runner func(context.Context, *Request) (*Result, error)

// InUTC returns a Runner for SQL that converts times by itself, as that of package cohort does.
func (run Runner) InUTC() Runner {
	return func(ctx context.Context, req *Request) (*Result, error) {
		req.Zone = "UTC"
		return run(ctx, req)
	}
}

// Rows runs a statement with a small result to its end.
func (run Runner) Rows(ctx context.Context, req *Request) (rows [][]schema.Value, _ []Warning, _ error) {
	res, err := run(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	defer res.Close()
	for {
		b, err := res.Next(ctx)
		if b == nil || err != nil {
			return rows, res.Warnings, err
		}
		b = b.Compact()
		for i := range b.Len {
			row := make([]schema.Value, len(b.Cols))
			for c, column := range b.Cols {
				row[c] = column.Value(i)
			}
			rows = append(rows, row)
		}
	}
}
