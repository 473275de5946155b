package bind

import (
	"cmp"
	"slices"
	"strings"

	raftcatalog "github.com/assaydb/assay/raft/catalog"

	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// databaseOf returns the database in which a name is looked up, in lower case.
func (b *tableBinder) databaseOf(t *sqlparse.TableName) string {
	database := strings.ToLower(cmp.Or(t.Database, b.session.database, system.Database))
	if t.Database == "" && b.catalog.policy.IsStudyDatabase(database) && b.isOnlyInAssay(database, t.Name) {
		return system.Database
	}
	return database
}

// isOnlyInAssay reports whether a database lacks a name that the reader sees in assay. Members connect to their study's
// database, and find the platform's tables there under their usual names.
func (b *tableBinder) isOnlyInAssay(database, name string) bool {
	if b.exists(database, name) {
		return false
	}

	tables := b.catalog.snapshot
	if t, ok := tables.Table(name); ok {
		return b.catalog.policy.Access(t).Visible
	}
	v, ok := tables.View(name)
	return ok && b.catalog.policy.View(v).Visible
}

// exists reports whether a database has a table, view or temporary table of a name.
func (b *tableBinder) exists(database, name string) bool {
	local := raftcatalog.TableName(database, name)
	_, isTable := b.catalog.snapshot.Table(local)
	_, isView := b.catalog.snapshot.View(local)
	if isTable || isView || b.temporary == nil {
		return isTable || isView
	}
	rows, err := b.temporary(database, local)
	return rows != nil || err != nil
}

// catalogName returns the name under which Tables would have a table. The table `a.b` of assay and the table b of a
// have the same one, so it fails if that belongs to the other.
func (b *tableBinder) catalogName(t *sqlparse.TableName) (string, error) {
	database := b.databaseOf(t)
	name := raftcatalog.TableName(database, t.Name)
	table, _ := b.catalog.snapshot.Table(name)
	view, _ := b.catalog.snapshot.View(name)
	if found := cmp.Or(table, view); found != nil && found.DatabaseName() != database {
		return "", b.notFound(t)
	}
	return name, nil
}

// notFound reports a name as it was written, whatever hides behind it.
func (b *tableBinder) notFound(t *sqlparse.TableName) error {
	return cmp.Or(b.checkDatabase(t), b.unknownTable(raftcatalog.TableName(b.databaseOf(t), t.Name), t.Pos))
}

// checkDatabase returns the better error for a table that was not found, if its whole database is unknown.
func (b *tableBinder) checkDatabase(t *sqlparse.TableName) error {
	if b.stored {
		return nil // a view whose table is gone is hidden, whatever became of the database
	}
	if err := CheckDatabase(b.catalog.policy, b.databaseOf(t)); err != nil {
		return b.report.Locate(err, t.Pos)
	}
	return nil
}

// CheckDatabase fails in the same way for a database that does not exist and for one that the principal may not see.
func CheckDatabase(p Policy, name string) error {
	visible := p.Databases()
	if strings.EqualFold(name, system.InformationSchema) || slices.Contains(visible, strings.ToLower(name)) {
		return nil
	}
	e := errs.New(errs.Meaning, "unknown-database", "there is no database %q", name)
	e.MySQL = 1049
	return e.WithHint("the databases are %s and %s", strings.Join(visible, ", "), system.InformationSchema)
}

// unknownTable reports a name of the catalog, and suggests what the statement could name instead.
func (b *tableBinder) unknownTable(name string, pos sqlparse.Pos) error {
	e := b.report.Errorf(pos, errs.NotFound, "unknown-table", 1146, "there is no table %q", name)
	if len(b.viewStack) > 0 {
		return e // suggestions are of no use to the reader of a view
	}

	visible := b.catalog.visibleTables()
	for _, v := range b.views.visibleViews() {
		visible = append(visible, v.Table)
	}
	var names []string
	last := name[strings.LastIndexByte(name, '.')+1:]
	for _, t := range visible {
		switch {
		case strings.EqualFold(t.Name, name) && last != name:
			e.Suggestions = nil
			return e.WithHint("write %s, with quotes only as shown", quoteTable(t))
		case t.Name == last && len(b.catalog.policy.Databases()) == 1:
			return e.WithHint("write `%s`: there are no projects or datasets", last)
		case strings.EqualFold(t.LocalName(), last):
			e.Suggest(t.DatabaseName() + "." + t.LocalName())
		default:
			names = append(names, t.Name)
		}
	}
	if last != name && b.catalog.isSystemTable(last) {
		e.Suggest(system.Database + "." + last)
	}
	if len(e.Suggestions) > 0 {
		return e
	}
	return e.Suggest(sqlparse.Nearest(name, names)...)
}

// quoteTable returns a table's name as advice should spell it.
func quoteTable(t *schema.Table) string {
	if t.Database == "" {
		return reported.QuoteName(t.Name)
	}
	return reported.QuoteName(t.Database) + "." + reported.QuoteName(t.LocalName())
}
