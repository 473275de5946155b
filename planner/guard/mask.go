package guard

import (
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// masks returns the expressions that replace masked columns.
func masks(t *schema.Table, view access.TableView, policy *access.Policy) (out map[uint32]expr.Expr, err error) {
	if len(view.Masks) > 0 {
		out = make(map[uint32]expr.Expr, len(view.Masks))
	}
	for id, how := range view.Masks {
		if out[id], err = maskExpr(columnExpr(t, id), how, policy.MaskKey()); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func maskNames(view access.TableView) map[uint32]string {
	names := make(map[uint32]string, len(view.Masks))
	for id, how := range view.Masks {
		names[id] = how.String()
	}
	return names
}

func maskExpr(column *expr.Column, how access.Masking, key string) (expr.Expr, error) {
	switch how.Method {
	case access.MaskHash:
		text, err := canonical(column)
		if err != nil {
			return nil, err
		}
		return expr.NewCall(expr.KeyedHash, text, &expr.Literal{Value: schema.TextValue(key)})
	case access.MaskFirst:
		return callOnText("left", column, literal.Int(int64(how.Length)))
	case access.MaskYear:
		if column.Typ.Kind == schema.Timestamp {
			return expr.NewCall(expr.UTCYear, column)
		}
		return expr.NewCall("date_trunc", &expr.Literal{Value: schema.TextValue("year")}, column)
	}
	return &expr.Literal{Value: schema.NullValue(column.Typ)}, nil
}

// canonical returns a form of a column whose text survives widening: 10, 10.0 and 10.00 are all "10", and midnight is
// its date.
func canonical(column *expr.Column) (e expr.Expr, err error) {
	var padding []string
	switch t := column.Typ; {
	case t.Kind == schema.Decimal && t.Scale > 0:
		padding = []string{"0", "."}
	case t.Kind == schema.Timestamp:
		padding = []string{" 00:00:00"}
	}

	e = column
	for _, suffix := range padding {
		if e, err = callOnText("rtrim", e, &expr.Literal{Value: schema.TextValue(suffix)}); err != nil {
			return nil, err
		}
	}
	return e, nil
}

func callOnText(name string, column, argument expr.Expr) (_ expr.Expr, err error) {
	if column.Type().Kind == schema.Timestamp {
		if column, err = expr.NewCall(expr.UTCText, column); err != nil {
			return nil, err
		}
	}
	return expr.NewCall(name, column, argument)
}
