package system

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// informationTable is a table of information_schema. Its rows are generated after optimization, so a view can query the
// list of views without binding itself recursively.
type informationTable struct {
	columns []batch.Field
	rows    func(Catalog) [][]schema.Value // short rows are padded with NULLs
}

// informationTables returns the tables of information_schema by name. They have all of MySQL's columns, because drivers
// select them.
func informationTables() map[string]informationTable {
	all := map[string]informationTable{
		"engines": {textFields("ENGINE", "SUPPORT", "COMMENT", "TRANSACTIONS", "XA", "SAVEPOINTS"), engineRows},
		"character_sets": {
			textFields("CHARACTER_SET_NAME", "DEFAULT_COLLATE_NAME", "DESCRIPTION", "MAXLEN"),
			charsetRows,
		},
		"collations": {
			textFields("COLLATION_NAME", "CHARACTER_SET_NAME", "ID", "IS_DEFAULT", "IS_COMPILED", "SORTLEN",
				"PAD_ATTRIBUTE"),
			collationRows,
		},
		"schemata": {
			textFields("CATALOG_NAME", "SCHEMA_NAME", "DEFAULT_CHARACTER_SET_NAME", "DEFAULT_COLLATION_NAME",
				"DEFAULT_ENCRYPTION", "SQL_PATH"),
			schemataRows,
		},
		"tables": {
			slices.Concat(
				textFields("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "TABLE_TYPE", "ENGINE", "PARTITION_BY",
					"SORT_BY", "CODEC", "TABLE_COMMENT", "TABLE_COLLATION", "CREATE_OPTIONS"),
				intFields("TABLE_ROWS", "DATA_LENGTH"),
				textFields("ROW_FORMAT"),
				intFields("VERSION", "MAX_DATA_LENGTH", "INDEX_LENGTH", "DATA_FREE", "AVG_ROW_LENGTH",
					"AUTO_INCREMENT", "CHECKSUM"),
				timeFields("CREATE_TIME", "UPDATE_TIME", "CHECK_TIME"),
			),
			tableRows,
		},
		"columns": {
			slices.Concat(
				textFields("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "COLUMN_NAME", "IS_NULLABLE", "DATA_TYPE",
					"COLUMN_TYPE", "EXTRA"),
				intFields("ORDINAL_POSITION", "NUMERIC_PRECISION", "NUMERIC_SCALE", "CHARACTER_MAXIMUM_LENGTH",
					"DATETIME_PRECISION"),
				textFields("COLUMN_DEFAULT", "COLUMN_KEY", "COLUMN_COMMENT", "CHARACTER_SET_NAME", "COLLATION_NAME",
					"PRIVILEGES", "GENERATION_EXPRESSION"),
				intFields("CHARACTER_OCTET_LENGTH", "SRS_ID"),
			),
			columnRows,
		},
		"views": {
			textFields("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "VIEW_DEFINITION", "CHECK_OPTION", "IS_UPDATABLE",
				"DEFINER", "SECURITY_TYPE", "CHARACTER_SET_CLIENT", "COLLATION_CONNECTION"),
			viewRows,
		},
		"collation_character_set_applicability": {
			textFields("COLLATION_NAME", "CHARACTER_SET_NAME"),
			collationCharsetRows,
		},
		"processlist": {
			slices.Concat(intFields("ID"), textFields("USER", "HOST", "DB", "COMMAND"), intFields("TIME"),
				textFields("STATE", "INFO")),
			Catalog.Connections,
		},
		"keywords":          {append(textFields("WORD"), intFields("RESERVED")...), keywordRows},
		"partitions":        partitionTable(),
		"user_privileges":   privilegeTable(),
		"schema_privileges": privilegeTable("TABLE_SCHEMA"),
		"table_privileges":  privilegeTable("TABLE_SCHEMA", "TABLE_NAME"),
		"column_privileges": privilegeTable("TABLE_SCHEMA", "TABLE_NAME", "COLUMN_NAME"),
	}

	for name, columns := range emptyTables() {
		all[name] = informationTable{columns, func(Catalog) [][]schema.Value { return nil }}
	}
	return all
}

// InformationTables lists the tables of information_schema.
func InformationTables() []string { return slices.Sorted(maps.Keys(informationTables())) }

// InformationRows returns the rows of the information_schema table named by a logical.Values source, or false for any
// other source.
func InformationRows(cat Catalog, source string) ([][]schema.Value, bool) {
	name, ok := strings.CutPrefix(source, InformationSchema+".")
	if !ok {
		return nil, false
	}
	table := informationTables()[name]
	rows := table.rows(cat)
	for i := range rows {
		for _, f := range table.columns[len(rows[i]):] {
			rows[i] = append(rows[i], schema.NullValue(f.Type))
		}
	}
	return rows, true
}

// InformationColumns returns the columns of a table of information_schema, or nil if there is no such table.
func InformationColumns(name string) []batch.Field {
	return informationTables()[strings.ToLower(name)].columns
}
