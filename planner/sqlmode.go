package planner

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/schema"
)

// sqlModes lists MySQL's modes in MySQL's order, except for modes whose semantics are not supported.
func sqlModes() []string {
	return []string{
		"REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE", "ONLY_FULL_GROUP_BY", "NO_DIR_IN_CREATE", "ANSI", "NO_AUTO_VALUE_ON_ZERO", "STRICT_TRANS_TABLES",
		"STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ERROR_FOR_DIVISION_BY_ZERO", "TRADITIONAL", "NO_AUTO_CREATE_USER", "NO_ENGINE_SUBSTITUTION", "PAD_CHAR_TO_FULL_LENGTH",
	}
}

// sqlMode validates sql_mode. Only ANSI_QUOTES has an effect: || always concatenates, and strict mode is always on.
func (s *execution) sqlMode(x sqlparse.Setting, v schema.Value) (schema.Value, error) {
	combined := map[string][]string{
		"ANSI":        {"REAL_AS_FLOAT", "PIPES_AS_CONCAT", "ANSI_QUOTES", "IGNORE_SPACE", "ONLY_FULL_GROUP_BY"},
		"TRADITIONAL": {"STRICT_TRANS_TABLES", "STRICT_ALL_TABLES", "NO_ZERO_IN_DATE", "NO_ZERO_DATE", "ERROR_FOR_DIVISION_BY_ZERO", "NO_ENGINE_SUBSTITUTION"},
	}
	if !v.Type.IsText() || v.Null {
		return v, s.wrongValue(x, v, "use a comma-separated list of modes")
	}
	on := map[string]bool{}
	for mode := range strings.SplitSeq(strings.ToUpper(v.S), ",") {
		switch mode = strings.TrimSpace(mode); {
		case mode == "":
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
		s.warnings = append(s.warnings, Warning{Code: "always-strict", Message: "ONLY_FULL_GROUP_BY and the strict modes always apply, regardless of sql_mode"})
	}
	enabled := slices.DeleteFunc(sqlModes(), func(mode string) bool { return !on[mode] })
	return schema.TextValue(strings.Join(enabled, ",")), nil
}

func (s *execution) wrongMode(x sqlparse.Setting, mode string) error {
	why := map[string]string{
		"NO_BACKSLASH_ESCAPES": "a backslash always escapes", "NO_UNSIGNED_SUBTRACTION": "write CAST(x AS SIGNED) where a difference may be negative", "HIGH_NOT_PRECEDENCE": "write (NOT a) BETWEEN b AND c",
		"ALLOW_INVALID_DATES": "invalid dates are not supported; store them as text", "TIME_TRUNCATE_FRACTIONAL": "times keep microseconds",
	}[mode]
	v := schema.TextValue(mode)
	if why != "" {
		return s.wrongValue(x, v, why)
	}
	e := s.wrongValue(x, v, "the supported modes are "+strings.Join(sqlModes(), ", "))
	return withSuggestions(e, mode, sqlModes())
}
