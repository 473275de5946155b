package workload

import (
	"fmt"
	"strings"
)

// Column is a column of a benchmark's table.
type Column struct {
	Name     string
	Type     string // MySQL type name
	Nullable bool
	Few      bool // text with few distinct values: LowCardinality in ClickHouse
}

// Table is the engine-independent definition of a benchmark table.
type Table struct {
	Name    string
	Columns []Column
	OrderBy []string // sort key in Assay and ClickHouse; a DuckDB table has none

	SortsDuckDB bool // DuckDB inserts the rows in that order
}

// DuckDBColumns returns the column list for DuckDB's CREATE TABLE.
func (t Table) DuckDBColumns() string {
	return t.list(func(c Column) string { return c.Type })
}

// DuckDBTypes returns the columns as the functions that read files take them.
func (t Table) DuckDBTypes() string {
	types := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		types[i] = fmt.Sprintf("'%s': '%s'", c.Name, c.Type)
	}
	return "{" + strings.Join(types, ", ") + "}"
}

// ClickHouseColumns returns the column list for ClickHouse's CREATE TABLE.
func (t Table) ClickHouseColumns() string { return t.list(Column.clickHouseType) }

func (t Table) list(typ func(Column) string) string {
	parts := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		parts[i] = `"` + c.Name + `" ` + typ(c)
	}
	return strings.Join(parts, ", ")
}

// clickHouseType returns the column's ClickHouse type. Times have second precision, like the data.
func (c Column) clickHouseType() string {
	plain := map[string]string{
		"VARCHAR":   "String",
		"TIMESTAMP": "DateTime('UTC')",
		"INTEGER":   "Int32",
		"SMALLINT":  "Int16",
		"BIGINT":    "Int64",
		"DOUBLE":    "Float64",
		"DATE":      "Date",
		"BOOLEAN":   "Bool",
	}
	typ, ok := plain[c.Type]
	if !ok {
		typ = strings.Replace(c.Type, "DECIMAL", "Decimal", 1)
	}

	if c.Name == "born" {
		typ = "Date32" // Date begins in 1970
	}
	if c.Nullable {
		typ = fmt.Sprintf("Nullable(%s)", typ)
	}
	if c.Few {
		typ = fmt.Sprintf("LowCardinality(%s)", typ)
	}
	return typ
}
