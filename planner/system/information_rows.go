package system

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/schema"
)

// Catalog is the part of the catalog that one principal may see.
type Catalog interface {
	Databases() []string
	VisibleTables() []*schema.Table
	Views() []View
	StudyTables() []StudyTable
	// QueryOf returns the query of a view, or "" if the principal may not see it.
	QueryOf(view *schema.Table) string
	Entry(t *schema.Table) tables.Entry
	// TableSize returns false if the size is unknown or would reveal hidden data.
	TableSize(t *schema.Table) (rows, bytes int64, ok bool)
	VirtualColumns(t *schema.Table) []schema.Column
	// ColumnPrivileges returns a list such as "select,insert".
	ColumnPrivileges(t *schema.Table) string
	Privileges() []Privilege
	// Partitions returns nothing if they would reveal hidden data.
	Partitions(t *schema.Table) []Partition
	// Keywords says of each keyword whether it is reserved.
	Keywords() map[string]bool
	MySQLDialect() bool
	// Connections returns the rows of PROCESSLIST.
	Connections() [][]schema.Value
}

// View is a view that the principal may see.
type View struct {
	*schema.Table        // with the current column types
	Broken        string // why the query no longer binds; "" if it does
}

// StudyTable is a table or view that a study's database lists although it is not stored there.
type StudyTable struct {
	*schema.Table // under its name in that database
	Entry         tables.Entry
}

// Type returns the TABLE_TYPE.
func (t StudyTable) Type() string {
	if t.IsView() {
		return "VIEW"
	}
	return "BASE TABLE"
}

// offeredOption is the CREATE_OPTIONS of a StudyTable. The console knows these tables under their own names.
const offeredOption = "offered"

func engineRows(Catalog) [][]schema.Value {
	return [][]schema.Value{textRow("Assay", "DEFAULT", "Immutable segments of Parquet", "NO", "NO", "NO")}
}

func keywordRows(cat Catalog) (rows [][]schema.Value) {
	words := cat.Keywords()
	for _, word := range slices.Sorted(maps.Keys(words)) {
		reserved := number(0)
		if words[word] {
			reserved = number(1)
		}
		rows = append(rows, append(textRow(word), reserved))
	}
	return rows
}

// AllDatabases adds information_schema to a list of databases, in the order of their names.
func AllDatabases(names []string) []string {
	return slices.Sorted(slices.Values(append(names, InformationSchema)))
}

func schemataRows(cat Catalog) (rows [][]schema.Value) {
	for _, d := range AllDatabases(cat.Databases()) {
		rows = append(rows, textRow("def", d, "utf8mb4", "utf8mb4_bin", "NO"))
	}
	return rows
}

func tableRows(cat Catalog) (rows [][]schema.Value) {
	for _, t := range cat.VisibleTables() {
		row := textRow("def", t.DatabaseName(), t.LocalName(), "BASE TABLE", "Assay", PartitionText(t), SortText(t),
			string(t.Codec), cmp.Or(cat.Entry(t).Comment, t.Describe()), "utf8mb4_bin", "")
		count, bytes := schema.NullValue(schema.TypeInt64), schema.NullValue(schema.TypeInt64)
		if n, size, ok := cat.TableSize(t); ok {
			count, bytes = schema.IntValue(schema.TypeInt64, n), schema.IntValue(schema.TypeInt64, size)
		}
		average := bytes
		average.I /= max(count.I, 1)

		zero := schema.IntValue(schema.TypeInt64, 0)
		row = append(row, count, bytes, schema.TextValue("Compressed"), schema.IntValue(schema.TypeInt64, 10))
		rows = append(rows, append(row, zero, zero, zero, average))
	}

	for _, t := range cat.Views() {
		row := textRow("def", t.DatabaseName(), t.LocalName(), "VIEW", "", "", "", "", t.Broken, "", "")
		rows = append(rows, row)
	}

	for _, t := range cat.StudyTables() {
		engine, collation := "Assay", "utf8mb4_bin"
		if t.IsView() {
			engine, collation = "", ""
		}
		rows = append(rows, textRow("def", t.DatabaseName(), t.LocalName(), t.Type(), engine, "", "", "",
			t.Entry.Comment, collation, offeredOption))
	}
	return rows
}

func viewRows(cat Catalog) (rows [][]schema.Value) {
	views := cat.Views()
	for _, t := range cat.StudyTables() {
		if t.IsView() {
			views = append(views, View{Table: t.Table})
		}
	}
	for _, t := range views {
		rows = append(rows,
			textRow("def", t.DatabaseName(), t.LocalName(), cat.QueryOf(t.Table), "NONE", "NO", "",
				SecurityType(t.Table), "utf8mb4", "utf8mb4_bin"))
	}
	return rows
}

func columnRows(cat Catalog) (rows [][]schema.Value) {
	mysql := cat.MySQLDialect()
	addAs := func(t *schema.Table, virtual []schema.Column, privileges string, comments map[string]string) {
		for i, c := range slices.Concat(t.Columns, virtual) {
			c.Type = ShownType(c)
			rows = append(rows, columnRow(t, c, int64(i+1), ColumnType(c.Type, mysql), privileges, comments[c.Name]))
		}
	}

	add := func(t *schema.Table, virtual []schema.Column) {
		addAs(t, virtual, cat.ColumnPrivileges(t), cat.Entry(t).Columns)
	}

	for _, t := range cat.VisibleTables() {
		if mysql {
			add(t, nil) // mariadb-dump inserts into every column listed here, even a generated one
		} else {
			add(t, cat.VirtualColumns(t))
		}
	}
	for _, v := range cat.Views() {
		add(catalog.Shown(v.Table), nil)
	}
	for _, t := range cat.StudyTables() {
		addAs(t.Table, nil, "select", t.Entry.Columns)
	}
	return rows
}

func columnRow(t *schema.Table, c schema.Column, ordinal int64, columnType, privileges, comment string) []schema.Value {
	extra := ""
	if ordinal > int64(len(t.Columns)) {
		extra = "VIRTUAL GENERATED INVISIBLE"
	}

	dataType, _, _ := strings.Cut(strings.TrimSuffix(columnType, " unsigned"), "(")
	row := textRow("def", t.DatabaseName(), t.LocalName(), c.Name, "YES", dataType, columnType, extra)
	precision, scale := numericDigits(c.Type)

	length := schema.NullValue(schema.TypeInt64)
	digits := schema.NullValue(schema.TypeInt64)
	charset := schema.NullValue(schema.TypeVarchar)
	collation := schema.NullValue(schema.TypeVarchar)
	if c.Type.IsText() {
		length = schema.IntValue(schema.TypeInt64, 1<<20)
		charset = schema.TextValue("utf8mb4")
		collation = schema.TextValue(cmp.Or(c.Collation, "utf8mb4_bin"))
	}
	if c.Type.Kind == schema.Timestamp {
		digits = schema.IntValue(schema.TypeInt64, 6)
	}

	row = append(row, schema.IntValue(schema.TypeInt64, ordinal), precision, scale, length, digits, ShownDefault(c))
	row = append(append(row, textRow("", comment)...), charset, collation)
	return append(row, schema.TextValue(privileges), schema.TextValue(""), length)
}

// PartitionText lists the partition transforms of a table.
func PartitionText(t *schema.Table) string {
	var out []string
	for _, p := range t.PartitionBy {
		out = append(out, p.Text(t))
	}
	return strings.Join(out, ", ")
}

// SortText lists the sort columns of a table.
func SortText(t *schema.Table) string {
	var out []string
	for _, id := range t.SortBy {
		out = append(out, logical.ColumnField(t, id).Name)
	}
	return strings.Join(out, ", ")
}

// SecurityType says with whose rights a view is read, as written after SQL SECURITY.
func SecurityType(view *schema.Table) string {
	if view.Definer {
		return "DEFINER"
	}
	return "INVOKER"
}
