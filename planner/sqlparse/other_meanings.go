package sqlparse

import (
	"regexp"
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// A name that MySQL has keeps MySQL's meaning. If the statement would not run on MySQL, its author probably knows the
// name from another engine, and is warned where that would give another result.

// foreignFunctions are common in statements for other engines.
var foreignFunctions = strings.Fields(`age approx_percentile approx_quantile arg_max arg_min array_agg bool_and bool_or
	charindex corr count_if countif covar_pop covar_samp date_diff date_part date_trunc dateadd datepart generate_series
	getdate iif len listagg mad make_date max_by median min_by nvl percentile_cont percentile_disc quantile
	quantile_cont quantile_disc regexp_extract regexp_matches regr_intercept regr_r2 regr_slope safe_divide split_part
	strftime string_agg strpos strptime to_char to_date to_interval to_timestamp unnest`)

// mysqlMarkers are those that the bridge also writes for statements that MySQL accepts.
var mysqlMarkers = []string{"outer", "intersect", "except", "sounds like", "rollup", "rows"}

var (
	characterClass = regexp.MustCompile(`\[[^\] /]+\]`)
	evidentClass   = regexp.MustCompile(`\[\^?(\d+|([[:alnum:]]-[[:alnum:]])+[[:alnum:]]*)\]`)
)

// warnOfOtherMeanings reads the tokens after the bridge has rewritten them.
func warnOfOtherMeanings(s *lex.Source) {
	foreign := false
	for i := range s.Tokens {
		foreign = foreign || isForeign(s, i)
		s.Truncating = s.Truncating || isOfTruncatingEngine(s, i)
	}

	for i, t := range s.Tokens {
		switch {
		case t.Type == vt.STRING && i > 0 && s.TypeAt(i-1) == vt.LIKE &&
			(evidentClass.MatchString(t.Value) || foreign && characterClass.MatchString(t.Value)):
			s.WarnOnce(t.Pos(), "text-pattern", "brackets match only themselves in LIKE, as in MySQL; "+
				"write REGEXP '^E1[01]' for SQL Server's LIKE 'E1[01]%'")
		case foreign && t.Type != vt.STRING && s.TypeAt(i+1) == '(':
			if message := otherMeaning(s, i); message != "" {
				s.WarnOnce(t.Pos(), "other-dialect", message)
			}
		}
	}
}

// isForeign reports whether token i shows that the statement is not MySQL's.
func isForeign(s *lex.Source, i int) bool {
	t := s.Tokens[i]
	written := s.Raw(t)
	switch t.Type {
	case vt.ID:
		form := markerName(t.Value)
		return form != "" && !slices.Contains(mysqlMarkers, form) || written[0] == '[' || written[0] == '"' ||
			s.TypeAt(i+1) == '(' && slices.Contains(foreignFunctions, strings.ToLower(t.Value))
	case vt.INTERVAL:
		return written[0] == '\''
	case vt.LIMIT, vt.JOIN:
		return !strings.EqualFold(written, t.Value) // FETCH, OFFSET or APPLY
	}
	return false
}

// truncatingFunctions are those of SQL Server and Postgres, where a division of integers drops the remainder.
var truncatingFunctions = strings.Fields(`age charindex date_part dateadd datename datepart getdate iif len split_part
	string_agg strpos`)

// isOfTruncatingEngine reports whether token i suggests that the statement was written for such an engine.
func isOfTruncatingEngine(s *lex.Source, i int) bool {
	t := s.Tokens[i]
	if t.Type == vt.STRING {
		return false
	}
	written := strings.ToLower(s.Raw(t))
	if written == "::" || t.Type == vt.ID && (markerName(t.Value) == "top" || strings.HasPrefix(written, "[")) {
		return true
	}
	if s.TypeAt(i+1) != '(' {
		return false
	}
	return slices.Contains(truncatingFunctions, written) || written == "isnull" && !hasOneArgument(s, i+1)
}

// otherMeaning returns the warning for the call at token i, or "".
func otherMeaning(s *lex.Source, i int) string {
	switch name := strings.ToUpper(s.Tokens[i].Value); name {
	case "STDDEV", "VARIANCE":
		stem := strings.TrimSuffix(name, "IANCE")
		return name + " is that of a population, as in MySQL, and of a sample in Postgres, DuckDB and Athena; write " +
			stem + "_POP or " + stem + "_SAMP"
	case "LOG":
		if hasOneArgument(s, i+1) {
			return "LOG(x) is the natural logarithm, as in MySQL, and that to base 10 in Postgres and DuckDB; " +
				"write LN or LOG10"
		}
	case "GREATEST", "LEAST":
		return name + " is NULL if any argument is, as in MySQL, whereas Postgres and DuckDB skip NULLs; write " +
			"COALESCE(" + name + "(a, b), a, b) for that"
	}
	return ""
}

func hasOneArgument(s *lex.Source, open int) bool {
	for i, depth := open+1, 1; depth > 0 && i < len(s.Tokens); i++ {
		switch t := s.TypeAt(i); {
		case t == '(':
			depth++
		case t == ')':
			depth--
		case t == ',' && depth == 1:
			return false
		}
	}
	return true
}
