package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func (s *selectBinder) bindOrderBy() error {
	for _, o := range s.query.OrderBy {
		e, err := s.bindOrderExpr(o.Expr, "ORDER BY")
		if err != nil {
			return err
		}
		keys, err := s.orderKeys(e, o)
		if err != nil {
			return err
		}
		s.order = append(s.order, keys...)
	}
	s.rollupOrder()
	return nil
}

// bindOrderExpr binds an ordinal, or an expression in which aliases win over columns.
func (s *selectBinder) bindOrderExpr(x sqlparse.Expr, where string) (expr.Expr, error) {
	if e, isOrdinal, err := s.resolveOrdinal(x, where); isOrdinal {
		return e, err
	}

	c := clause{name: where, scope: s.scope, aliases: s.lookupAlias, aliasFirst: true, subs: &s.subs}
	if !s.orderOnly {
		c.aggs, c.windows = &s.aggs, &s.windows
	}

	e, err := s.bindExpr(c, x)
	if err != nil {
		return nil, err
	}
	s.names.warnQuotedConstant(s.scope, x)
	return s.fold(e), nil
}

// exactOrder returns ORDER BY with an extra key after each quotient, to order values that display the same digits.
func (s *selectBinder) exactOrder() []orderKey {
	var out []orderKey
	for _, o := range s.order {
		out = append(out, o)
		if o.expr.Type().Unrounded && len(expr.Columns(o.expr)) > 0 {
			o.expr = &expr.Cast{Operand: o.expr, To: schema.TypeDouble}
			out = append(out, o)
		}
	}
	return out
}
