package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// nullsKey is the key that goes before one whose NULLs do not lie where they are by nature, below all values; else nil.
func nullsKey(e expr.Expr, o sqlparse.OrderItem) (expr.Expr, error) {
	if o.Nulls == sqlparse.NullsDefault || (o.Nulls == sqlparse.NullsLast) == o.Desc {
		return nil, nil
	}
	return expr.NewCall("is null", e)
}

// orderKeys are the keys of one element of ORDER BY.
func (b *Binder) orderKeys(e expr.Expr, o sqlparse.OrderItem) ([]orderKey, error) {
	p := o.Expr.Position()
	b.checkJSONComparison(p, "<", []expr.Expr{e})
	key := orderKey{e, o.Desc, p}
	nulls, err := nullsKey(e, o)
	if err != nil || nulls == nil {
		return []orderKey{key}, b.at(err, p)
	}
	return []orderKey{{b.fold(nulls), o.Desc, p}, key}, nil
}
