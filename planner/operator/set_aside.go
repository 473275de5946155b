package operator

import (
	"context"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// setAsideOp passes on the rows that have a key, and gives the others to Env.SetAside.
type setAsideOp struct {
	rt    *Runtime
	node  *fragment.SetAside
	in    Operator
	key   *expr.Program
	stats *Counters

	passed, aside []int32
	out           batch.Batch
}

// NewSetAside returns the rows of in whose n.Key is not NULL.
func NewSetAside(r *Runtime, n *fragment.SetAside, in *Pipe) (*Pipe, error) {
	if r.Env.SetAside == nil {
		return nil, errs.New(errs.Invalid, "bad-fragment", "rows can be set aside only in an exchange buffer")
	}

	c := &Counters{Name: "Set aside", Detail: "rows without " + expr.Format(n.Key), Inputs: []*Counters{in.Stats}}
	p := &Pipe{Fields: in.Fields, Stats: c}
	for _, worker := range in.Workers {
		key, err := expr.Compile(n.Key, &r.ExprEnv)
		if err != nil {
			return nil, err
		}
		p.Workers = append(p.Workers, &setAsideOp{rt: r, node: n, in: worker, key: key, stats: c})
	}
	r.asides = append(r.asides, slices.Clone(p.Workers))
	return p, nil
}

func (s *setAsideOp) Next(ctx context.Context) (*batch.Batch, error) {
	for {
		b, err := s.in.Next(ctx)
		if b == nil || err != nil {
			return nil, err
		}
		key, err := s.key.Eval(b)
		if err != nil {
			return nil, err
		}

		if s.divide(b, key); len(s.aside) > 0 {
			if err := s.storeAside(b); err != nil {
				return nil, err
			}
			if len(s.passed) == 0 {
				continue
			}
			s.out = batch.Batch{Cols: b.Cols, Len: b.Len, Sel: s.passed}
			b = &s.out
		}
		s.stats.CountOutput(b)
		return b, nil
	}
}

// divide lists the rows without a key and, if there are any, the others.
func (s *setAsideOp) divide(b *batch.Batch, key *batch.Vector) {
	s.passed, s.aside = s.passed[:0], s.aside[:0]
	if key.Valid == nil && !key.AllNull() {
		return
	}

	rows := b.Sel
	if rows == nil {
		rows = AllRows(b.Len)
	}
	for _, row := range rows {
		if key.IsNull(int(row)) {
			s.aside = append(s.aside, row)
		} else {
			s.passed = append(s.passed, row)
		}
	}
}

func (s *setAsideOp) storeAside(b *batch.Batch) error {
	waySetAside.Hit()
	rows := &batch.Batch{Len: len(s.aside)}
	for _, v := range b.Cols {
		rows.Cols = append(rows.Cols, v.Gather(s.aside).Flatten()) // a few rows must not keep a dictionary alive
	}
	return s.rt.Env.SetAside(s.node, rows)
}

// finishAsides reads what the operators above each SetAside have left. A join skips one side if the other is empty, but
// the rows to be set aside may have partners in other tasks.
func (r *Runtime) finishAsides() error {
	for _, workers := range slices.Backward(r.asides) { // from the root down
		err := r.Parallel(len(workers), func(i int) error {
			for {
				if b, err := workers[i].Next(r.ctx); b == nil || err != nil {
					return err
				}
			}
		})
		if err != nil {
			return err
		}
	}
	r.asides = nil
	return nil
}
