package system

import (
	"runtime"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// ServerVersion is the result of VERSION(): the MySQL release whose semantics we follow, plus a suffix.
const ServerVersion = "8.4.0-assay"

// MaxPacketBytes bounds a command of a MySQL client, with its parameters.
const MaxPacketBytes = 4 << 20

// The variables that name the session's time zone and the platform's.
const (
	TimeZone       = "time_zone"
	SystemTimeZone = "system_time_zone"
)

// Globals returns the server's own variables, given the settings of a statement.
func Globals(settings map[string]schema.Value) map[string]schema.Value {
	vars := Variables()
	if zone, ok := settings[SystemTimeZone]; ok {
		vars[TimeZone], vars[SystemTimeZone] = zone, zone
	}
	return vars
}

// Variables returns the defaults of the system variables. Most exist only because MySQL clients read them on connect.
func Variables() map[string]schema.Value {
	text := schema.TextValue
	return withAbsentFeatures(map[string]schema.Value{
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
		"max_allowed_packet": number(MaxPacketBytes),
		"sql_mode": text(
			"ONLY_FULL_GROUP_BY,STRICT_TRANS_TABLES,NO_ZERO_IN_DATE,NO_ZERO_DATE,ERROR_FOR_DIVISION_BY_ZERO"),
		TimeZone:                   text("+00:00"),
		SystemTimeZone:             text("UTC"),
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
		"assay_dialect":            text(""),
		"dialect":                  text(""), // the user's, or else mysql
		"assay_collation":          text(""), // the user's, or else bytes
		"assay_reveal_hidden":      number(0),
		"assay_mix_up":             number(0),
		"assay_accept":             text(""),
		"assay_complete_only":      number(0),
		"assay_disable":            text(""),
		"div_precision_increment":  number(4),
		"group_concat_max_len":     number(1 << 20),

		"in_transaction":          number(0),
		"sql_safe_updates":        number(0),
		"show_create_dialect":     text("assay"),
		"cte_max_recursion_depth": number(100_000),
		"local_infile":            number(1),
		"lc_time_names":           text("en_US"),
		"default_week_format":     number(0),
		"max_connections":         number(4096),
		"max_user_connections":    number(256),
		"port":                    number(0),
		"max_prepared_stmt_count": number(16382),
		"have_ssl":                text("YES"),
		"protocol_version":        number(10),
		"version_compile_os":      text(runtime.GOOS),
		"version_compile_machine": text(runtime.GOARCH),
	})
}

// withAbsentFeatures adds the variables of what MySQL has and Assay lacks: its buffers, locks, keys, logs and files.
// Dump files save and restore them, and administration tools read them.
func withAbsentFeatures(vars map[string]schema.Value) map[string]schema.Value {
	text := schema.TextValue
	add := func(v schema.Value, names string) {
		for name := range strings.FieldsSeq(names) {
			vars[name] = v
		}
	}

	add(text(""), `basedir datadir gtid_executed gtid_purged hostname log_error optimizer_switch
		server_uuid session_track_system_variables socket`)
	add(number(0), `big_tables bulk_insert_buffer_size general_log
		information_schema_stats_expiry innodb_lock_wait_timeout innodb_read_only join_buffer_size
		lock_wait_timeout log_bin long_query_time low_priority_updates max_heap_table_size
		max_join_size max_length_for_sort_data max_seeks_for_key max_sort_length offline_mode
		optimizer_prune_level optimizer_search_depth partial_revokes range_optimizer_max_mem_size
		read_buffer_size read_rnd_buffer_size server_id session_track_schema
		session_track_state_change show_create_table_skip_secondary_engine
		show_gipk_in_create_table_and_information_schema slow_query_log sort_buffer_size
		sql_buffer_result sql_generate_invisible_primary_key sql_log_bin sql_log_off
		sql_require_primary_key sql_warnings super_read_only tmp_table_size`)
	add(text("NO_CHAIN"), `completion_type`)
	add(text("Assay"), `default_tmp_storage_engine`)
	add(text("OFF"), `event_scheduler gtid_mode session_track_gtids session_track_transaction_info`)
	add(number(1), `explicit_defaults_for_timestamp foreign_key_checks innodb_strict_mode sql_big_selects
		sql_notes sql_quote_show_create unique_checks`)
	add(text("NO"), `have_query_cache`)
	add(text("en_US"), `lc_messages`)
	add(text("FULL"), `resultset_metadata`)
	add(text("NONE"), `terminology_use_previous`)
	add(text("YES"), `updatable_views_with_limit`)
	return vars
}
