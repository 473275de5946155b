package system

import (
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// System tables of the database itself. A table of one's own hides the system table of its name; deliveries and rejects are kept from
// being taken (schema.ReservedTable).
const (
	Deliveries = "deliveries" // what was delivered
	Rejects    = "rejects"    // what of it was rejected
	Changes    = "changes"    // statements that deleted or updated rows
	Segments   = "segments"
	Partitions = "partitions"
	Queries    = "queries" // the principal's own, under way on this node
	Nodes      = "nodes"
	Metrics    = "metrics"
)

// Columns returns the columns of a system table, nil when there is none of the name. The first DeliveryColumns of deliveries and
// rejects say which delivery a row is of.
func Columns(name string) []batch.Field {
	time := func(name string) batch.Field { return batch.Field{Name: name, Type: schema.TypeTimestamp} }
	of := append(Texts("delivery_id", "table_name", "source", "period", "state"), time("loaded_at"))
	switch strings.ToLower(name) {
	case Deliveries:
		of = append(of, Texts("mode", "sha256", "amends", "superseded_by", "change_id")...)
		return append(of, Integers("bytes_in", "records_in", "accepted", "deleted", "rejected", "amended", "open", "blank", "header", "preamble", "trailer",
			"text_bytes", "accepted_bytes", "rejected_bytes", "aside_bytes", "segments", "stored_bytes", "added_index", "removed_index")...)
	case Rejects:
		of = append(of, Integers("line", "byte_offset")...)
		return append(append(of, Texts("column_name", "reason", "raw")...), Integers("raw_bytes")...)
	case Changes:
		out := append(Texts("change_id", "table_name", "kind", "state"), time("changed_at"))
		return append(append(out, Texts("changed_by", "statement")...), Integers("row_count", "deliveries", "catalog_index")...)
	case Segments:
		return append(Texts("segment_id", "table_name", "delivery_id", "partition_path", "sha256"), Integers("row_count", "stored_bytes", "added_index")...)
	case Partitions:
		return append(Texts("table_name", "partition_path"), Integers("row_count", "stored_bytes", "segments", "deliveries", "changed_index")...)
	case Queries:
		return append(Texts("query_id", "principal", "sql"), time("started_at"))
	case Nodes:
		return Texts("node_id", "address", "http", "role", "zone", "state")
	case Metrics:
		return append(Texts("name"), batch.Field{Name: "value", Type: schema.TypeDouble})
	}
	return nil
}

// DeliveryColumns is how many columns at the front of a system table describe the delivery.
const DeliveryColumns = 6

// Database is the name of the one database.
const Database = "assay"

// Texts makes VARCHAR columns.
func Texts(names ...string) []batch.Field { return TypedFields(schema.TypeVarchar, names) }

// Integers makes BIGINT columns.
func Integers(names ...string) []batch.Field { return TypedFields(schema.TypeInt64, names) }

func TypedFields(t schema.Type, names []string) []batch.Field {
	out := make([]batch.Field, len(names))
	for i, n := range names {
		out[i] = batch.Field{Name: n, Type: t}
	}
	return out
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

// Variables are the system variables that clients ask for when they connect.
func Variables() map[string]schema.Value {
	text, number := schema.TextValue, func(n int64) schema.Value { return schema.IntValue(schema.TypeInt64, n) }
	return map[string]schema.Value{
		"auto_increment_increment": number(1), "auto_increment_offset": number(1),
		"character_set_database": text("utf8mb4"), "collation_database": text("utf8mb4_bin"),
		"character_set_system": text("utf8mb4"), "character_set_filesystem": text("binary"),
		"default_storage_engine": text("Assay"), "storage_engine": text("Assay"),
		"have_profiling": text("NO"), "profiling": number(0), "performance_schema": number(0),
		"init_connect": text(""), "license": text("Apache-2.0"), "lower_case_file_system": number(0),
		"net_buffer_length": number(16384), "net_read_timeout": number(30),
		"query_cache_size": number(0), "query_cache_type": text("OFF"), "sql_auto_is_null": number(0),
		"transaction_read_only": number(0), "tx_read_only": number(0),

		"version": text(ServerVersion), "version_comment": text("Assay"), "autocommit": number(1), "max_allowed_packet": number(64 << 20),
		"sql_mode":  text("ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO"),
		"time_zone": text("+00:00"), "system_time_zone": text("UTC"), "lower_case_table_names": number(1), "read_only": number(0),
		"character_set_client": text("utf8mb4"), "character_set_connection": text("utf8mb4"), "character_set_results": text("utf8mb4"), "character_set_server": text("utf8mb4"),
		"collation_connection": text("utf8mb4_bin"), "collation_server": text("utf8mb4_bin"), "transaction_isolation": text("REPEATABLE-READ"), "tx_isolation": text("REPEATABLE-READ"),
		"max_execution_time": number(0), "sql_select_limit": schema.IntValue(schema.TypeUint64, -1), // the largest one
		"net_write_timeout": number(60), "wait_timeout": number(28800), "interactive_timeout": number(28800), "div_precision_increment": number(4), "group_concat_max_len": number(1 << 20),
	}
}

// ServerVersion is what VERSION() says: the release of MySQL whose meaning is followed, then ours.
const ServerVersion = "8.4.0-assay"
