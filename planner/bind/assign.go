package bind

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// assigner converts values to the types of table columns, for INSERT, UPDATE and CREATE TABLE ... AS.
type assigner struct{ *statement }

// castToColumn converts an expression to a column's type. A value that does not fit fails at run time, and one that
// loses digits raises a warning.
func (a *assigner) castToColumn(e expr.Expr, c *schema.Column, p sqlparse.Pos) (expr.Expr, error) {
	if e.Type().Kind == schema.Null {
		return &expr.Literal{Value: schema.NullValue(c.Type)}, nil
	}
	out, err := a.convert(e, c)
	if err != nil {
		return nil, a.report.Locate(prefixError(err, fmt.Sprintf("column %q: ", c.Name)), p)
	}
	return checkRounding(e, out, c)
}

// columnCast is the syntax for the new value of a column in an UPDATE.
type columnCast struct {
	sqlparse.Expr
	column schema.Column
}

// CastToColumn returns the syntax for a value in a column's type. Unlike CAST, it does not mean to lose digits.
func CastToColumn(value sqlparse.Expr, c schema.Column) sqlparse.Expr { return &columnCast{value, c} }

func (b *exprBinder) bindColumnCast(c clause, e *columnCast) (expr.Expr, error) {
	cast := &sqlparse.Cast{Pos: e.Position(), Operand: e.Expr, Type: e.column.Type.String()}
	exact, err := b.bindExpr(c, function.CastOperand(cast))
	if err != nil {
		return nil, err
	}
	converted, err := b.functions.BindCast(exact, cast)
	if err != nil {
		return nil, err
	}
	return checkRounding(exact, converted, &e.column)
}

// checkRounding makes a conversion raise may-round if it changes a value. A quotient has no last digit, so it has to be
// rounded wherever it is stored.
func checkRounding(exact, converted expr.Expr, c *schema.Column) (expr.Expr, error) {
	from, to := exact.Type(), converted.Type()
	if from.IsText() && to.Kind == schema.Decimal && to.Scale > 0 {
		from = schema.TypeDouble
	}
	if from.Unrounded || !reported.MayRound(from, to) {
		return converted, nil
	}
	exact, err := expr.NewCast(exact, from, true)
	if err != nil {
		return nil, err
	}
	return warnIfRounded(exact, converted, fmt.Sprintf("column %q is %s, and a value has more digits", c.Name, c.Type))
}

func warnIfRounded(exact, converted expr.Expr, message string) (expr.Expr, error) {
	changed, err := expr.NewCall("<>", converted, exact)
	if err != nil {
		return nil, err
	}
	return expr.NewCall(expr.WarnIf, converted, changed, literal.Text(expr.CodeMayRound+" "+message))
}

// convert casts a value to a column's type. A duration is stored in one spelling, and other text is refused.
func (st *statement) convert(e expr.Expr, c *schema.Column) (_ expr.Expr, err error) {
	if c.Duration != "" && c.Type == schema.TypeVarchar {
		if e, err = st.functions.ToDuration(e, c.Duration); err != nil {
			return nil, err
		}
	}
	return expr.NewCast(e, c.Type, false)
}

// defaultRow returns a row with the defaults of all but the given columns.
func (a *assigner) defaultRow(t *schema.Table, given []int, p sqlparse.Pos) ([]schema.Value, error) {
	row := padRow(nil, t)
	for i, c := range t.Columns {
		if c.Default != "" && !slices.Contains(given, i) {
			if _, err := a.bindDefault(c, p); err != nil {
				return nil, err
			}
			row[i] = a.defaults[c]
		}
	}
	return row, nil
}

// evalRows evaluates INSERT ... VALUES. Each value is converted separately, so the rows need no common type.
func (a *assigner) evalRows(n *sqlparse.Insert, d *Destination) (logical.Node, error) {
	out, columns := &logical.Values{}, d.Columns
	for i, items := range n.Rows {
		if len(items) != len(columns) && (len(items) > 0 || len(n.Columns) > 0) {
			return nil, a.report.Errorf(n.Pos, errs.Meaning, "column-count", 1136, "row %d has %s for %s",
				i+1, plural.Count(len(items), "value"), plural.Count(len(columns), "column"))
		}

		row, err := a.defaultRow(d.Table, columns[:len(items)], n.Pos)
		if err != nil {
			return nil, err
		}
		for k, item := range items {
			if item == nil {
				item = DefaultOf(d.Table.Columns[columns[k]], n.Pos)
			}
			if row, err = a.evalItem(row, item, d, columns[k]); err != nil {
				return nil, prefixError(err, fmt.Sprintf("row %d: ", i+1))
			}
		}
		out.Rows = append(out.Rows, row)
	}

	for i, row := range out.Rows { // a later row may have added a companion
		out.Rows[i] = padRow(row, d.Table)
	}
	for _, c := range d.Table.Columns {
		out.Columns = append(out.Columns, batch.Field{Name: c.Name, Type: c.Type})
	}
	return out, nil
}

func padRow(row []schema.Value, t *schema.Table) []schema.Value {
	row = slices.Grow(row, len(t.Columns)-len(row))
	for _, c := range t.Columns[len(row):] {
		row = append(row, schema.NullValue(c.Type))
	}
	return row
}

// evalItem stores one item of VALUES in a row. Text that does not fit its column is divided among the companions.
func (a *assigner) evalItem(
	row []schema.Value, item sqlparse.Expr, d *Destination, column int,
) ([]schema.Value, error) {
	e, err := a.bindExpr(clause{name: "VALUES", scope: &scope{}}, item)
	if err != nil {
		return nil, err
	}
	row[column], err = a.evalValue(e, item, &d.Table.Columns[column])
	if err == nil || !e.Type().IsText() {
		return row, err
	}

	d.addForConstant(column, e, a.env)
	if err := d.checkLimit(column, e); err != nil {
		return nil, a.report.Locate(err, item.Position())
	}
	row = padRow(row, d.Table)
	parts, at, err := d.split(column, e)
	for i := 0; err == nil && i < len(parts); i++ {
		row[at[i]], err = a.evalValue(parts[i], item, &d.Table.Columns[at[i]])
	}
	return row, err
}

// evalValue evaluates e, which is bound from item, and converts it to the column's type.
func (a *assigner) evalValue(e expr.Expr, item sqlparse.Expr, c *schema.Column) (schema.Value, error) {
	isQuotient := e.Type().Unrounded
	e = a.fold(e)
	if e.Type().Kind == schema.Null {
		return schema.NullValue(c.Type), nil
	}

	cast, err := a.convert(e, c)
	if err != nil {
		return schema.Value{}, a.report.Locate(prefixError(err, fmt.Sprintf("column %q: ", c.Name)), item.Position())
	}
	if l, ok := a.fold(cast).(*expr.Literal); ok {
		if !isQuotient && a.wasRounded(l, e) {
			a.report.WarnOnce(item.Position(), "may-round", fmt.Sprintf("column %q is %s, and a value has more "+
				"digits; write ROUND(x, n) or a CAST if that is intended, or give the column a type with more digits",
				c.Name, c.Type))
		}
		return l.Value, nil
	}

	p, err := expr.Compile(cast, a.env) // folding hides errors; evaluation reports them
	if err == nil {
		var v *batch.Vector
		if v, err = p.Eval(&batch.Batch{Len: 1}); err == nil {
			return v.Value(0), nil
		}
	}
	return schema.Value{}, a.report.Locate(prefixError(err, fmt.Sprintf("column %q: ", c.Name)), item.Position())
}

// wasRounded reports whether converting a constant to an exact numeric type changed its value.
func (a *assigner) wasRounded(converted *expr.Literal, original expr.Expr) bool {
	if !converted.Value.Type.IsInteger() && converted.Value.Type.Kind != schema.Decimal {
		return false
	}
	same, err := expr.NewCall("=", converted, original)
	if err != nil {
		return false
	}
	l, ok := a.fold(same).(*expr.Literal)
	return ok && !l.Value.Null && l.Value.I == 0
}

// prefixError returns a copy of err with a prefix on its detail.
func prefixError(err error, prefix string) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	out := *e
	out.Detail = prefix + e.Detail
	return &out
}
