package bind

import (
	"cmp"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/schema"
)

// FindTable returns a table and the principal's rights on it. A table that the principal may not see is reported as
// unknown.
func (b *Binder) FindTable(name string, pos sqlparse.Pos) (*schema.Table, Access, error) {
	return b.newTableBinder().findTable(name, pos)
}

// FindView returns a view if the principal may see all of its tables.
func (b *Binder) FindView(name string) (system.View, bool) {
	return b.newTableBinder().views.findView(name)
}

// Views lists the views that the principal may see, sorted by name.
func (b *Binder) Views() []system.View { return b.newTableBinder().views.visibleViews() }

// VisibleTables lists the tables that the principal may see, sorted by name and as Describe shows them.
func (b *Binder) VisibleTables() []*schema.Table {
	cat := b.newCatalog()
	tables := cat.visibleTables()
	for i, t := range tables {
		withTraits, _ := cat.withTraits(t) // a damaged table must not fail a list; Describe reports it
		tables[i] = cat.policy.Access(t).describe(withTraits)
	}
	return tables
}

// UnrestrictedTables lists the tables of which the principal may read every value.
func (b *Binder) UnrestrictedTables() []*schema.Table {
	cat := b.newCatalog()
	var out []*schema.Table
	for _, t := range cat.visibleTables() {
		if cat.policy.Access(t).Whole() {
			out = append(out, t)
		}
	}
	return out
}

// DatabaseOf returns the database in which a query finds a table that it names without one.
func (b *Binder) DatabaseOf(table string) string {
	tables, name := b.newTableBinder(), &sqlparse.TableName{Name: table}
	return tables.databaseOf(cmp.Or(tables.withoutAllSuffix(name), name))
}

// IsSystem reports whether a name refers to a system table.
func (b *Binder) IsSystem(name string) bool { return b.newCatalog().isSystemTable(name) }

// TableSize implements system.Catalog. It hides the size of a table that is visible only in part.
func (b *Binder) TableSize(t *schema.Table) (rows, bytes int64, ok bool) {
	if b.Sizes == nil || !b.newCatalog().policy.Access(t).Whole() {
		return 0, 0, false
	}
	rows, bytes = b.Sizes(t.ID)
	return rows, bytes, true
}

// Describe returns the definition of a table that the principal may see. For a system table it has only the name and
// columns.
func (b *Binder) Describe(t *sqlparse.TableName) (*schema.Table, error) {
	if tables := b.newTableBinder(); tables.withoutAllSuffix(t) != nil {
		return tables.describeAll(t)
	}
	name, err := b.newTableBinder().catalogName(t)
	if err != nil {
		return nil, err
	}
	if !strings.EqualFold(t.Database, system.InformationSchema) && !b.IsSystem(name) {
		table, access, err := b.FindTable(name, t.Pos)
		if err != nil {
			return nil, err
		}
		withTraits, err := b.newCatalog().withTraits(table)
		if err != nil {
			return nil, err
		}
		return access.describe(withTraits), nil
	}

	n, _, err := b.newTableBinder().bindTableName(t)
	if err != nil {
		return nil, err
	}

	out := &schema.Table{Name: t.Name, Codec: schema.CodecZstd}
	for _, f := range n.Fields() {
		out.Columns = append(out.Columns, schema.Column{Name: f.Name, Type: f.Type})
	}
	return out, nil
}

func (b *Binder) newTableBinder() *tableBinder { return b.begin().from.tables }
