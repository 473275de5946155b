package planner

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// variableSetter validates assignments to system variables.
type variableSetter struct {
	sql       string // for error positions
	connected bool   // over the MySQL protocol
	athena    bool   // the statement is in that dialect
	onWarning func(Warning)
}

// variableCheck validates a value and returns it in the form to store.
type variableCheck func(sqlparse.Setting, schema.Value) (schema.Value, error)

// store validates a system variable and stores it in next. Variables without effect are left unchanged.
func (s *variableSetter) store(next *sessions.State, x sqlparse.Setting, v schema.Value) error {
	if x.Global {
		return sqlparse.Errorf(s.sql, x.Pos, errs.Meaning, "global-variable", 1227,
			"%s cannot be set globally: server settings are fixed at startup", x.Name).
			WithHint("write SET SESSION %s = ... for your own statements", x.Name)
	}

	check := s.checkFor(x.Name)
	if check == nil {
		return s.ignoredVariable(x, v)
	}

	delete(next.Settings, x.Name)
	if x.Value == nil {
		return nil
	}

	v, err := check(x, v)
	isDefault := v == system.Variables()[x.Name] && x.Name != system.TimeZone // that default is the platform's
	if err == nil && !isDefault {
		next.Settings[x.Name] = v
	}
	return err
}

// checkFor returns nil for a variable that is unknown or cannot affect results.
func (s *variableSetter) checkFor(name string) variableCheck {
	switch name {
	case system.TimeZone:
		return s.timeZone
	case "sql_mode":
		return s.sqlMode
	case "max_execution_time", "sql_select_limit", "wait_timeout", "net_read_timeout", "net_write_timeout":
		return s.nonNegativeInt
	case acceptVariable:
		return s.acceptedWarnings
	case disableVariable:
		return s.optimizationList
	case bind.CollationSetting:
		return s.collation
	case dialectVariable, dialectSynonym:
		return s.dialect
	case "div_precision_increment":
		return s.divisionDigits
	case "autocommit", "transaction_read_only", "tx_read_only", "sql_safe_updates", completeOnlyVariable,
		store.RevealVariable, protection.MixUpVariable:
		return s.onOrOff
	case "transaction_isolation", "tx_isolation":
		return s.oneOf("READ-UNCOMMITTED", "READ-COMMITTED", "REPEATABLE-READ", "SERIALIZABLE")
	case sessions.DialectSetting:
		return s.oneOf("assay", "mysql")
	case "names", "charset", "character_set_client", "character_set_connection", "character_set_results":
		return s.characterSet
	case "lc_time_names", "default_week_format":
		return s.onlyDefault
	}
	return nil
}

// wrongValue returns the error for an invalid value.
func (s *variableSetter) wrongValue(x sqlparse.Setting, v schema.Value, want string) error {
	return sqlparse.Errorf(s.sql, x.Value.Position(), errs.Meaning, "bad-variable", 1231, "%s cannot be %s", x.Name, v).
		WithHint("%s", want)
}

func (s *variableSetter) timeZone(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if loc, err := expr.Location(zoneName(v.S, "")); err == nil && v.Type.IsText() && v.S != "" {
		if c := v.S[0]; c == '+' || c == '-' {
			v = schema.TextValue(loc.String())
		}
		return v, nil
	}
	e := s.wrongValue(x, v,
		"use an IANA name such as Europe/Vienna, an offset such as +01:00, or SYSTEM for the platform's zone")
	errs.As(e).MySQL = 1298
	return v, e
}

// nonNegativeInt validates a count and converts it to the variable's type.
func (s *variableSetter) nonNegativeInt(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	if v.Null || !v.Type.IsInteger() || v.I < 0 && v.Type.Kind != schema.Uint64 {
		return v, s.wrongValue(x, v, "use a non-negative integer, or DEFAULT")
	}
	return schema.IntValue(system.Variables()[x.Name].Type, v.I), nil
}

// divisionDigits checks div_precision_increment. MySQL clamps it to 0..30, with a warning.
func (s *variableSetter) divisionDigits(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	const limit = 30
	if v.Null || !v.Type.IsInteger() {
		err := s.wrongValue(x, v, "use a whole number from 0 to 30, or DEFAULT")
		errs.As(err).MySQL = 1232
		return v, err
	}
	out := schema.IntValue(schema.TypeInt64, int64(min(max(v.Wide().Float64(), 0), limit)))
	if out.I != v.I {
		message := x.Name + " goes from 0 to 30 and is now " + out.String()
		s.onWarning(Warning{Code: "variable-clamped", Message: message, MySQL: 1292})
	}
	return out, nil
}

// sqlModes lists MySQL's modes in MySQL's order, except for modes whose semantics are not supported.
func sqlModes() []string {
	return []string{
		"REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE", "ONLY_FULL_GROUP_BY", "NO_DIR_IN_CREATE",
		"ANSI", "NO_AUTO_VALUE_ON_ZERO", "STRICT_TRANS_TABLES",
		"STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ERROR_FOR_DIVISION_BY_ZERO", "TRADITIONAL",
		"NO_AUTO_CREATE_USER", "NO_ENGINE_SUBSTITUTION", "PAD_CHAR_TO_FULL_LENGTH",
	}
}

// sqlMode validates sql_mode. Only ANSI_QUOTES has an effect: || always concatenates, and strict mode is always on.
func (s *variableSetter) sqlMode(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	combined := map[string][]string{
		"ANSI": {"REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE", "ONLY_FULL_GROUP_BY"},
		"TRADITIONAL": {
			"STRICT_TRANS_TABLES", "STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ERROR_FOR_DIVISION_BY_ZERO",
			"NO_ENGINE_SUBSTITUTION",
		},
	}
	if !v.Type.IsText() || v.Null {
		return v, s.wrongValue(x, v, "use a comma-separated list of modes")
	}

	on := map[string]bool{}
	for mode := range strings.SplitSeq(strings.ToUpper(v.S), ",") {
		switch mode = strings.TrimSpace(mode); {
		case mode == "", mode == "NO_BACKSLASH_ESCAPES" && s.athena:
			continue
		case !slices.Contains(sqlModes(), mode):
			return v, s.wrongMode(x, mode)
		}
		on[mode] = true
		for _, part := range combined[mode] {
			on[part] = true
		}
	}

	if !on["ONLY_FULL_GROUP_BY"] || !on["STRICT_TRANS_TABLES"] && !on["STRICT_ALL_TABLES"] {
		s.onWarning(Warning{
			Code:    "always-strict",
			Message: "ONLY_FULL_GROUP_BY and the strict modes always apply, regardless of sql_mode",
		})
	}
	enabled := slices.DeleteFunc(sqlModes(), func(mode string) bool { return !on[mode] })
	return schema.TextValue(strings.Join(enabled, ",")), nil
}

func (s *variableSetter) wrongMode(x sqlparse.Setting, mode string) error {
	why := map[string]string{
		"NO_BACKSLASH_ESCAPES":     "a backslash escapes, except after SET dialect = 'athena'",
		"NO_UNSIGNED_SUBTRACTION":  "write CAST(x AS SIGNED) where a difference may be negative",
		"HIGH_NOT_PRECEDENCE":      "write (NOT a) BETWEEN b AND c",
		"ALLOW_INVALID_DATES":      "invalid dates are not supported; store them as text",
		"TIME_TRUNCATE_FRACTIONAL": "times keep microseconds",
	}[mode]
	v := schema.TextValue(mode)
	if why != "" {
		return s.wrongValue(x, v, why)
	}
	e := s.wrongValue(x, v, "the supported modes are "+strings.Join(sqlModes(), ", "))
	return withSuggestions(e, mode, sqlModes())
}

// ignoredVariable accepts variables that clients set on connect but that have no effect.
func (s *variableSetter) ignoredVariable(x sqlparse.Setting, v schema.Value) error {
	known, ok := system.Variables()[x.Name]
	switch {
	case ok && (x.Value == nil || known.String() == v.String()):
		return nil
	case ok:
		message := x.Name + " keeps its value, " + known.String()
		if strings.HasPrefix(x.Name, "collation_") {
			message += "; SET " + bind.CollationSetting + " changes how text is compared"
		}
		s.onWarning(Warning{Code: "variable-ignored", Message: message})
		return nil
	}

	return sqlparse.Errorf(s.sql, x.Pos, errs.Meaning, "unknown-variable", 1193, "there is no system variable %q",
		x.Name).
		WithHint("user variables start with @").
		Suggest(sqlparse.Nearest(x.Name, slices.Collect(maps.Keys(system.Variables())))...)
}
