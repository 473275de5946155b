package bind

import (
	"fmt"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Insertion returns the rows of an INSERT as the table has them: every column in its order and of its type.
func (b *Binder) Insertion(n *sqlparse.Insert, t *schema.Table) (logical.Node, error) {
	columns, err := b.insertColumns(n, t)
	if err != nil {
		return nil, err
	}
	if n.Query == nil {
		return b.constantRows(n, t, columns)
	}
	rows, err := b.bindUnrounded(n.Query)
	if err != nil {
		return nil, err
	}
	if got := len(rows.Fields()); got != len(columns) {
		return nil, b.errorf(n.Pos, errs.Meaning, "column-count", 1136, "the query gives %d columns for %d of table %q", got, len(columns), t.Name)
	}
	return b.Assigned(rows, t, columns, n.Pos)
}

// insertColumns returns which column of the table each given column is.
func (b *Binder) insertColumns(n *sqlparse.Insert, t *schema.Table) ([]int, error) {
	var out []int
	if len(n.Columns) == 0 {
		for i := range t.Columns {
			out = append(out, i)
		}
		return out, nil
	}
	seen := map[int]bool{}
	for _, c := range n.Columns {
		i, err := b.TableColumn(t, c)
		if err != nil {
			return nil, err
		}
		if seen[i] {
			return nil, b.errorf(c.Pos, errs.Meaning, "duplicate-column", 1110, "column %q is named twice", c.Name)
		}
		seen[i] = true
		out = append(out, i)
	}
	return out, nil
}

// TableColumn returns which of a table's columns a name means.
func (b *Binder) TableColumn(t *schema.Table, c sqlparse.Name) (int, error) {
	if i := t.Column(c.Name); i >= 0 {
		return i, nil
	}
	var names []string
	for _, known := range t.Columns {
		names = append(names, known.Name)
	}
	return 0, b.errorf(c.Pos, errs.Meaning, "unknown-column", 1054, "table %q has no column %q", t.Name, c.Name).Suggest(sqlparse.Nearest(c.Name, names)...)
}

// Assignable finds values that a column cannot take, and warns of those that may be rounded.
func (b *Binder) Assignable(values []batch.Field, columns []*schema.Column, p sqlparse.Pos) error {
	for i, f := range values {
		if _, err := b.assign(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, columns[i], p); err != nil {
			return err
		}
	}
	return nil
}

// Assigned projects rows onto a table: columns says which of its columns each is, the others are NULL.
func (b *Binder) Assigned(rows logical.Node, t *schema.Table, columns []int, p sqlparse.Pos) (logical.Node, error) {
	out := &logical.Project{Input: rows}
	for _, c := range t.Columns {
		out.Exprs = append(out.Exprs, &expr.Literal{Value: schema.NullValue(c.Type)})
		out.Names = append(out.Names, c.Name)
	}
	for i, f := range rows.Fields() {
		e, err := b.assign(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, &t.Columns[columns[i]], p)
		if err != nil {
			return nil, err
		}
		out.Exprs[columns[i]] = e
	}
	return lowerQuotients(out), nil
}

// assign converts an expression to a column's type. What does not fit is an error when a row has it; that digits may be rounded, as MySQL
// does, is a warning.
func (b *Binder) assign(e expr.Expr, c *schema.Column, p sqlparse.Pos) (expr.Expr, error) {
	if e.Type().Kind == schema.Null {
		return &expr.Literal{Value: schema.NullValue(c.Type)}, nil
	}
	out, err := expr.NewCast(e, c.Type, false)
	if err != nil {
		return nil, b.at(prefixed(err, fmt.Sprintf("column %q: ", c.Name)), p)
	}
	if mayRound(e.Type(), c.Type) {
		b.warnOnce(p, "may-round", fmt.Sprintf("column %q is %s: digits beyond that of %s values are rounded", c.Name, c.Type, e.Type()))
	}
	return out, nil
}

// mayRound reports whether values of a type can have digits that another has no room for.
func mayRound(from, to schema.Type) bool {
	scale := func(t schema.Type) int {
		if t.Kind == schema.Decimal {
			return int(t.Scale)
		}
		return 0
	}
	switch {
	case to.Kind != schema.Decimal && !to.IsInteger():
		return from.Kind == schema.Timestamp && to.Kind == schema.Date
	case from.Kind == schema.Double:
		return true
	}
	return scale(from) > scale(to)
}

// differs reports whether a constant is not what it was before it became a number of a column.
func (b *Binder) differs(now *expr.Literal, was expr.Expr) bool {
	if !now.Value.Type.IsInteger() && now.Value.Type.Kind != schema.Decimal {
		return false
	}
	same, err := expr.NewCall("=", now, was)
	if err != nil {
		return false
	}
	l, ok := b.fold(same).(*expr.Literal)
	return ok && !l.Value.Null && l.Value.I == 0
}

func (b *Binder) warnOnce(p sqlparse.Pos, code, text string) {
	for _, w := range b.Warnings {
		if w.Code == code && w.Message == text {
			return
		}
	}
	b.warn(p, code, "%s", text)
}

// constantRows computes the rows of VALUES. Each value is converted by itself, so that rows need not have anything in common.
func (b *Binder) constantRows(n *sqlparse.Insert, t *schema.Table, columns []int) (logical.Node, error) {
	out := &logical.Values{}
	for _, c := range t.Columns {
		out.Columns = append(out.Columns, batch.Field{Name: c.Name, Type: c.Type})
	}
	b.places = map[expr.Expr]sqlparse.Pos{}
	for i, items := range n.Rows {
		if len(items) != len(columns) && (len(items) > 0 || len(n.Columns) > 0) {
			return nil, b.errorf(n.Pos, errs.Meaning, "column-count", 1136, "row %d has %d values for %d columns", i+1, len(items), len(columns))
		}
		row := make([]schema.Value, len(t.Columns))
		for k, c := range t.Columns {
			row[k] = schema.NullValue(c.Type)
		}
		for k, item := range items {
			if item == nil {
				continue
			}
			v, err := b.constantValue(item, &t.Columns[columns[k]])
			if err != nil {
				return nil, prefixed(err, fmt.Sprintf("row %d: ", i+1))
			}
			row[columns[k]] = v
		}
		out.Rows = append(out.Rows, row)
	}
	return out, nil
}

// prefixed says before an error what it is about.
func prefixed(err error, what string) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	out := *e
	out.Detail = what + e.Detail
	return &out
}

// constantValue computes one value of VALUES as a column's.
func (b *Binder) constantValue(item sqlparse.Expr, c *schema.Column) (schema.Value, error) {
	e, err := b.expr(clause{name: "VALUES", scope: &scope{}}, item)
	if err != nil {
		return schema.Value{}, err
	}
	e = b.fold(e)
	if e.Type().Kind == schema.Null {
		return schema.NullValue(c.Type), nil
	}
	cast, err := expr.NewCast(e, c.Type, false)
	if err != nil {
		return schema.Value{}, b.at(prefixed(err, fmt.Sprintf("column %q: ", c.Name)), item.Position())
	}
	if l, ok := b.fold(cast).(*expr.Literal); ok {
		if b.differs(l, e) {
			b.warnOnce(item.Position(), "may-round", fmt.Sprintf("column %q is %s: values with more digits were rounded", c.Name, c.Type))
		}
		return l.Value, nil
	}
	p, err := expr.Compile(cast, b.Env) // what did not fold fails, and says why
	if err == nil {
		var v *batch.Vector
		if v, err = p.Eval(&batch.Batch{Len: 1}); err == nil {
			return v.Value(0), nil
		}
	}
	return schema.Value{}, b.at(prefixed(err, fmt.Sprintf("column %q: ", c.Name)), item.Position())
}

// Constant computes an expression that reads nothing, as text; a bare word stands for itself.
func (b *Binder) Constant(e sqlparse.Expr) (string, error) {
	if c, ok := e.(*sqlparse.Column); ok && c.Table == "" {
		return c.Name, nil
	}
	v, err := b.constantValue(e, &schema.Column{Name: "value", Type: schema.TypeVarchar})
	return v.S, err
}

// Keep leaves the constant rows for which a condition on their columns is true.
func (b *Binder) Keep(v *logical.Values, where sqlparse.Expr) error {
	b.places = map[expr.Expr]sqlparse.Pos{}
	s := &scope{}
	for _, f := range v.Columns {
		s.add("", f.Name, f.Type, false)
	}
	cond, err := b.expr(clause{name: "WHERE", scope: s}, where)
	if err == nil {
		cond, err = expr.Truth(cond)
	}
	if err != nil {
		return b.at(err, where.Position())
	}
	p, err := expr.Compile(b.fold(cond), b.Env)
	if err != nil {
		return err
	}
	rows := &batch.Batch{Len: len(v.Rows)}
	for i, f := range v.Columns {
		column := batch.NewBuilder(f.Type, len(v.Rows))
		for _, r := range v.Rows {
			column.Value(r[i])
		}
		rows.Cols = append(rows.Cols, column.Finish())
	}
	keep, err := p.Filter(rows)
	if err != nil {
		return b.at(err, where.Position())
	}
	var left [][]schema.Value
	for _, i := range keep {
		left = append(left, v.Rows[i])
	}
	v.Rows = left
	return nil
}
