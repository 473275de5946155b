package scan

import (
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// filter evaluates the predicate on rows [lo, hi) of the current page. Each step sees only the rows that passed the
// previous steps, and its columns are decoded only if there are any.
//
// If a step fails for some row, it is evaluated again together with all later steps: the error does not count if one of
// them excludes that row.
func (r *reader) filter(lo, hi int, sel []int32) ([]int32, error) {
	sampling := r.order.samplesLeft > 0
	for k, i := range r.order.steps {
		if sel != nil && len(sel) == 0 {
			break
		}
		if r.provenByStats(i) {
			continue
		}

		in, begin := hi-lo, time.Time{}
		if sel != nil {
			in = len(sel)
		}
		if sampling {
			begin = time.Now()
		}
		got, settled, err := r.narrowByMarks(i, lo, hi, sel)
		if err == nil && !settled {
			err = r.materializeStep(i, lo, hi)
		}
		if err != nil {
			return nil, err
		}

		if !settled {
			got, err = r.programs[i].Filter(&batch.Batch{Cols: r.cols, Len: hi - lo, Sel: got})
		}
		if err != nil && k+1 < len(r.programs) && r.contextErr() == nil {
			return r.filterRest(k, lo, hi, sel)
		}
		if err != nil {
			return nil, err
		}
		if sel = got; sel == nil {
			sel = []int32{} // no rows; nil would mean all of them
		}

		if sampling {
			r.order.observe(i, in, len(sel), time.Since(begin))
		}
	}

	if sampling {
		r.reorder()
	}
	return sel, nil
}

// provenByStats reports whether statistics show that every row passes a step.
func (r *reader) provenByStats(step int) bool {
	for _, c := range r.scan.steps[step].conjuncts {
		if !r.passed[c] {
			return false
		}
	}
	return true
}

func (r *reader) reorder() {
	r.order.samplesLeft--
	r.order.sort()
	clear(r.rest)
}

// filterRest evaluates step k and all later steps as one conjunction.
func (r *reader) filterRest(k, lo, hi int, sel []int32) ([]int32, error) {
	all := &expr.Logic{Op: expr.And}
	for _, i := range r.order.steps[k:] {
		all.Operands = append(all.Operands, expr.Conjuncts(r.scan.steps[i].expr)...)
		if err := r.materializeStep(i, lo, hi); err != nil {
			return nil, err
		}
	}

	if r.rest[k] == nil {
		p, err := expr.Compile(all, r.env)
		if err != nil {
			return nil, err
		}
		r.rest[k] = p
	}
	return r.rest[k].Filter(&batch.Batch{Cols: r.cols, Len: hi - lo, Sel: sel})
}

func (r *reader) materializeStep(step, lo, hi int) error {
	for _, k := range r.scan.steps[step].columns {
		if err := r.materialize(k, lo, hi); err != nil {
			return err
		}
	}
	return nil
}
