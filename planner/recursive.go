package planner

import (
	"errors"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// materialize runs a subquery to completion and returns its rows.
func (s *execution) materialize(b *bind.Binder, tree logical.Node) (_ [][]schema.Value, err error) {
	plan, err := s.planTree(b, tree)
	if err != nil {
		return nil, err
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}
	if err := s.admit(plan); err != nil {
		return nil, err
	}
	stream, err := s.scatter.Run(s.ctx, plan.Plan)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stream.Close()) }()
	return s.collectRows(stream)
}

func (s *execution) collectRows(stream operator.Stream) ([][]schema.Value, error) {
	var out [][]schema.Value
	bytes := 0
	for {
		b, err := stream.Next(s.ctx)
		if b == nil || err != nil {
			return out, err
		}
		b = b.Compact()
		for r := range b.Len {
			row := make([]schema.Value, len(b.Cols))
			for i, c := range b.Cols {
				row[i] = c.Value(r)
				bytes += 80 + len(row[i].S)
			}
			out = append(out, row)
		}
		if bytes > bind.MaxRecursionBytes {
			return nil, errs.New(errs.Limit, "recursion-limit-exceeded", "the rows of a recursive expression take more than %d MiB", bind.MaxRecursionBytes>>20).
				WithHint("select fewer columns, or end it earlier")
		}
	}
}
