package bind

import (
	"strconv"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// bindLimitBy binds the keys of DISTINCT ON and LIMIT n BY, as those of ORDER BY are. They go behind the select list,
// so that grouping, subqueries and windows treat them as items; finishLimitBy removes them.
func (s *selection) bindLimitBy() error {
	if s.query.LimitBy == nil {
		return nil
	}
	if s.query.Distinct {
		return s.errorf(s.query.Pos, errs.Meaning, "unsupported-syntax", 1235, "not supported: DISTINCT with LIMIT ... BY").
			WithHint("write SELECT * FROM (SELECT DISTINCT ...) LIMIT n BY ...")
	}
	var keys []item
	for _, k := range s.query.LimitBy.Keys {
		e, err := s.orderExpr(k, "DISTINCT ON or LIMIT BY")
		if err != nil {
			return err
		}
		keys = append(keys, item{e, "key", k.Position()})
	}
	s.items = append(s.items, keys...)
	return nil
}

// finishLimitBy ends the SELECT with QUALIFY ROW_NUMBER() OVER (PARTITION BY keys ORDER BY ...) <= n over its rows.
func (s *selection) finishLimitBy() (logical.Node, error) {
	by, pos := s.query.LimitBy, s.query.Pos
	count, offset, err := s.limit(&by.Limit)
	if err != nil {
		return nil, err
	}

	p, columns := &logical.Project{Input: s.node}, &scope{}
	add := func(it item) sqlparse.Expr {
		e, table := logical.Typed(it.expr), "c"+strconv.Itoa(len(p.Exprs)) // names may repeat
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, it.name)
		columns.add(table, it.name, e.Type(), false)
		return &sqlparse.Column{Pos: it.pos, Table: table, Name: it.name}
	}
	q, over := &sqlparse.Select{Pos: pos, Limit: s.query.Limit}, &sqlparse.Window{Pos: pos}
	for _, o := range s.order {
		q.OrderBy = append(q.OrderBy, sqlparse.OrderItem{Expr: add(item{o.expr, "order", o.pos}), Desc: o.desc})
	}
	over.OrderBy = append(over.OrderBy, q.OrderBy...)
	for i, it := range s.items {
		c := add(it)
		if i >= len(s.items)-len(by.Keys) {
			over.PartitionBy = append(over.PartitionBy, c)
			continue
		}
		q.Items = append(q.Items, sqlparse.SelectItem{Expr: c})
		over.OrderBy = append(over.OrderBy, sqlparse.OrderItem{Expr: c}) // breaks ties, as in ORDER BY
	}

	number := &sqlparse.Call{Pos: pos, Name: "row_number", Over: over}
	q.Qualify = operatorCall("<=", number, integerLiteral(offset+count))
	if offset > 0 {
		q.Qualify = operatorCall("between", number, integerLiteral(offset+1), integerLiteral(offset+count))
	}
	return s.selectOver(q, p, columns)
}

func integerLiteral(n int64) sqlparse.Expr {
	return &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: strconv.FormatInt(n, 10)}
}
