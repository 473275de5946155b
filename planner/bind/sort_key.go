package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
)

// nullsKey returns the extra key, e IS NULL, that implements NULLS FIRST or LAST. It returns nil if the default order,
// with NULL below all values, already matches.
func nullsKey(e expr.Expr, o sqlparse.OrderItem) (expr.Expr, error) {
	if o.Nulls == sqlparse.NullsDefault || (o.Nulls == sqlparse.NullsLast) == o.Desc {
		return nil, nil
	}
	return expr.NewCall("is null", e)
}

// orderKeys returns the one or two sort keys for an ORDER BY item.
func (st *statement) orderKeys(e expr.Expr, o sqlparse.OrderItem) ([]orderKey, error) {
	p := o.Expr.Position()
	st.functions.CheckJSONComparison(p, "<", []expr.Expr{e})
	key := orderKey{st.collated(e)[0], o.Desc, p}
	nulls, err := nullsKey(e, o)
	if err != nil || nulls == nil {
		return []orderKey{key}, st.report.Locate(err, p)
	}
	return []orderKey{{st.fold(nulls), o.Desc, p}, key}, nil
}
