package hunt

import (
	"fmt"
	"regexp"
	"strings"
)

// clickHouseSetup gives ClickHouse standard NULLs, and the functions that clickHouseSQL calls. Its own MEDIAN samples.
const clickHouseSetup = `
SET join_use_nulls = 1, group_by_use_nulls = 1, cast_keep_nullable = 1, least_greatest_legacy_null_behavior = 1;
CREATE OR REPLACE FUNCTION days_between AS (a, b) -> dateDiff('day', b, a);
CREATE OR REPLACE FUNCTION exact_median AS (x) -> quantileExactInclusive(0.5)(toFloat64(x));
CREATE OR REPLACE FUNCTION exact_p90 AS (x, fraction) -> quantileExactInclusive(0.9)(toFloat64(x));
CREATE OR REPLACE FUNCTION float_corr AS (x, y) -> corr(toFloat64(x), toFloat64(y));
CREATE OR REPLACE FUNCTION float_stddev AS (x) -> stddevSamp(toFloat64(x));
CREATE OR REPLACE FUNCTION hour_of AS (x) -> toHour(toDateTime(x, 'UTC'))`

// constantPattern matches strings and numbers with a point.
var constantPattern = regexp.MustCompile(`'[^']*'|\b\d+\.\d+e?`)

// clickHouseSQL translates an analyst's query.
func clickHouseSQL(sql string) string {
	sql = strings.NewReplacer("DATEDIFF(", "days_between(", "MEDIAN(", "exact_median(", "QUANTILE_CONT(", "exact_p90(",
		"CORR(", "float_corr(", "STDDEV_SAMP(", "float_stddev(", "HOUR(", "hour_of(").Replace(sql)
	return constantPattern.ReplaceAllStringFunc(sql, func(s string) string {
		if s[0] == '\'' || strings.HasSuffix(s, "e") {
			return s
		}
		_, fraction, _ := strings.Cut(s, ".") // ClickHouse would read a double
		return fmt.Sprintf("toDecimal64('%s', %d)", s, len(fraction))
	})
}
