package function

// UnsupportedReason explains why a MySQL function is deliberately unsupported. It returns "" for all other names.
func UnsupportedReason(name string) string {
	switch name {
	case "uuid", "uuid_short", "random_bytes":
		return "only RAND is random; write MD5(RAND()) for a random text"
	case "sleep", "benchmark":
		return "it would only delay queries waiting in the admission queue"
	case "last_insert_id", "row_count", "found_rows", "get_lock", "release_lock", "is_free_lock", "is_used_lock",
		"release_all_locks":
		return "a session stores only the effects of SET and PREPARE"
	case "load_file":
		return "queries read tables only"
	}
	return ""
}

// argumentsHint suggests a replacement for an aggregate that takes more arguments in other engines, or returns "".
func argumentsHint(name string, args int) string {
	if args != 3 {
		return ""
	}
	switch name {
	case "max_by", "arg_max":
		return "write ARRAY_AGG(x ORDER BY y DESC LIMIT 3) FILTER (WHERE y IS NOT NULL)"
	case "min_by", "arg_min":
		return "write ARRAY_AGG(x ORDER BY y LIMIT 3) FILTER (WHERE y IS NOT NULL)"
	case "percentile_cont", "percentile", "quantile_cont", "quantile", "approx_quantile":
		return "write PERCENTILE_DISC(x, y, 0.5) for the weights y; a percentile is exact, and takes no accuracy"
	}
	return ""
}

// replacementHints suggests replacements for unsupported functions of other engines.
var replacementHints = map[string]string{
	"first":           "write ARG_MIN(x, time), or ANY_VALUE(x)",
	"last":            "write ARG_MAX(x, time), or ANY_VALUE(x)",
	"sequence":        "there are no arrays; UNNEST(SEQUENCE(1, 10)) returns rows",
	"split":           "write SPLIT_PART(x, ',', 1), or UNNEST(SPLIT(x, ',')) for a row per part",
	"string_split":    "write SPLIT_PART(x, ',', 1), or UNNEST(STRING_SPLIT(x, ',')) for a row per part",
	"string_to_array": "write SPLIT_PART(x, ',', 1), or UNNEST(STRING_TO_ARRAY(x, ',')) for a row per part",
	"cardinality":     "there are no arrays; write COUNT(*) or COUNT(DISTINCT x)",
	"xxhash64":        "write MD5(x) or SHA2(x, 256)",
	"to_iso8601":      "write DATE_FORMAT(x, '%Y-%m-%dT%H:%i:%sZ')",
	"array_join":      "write LISTAGG(x, ',') WITHIN GROUP (ORDER BY x) for rows, or CONCAT_WS(',', x, y) for columns",
	"map_agg":         "write JSON_OBJECTAGG(x, y), which gives a JSON object",
	"element_at":      "write JSON_VALUE(doc, '$[0]') for the first element, or JSON_VALUE(doc, '$.key') for a key",

	"tostartofinterval":       "write DATE_BIN('15 minutes', x)",
	"totimezone":              "write x AT TIME ZONE 'Europe/Vienna'",
	"todatetime64":            "write CAST(x AS DATETIME(3))",
	"todecimal32":             "write CAST(TRUNCATE(x, 2) AS DECIMAL(9,2))",
	"todecimal64":             "write CAST(TRUNCATE(x, 2) AS DECIMAL(18,2))",
	"parsedatetimebesteffort": "write CAST(x AS TIMESTAMP), or STRPTIME(x, '%d.%m.%Y')",
	"topk()":                  "write GROUP BY x ORDER BY COUNT(*) DESC LIMIT k",
	"grouparray":              "write JSON_ARRAYAGG(x) or GROUP_CONCAT(x)",
	"groupuniqarray":          "write GROUP_CONCAT(DISTINCT x)",
	"anylast":                 "write ARG_MAX(x, time)",
	"splitbychar":             "write SPLIT_PART(x, ',', 1)",
	"replaceregexpall":        "write REGEXP_REPLACE(x, pattern, '$1')",
	"assumenotnull":           "write IFNULL(x, value)",
	"isnumeric":               "write TRY_CAST(x AS DOUBLE) IS NOT NULL",
	"isdate":                  "write TRY_CAST(x AS DATE) IS NOT NULL",
	"patindex":                "write REGEXP_INSTR(text, pattern)",
	"datalength":              "write LENGTH(text)",
	"choose":                  "write CASE n WHEN 1 THEN a WHEN 2 THEN b END",
	"str":                     "write CAST(ROUND(x, digits) AS CHAR)",
	"months_between":          "write TIMESTAMPDIFF(MONTH, a, b)",
	"julianday":               "write DATEDIFF(b, a), or EXTRACT(EPOCH FROM b - a) / 86400",
	"make_interval":           "write n * INTERVAL '1' DAY",
	"generate_array":          "write WITH RECURSIVE n (x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM n WHERE x < 9)",
	"generate_date_array":     "write WITH RECURSIVE n (d) AS (SELECT a UNION ALL SELECT d + 1 FROM n WHERE d < b)",
	"at_timezone":             "write x AT TIME ZONE 'Europe/Vienna'",
	"with_timezone":           "write CONVERT_TZ(x, 'Europe/Vienna', @@time_zone)",
	"ieee_divide":             "write CAST(x AS DOUBLE) / y, which is NULL where y is 0",
	"time_add":                "write x + INTERVAL n MINUTE, which does not wrap at midnight",
	"time_sub":                "write x - INTERVAL n MINUTE, which does not wrap at midnight",
	"time_diff":               "write TIME_TO_SEC(TIMEDIFF(b, a)) for seconds",
	"to_milliseconds":         "write EXTRACT(EPOCH FROM x) * 1000",
	"millisecond":             "write MICROSECOND(x) DIV 1000",
	"year_of_week":            "write EXTRACT(isoyear FROM x)",
	"approx_quantiles":        "write PERCENTILE_CONT(x, fraction)",
}
