package system

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Partition is one partition of a table with its size.
type Partition struct {
	Path        string
	Rows, Bytes int64
}

func partitionTable() informationTable {
	return informationTable{slices.Concat(
		textFields("TABLE_CATALOG", "TABLE_SCHEMA", "TABLE_NAME", "PARTITION_NAME", "SUBPARTITION_NAME"),
		intFields("PARTITION_ORDINAL_POSITION", "SUBPARTITION_ORDINAL_POSITION"),
		textFields("PARTITION_METHOD", "SUBPARTITION_METHOD", "PARTITION_EXPRESSION", "SUBPARTITION_EXPRESSION",
			"PARTITION_DESCRIPTION"),
		intFields("TABLE_ROWS", "AVG_ROW_LENGTH", "DATA_LENGTH", "MAX_DATA_LENGTH", "INDEX_LENGTH", "DATA_FREE"),
		timeFields("CREATE_TIME", "UPDATE_TIME", "CHECK_TIME"),
		intFields("CHECKSUM"),
		textFields("PARTITION_COMMENT", "NODEGROUP", "TABLESPACE_NAME"),
	), partitionRows}
}

// partitionRows lists partitions. As in MySQL, a table without any has one row without a partition name.
func partitionRows(cat Catalog) (rows [][]schema.Value) {
	text, noText, noInt := schema.TextValue, schema.NullValue(schema.TypeVarchar), schema.NullValue(schema.TypeInt64)
	sizes := func(count, bytes int64) []schema.Value {
		return []schema.Value{number(count), number(bytes / max(count, 1)), number(bytes), noInt, number(0), number(0)}
	}

	for _, t := range cat.VisibleTables() {
		partitions, key := cat.Partitions(t), PartitionText(t)
		for i, p := range partitions {
			row := append(textRow("def", t.DatabaseName(), t.LocalName(), p.Path), noText, number(int64(i+1)), noInt,
				text("LIST"), noText, text(key), noText, text(p.Path))
			rows = append(rows, append(row, sizes(p.Rows, p.Bytes)...))
		}
		if len(partitions) > 0 {
			continue
		}

		row := textRow("def", t.DatabaseName(), t.LocalName())
		if count, bytes, ok := cat.TableSize(t); ok {
			row = append(row, noText, noText, noInt, noInt, noText, noText, noText, noText, noText)
			row = append(row, sizes(count, bytes)...)
		}
		rows = append(rows, row)
	}
	return rows
}
