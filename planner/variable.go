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

// inherit puts what the client's session says where the request says nothing.
func inherit(req *Request) *Request {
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

// zoneName is a value of time_zone as a request would name the zone. The server's own clock is in UTC.
func zoneName(value string) string {
	if equalFold(value, "system") || value == "+00:00" {
		return "UTC"
	}
	return value
}

// settings are the session variables that differ from the server's, for this statement.
func (s *session) settings() map[string]schema.Value {
	out := maps.Clone(s.client.Settings)
	if out == nil {
		out = map[string]schema.Value{}
	}
	if s.req.Zone != "" && s.req.Zone != zoneName(out["time_zone"].S) {
		out["time_zone"] = schema.TextValue(s.req.Zone)
	}
	return out
}

// setting gives a system variable a value in a session. Those without a meaning here keep theirs.
func (s *session) setting(next *sessions.State, x sqlparse.Setting, v schema.Value) error {
	if x.Global {
		return s.errorf(x.Pos, errs.Meaning, "global-variable", 1227, "%s cannot be set for everybody: what all nodes do is said when they are started", x.Name).
			WithHint("write SET SESSION %s = ... for your own statements", x.Name)
	}
	check := map[string]func(sqlparse.Setting, schema.Value) (schema.Value, error){
		"time_zone": s.timeZone, "sql_mode": s.sqlMode, "max_execution_time": s.wholeNumber, "sql_select_limit": s.wholeNumber,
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

// wrongValue refuses a value of a variable.
func (s *session) wrongValue(x sqlparse.Setting, v schema.Value, want string) error {
	return s.errorf(x.Value.Position(), errs.Meaning, "bad-variable", 1231, "%s cannot be %s", x.Name, v).WithHint("%s", want)
}

func (s *session) timeZone(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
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

// wholeNumber takes a count in the type that its default has.
func (s *session) wholeNumber(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if v.Null || !v.Type.IsInteger() || v.I < 0 && v.Type.Kind != schema.Uint64 {
		return v, s.wrongValue(x, v, "use a whole number that is not negative, or DEFAULT")
	}
	return schema.IntValue(system.Variables()[x.Name].Type, v.I), nil
}

// divisionDigits checks div_precision_increment. MySQL clamps it to 0..30, with a warning.
func (s *session) divisionDigits(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	const most = 30
	if v.Null || !v.Type.IsInteger() {
		err := s.wrongValue(x, v, "use a whole number from 0 to 30, or DEFAULT")
		errs.As(err).MySQL = 1232
		return v, err
	}
	out := schema.IntValue(schema.TypeInt64, int64(min(max(v.Wide().Float64(), 0), most)))
	if out.I != v.I {
		message := x.Name + " goes from 0 to 30 and is now " + out.String()
		s.warnings = append(s.warnings, Warning{Code: "variable-clamped", Message: message, MySQL: 1292})
	}
	return out, nil
}

// ignoredVariable takes what clients set when they connect and what changes nothing.
func (s *session) ignoredVariable(x sqlparse.Setting, v schema.Value) error {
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
	case x.Value == nil && slices.Contains(meaningless(), x.Name):
		return nil
	case slices.Contains(meaningless(), x.Name):
		s.warnings = append(s.warnings, Warning{Code: "variable-ignored", Message: x.Name + " means nothing here"})
		return nil
	}
	return s.errorf(x.Pos, errs.Meaning, "unknown-variable", 1193, "there is no system variable %q", x.Name).
		WithHint("a variable of your own begins with @").Suggest(sqlparse.Nearest(x.Name, slices.Collect(maps.Keys(system.Variables())))...)
}

// meaningless are session variables of MySQL that tools set and that concern what is not here: its buffers, locks, keys and protocol.
func meaningless() []string {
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

// limited gives a query without LIMIT that of sql_select_limit.
func (s *session) limited(q sqlparse.Query) sqlparse.Query {
	v, ok := s.client.Settings["sql_select_limit"]
	if !ok {
		return q
	}
	most := &sqlparse.Limit{Count: &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: v.String()}}
	switch n := q.(type) {
	case *sqlparse.Select:
		out := *n
		out.Limit = cmp.Or(n.Limit, most)
		return &out
	case *sqlparse.SetOperation:
		out := *n
		out.Limit = cmp.Or(n.Limit, most)
		return &out
	case *sqlparse.Rows:
		out := *n
		out.Limit = cmp.Or(n.Limit, most)
		return &out
	}
	return q
}

// hurry holds a query to max_execution_time, unless the request has a limit of its own.
func (s *session) hurry() {
	v, ok := s.client.Settings["max_execution_time"]
	if !ok || s.req.Timeout > 0 || v.I <= 0 {
		return
	}
	limit := time.Duration(min(v.I, int64(s.limits.Timeout/time.Millisecond))) * time.Millisecond
	s.deadline(limit, errs.New(errs.Timeout, "query-timeout", "the query ran longer than the session's max_execution_time of %s", limit))
}
