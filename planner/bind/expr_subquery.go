package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// subqueryBinder binds subqueries in expressions to placeholders, which package decorrelate later turns into joins.
type subqueryBinder struct{ *statement }

// bindSubquery binds a subquery and registers it with its clause.
func (b *subqueryBinder) bindSubquery(c clause, q sqlparse.Query, p sqlparse.Pos) (*decorrelate.Subquery, error) {
	if c.subs == nil {
		return nil,
			b.report.Errorf(p, errs.Meaning, "misplaced-subquery", 1235, "not supported: a subquery in %s", c.name).
				WithHint("select from that query in FROM, and join it")
	}
	if b.depth++; b.depth > maxQueryDepth {
		return nil, b.report.Errorf(p, errs.TooLarge, "too-deep", 3064, "more than %d queries are nested",
			maxQueryDepth)
	}
	defer func() { b.depth-- }()

	out := &decorrelate.Subquery{Pos: p}
	var err error
	out.Plan, out.Params, err = b.names.withOuter(c, func() (logical.Node, error) { return b.bindQuery(q) })
	c.subs.List = append(c.subs.List, out)
	return out, err
}

// bindScalar binds EXISTS or a scalar subquery.
func (b *subqueryBinder) bindScalar(c clause, e *sqlparse.Subquery) (expr.Expr, error) {
	if e.Exists {
		return b.bindPredicate(c, decorrelate.Exists, e.Query, e.Pos, nil)
	}
	list, err := b.bindRow(c, e)
	if err == nil && len(list) != 1 {
		err = b.report.Errorf(e.Pos, errs.Meaning, "column-count", 1241,
			"a subquery used as a value returns %d columns, not 1", len(list))
	}
	if err != nil {
		return nil, err
	}
	return list[0], nil
}

// bindRow binds a subquery that returns one row, with a placeholder for each column.
func (b *subqueryBinder) bindRow(c clause, e *sqlparse.Subquery) ([]expr.Expr, error) {
	q, err := b.bindSubquery(c, e.Query, e.Pos)
	if err != nil {
		return nil, err
	}
	var out []expr.Expr
	for i, f := range q.Plan.Fields() {
		x := c.subs.Placeholder(q, i, f.Name, f.Type)
		b.names.positions[b.totals.collations.set(x, b.totals.collations.column(q.Plan, i))] = e.Pos
		out = append(out, x)
	}
	return out, nil
}

// bindPredicate binds the subquery of EXISTS, IN, ANY or ALL and returns a boolean placeholder.
func (b *subqueryBinder) bindPredicate(
	c clause, kind decorrelate.Kind, query sqlparse.Query, p sqlparse.Pos, operand []expr.Expr,
) (expr.Expr, error) {
	defer func(stores bool) { b.totals.stores = stores }(b.totals.stores)
	b.totals.stores = false
	q, err := b.bindSubquery(c, query, p)
	if err != nil {
		return nil, err
	}
	if n := len(q.Plan.Fields()); kind != decorrelate.Exists && n != len(operand) {
		return nil, b.report.Errorf(p, errs.Meaning, "column-count", 1241,
			"the subquery returns %s but is compared with %d", plural.Count(n, "column"), len(operand))
	}

	if q.Kind, q.Operands = kind, operand; kind != decorrelate.Exists {
		b.collateSubquery(q)
	}
	return c.subs.Placeholder(q,
		0, map[decorrelate.Kind]string{
			decorrelate.Exists:     "EXISTS",
			decorrelate.In:         "IN",
			decorrelate.Quantified: "ANY",
		}[kind], schema.TypeBoolean), nil
}

// bindInQuery binds x IN (SELECT ...).
func (b *subqueryBinder) bindInQuery(c clause, e *sqlparse.In) (expr.Expr, error) {
	operand, err := b.bindOperands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	out, err := b.bindPredicate(c, decorrelate.In, e.Query, e.Pos, operand)
	if err != nil || !e.Negate {
		return out, err
	}
	return expr.NewLogic(expr.Not, out)
}

// bindQuantified binds x > ANY (SELECT ...) and the like. = ANY is IN, and <> ALL is NOT IN.
func (b *subqueryBinder) bindQuantified(c clause, e *sqlparse.Quantified) (expr.Expr, error) {
	same, other := e.Op == "=", e.Op == "<>" || e.Op == "!="
	if same && !e.All || other && e.All {
		return b.bindInQuery(c, &sqlparse.In{Pos: e.Pos, Operand: e.Operand, Query: e.Query, Negate: e.All})
	}
	if !same && !other && !strings.Contains("< <= > >=", e.Op) {
		return nil, b.report.Unsupported(e.Pos, strings.ToUpper(e.Op)+" with ANY or ALL")
	}

	operand, err := b.bindOperands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	if len(operand) != 1 {
		return nil, b.report.Errorf(e.Pos, errs.Meaning, "column-count", 1241,
			"%s with ANY or ALL compares one value, not %d", e.Op, len(operand))
	}

	out, err := b.bindPredicate(c, decorrelate.Quantified, e.Query, e.Pos, operand)
	if err != nil {
		return nil, err
	}

	q := c.subs.List[len(c.subs.List)-1]
	if q.Op, q.All = e.Op, e.All; !other {
		return out, nil
	}
	q.Op, q.All = "=", true // <> ANY is NOT (= ALL)
	return expr.NewLogic(expr.Not, out)
}

// bindOperands binds one value, or the values of a row (a, b).
func (b *subqueryBinder) bindOperands(c clause, e sqlparse.Expr) ([]expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Tuple:
		return b.bindExprs(c, e.Items)
	case *sqlparse.Subquery:
		if !e.Exists {
			return b.bindRow(c, e)
		}
	}
	x, err := b.bindExpr(c, e)
	return []expr.Expr{x}, err
}
