package scan

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// hintStep is a condition that the consumer tests again, so a scan may keep rows that fail it.
type hintStep struct {
	program *expr.Program
	columns []int
}

// appendHint compiles a condition, if it can. The step raises no warnings, which the consumer would repeat.
func (r *reader) appendHint(steps []hintStep, cond expr.Expr) []hintStep {
	env := *r.env
	env.Warnings = nil
	cond = &expr.Logic{Op: expr.And, Operands: r.scan.conjuncts(cond)}
	if p, err := expr.Compile(cond, &env); err == nil {
		steps = append(steps, hintStep{p, expr.Columns(cond)})
	}
	return steps
}

// applyHints narrows a window's selection. If a condition fails, the rows stay and the consumer reports why.
func (r *reader) applyHints(steps []hintStep, lo, hi int, sel []int32) ([]int32, error) {
	for _, step := range steps {
		if sel != nil && len(sel) == 0 {
			break
		}
		for _, k := range step.columns {
			if err := r.materialize(k, lo, hi); err != nil {
				return nil, err
			}
		}

		if got, err := step.program.Filter(&batch.Batch{Cols: r.cols, Len: hi - lo, Sel: sel}); err == nil {
			sel = got
		}
	}
	return sel, nil
}
