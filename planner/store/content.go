package store

import (
	"fmt"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Source is a query whose columns become those of a table.
type Source struct {
	Query sqlparse.Query
	Names []string     // replace the query's own, unless empty
	Pos   sqlparse.Pos // for errors

	NoCompanions bool // the table cannot gain columns that the query does not select
}

// BindNew adds the columns of a query to t, without IDs, and plans its rows in the layout of t. A column that t has
// already keeps its type. ordinals places the query's columns in t.
func (p *Path) BindNew(from Source, t *schema.Table) (rows logical.Node, ordinals []int, err error) {
	rows, ordinals, err = p.Binder.BindStored(from.Query, true, func(query logical.Node) (*bind.Destination, error) {
		columns, err := p.addColumns(from, t, query.Fields())
		return &bind.Destination{Table: t, Columns: columns, MayAdd: !from.NoCompanions}, err
	})
	if err != nil {
		return nil, nil, err
	}
	rows, err = p.Binder.ProjectOntoTable(rows, t, ordinals, from.Pos)
	return rows, ordinals, err
}

// BindComputed is BindNew for a materialized view or release, whose columns follow its query at each run. Those that
// can keep their IDs do.
func (p *Path) BindComputed(from Source, t *schema.Table) (logical.Node, error) {
	old := *t
	t.Columns = nil
	rows, _, err := p.BindNew(from, t)
	for i, c := range t.Columns {
		if at := old.Column(c.Name); at >= 0 && keepsValues(old.Columns[at].Type, c.Type) {
			t.Columns[i].ID = old.Columns[at].ID
		}
	}
	return rows, err
}

// BindInsert plans the rows of an INSERT. next is t with any companions that they need, and gives their layout.
func (p *Path) BindInsert(n *sqlparse.Insert, t *schema.Table) (rows logical.Node, next *schema.Table, err error) {
	into := bind.NewDestination(t)
	rows, err = p.Binder.BindInsert(n, into)
	return rows, NumberColumns(into.Table), err
}

// addColumns returns the ordinal in t of each field.
func (p *Path) addColumns(from Source, t *schema.Table, fields []batch.Field) (ordinals []int, _ error) {
	if len(from.Names) > 0 && len(from.Names) != len(fields) {
		return nil, errs.New(errs.Meaning, "column-count", "view %q names %s but its query returns %d",
			t.Name, plural.Count(len(from.Names), "column"), len(fields))
	}

	seen := map[int]bool{}
	for i, f := range fields {
		if len(from.Names) > 0 {
			f.Name = from.Names[i]
		}
		if catalog.IsComputed(t) {
			f.Name = catalog.StoredName(f.Name)
		}
		if schema.ValidateName("column", f.Name) != nil {
			return nil, p.errorf(from.Pos, "bad-name", 1166, "column %d of the query, %s, needs a name", i+1, f.Name).
				WithHint("write ... AS name")
		}

		at := t.Column(f.Name)
		if at < 0 {
			at = len(t.Columns)
			t.Columns = append(t.Columns, schema.Column{Name: f.Name, Type: p.ColumnType(f.Name, f.Type)})
		}
		if seen[at] {
			return nil, p.errorf(from.Pos, "duplicate-column", 1060, "the query returns two columns named %q", f.Name).
				WithHint("give them distinct names: ... AS name")
		}
		seen[at] = true
		ordinals = append(ordinals, at)
	}
	return ordinals, nil
}

// ColumnType returns the type in which a column holds values of type t.
func (p *Path) ColumnType(column string, t schema.Type) schema.Type {
	if t.Kind == schema.Time {
		p.Warn("time-as-text", fmt.Sprintf("column %q is stored as text, because tables have no TIME columns; "+
			"CAST it AS TIME to compare or compute with it", column))
	}
	if t.Kind == schema.Time || t.Kind == schema.Null {
		return schema.TypeVarchar
	}
	return t
}
