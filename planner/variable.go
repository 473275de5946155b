package planner

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

func lower(name string) string { return strings.ToLower(name) }

// withSessionDefaults fills the request's unset options from its session.
func withSessionDefaults(req *Request) *Request {
	if req.Session == nil || len(req.Session.Settings) == 0 {
		return req
	}
	out := *req
	if out.Zone == "" {
		out.Zone = zoneName(req.Session.Settings["time_zone"].S)
	}
	if !out.OwnQuotes && !out.AnsiQuotes {
		out.AnsiQuotes = slices.Contains(strings.Split(req.Session.Settings["sql_mode"].S, ","), "ANSI_QUOTES")
	}
	return &out
}

// zoneName converts a time_zone value to a request's zone name. SYSTEM is UTC.
func zoneName(value string) string {
	if equalFold(value, "system") || value == "+00:00" {
		return "UTC"
	}
	return value
}

// effectiveSettings are the session variables that differ from the server's, for this statement.
func (s *execution) effectiveSettings() map[string]schema.Value {
	out := maps.Clone(s.client.Settings)
	if out == nil {
		out = map[string]schema.Value{}
	}
	if s.req.Zone != "" && s.req.Zone != zoneName(out["time_zone"].S) {
		out["time_zone"] = schema.TextValue(s.req.Zone)
	}
	return out
}

// assign validates a system variable and stores it in next. Variables without effect are left unchanged.
func (s *execution) assign(next *sessions.State, x sqlparse.Setting, v schema.Value) error {
	if x.Global {
		return s.errorf(x.Pos, errs.Meaning, "global-variable", 1227, "%s cannot be set globally: server settings are fixed at startup", x.Name).
			WithHint("write SET SESSION %s = ... for your own statements", x.Name)
	}
	check := map[string]func(sqlparse.Setting, schema.Value) (schema.Value, error){
		"time_zone": s.timeZone, "sql_mode": s.sqlMode, "max_execution_time": s.nonNegativeInt, "sql_select_limit": s.nonNegativeInt,
		"div_precision_increment": s.divisionDigits,
	}[x.Name]
	if check == nil {
		return s.ignoredVariable(x, v)
	}
	delete(next.Settings, x.Name)
	if x.Value == nil {
		return nil
	}
	v, err := check(x, v)
	if err == nil && v != system.Variables()[x.Name] {
		next.Settings[x.Name] = v
	}
	return err
}

// wrongValue returns the error for an invalid value.
func (s *execution) wrongValue(x sqlparse.Setting, v schema.Value, want string) error {
	return s.errorf(x.Value.Position(), errs.Meaning, "bad-variable", 1231, "%s cannot be %s", x.Name, v).WithHint("%s", want)
}

func (s *execution) timeZone(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if loc, err := expr.Location(zoneName(v.S)); err == nil && v.Type.IsText() && v.S != "" {
		if c := v.S[0]; c == '+' || c == '-' {
			v = schema.TextValue(loc.String())
		}
		return v, nil
	}
	e := s.wrongValue(x, v, "use an IANA name such as Europe/Vienna, an offset such as +01:00, or SYSTEM, which is UTC")
	errs.As(e).MySQL = 1298
	return v, e
}

// nonNegativeInt validates a count and converts it to the variable's type.
func (s *execution) nonNegativeInt(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if v.Null || !v.Type.IsInteger() || v.I < 0 && v.Type.Kind != schema.Uint64 {
		return v, s.wrongValue(x, v, "use a non-negative integer, or DEFAULT")
	}
	return schema.IntValue(system.Variables()[x.Name].Type, v.I), nil
}

// divisionDigits checks div_precision_increment. MySQL clamps it to 0..30, with a warning.
func (s *execution) divisionDigits(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	const limit = 30
	if v.Null || !v.Type.IsInteger() {
		err := s.wrongValue(x, v, "use a whole number from 0 to 30, or DEFAULT")
		errs.As(err).MySQL = 1232
		return v, err
	}
	out := schema.IntValue(schema.TypeInt64, int64(min(max(v.Wide().Float64(), 0), limit)))
	if out.I != v.I {
		message := x.Name + " goes from 0 to 30 and is now " + out.String()
		s.warnings = append(s.warnings, Warning{Code: "variable-clamped", Message: message, MySQL: 1292})
	}
	return out, nil
}

// ignoredVariable accepts variables that clients set on connect but that have no effect.
func (s *execution) ignoredVariable(x sqlparse.Setting, v schema.Value) error {
	known, ok := system.Variables()[x.Name]
	text := v.String()
	switch {
	case x.Name == "autocommit" && x.Value != nil && text != "1" && !equalFold(text, "on") && !equalFold(text, "true"):
		return s.errorf(x.Pos, errs.Meaning, "no-transactions", 1235, "autocommit cannot be %s", text).WithHint("each statement is committed by itself; one that changed rows can be reverted")
	case x.Name == "names" || x.Name == "charset" || x.Name == "autocommit" || x.Value == nil && ok || ok && known.String() == text:
		return nil
	case ok:
		s.warnings = append(s.warnings, Warning{Code: "variable-ignored", Message: x.Name + " keeps its value, " + known.String()})
		return nil
	case x.Value == nil && slices.Contains(noOpVariables(), x.Name):
		return nil
	case slices.Contains(noOpVariables(), x.Name):
		s.warnings = append(s.warnings, Warning{Code: "variable-ignored", Message: x.Name + " has no effect here"})
		return nil
	}
	return s.errorf(x.Pos, errs.Meaning, "unknown-variable", 1193, "there is no system variable %q", x.Name).
		WithHint("user variables start with @").Suggest(sqlparse.Nearest(x.Name, slices.Collect(maps.Keys(system.Variables())))...)
}

// noOpVariables lists MySQL session variables for features that do not exist here: its buffers, locks, keys and protocol.
func noOpVariables() []string {
	return []string{
		"auto_increment_increment", "auto_increment_offset", "big_tables", "bulk_insert_buffer_size", "character_set_database", "character_set_filesystem", "collation_database",
		"completion_type", "cte_max_recursion_depth", "default_storage_engine", "foreign_key_checks", "information_schema_stats_expiry", "innodb_lock_wait_timeout", "innodb_strict_mode",
		"join_buffer_size", "lc_messages", "lock_wait_timeout", "long_query_time", "low_priority_updates", "max_heap_table_size", "max_join_size", "max_length_for_sort_data",
		"max_seeks_for_key", "max_sort_length", "net_buffer_length", "net_read_timeout", "optimizer_prune_level", "optimizer_search_depth", "optimizer_switch", "profiling", "query_cache_type",
		"range_optimizer_max_mem_size", "read_buffer_size", "read_rnd_buffer_size", "resultset_metadata", "session_track_gtids", "session_track_schema", "session_track_state_change",
		"session_track_system_variables", "session_track_transaction_info", "sort_buffer_size", "sql_auto_is_null", "sql_big_selects", "sql_buffer_result", "sql_log_bin", "sql_log_off", "sql_notes",
		"sql_quote_show_create", "sql_safe_updates", "sql_warnings", "tmp_table_size", "transaction_read_only", "tx_read_only", "unique_checks", "updatable_views_with_limit",
	}
}

// withSelectLimit applies sql_select_limit to a query without LIMIT.
func (s *execution) withSelectLimit(q sqlparse.Query) sqlparse.Query {
	v, ok := s.client.Settings["sql_select_limit"]
	if !ok {
		return q
	}
	limit := &sqlparse.Limit{Count: &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: v.String()}}
	switch n := q.(type) {
	case *sqlparse.Select:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	case *sqlparse.SetOperation:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	case *sqlparse.Rows:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	}
	return q
}

// applyMaxExecutionTime enforces max_execution_time, unless the request has its own timeout.
func (s *execution) applyMaxExecutionTime() {
	v, ok := s.client.Settings["max_execution_time"]
	if !ok || s.req.Timeout > 0 || v.I <= 0 {
		return
	}
	limit := time.Duration(min(v.I, int64(s.limits.Timeout/time.Millisecond))) * time.Millisecond
	s.addTimeout(limit, errs.New(errs.Timeout, "query-timeout", "the query ran longer than the session's max_execution_time of %s", limit))
}
