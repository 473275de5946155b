package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (h *showHandler) showTables(n *sqlparse.Show) *logical.Values {
	v := textTable([]string{"Tables_in_" + n.Database, "Table_type"})
	if !n.Full {
		v.Columns = v.Columns[:1]
	}
	if n.Database == system.InformationSchema {
		for _, name := range system.InformationTables() {
			v.Rows = append(v.Rows, textValues(strings.ToUpper(name), "SYSTEM VIEW")[:len(v.Columns)])
		}
		return v
	}

	add := func(t *schema.Table, kind string) {
		if t.DatabaseName() == n.Database && !h.guard.Rights().Policy().IsCohortList(t) {
			v.Rows = append(v.Rows, textValues(t.LocalName(), kind)[:len(v.Columns)])
		}
	}
	for _, t := range h.newBinder().VisibleTables() {
		add(t, "BASE TABLE")
	}
	for _, t := range h.newBinder().Views() {
		add(t.Table, "VIEW")
	}
	for _, t := range h.ofStudy(n.Database) {
		v.Rows = append(v.Rows, textValues(t.LocalName(), t.Type())[:len(v.Columns)])
	}
	slices.SortFunc(v.Rows, func(a, b []schema.Value) int { return strings.Compare(a[0].S, b[0].S) })
	return v
}

// showTable handles the forms of SHOW that describe one table or view.
func (h *showHandler) showTable(n *sqlparse.Show) (*logical.Values, error) {
	if t := h.temporary(catalog.DatabaseKey(n.Database), catalog.TableName(n.Database, n.Table)); t != nil {
		return h.showTemporary(n, catalog.Shown(t.Def))
	}
	if v, ok := h.newBinder().FindView(catalog.TableName(n.Database, n.Table)); ok && v.DatabaseName() == n.Database {
		return h.showView(n, v)
	}

	t, err := h.newBinder().Describe(&sqlparse.TableName{Pos: n.Pos, Database: n.Database, Name: n.Table})
	if err != nil {
		return nil, err
	}
	return h.showDefinition(n, t)
}

func (h *showHandler) showTemporary(n *sqlparse.Show, t *schema.Table) (*logical.Values, error) {
	v, err := h.showDefinition(n, t)
	if err == nil && n.Kind == sqlparse.ShowCreateTable {
		text := &v.Rows[0][1]
		text.S = strings.Replace(text.S, "CREATE TABLE", "CREATE TEMPORARY TABLE", 1)
	}
	return v, err
}

func (h *showHandler) showDefinition(n *sqlparse.Show, t *schema.Table) (*logical.Values, error) {
	switch n.Kind {
	case sqlparse.ShowCreateView:
		if t.Release {
			return h.showRelease(t)
		}
		if t.Summary {
			return h.showSummary(t)
		}
		return nil,
			sqlparse.Errorf(h.sql, n.Pos, errs.Meaning, "not-a-view", 1347, "%q is a table, not a view", t.Name).
				WithHint("use SHOW CREATE TABLE")
	case sqlparse.ShowCreateTable:
		entry, err := tables.EntryOf(h.snap, t)
		if err != nil {
			return nil, err
		}
		text := createText(t, entry, h.mysql)
		return textTable([]string{"Table", "Create Table"}, []string{t.LocalName(), text}), nil
	case sqlparse.ShowIndexes:
		return showIndexes(), nil
	case sqlparse.ShowColumns:
		return h.showColumns(t, n.Full), nil
	}
	return nil, errs.New(errs.Internal, "bug", "BUG: no SHOW of kind %d", n.Kind)
}

func (h *showHandler) showView(n *sqlparse.Show, v system.View) (*logical.Values, error) {
	switch n.Kind {
	case sqlparse.ShowCreateTable, sqlparse.ShowCreateView:
		if h.guard.WithholdsQuery(v.Table, v.View.Query, v.Database) {
			return nil, naming.ErrWithheld(fmt.Sprintf("the query of view %q", v.Name))
		}
		return textTable([]string{"View", "Create View", "character_set_client", "collation_connection"},
			[]string{v.LocalName(), viewText(v.Table, h.mysql), "utf8mb4", "utf8mb4_bin"}), nil
	case sqlparse.ShowIndexes:
		return showIndexes(), nil
	}
	return h.showColumns(catalog.Shown(v.Table), n.Full), nil
}

// viewText returns the CREATE VIEW statement for v.
func viewText(v *schema.Table, mysql bool) string {
	names := make([]string, len(v.Columns))
	for i, c := range v.Columns {
		names[i] = "`" + c.Name + "`"
	}

	create := "CREATE"
	if mysql || v.Definer {
		create += " SQL SECURITY " + system.SecurityType(v) // MySQL's default is DEFINER
	}
	return create + " VIEW `" + v.LocalName() + "` (" + strings.Join(names, ", ") + ") AS " + v.View.Query
}
