package workload

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
)

// respell writes the calls of Patients and Hospitals that a rival lacks, or means otherwise, in its own words.
func respell(sql, engine string) string {
	for _, call := range []struct{ own, duckDB, clickHouse string }{
		{"LIMITS_AS(?, 'limit')", "$1", ""}, // they store the limit as the value
		{
			"CERTAINLY_ABOVE(?, ?)",
			"($1 > $2 AND COALESCE(value__comparator, '=') NOT IN ('<', '<=') OR $1 = $2 AND value__comparator = '>')",
			"",
		},
		{
			"CERTAINLY_BELOW(?, ?)",
			"($1 < $2 AND COALESCE(value__comparator, '=') NOT IN ('>', '>=') OR $1 = $2 AND value__comparator = '<')",
			"",
		},
		{"value_best__comparator", "value__comparator", ""},
		// Of decimals, DuckDB cuts a percentile to their scale, and ClickHouse computes none.
		{
			"PERCENTILE_CONT(value, ?)", "quantile_cont(CAST(value AS DOUBLE), $1)",
			"quantileExactInclusive($1)(toFloat64(value))",
		},
		{"MEDIAN(value)", "$0", "quantileExactInclusive(0.5)(toFloat64(value))"},
		{"DATE_FORMAT(", "strftime(", "formatDateTime("},
		{"PERCENTILE_CONT(?, ?)", "quantile_cont($1, $2)", "quantileExactInclusive($2)($1)"},
		{"PERCENTILE_SIGN(?, ?)", signOf("quantile_cont(%s, $2)"), signOf("quantileExactInclusive($2)(%s)")},
		{"MEDIAN(?)", "$0", "quantileExactInclusive(0.5)($1)"},
		{"ARG_MAX(", "$0", "argMax("},
		{"COUNT_IF(", "$0", "countIf("},
		{"DATEDIFF(?, ?)", "date_diff('day', $2, $1)", ""},
		{"TIMESTAMPDIFF(YEAR, ?, ?)", "date_part('year', age($2, $1))", "age('year', $1, $2)"},
		{"UNIX_TIMESTAMP(?)", "CAST(epoch($1) AS BIGINT)", "toUnixTimestamp($1)"},
		{"REGR_SLOPE(?, ?)", "$0", "covarPop($1, $2) / varPop($2)"},
		{"LAG(?)", "$0", "lag(toNullable($1))"},
		{"RANGE INTERVAL 48 HOUR", "$0", "RANGE 172800"},
		{" DIV ", " // ", "$0"},
	} {
		const operand = `([\w.]+(?:\(\w+\))?)`
		pattern := regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(call.own), `\?`, operand))
		words := call.duckDB
		if engine == ClickHouse {
			words = cmp.Or(call.clickHouse, words)
		}
		sql = pattern.ReplaceAllString(sql, words)
	}
	return sql
}

// signOf moves the limits far out, and looks whether a percentile follows.
func signOf(percentile string) string {
	follows := func(sign, far string) string {
		moved := fmt.Sprintf("IF(value__comparator IN ('%s', '%[1]s='), %s, $1)", sign, far)
		return fmt.Sprintf(percentile+" %s "+percentile, moved, sign, "$1")
	}
	return fmt.Sprintf("IF(%s, IF(%s, '?', '<='), IF(%[2]s, '>=', '='))", follows("<", "-1e14"), follows(">", "1e14"))
}
