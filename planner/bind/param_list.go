package bind

import (
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// A parameter whose value is a []any is a list. It may stand in two places, which together make an optional filter:
//
//	:tests IS NULL OR test IN (:tests)

func (s *session) listOf(e sqlparse.Expr) (values []any, ok bool) {
	if p, isParam := e.(*sqlparse.Param); isParam {
		values, ok = s.params[p.Name].([]any)
	}
	return values, ok
}

// isNullTestOfList reports whether a call is ":list IS NULL", which is false.
func (s *session) isNullTestOfList(e *sqlparse.Call) bool {
	if e.Name != "is null" || len(e.Args) != 1 {
		return false
	}
	_, isList := s.listOf(e.Args[0])
	return isList
}

func (s *session) errMisplacedList(p *sqlparse.Param) error {
	return s.report.Errorf(p.Pos, errs.Invalid, "misplaced-list", 1210,
		"parameter :%s is a list, where a single value is expected", p.Name).WithHint("write IN (:%s)", p.Name)
}

// bindInItems binds what stands between the parentheses of IN. Empty lists leave nothing.
func (b *exprBinder) bindInItems(c clause, items []sqlparse.Expr) ([]expr.Expr, error) {
	out := make([]expr.Expr, 0, len(items))
	for _, item := range items {
		values, isList := b.session.listOf(item)
		if !isList {
			x, err := b.bindExpr(c, item)
			if err != nil {
				return nil, err
			}
			out = append(out, x)
		}

		for _, raw := range values {
			v, err := literal.FromGo(raw)
			if err != nil {
				return nil, b.report.Errorf(item.Position(), errs.Invalid, "bad-parameter", 1210, "in a list: %s", err)
			}
			out = append(out, &expr.Literal{Value: v})
		}
	}
	return out, nil
}
