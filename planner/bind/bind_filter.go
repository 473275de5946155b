package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// filtered keeps of an aggregate's values those that FILTER (WHERE ...) lets pass: the others are NULL, which no aggregate counts.
func (b *Binder) filtered(c clause, call *sqlparse.Call, values []expr.Expr) ([]expr.Expr, error) {
	if call.Filter == nil {
		return values, nil
	}
	cond, err := b.expr(c, call.Filter)
	if err != nil {
		return nil, err
	}
	if cond, err = expr.Truth(cond); err != nil {
		return nil, b.at(err, call.Filter.Position())
	}
	if len(values) == 0 { // COUNT(*)
		values = []expr.Expr{&expr.Literal{Value: schema.IntValue(schema.TypeInt64, 1)}}
	}
	out := slices.Clone(values)
	for i, v := range values {
		if out[i], err = expr.NewCase([]expr.Expr{b.fold(cond)}, []expr.Expr{v}, nil); err != nil {
			return nil, err
		}
	}
	return out, nil
}
