package bind

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// BindInsert plans the rows of an INSERT in the table's layout: every column, in table order, with the column's type.
func (b *Binder) BindInsert(n *sqlparse.Insert, t *schema.Table) (logical.Node, error) {
	columns, err := b.insertColumns(n, t)
	if err != nil {
		return nil, err
	}
	if n.Query == nil {
		return b.newAssigner().evalRows(n, t, columns)
	}

	rows, err := b.begin().bindUnrounded(n.Query)
	if err != nil {
		return nil, err
	}
	if got := len(rows.Fields()); got != len(columns) {
		return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "column-count", 1136,
			"the query returns %s but the insert into table %q expects %d",
			plural.Count(got, "column"), t.Name, len(columns))
	}
	return b.ProjectOntoTable(rows, t, columns, n.Pos)
}

// insertColumns maps each column of the INSERT to its ordinal in the table.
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
			return nil, b.reporter().Errorf(c.Pos, errs.Meaning, "duplicate-column", 1110, "column %q is named twice",
				c.Name)
		}
		seen[i] = true
		out = append(out, i)
	}
	return out, nil
}

// TableColumn returns the ordinal of the named column in t.
func (b *Binder) TableColumn(t *schema.Table, c sqlparse.Name) (int, error) {
	if i := t.Column(c.Name); i >= 0 {
		return i, nil
	}
	var names []string
	for _, known := range t.Columns {
		names = append(names, known.Name)
	}
	return 0, b.reporter().Errorf(c.Pos, errs.Meaning, "unknown-column", 1054, "table %q has no column %q",
		t.Name, c.Name).Suggest(sqlparse.Nearest(c.Name, names)...)
}

// CheckAssignable fails if a value cannot be converted to its column's type, and warns if it may be rounded.
func (b *Binder) CheckAssignable(values []batch.Field, columns []*schema.Column, p sqlparse.Pos) error {
	a := b.newAssigner()
	for i, f := range values {
		if _, err := a.castToColumn(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, columns[i], p); err != nil {
			return err
		}
	}
	return nil
}

// ProjectOntoTable converts rows to the table's layout. Column i of rows becomes table column columns[i]; the rest are
// NULL.
func (b *Binder) ProjectOntoTable(
	rows logical.Node, t *schema.Table, columns []int, p sqlparse.Pos,
) (logical.Node, error) {
	out := &logical.Project{Input: rows}
	for _, c := range t.Columns {
		out.Exprs = append(out.Exprs, &expr.Literal{Value: schema.NullValue(c.Type)})
		out.Names = append(out.Names, c.Name)
	}

	a := b.newAssigner()
	for i, f := range rows.Fields() {
		e, err := a.castToColumn(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, &t.Columns[columns[i]], p)
		if err != nil {
			return nil, err
		}
		out.Exprs[columns[i]] = e
	}
	return b.Quotients.Lower(out), nil
}

// DefineView binds the query of CREATE VIEW and returns the view's catalog definition.
func (b *Binder) DefineView(n *sqlparse.CreateView) (*schema.Table, error) {
	tree, err := b.begin(strings.ToLower(n.Name)).bindUnrounded(n.Query)
	if err != nil {
		return nil, err
	}

	fields := b.Quotients.Lower(tree).Fields()
	if len(n.Columns) > 0 && len(n.Columns) != len(fields) {
		return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "column-count", 1353,
			"view %q names %s but its query returns %d", n.Name, plural.Count(len(n.Columns), "column"), len(fields))
	}

	v := &schema.Table{Name: n.Name, Codec: schema.CodecNone, View: &schema.View{Query: n.Text}}
	for i, f := range fields {
		c := schema.Column{Name: f.Name, Type: f.Type}
		if len(n.Columns) > 0 {
			c.Name = n.Columns[i]
		}
		if v.Column(c.Name) >= 0 {
			return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "duplicate-column", 1060,
				"view %q has two columns named %q", n.Name, c.Name).WithHint("give them different names: ... AS name")
		}
		if schema.ValidateName("column", c.Name) != nil {
			return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "bad-name", 1166,
				"column %d of view %q, %s, needs a name", i+1, n.Name, f.Name).WithHint("write ... AS name")
		}

		if c.Type.Kind == schema.Null || c.Type.IsInterval() {
			c.Type = schema.TypeVarchar
		}
		v.Columns = append(v.Columns, c)
		v.View.Names = append(v.View.Names, f.Name)
	}
	return v, nil
}

func (b *Binder) newAssigner() *assigner { return &assigner{b.begin().statement} }
