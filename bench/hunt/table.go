package hunt

import "strings"

// Table holds rows and their storage layout.
type Table struct {
	Name       string     `json:"name"`
	Columns    []Column   `json:"columns"`
	Layout     Layout     `json:"layout"`
	Deliveries [][]string `json:"deliveries"` // CSV lines; NULL is an empty cell, strings are quoted
}

// Column is a name and a type.
type Column struct {
	Name   string `json:"name"`
	Type   string `json:"type"`
	Narrow string `json:"narrow,omitempty"` // its type until the first delivery is loaded
}

// Layout controls how deliveries become segments. It must not affect results.
type Layout struct {
	PartitionBy string `json:"partition_by,omitempty"`
	OrderBy     string `json:"order_by,omitempty"`
	Compact     bool   `json:"compact,omitempty"`
	// Replace sends the first delivery again at the end, which leaves dead rows in compacted segments.
	Replace bool `json:"replace,omitempty"`
	// Parquet holds options of DuckDB's COPY. If set, DuckDB writes each delivery as a file, and Assay attaches them.
	Parquet string `json:"parquet,omitempty"`
}

func (t *Table) rows() (n int) {
	for _, d := range t.Deliveries {
		n += len(d)
	}
	return n
}

// list formats each column and joins the results with commas.
func (t *Table) list(of func(Column) string) string {
	parts := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		parts[i] = of(c)
	}
	return strings.Join(parts, ",")
}

func (t *Table) csv(lines []string) string {
	return t.list(func(c Column) string { return c.Name }) + "\n" + strings.Join(lines, "\n") + "\n"
}
