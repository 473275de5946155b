package bind

import (
	"strconv"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// bindLimitBy binds the keys of DISTINCT ON and LIMIT n BY like ORDER BY keys. They are appended to the select list so
// that grouping, subqueries and windows treat them as items; limitByQuery removes them.
func (s *selectBinder) bindLimitBy() error {
	if s.query.LimitBy == nil {
		return nil
	}
	if s.query.Distinct {
		return s.report.Errorf(s.query.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: DISTINCT with LIMIT ... BY").
			WithHint("write SELECT * FROM (SELECT DISTINCT ...) LIMIT n BY ...")
	}

	var keys []selectItem
	for _, k := range s.query.LimitBy.Keys {
		e, err := s.bindOrderExpr(k, "DISTINCT ON or LIMIT BY")
		if err != nil {
			return err
		}
		keys = append(keys, selectItem{e, "key", k.Position()})
	}
	s.items = append(s.items, keys...)
	return nil
}

// limitByQuery returns an outer SELECT that applies QUALIFY ROW_NUMBER() OVER (PARTITION BY keys ORDER BY ...) <= n to
// the rows of this one.
func (s *selectBinder) limitByQuery() (*sqlparse.Select, logical.Node, *scope, error) {
	by, pos := s.query.LimitBy, s.query.Pos
	count, offset, err := s.session.evalLimit(&by.Limit)
	if err != nil {
		return nil, nil, nil, err
	}

	p := &logical.Project{Input: s.node}
	columns := &scope{}
	add := func(it selectItem) sqlparse.Expr {
		e, table := withConcreteType(it.expr), "c"+strconv.Itoa(len(p.Exprs)) // names may repeat
		p.AddColumn(e, it.name)
		columns.addColumn(table, it.name, e.Type(), false)
		return &sqlparse.Column{Pos: it.pos, Table: table, Name: it.name}
	}
	q, over := &sqlparse.Select{Pos: pos, Limit: s.query.Limit}, &sqlparse.Window{Pos: pos}
	for _, o := range s.order {
		q.OrderBy = append(q.OrderBy, sqlparse.OrderItem{Expr: add(selectItem{o.expr, "order", o.pos}), Desc: o.desc})
	}
	over.OrderBy = append(over.OrderBy, q.OrderBy...)
	for i, it := range s.items {
		c := add(it)
		columns.cols[len(columns.cols)-1].collation = s.itemCollations[i]
		if i >= len(s.items)-len(by.Keys) {
			over.PartitionBy = append(over.PartitionBy, c)
			continue
		}
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: c})
		over.OrderBy = append(over.OrderBy, sqlparse.OrderItem{Expr: c}) // breaks ties, as in ORDER BY
	}

	number := &sqlparse.Call{Pos: pos, Name: "row_number", Over: over}
	q.Qualify = function.OperatorCall("<=", number, integerLiteral(offset+count))
	if offset > 0 {
		q.Qualify = function.OperatorCall("between", number, integerLiteral(offset+1), integerLiteral(offset+count))
	}
	return q, p, columns, nil
}

func integerLiteral(n int64) sqlparse.Expr {
	return &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: strconv.FormatInt(n, 10)}
}
