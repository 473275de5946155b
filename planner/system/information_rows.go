package system

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/schema"
)

// Catalog is the part of the catalog that one principal may see.
type Catalog interface {
	VisibleTables() []*schema.Table
	Views() []View
	// TableSize returns false if the size is unknown or would reveal hidden data.
	TableSize(t *schema.Table) (rows, bytes int64, ok bool)
	VirtualColumns(t *schema.Table) []schema.Column
	// ColumnPrivileges returns a list such as "select,insert".
	ColumnPrivileges(t *schema.Table) string
	Privileges() []Privilege
}

// View is a view that the principal may see.
type View struct {
	*schema.Table        // with the current column types
	Broken        string // why the query no longer binds; "" if it does
}

func engineRows(Catalog) [][]schema.Value {
	return [][]schema.Value{textRow("Assay", "DEFAULT", "Immutable segments of Parquet", "NO", "NO", "NO")}
}

func charsetRows(Catalog) [][]schema.Value {
	return [][]schema.Value{textRow("utf8mb4", "utf8mb4_bin", "UTF-8 Unicode", "4")}
}

func collationRows(Catalog) [][]schema.Value {
	return [][]schema.Value{textRow("utf8mb4_bin", "utf8mb4", "46", "Yes", "Yes", "1", "NO PAD")}
}

func schemataRows(Catalog) (rows [][]schema.Value) {
	for _, d := range []string{Database, InformationSchema} {
		rows = append(rows, textRow("def", d, "utf8mb4", "utf8mb4_bin", "NO"))
	}
	return rows
}

func tableRows(cat Catalog) (rows [][]schema.Value) {
	for _, t := range cat.VisibleTables() {
		row := textRow("def", Database, t.Name, "BASE TABLE", "Assay", PartitionText(t), SortText(t), string(t.Codec),
			t.Describe(), "utf8mb4_bin", "")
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
		row := textRow("def", Database, t.Name, "VIEW", "", "", "", "", t.Broken, "", "")
		rows = append(rows, row)
	}
	return rows
}

func viewRows(cat Catalog) (rows [][]schema.Value) {
	for _, t := range cat.Views() {
		rows = append(rows,
			textRow("def", Database, t.Name, t.View.Query, "NONE", "NO", "", "INVOKER", "utf8mb4", "utf8mb4_bin"))
	}
	return rows
}

func columnRows(cat Catalog) (rows [][]schema.Value) {
	for _, t := range cat.VisibleTables() {
		privileges := cat.ColumnPrivileges(t)
		for i, c := range t.Columns {
			rows = append(rows, columnRow(t, c, int64(i+1), "", privileges))
		}
		for i, c := range cat.VirtualColumns(t) {
			rows = append(rows, columnRow(t, c, int64(len(t.Columns)+i+1), "VIRTUAL", privileges))
		}
	}

	for _, t := range cat.Views() {
		for i, c := range t.Columns {
			rows = append(rows, columnRow(t.Table, c, int64(i+1), "", cat.ColumnPrivileges(t.Table)))
		}
	}
	return rows
}

func columnRow(t *schema.Table, c schema.Column, ordinal int64, extra, privileges string) []schema.Value {
	name, _, _ := strings.Cut(c.Type.String(), "(")
	row := textRow("def", Database, t.Name, c.Name, "YES", strings.ToLower(strings.TrimSuffix(name, " UNSIGNED")),
		strings.ToLower(c.Type.String()), extra)
	precision, scale := schema.NullValue(schema.TypeInt64), schema.NullValue(schema.TypeInt64)
	if c.Type.Kind == schema.Decimal {
		precision = schema.IntValue(schema.TypeInt64, int64(c.Type.Precision))
		scale = schema.IntValue(schema.TypeInt64, int64(c.Type.Scale))
	}

	length := schema.NullValue(schema.TypeInt64)
	digits := schema.NullValue(schema.TypeInt64)
	charset := schema.NullValue(schema.TypeVarchar)
	collation := schema.NullValue(schema.TypeVarchar)
	if c.Type.IsText() {
		length = schema.IntValue(schema.TypeInt64, 1<<20)
		charset = schema.TextValue("utf8mb4")
		collation = schema.TextValue("utf8mb4_bin")
	}
	if c.Type.Kind == schema.Timestamp {
		digits = schema.IntValue(schema.TypeInt64, 6)
	}

	row = append(row, schema.IntValue(schema.TypeInt64, ordinal), precision, scale, length, digits,
		schema.NullValue(schema.TypeVarchar))
	row = append(append(row, textRow("", "")...), charset, collation)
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
