package lex

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// dialectHints say what to write for syntax of other dialects. A pattern is a run of tokens in upper case: | separates
// alternatives, _ is any token, ^ the start of the statement and $ its end.
func dialectHints() []struct{ pattern, hint string } {
	const (
		rows   = "there are no arrays; write UNNEST(SPLIT(x, ';')), JSON_TABLE or (VALUES (1), (2)) AS t (x) in FROM"
		stats  = "write DESCRIBE t, or SELECT MIN(x), MAX(x), AVG(x), COUNT(x) FROM t"
		series = "write SELECT n FROM generate_series(1, 10) AS s (n)"
	)
	const ( // for Athena
		unload = "run the query alone and save its answer: assay sql -o parquet 'SELECT * FROM t' > t.parquet, " +
			"or add format=parquet to the URL; a schedule writes to a bucket"
		partitions = "write SELECT partition_name, table_rows FROM information_schema.partitions WHERE table_name = 't'"
	)
	return []struct{ pattern, hint string }{
		{"^|(|) PIVOT", PivotHint},
		{"PIVOT (", PivotHint},
		{"UNPIVOT", UnpivotHint},
		{"( FROM", "write SELECT * FROM t"},
		{"^ FROM|TABLE", "write SELECT * FROM t"},
		{"^ SUMMARIZE", stats},
		{"^ DESCRIBE|DESC TABLE", "write DESCRIBE t"},
		{"^ DECLARE", "write SET @name = value"},
		{"^ UNLOAD", unload},
		{"^ MSCK", "write REFRESH TABLE t for an attached table; a loaded one needs no repair"},
		{"^ SHOW PARTITIONS", partitions},
		{"WITH OFFSET", "write WITH ORDINALITY before the alias; it counts from 1"},
		{"EXTRACT ( WEEK (", "write WEEK(x, 0) for WEEK(SUNDAY), WEEK(x, 5) for WEEK(MONDAY)"},
		{"SELECT|,|( DIV (", "write a DIV b"},
		{"FLATTEN|EXPLODE|ARRAY (", rows},
		{"LATERAL VIEW", rows},
		{"NUMBERS (", series},
		{"WITH FILL", "join a series of all values: " + series},
		{"WITH TOTALS", "write GROUP BY GROUPING SETS ((a, b), ())"},
		{"WITH CUBE", "write GROUP BY CUBE (a, b)"},
		{"WITH TIES", "write QUALIFY RANK() OVER (ORDER BY ...) <= n"},
		{"UNION|ALL BY NAME", "list the columns in the same order in both queries"},
		{"ORDER BY ALL", "list the columns: ORDER BY 1 DESC, 2 DESC"},
		{"SELECT TOP", "write TOP with a whole number, or LIMIT n at the end"},
		{"LIMIT _ %|PERCENT", "write LIMIT n, or t TABLESAMPLE BERNOULLI (10)"},
		{"LIMIT|OFFSET (", "LIMIT and OFFSET take a whole number or a parameter"},
		{"LIMIT|OFFSET _ +|-|*|/", "LIMIT and OFFSET take a whole number or a parameter"},
		{"FROM _ SAMPLE", "write t TABLESAMPLE BERNOULLI (10) for ten percent of the rows"},
		{"LIKE|ILIKE ANY|ALL", "write x LIKE 'a%' OR x LIKE 'b%'"},
		{"= ANY (", "write x IN (a, b), or = ANY (SELECT ...)"},
		{"GLOB", "write x LIKE 'a%'"},
		{"SIMILAR TO", "write x REGEXP 'pattern'"},
		{"ISNULL|NOTNULL $|)|AND|OR|ORDER|GROUP", "write x IS NULL or x IS NOT NULL"},
		{"IS|NOT UNKNOWN", "write x IS NULL or x IS NOT NULL"},
		{"BETWEEN SYMMETRIC", "write x BETWEEN LEAST(a, b) AND GREATEST(a, b)"},
		{") OVERLAPS", "write start1 < end2 AND start2 < end1"},
		{") KEEP (", "write ARG_MIN(x, key) or ARG_MAX(x, key)"},
		{"CONNECT BY", "write WITH RECURSIVE"},
		{"START WITH", "write WITH RECURSIVE"},
		{"MATCH_RECOGNIZE", "compare neighbouring rows with LAG and LEAD"},
		{"( + )", "write LEFT JOIN ... ON ..."},
		{"* *", "write POWER(a, b)"},
		{"= >", "write arguments in their order without names, and >= to compare"},
		{"_ ->", "there are no lambdas; for JSON write JSON_EXTRACT(x, '$.key')"},
		{"GLOBAL IN|NOT|JOIN|LEFT|INNER", "leave out GLOBAL"},
		{"HASH|MERGE|LOOP|ALL JOIN", "leave out the word before JOIN: the planner chooses how to join"},
		{"OPTION|WITH (", "leave out the hint"},
		{"FOR XML|JSON", "write GROUP_CONCAT(x) or JSON_ARRAYAGG(x), or ask for format=json"},
		{"DISTRIBUTE|CLUSTER|SORT BY", "write ORDER BY"},
		{"INTO _ FROM", "write CREATE TABLE name AS SELECT ..."},
		{"CAST ( _ ,", "write CAST(x AS type)"},
		{", R _ )|,", "there are no raw strings; leave out the r and double each backslash"},
		{"LAG|LEAD ( _ , _ +|-|*", "the offset is a whole number or a parameter"},
		{"CONVERT|TRY_CONVERT ( _ ,|(", "write CAST(x AS type) or TRY_CAST(x AS type)"},
		{", )|$|WHERE|GROUP|HAVING|ORDER|LIMIT|SELECT", "remove the comma at the end of the list"},
		{"IN ( )", "write FALSE for an empty list"},
		{"COUNT ( _ . *", "write COUNT(*), or COUNT(t.key) for the rows that have a match"},
		{"ROW_NUMBER|RANK|DENSE_RANK ( ) FROM|AS|,", "write OVER (ORDER BY ...) after it"},
		{"FIRST_VALUE|LAST_VALUE|LAG|LEAD ( _ ORDER", "write ORDER BY within OVER (...)"},
		{") FILTER (", "write FILTER (WHERE condition)"},
		{"GROUP BY ( )", "leave out GROUP BY, or write GROUP BY GROUPING SETS (())"},
		{"GROUP BY _ ASC|DESC", "write the direction in ORDER BY"},
		{"NATURAL INNER", "write NATURAL JOIN"},
		{"OUTER JOIN", "write LEFT, RIGHT or FULL JOIN table ON condition"},
		{"USING", "write USING (a, b), with parentheses"},
		{"NOT NULL $|)|AND|OR", "write x IS NOT NULL"},
		{"STRUCT (", "write JSON_OBJECT('a', 1)"},
		{"AS 0|1", "write a name or a label in quotes after AS"},
		{"^ WITH _", "write WITH name AS (SELECT ...)"},
	}
}

// dialectHint returns the hint of the first pattern that covers token at or ends up to two tokens before it. The
// grammar often mistakes a foreign keyword for an alias and fails just after it.
func (s *Source) dialectHint(at int) string {
	for _, h := range dialectHints() {
		parts := strings.Fields(h.pattern)
		for from := max(-1, at-len(parts)-1); from <= at; from++ {
			if s.matches(from, parts) {
				return h.hint
			}
		}
	}
	return ""
}

func (s *Source) matches(from int, parts []string) bool {
	for k, part := range parts {
		word := "^"
		if i := from + k; i >= len(s.Tokens) {
			word = "$"
		} else if i >= 0 {
			word = strings.ToUpper(s.RawAt(i))
		}
		if part != "_" && !slices.Contains(strings.Split(part, "|"), word) {
			return false
		}
	}
	return true
}

// checkTableProperties refuses Athena's CREATE TABLE t WITH (format = ...).
func (s *Source) checkTableProperties() error {
	for i, t := range s.Tokens {
		if t.Type == vt.AS || t.Type == vt.SELECT {
			break
		}
		if s.matches(i, []string{"WITH", "(", "_", "="}) {
			return s.unsupported(t, "CREATE TABLE with properties", "write CREATE TABLE u AS SELECT * FROM t: "+
				"every table is Parquet, in Assay's own place; for partitions, declare its columns with PARTITION BY, "+
				"and then INSERT")
		}
	}
	return nil
}

// Hints for a malformed PIVOT or UNPIVOT.
const (
	PivotHint   = "write SELECT * FROM t PIVOT (AVG(value) FOR code IN ('GLU', 'K')), with the values listed"
	UnpivotHint = "write SELECT * FROM t UNPIVOT (value FOR name IN (a, b))"
)

// hintFor returns a hint for common syntax from other dialects, or "".
func hintFor(s *Source, at int) string {
	word := strings.ToUpper(s.Raw(s.Tokens[at]))
	if hint := s.dialectHint(at); hint != "" {
		return hint
	}
	if at > 1 && s.TypeAt(at) == '(' && s.TypeAt(at-1) == vt.ID &&
		(s.TypeAt(at-2) == vt.FROM || s.TypeAt(at-2) == vt.JOIN) {
		return "the table functions are GENERATE_SERIES(1, n), UNNEST(SPLIT(x, ';')), STRING_SPLIT, STRING_TO_TABLE " +
			"and JSON_TABLE"
	}

	switch word {
	case "VARCHAR", "TEXT", "STRING", "INT", "INTEGER", "BIGINT", "TIMESTAMP", "BOOLEAN":
		return "write CAST(x AS " + word + ")"
	case "SIMILAR", "~", "!":
		return "write x REGEXP 'pattern'"
	}

	switch t := s.Tokens[at]; t.Type {
	case vt.FROM:
		if at > 0 && s.Tokens[at-1].Type == ',' {
			return "remove the comma before FROM"
		}
		return ""
	case vt.SELECT, vt.WHERE, vt.AND, vt.OR, vt.AS, vt.ON, vt.BY:
		return ""
	}

	if t := s.Tokens[at]; t.Type != vt.ID && t.Value != "" && IsWord(word) {
		return "if " + s.Raw(t) + " is a name, quote it with backticks"
	}
	return ""
}
