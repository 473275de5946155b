package system

import (
	"github.com/assaydb/assay/storage/schema"
)

// ServerVersion is the result of VERSION(): the MySQL release whose semantics we follow, plus a suffix.
const ServerVersion = "8.4.0-assay"

// Variables returns the defaults of the system variables. Most exist only because MySQL clients read them on connect.
func Variables() map[string]schema.Value {
	text := schema.TextValue
	number := func(n int64) schema.Value { return schema.IntValue(schema.TypeInt64, n) }
	return map[string]schema.Value{
		"auto_increment_increment": number(1),
		"auto_increment_offset":    number(1),
		"character_set_database":   text("utf8mb4"),
		"collation_database":       text("utf8mb4_bin"),
		"character_set_system":     text("utf8mb4"),
		"character_set_filesystem": text("binary"),
		"default_storage_engine":   text("Assay"),
		"storage_engine":           text("Assay"),
		"have_profiling":           text("NO"),
		"profiling":                number(0),
		"performance_schema":       number(0),
		"init_connect":             text(""),
		"license":                  text("Apache-2.0"),
		"lower_case_file_system":   number(0),
		"net_buffer_length":        number(16384),
		"net_read_timeout":         number(30),
		"query_cache_size":         number(0),
		"query_cache_type":         text("OFF"),
		"sql_auto_is_null":         number(0),
		"transaction_read_only":    number(0),
		"tx_read_only":             number(0),

		"version":            text(ServerVersion),
		"version_comment":    text("Assay"),
		"autocommit":         number(1),
		"max_allowed_packet": number(64 << 20),
		"sql_mode": text(
			"ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO"),
		"time_zone":                text("+00:00"),
		"system_time_zone":         text("UTC"),
		"lower_case_table_names":   number(1),
		"read_only":                number(0),
		"character_set_client":     text("utf8mb4"),
		"character_set_connection": text("utf8mb4"),
		"character_set_results":    text("utf8mb4"),
		"character_set_server":     text("utf8mb4"),
		"collation_connection":     text("utf8mb4_bin"),
		"collation_server":         text("utf8mb4_bin"),
		"transaction_isolation":    text("REPEATABLE-READ"),
		"tx_isolation":             text("REPEATABLE-READ"),
		"max_execution_time":       number(0),
		"sql_select_limit":         schema.IntValue(schema.TypeUint64, -1), // the maximum
		"net_write_timeout":        number(60),
		"wait_timeout":             number(28800),
		"interactive_timeout":      number(28800),
		"div_precision_increment":  number(4),
		"group_concat_max_len":     number(1 << 20),
	}
}
