package planner

import (
	"context"
	"slices"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// A quotient shows four more decimals than its dividend, which would make 0.0000 of an incidence such as 7 / 200000.
// A result's types are fixed before its first row. So a query that shows a division reads its first rows ahead, and
// starts again with more decimals if one of them needs that. In a later row, such a quotient is a mistake.

// Bounds on what is read ahead.
const (
	readAheadRows  = 10_000
	readAheadBytes = 16 << 20
)

// startWidening is startQuery for a plan of q. It may plan q again.
func (s *execution) startWidening(q sqlparse.Query, plan *physical.Plan) (*Result, error) {
	if !s.showsDivision || s.req.DryRun || !slices.Contains(s.refusedMistakes(), expr.CodeShownAsZero) {
		return s.startQuery(plan, s.req.Deferred)
	}
	res, err := s.startQuery(plan, false)
	if err != nil {
		return nil, err
	}
	rows, _ := res.source.(*queryRows)
	ahead := &readAhead{rowSource: rows}
	if !ahead.findsZero(rows) {
		res.source = ahead
		return res, nil
	}

	if err := (&writeInput{rows}).close(); err != nil { // the statement goes on
		return nil, err
	}
	s.env.Warnings = &expr.Warnings{}
	s.ctx = expr.WithWarnings(s.ctx, s.env.Warnings)
	warnings := s.warnings
	s.wideQuotients, s.probes = true, 0
	if plan, err = s.planQuery(q); err != nil {
		return nil, err
	}
	s.warnings = warnings
	return s.startQuery(plan, false)
}

// readAhead returns the batches and the error that have been read early, and then the rest.
type readAhead struct {
	rowSource
	batches []*batch.Batch
	err     error
}

// findsZero reads the first rows, and reports whether one of them shows a quotient as 0 that is not.
func (r *readAhead) findsZero(rows *queryRows) bool {
	rows.mayWiden = true
	defer func() { rows.mayWiden = false }()

	isZero := func(w expr.Warning) bool { return w.Code == expr.CodeShownAsZero }
	for count, bytes := 0, int64(0); count < readAheadRows && bytes < readAheadBytes; {
		var b *batch.Batch
		b, r.err = rows.next(rows.ctx)
		if r.err != nil {
			return false
		}
		if slices.ContainsFunc(rows.env.Warnings.Since(0), isZero) {
			return true
		}
		if b == nil {
			return false
		}

		kept := &batch.Batch{Len: b.NumSelected()}
		for _, v := range b.Compact().Cols {
			column := batch.NewBuilder(v.Type, kept.Len)
			column.Append(v, nil)
			kept.Cols = append(kept.Cols, column.Finish())
		}
		r.batches = append(r.batches, kept)
		count += kept.Len
		bytes += kept.MemBytes()
	}
	return false
}

func (r *readAhead) next(ctx context.Context) (*batch.Batch, error) {
	if r.err != nil {
		return nil, r.err
	}
	if len(r.batches) == 0 {
		return r.rowSource.next(ctx)
	}
	b := r.batches[0]
	r.batches = r.batches[1:]
	return b, nil
}
