package planner

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// Warning reports something legal that is probably not what was meant.
type Warning struct {
	Code    string `json:"code"`
	Message string `json:"message"`
	MySQL   int    `json:"mysql_errno,omitempty"` // MySQL's number for the same warning
	Line    int    `json:"line,omitempty"`
	Column  int    `json:"column,omitempty"`
}

// collectWarnings appends the warnings that evaluation has raised since the last call.
func (r *Result) collectWarnings() {
	fresh := r.raised.Since(r.collected)
	r.collected += len(fresh)
	slices.SortFunc(fresh, func(a, b expr.Warning) int { return cmp.Compare(a.Message, b.Message) })
	for _, w := range fresh {
		r.Warnings = append(r.Warnings, Warning{Code: w.Code, Message: w.Message + "; " + w.Hint, MySQL: w.MySQL})
	}
}

// strictError is MySQL's strict mode: a lossy conversion fails a statement that changes rows.
func (s *execution) strictError() error {
	for _, w := range s.env.Warnings.Since(0) {
		if w.MySQL != 0 {
			err := errs.New(errs.Meaning, w.Code, "%s; nothing was changed", w.Message).WithHint("%s", w.Hint)
			err.MySQL = w.MySQL
			return err
		}
	}
	return nil
}
