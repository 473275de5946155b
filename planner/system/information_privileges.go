package system

import "github.com/assaydb/assay/storage/schema"

// Privilege is one right on all tables of assay, on another database, on a table or on a column.
type Privilege struct{ Grantee, Database, Table, Column, Type string }

// privilegeTable returns a table of the privileges whose object is named by exactly the given columns.
func privilegeTable(objectColumns ...string) informationTable {
	names := append(append([]string{"GRANTEE", "TABLE_CATALOG"}, objectColumns...), "PRIVILEGE_TYPE", "IS_GRANTABLE")
	return informationTable{textFields(names...), func(cat Catalog) (rows [][]schema.Value) {
		for _, p := range cat.Privileges() {
			row := []string{p.Grantee, "def"}
			for _, name := range []string{p.Database, p.Table, p.Column} {
				if name != "" {
					row = append(row, name)
				}
			}
			if row = append(row, p.Type, "NO"); len(row) == len(names) {
				rows = append(rows, textRow(row...))
			}
		}
		return rows
	}}
}
