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
		return callOnText(expr.KeyedHash, column, &expr.Literal{Value: schema.TextValue(key)})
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

func callOnText(name string, column, argument expr.Expr) (_ expr.Expr, err error) {
	if column.Type().Kind == schema.Timestamp {
		if column, err = expr.NewCall(expr.UTCText, column); err != nil {
			return nil, err
		}
	}
	return expr.NewCall(name, column, argument)
}
