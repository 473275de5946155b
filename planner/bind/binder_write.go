package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	raftcatalog "github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// BindInsert plans the rows of an INSERT in the table's layout: every column, in table order, with the column's type.
func (b *Binder) BindInsert(n *sqlparse.Insert, d *Destination) (_ logical.Node, err error) {
	defer b.Env.Budget().Begin().End(&err)
	if d.Columns, err = b.namedColumns(n, d.Table); err != nil {
		return nil, err
	}
	if n.Query == nil {
		if len(n.Columns) == 0 && len(n.Rows) > 0 {
			d.Columns = positionalColumns(d.Table, len(n.Rows[0]))
		}
		return b.newAssigner().evalRows(n, d)
	}

	st := b.begin()
	st.totals.stores = true
	rows, err := st.bindQuery(n.Query)
	if err != nil {
		return nil, err
	}
	got := len(rows.Fields())
	if len(n.Columns) == 0 {
		d.Columns = positionalColumns(d.Table, got)
	}
	if got != len(d.Columns) {
		return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "column-count", 1136,
			"the query returns %s but the insert into table %q expects %d",
			plural.Count(got, "column"), d.Table.Name, len(d.Columns))
	}

	rows, columns, err := st.withCompanions(rows, d)
	if err != nil {
		return nil, err
	}
	return b.ProjectOntoTable(rows, d.Table, columns, n.Pos)
}

// BindNew is Bind for the rows of a new table. destination gets the columns that would hold them, in which quotients
// keep more digits than they show, and says where they go. The result has their companions too, and the table's
// ordinal for each column.
func (b *Binder) BindNew(
	q sqlparse.Query, destination func([]schema.Column) (*Destination, error),
) (_ logical.Node, _ []int, err error) {
	defer b.Env.Budget().Begin().End(&err)
	st := b.begin()
	st.totals.stores = true
	rows, err := st.bindQuery(q)
	if err != nil {
		return nil, nil, err
	}

	exact := quotient.KeepDigits(rows)
	d, err := destination(st.columnsFor(rows, exact.Fields()))
	if err != nil {
		return nil, nil, err
	}

	// A quotient is rounded to a declared type here, where it is still known to be one.
	for _, c := range quotient.UnroundedColumns(rows) {
		kept, _ := exact.(*logical.Project)
		if declared := d.Table.Columns[d.Columns[c]].Type; declared.IsExact() && declared != kept.Exprs[c].Type() {
			if kept.Exprs[c], err = expr.NewCast(kept.Exprs[c], declared, false); err != nil {
				return nil, nil, err
			}
		}
	}
	return st.withCompanions(exact, d)
}

// BindAssigned checks the values of an UPDATE, and gives d the companions that they need. check gets their plan.
func (b *Binder) BindAssigned(q sqlparse.Query, d *Destination, check func(logical.Node) error) (err error) {
	defer b.Env.Budget().Begin().End(&err)
	st := b.begin()
	st.totals.stores, st.totals.keepsUnits = true, true
	if raise := st.onDoubt; raise != nil {
		st.onDoubt = func(doubted doubt.Doubt) {
			// In SET crp = crp * factor, the sign stays beside its value.
			if f := doubted.Figure; f != nil && doubted.Code == doubt.Limits && !f.IsLowered && d.assigns(f.Value) {
				doubted.Figure = nil
			}
			raise(doubted)
		}
	}
	rows, err := st.bindQuery(q)
	if err != nil {
		return err
	}
	if err := check(b.Quotients.Lower(reported.Strip(rows))); err != nil {
		return err
	}
	_, _, err = st.withCompanions(rows, d)
	return err
}

// positionalColumns returns the columns of an INSERT that names none. Its values may leave out all companions, so that
// the statement still works after the first limit has arrived.
func positionalColumns(t *schema.Table, values int) []int {
	all := slices.DeleteFunc(logical.Ordinals(0, len(t.Columns)), func(i int) bool { return t.Columns[i].IsCarried() })
	bases := slices.DeleteFunc(slices.Clone(all), func(i int) bool { return t.IsCompanion(t.Columns[i]) })
	if values == len(bases) {
		return bases
	}
	return all
}

// namedColumns maps each column that the INSERT names to its ordinal in the table.
func (b *Binder) namedColumns(n *sqlparse.Insert, t *schema.Table) ([]int, error) {
	var out []int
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
	if i := t.Column(raftcatalog.StoredNameIn(t, c.Name)); i >= 0 && !t.Columns[i].IsCarried() {
		return i, nil
	}
	var names []string
	for _, known := range t.WithoutCarried().Columns {
		names = append(names, known.Name)
	}
	return 0, b.reporter().Errorf(c.Pos, errs.Meaning, "unknown-column", 1054, "table %q has no column %q",
		t.Name, c.Name).Suggest(sqlparse.Nearest(c.Name, names)...)
}

// CheckAssignable fails if a value cannot be converted to its column's type.
func (b *Binder) CheckAssignable(values []batch.Field, columns []*schema.Column, p sqlparse.Pos) error {
	a := b.newAssigner()
	for i, f := range values {
		if _, err := a.castToColumn(&expr.Column{Index: i, Name: f.Name, Typ: f.Type}, columns[i], p); err != nil {
			return err
		}
	}
	return nil
}

// ProjectOntoTable converts rows to the table's layout. Column i of rows becomes table column columns[i]; the rest get
// their defaults.
func (b *Binder) ProjectOntoTable(
	rows logical.Node, t *schema.Table, columns []int, p sqlparse.Pos,
) (logical.Node, error) {
	out := &logical.Project{Input: rows}
	a := b.newAssigner()
	defaults, err := a.defaultRow(t, columns, p)
	if err != nil {
		return nil, err
	}
	for i, c := range t.Columns {
		out.AddColumn(&expr.Literal{Value: defaults[i]}, c.Name)
	}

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
func (b *Binder) DefineView(n *sqlparse.CreateView) (_ *schema.Table, err error) {
	defer b.Env.Budget().Begin().End(&err)
	st := b.begin(strings.ToLower(n.Name))
	tree, err := st.bindUnrounded(n.Query)
	if err == nil {
		tree, err = st.resolveCompanions(tree, reported.Deferred)
	}
	if err != nil {
		return nil, err
	}

	fields := b.Quotients.Lower(tree).Fields()
	if len(n.Columns) > 0 && len(n.Columns) != len(fields) {
		return nil, b.reporter().Errorf(n.Pos, errs.Meaning, "column-count", 1353,
			"view %q names %s but its query returns %d", n.Name, plural.Count(len(n.Columns), "column"), len(fields))
	}

	v := &schema.Table{Name: n.Name, Codec: schema.CodecNone, View: &schema.View{Query: n.Text}}
	v.Database = n.Database
	for _, f := range fields {
		v.View.Names = append(v.View.Names, f.Name)
	}
	for i, f := range fields {
		stored := raftcatalog.StoredNameAmong(f.Name, v.View.Names)
		c := schema.Column{Name: stored, Type: NewColumn(f.Name, f.Type).Type}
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

		v.Columns = append(v.Columns, c)
	}
	return v, nil
}

func (b *Binder) newAssigner() *assigner { return &assigner{b.begin().statement} }
