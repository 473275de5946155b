package bind

import (
	"fmt"

	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// valuesBinder binds VALUES used as a query.
type valuesBinder struct{ *statement }

// bindValues binds VALUES ROW(...), .... Columns are named column_0, column_1 and so on; types are unified like the
// branches of a CASE.
func (b *valuesBinder) bindValues(q *sqlparse.Rows) (logical.Node, error) {
	width := len(q.Items[0])
	columns := make([][]expr.Expr, width)
	correlated := false
	for i, items := range q.Items {
		if len(items) != width {
			return nil, b.report.Errorf(q.Pos, errs.Meaning, "column-count", 1136,
				"row %d of VALUES has %s, the first has %d", i+1, plural.Count(len(items), "column"), width)
		}
		for k, it := range items {
			e, err := b.bindExpr(clause{name: "VALUES", scope: &scope{}}, it)
			if err != nil {
				return nil, err
			}
			columns[k] = append(columns[k], b.fold(e))
			correlated = correlated || len(expr.Columns(e)) > 0
		}
	}

	if correlated {
		return b.correlatedValues(q, columns)
	}

	n := &logical.Values{Rows: make([][]schema.Value, len(q.Items))}
	var collations []collation
	for k, list := range columns {
		collations = append(collations, b.totals.collations.of(list...))
		list, _, err := expr.Unify(list)
		if err != nil {
			return nil, b.report.Locate(fmt.Errorf("column %d of VALUES: %w", k+1, err), q.Pos)
		}

		for i, e := range list {
			l, ok := expr.FoldToFraction(withConcreteType(e), b.env).(*expr.Literal)
			if !ok {
				return nil, b.report.Errorf(q.Pos, errs.Meaning, "bad-value", 1264,
					"%s in row %d of VALUES has no value", expr.Format(e), i+1)
			}
			n.Rows[i] = append(n.Rows[i], l.Value)
		}

		n.Columns = append(n.Columns, batch.Field{
			Name: fmt.Sprintf("column_%d", k),
			Type: withConcreteType(list[0]).Type(),
		})
	}
	rows := b.totals.collations.setColumns(quotient.ConstantRows(n.Columns, n.Rows), collations)
	return orderAndLimit(b.statement, rows, q.OrderBy, q.Limit, q.Pos)
}

// correlatedValues binds VALUES that reference the outer query (after LATERAL or APPLY) as a union of single rows.
func (b *valuesBinder) correlatedValues(q *sqlparse.Rows, columns [][]expr.Expr) (logical.Node, error) {
	var out logical.Node
	for i := range q.Items {
		row := &logical.Project{Input: oneRow()}
		for k, list := range columns {
			row.AddColumn(withConcreteType(list[i]), fmt.Sprintf("column_%d", k))
		}
		if out == nil {
			out = row
			continue
		}
		var err error
		if out, err = planUnion(b.report, out, row, q.Pos); err != nil {
			return nil, err
		}
	}
	return orderAndLimit(b.statement, out, q.OrderBy, q.Limit, q.Pos)
}
