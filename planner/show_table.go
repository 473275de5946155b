package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (h *showHandler) showTables(n *sqlparse.Show, information bool) *logical.Values {
	v := textTable([]string{"Tables_in_" + cmp.Or(strings.ToLower(n.Database), system.Database), "Table_type"})
	if !n.Full {
		v.Columns = v.Columns[:1]
	}
	if information {
		for _, name := range system.InformationTables() {
			v.Rows = append(v.Rows, textValues(strings.ToUpper(name), "SYSTEM VIEW")[:len(v.Columns)])
		}
		return v
	}

	for _, t := range h.newBinder().VisibleTables() {
		row := []schema.Value{schema.TextValue(t.Name), schema.TextValue("BASE TABLE")}
		v.Rows = append(v.Rows, row[:len(v.Columns)])
	}

	for _, t := range h.newBinder().Views() {
		row := []schema.Value{schema.TextValue(t.Name), schema.TextValue("VIEW")}
		v.Rows = append(v.Rows, row[:len(v.Columns)])
	}
	slices.SortFunc(v.Rows, func(a, b []schema.Value) int { return strings.Compare(a[0].S, b[0].S) })
	return v
}

// showTable handles the forms of SHOW that describe one table or view.
func (h *showHandler) showTable(n *sqlparse.Show, information bool) (*logical.Values, error) {
	if v, ok := h.newBinder().FindView(n.Table); ok && !information {
		return h.showView(n, v)
	}

	t, err := h.newBinder().Describe(&sqlparse.TableName{Pos: n.Pos, Database: n.Database, Name: n.Table})
	if err != nil {
		return nil, err
	}

	switch n.Kind {
	case sqlparse.ShowCreateView:
		return nil,
			sqlparse.Errorf(h.sql, n.Pos, errs.Meaning, "not-a-view", 1347, "%q is a table, not a view", t.Name).
				WithHint("use SHOW CREATE TABLE")
	case sqlparse.ShowCreateTable:
		return textTable([]string{"Table", "Create Table"}, []string{t.Name, createText(t)}), nil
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
		return textTable([]string{"View", "Create View", "character_set_client", "collation_connection"},
			[]string{v.Name, viewText(v.Table), "utf8mb4", "utf8mb4_bin"}), nil
	case sqlparse.ShowIndexes:
		return showIndexes(), nil
	}
	return h.showColumns(v.Table, n.Full), nil
}

// createText returns the CREATE TABLE statement for t. The codec and any attached location appear as comments.
func createText(t *schema.Table) string {
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE TABLE `%s` (\n", t.Name)
	for i, c := range t.Columns {
		comma := ","
		if i == len(t.Columns)-1 {
			comma = ""
		}
		typ := c.Type.String()
		switch c.Type.Kind {
		case schema.Varchar:
			typ = "TEXT"
		case schema.Timestamp:
			typ = "DATETIME(6)"
		}
		fmt.Fprintf(&b, "  `%s` %s%s\n", c.Name, typ, comma)
	}

	if t.IsAttached() {
		fmt.Fprintf(&b, ") /* %s */", strings.ReplaceAll(t.Describe(), "*/", "* /"))
		return b.String()
	}

	b.WriteString(")")
	if len(t.PartitionBy) > 0 {
		fmt.Fprintf(&b, "\nPARTITION BY (%s)", system.PartitionText(t))
	}
	if len(t.SortBy) > 0 {
		fmt.Fprintf(&b, "\nORDER BY (%s)", system.SortText(t))
	}
	if t.Codec != schema.CodecZstd {
		fmt.Fprintf(&b, " /* codec: %s */", t.Codec)
	}
	return b.String()
}

// viewText returns the CREATE VIEW statement for v.
func viewText(v *schema.Table) string {
	names := make([]string, len(v.Columns))
	for i, c := range v.Columns {
		names[i] = "`" + c.Name + "`"
	}
	return "CREATE VIEW `" + v.Name + "` (" + strings.Join(names, ", ") + ") AS " + v.View.Query
}
