package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// joinText binds ||. MySQL reads it as OR, so it is taken only where that would make no sense: one side is text and none a truth value.
func (b *Binder) joinText(c clause, e *sqlparse.Call) (expr.Expr, error) {
	args, err := b.exprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	text := false
	for i, a := range args {
		k := a.Type().Kind
		if k == schema.Boolean {
			return nil, b.errorf(e.Args[i].Position(), errs.Meaning, "ambiguous-operator", 1235, "|| joins texts, and %s is a truth value", expr.Format(a)).WithHint("write OR")
		}
		text = text || a.Type().IsText() || k == schema.Null
	}
	if !text {
		return nil, b.errorf(e.Pos, errs.Meaning, "ambiguous-operator", 1235, "|| joins texts, and there is none among these").WithHint("write CONCAT(a, b), or OR if that is meant")
	}
	return expr.NewCall("concat", args...)
}
