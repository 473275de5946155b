package growth_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// In a pattern, $ is what the construct applies to, # the number of the repetition from 1, and ^ the number before it.

// wrappers make a number of a number.
var wrappers = []pattern{
	{"nullif", "COALESCE(NULLIF($, #), 2)"},
	{"coalesce", "COALESCE($, ref_low)"},
	{"coalesce last", "COALESCE(ref_low, ABS($), 0)"},
	{"ifnull", "IFNULL($ + 1, 0)"},
	{"simple case", "CASE $ WHEN # THEN 1 WHEN 0 THEN 2 ELSE value END"},
	{"else", "CASE WHEN test = 'T#' THEN value * # ELSE $ END"},
	{"if", "IF($ > #, value, 1)"},
	{"between", "IF($ BETWEEN 1 AND #, value, 0)"},
	{"in", "IF($ IN (ref_low, ref_high, #), 1, value)"},
	{"decode", "DECODE($, 1, 2, 3, 4, value)"},
	{"sum", "($ + value)"},
	{"greatest", "GREATEST($, ref_low)"},
	{"round", "ROUND($, 1)"},
	{"cast", "CAST($ AS DECIMAL(12,1))"},
	{"quotient", "ROUND(NULLIF($ / 3, 1), 2)"},
	{"compared quotient", "IF($ / 2 > 1, value, 2)"},
	{"text", "LENGTH(NULLIF(CONCAT($, unit), '#'))"},
	{"try", "TRY(NULLIF($, #))"},
	{"function", "clip($)"},
	{"macro", "toInt64OrZero($)"},
	{"format", "LENGTH(FORMAT($ / 3, 1))"},
	{"distinct from", "IF($ IS DISTINCT FROM #, value, 0)"},
	{"postgres cast", "($)::DECIMAL(12,1)"},
	{"ilike", "IF(CONCAT($, unit) ILIKE '1%', value, 0)"},
	{"date", "DAY(DATE '2025-01-01' + INTERVAL $ DAY)"},
	{"bucket", "WIDTH_BUCKET($, 0, 10, 5)"},
}

// infallibleWrappers share only an operand that cannot fail, since a NULL beside it may excuse its error. So they may
// be refused in a mixture, but not alone.
var infallibleWrappers = []pattern{
	{"row", "IF(($, test) < (#, 'T5'), value, 0)"},
}

// doublingWrappers repeat their operand where it cannot be shared, so that a deep nest of them may be refused.
var doublingWrappers = []pattern{
	{"certainly", "IF(CERTAINLY_ABOVE($, #), value, 0)"},
}

// stages make rows with the columns of stageColumns from such rows.
var stages = []pattern{
	{"case", "SELECT patient, test, unit, CASE WHEN value > # THEN value - 1 ELSE value END AS value FROM $"},
	{"text", "SELECT patient, CASE test WHEN 'X#' THEN 'Y' WHEN 'Z' THEN 'T' ELSE test END test, unit, value FROM $"},
	{"twice", "SELECT patient, test, unit, value + value - value AS value FROM $"},
	{"quotient", "SELECT patient, test, unit, IF(value > #, value / 2, value) AS value FROM $"},
	{"filter", "SELECT * FROM $ WHERE value > -# AND test <> 'X#'"},
	{"group", "SELECT patient, test, unit, MAX(value) AS value FROM $ GROUP BY patient, test, unit"},
	{"pick", "SELECT patient, test, unit, ARG_MAX(value, test) AS value FROM $ GROUP BY patient, test, unit"},
	{"distinct", "SELECT DISTINCT * FROM $"},
	{"window", "SELECT patient, test, unit, MAX(value) OVER (PARTITION BY patient, test, unit) AS value FROM $"},
	{"lag", "SELECT patient, test, unit, LAG(value, 1, value) OVER (PARTITION BY test ORDER BY value) AS value FROM $"},
	{"top", "SELECT * FROM $ ORDER BY value DESC LIMIT 500"},
	{"limit", "SELECT * FROM $ LIMIT 500"},
	{"join", "SELECT patient, test, unit, IF(v > #, value, value + 1) AS value FROM $ JOIN t ON k = LENGTH(test)"},
	{"union", "SELECT * FROM $ UNION ALL SELECT patient, test, unit, value FROM labs WHERE test = 'T#'"},
	{"exists", "SELECT * FROM $ x WHERE EXISTS (SELECT 1 FROM t WHERE k = LENGTH(x.test))"},
	{"mean", "SELECT patient, test, unit, AVG(value) + AVG(value) - MAX(value) AS value FROM $ GROUP BY 1, 2, 3"},
	{"rollup", "SELECT patient, test, unit, MAX(value) AS value FROM $ GROUP BY patient, test, ROLLUP (unit)"},
	{"totals", "SELECT patient, test, unit, value - AVG(value) OVER () AS value FROM $"},
	{"qualify", "SELECT * FROM $ QUALIFY ROW_NUMBER() OVER (PARTITION BY patient, test ORDER BY value) = 1"},
	{"except", "SELECT * FROM $ EXCEPT SELECT patient, test, unit, value FROM labs WHERE test = 'T#'"},
	{"series", "SELECT patient, test, unit, value + n AS value FROM $, generate_series(1, 1) g (n)"},
	{"asof", "SELECT patient, test, unit, value FROM $ ASOF LEFT JOIN t ON value >= k"},
	{"or join", "SELECT patient, test, unit, value FROM $ LEFT JOIN t ON k = LENGTH(test) OR v = LENGTH(unit)"},
	{"difference", "SELECT patient, test, unit, value - LAG(value) OVER (PARTITION BY test ORDER BY unit) value FROM $"},
}

// doublingStages read their input twice, so that a long chain of them may be refused.
var doublingStages = []pattern{
	{"scalar", "SELECT patient, test, unit, value + (SELECT MIN(k) FROM t WHERE v > x.value) AS value FROM $ x"},
	{"self join", "SELECT a.* FROM $ a JOIN $ b USING (patient, test)"},
}

const stageColumns = "patient, test, unit, value"

// list is a statement in which @ stands for many items.
type list struct {
	name, statement, item, separator string
	size                             int // that is ordinary
}

var lists = []list{
	{"case", "SELECT AVG(CASE @ END) FROM labs", "WHEN test = 'T#' THEN value * #", " ", 3000},
	{"simple case", "SELECT test, CASE UPPER(test) @ END FROM labs", "WHEN 'T#' THEN value + #", " ", 3000},
	{"case of limits", "SELECT SUM(CASE @ END) FROM labs", "WHEN test = 'T#' AND value > # THEN 1", " ", 3000},
	{"case of names", "SELECT CASE @ END AS x, COUNT(*) FROM labs GROUP BY x", "WHEN test = 'T#' THEN 'N#'", " ", 3000},
	{"standard", "SELECT AVG(CASE @ END) FROM labs_standard", "WHEN code_std = 'T#' THEN value_std * #", " ", 3000},
	{"or", "SELECT AVG(value) FROM labs WHERE @", "(test = 'T#' AND value > 1)", " OR ", 4500},
	{"and", "SELECT AVG(value) FROM labs WHERE @", "(test <> 'T#' OR value > 1)", " AND ", 3000},
	{"in", "SELECT AVG(value) FROM labs WHERE test IN (@)", "'T#'", ", ", 3000},
	{"rows in", "SELECT AVG(value) FROM labs WHERE (test, value) IN (@)", "('T#', 1.1)", ", ", 3000},
	{"coalesce", "SELECT MAX(COALESCE(@)) FROM labs", "NULLIF(value, #)", ", ", 1000},
	{
		"pivot", "SELECT patient, @ FROM labs GROUP BY patient", "MAX(CASE WHEN test = 'T#' THEN value END) AS t#",
		", ", 3000,
	},
	{"filter", "SELECT @ FROM labs", "AVG(value) FILTER (WHERE test = 'T#')", ", ", 3000},
	{"picks", "SELECT patient, @ FROM labs GROUP BY 1", "ARG_MAX(IF(test = 'T#', value, NULL), id)", ", ", 3000},
	{
		"pivot clause", "SELECT * FROM (SELECT patient, test, value FROM labs) x PIVOT (MAX(value) FOR test IN (@))",
		"'T#'", ", ", 1000,
	},
	{"columns", "SELECT @ FROM labs WHERE id = 1", "value + # AS c#", ", ", 3000},
	{"reported", "SELECT @ FROM labs WHERE id = 1", "AS_REPORTED(value + #)", ", ", 1000},
	{
		"derived columns", "SELECT DISTINCT * FROM (SELECT @ FROM labs WHERE id < 9) x LIMIT 1", "value + # AS c#",
		", ", 3000,
	},
	{"aliases", "SELECT value AS c0, @ FROM labs WHERE id = 1", "c^ + 1 AS c#", ", ", 100},
	{"group keys", "SELECT COUNT(*) FROM labs WHERE id < 9 GROUP BY @", "id + #", ", ", 1000},
	{"order keys", "SELECT id FROM labs WHERE id < 9 ORDER BY @", "id + #", ", ", 1000},
	{"windows", "SELECT @ FROM labs WHERE id < 9", "SUM(value + #) OVER (PARTITION BY test)", ", ", 1000},
	{
		"values", "SELECT COUNT(*) FROM labs JOIN (VALUES @) x (code, most) ON test = code AND value < most",
		"ROW('T#', #)", ", ", 3000,
	},
	{"union", "SELECT MAX(value) FROM (@) x", "SELECT value FROM labs WHERE test = 'T#'", " UNION ALL ", 400},
	{"subqueries", "SELECT @", "(SELECT MAX(value) FROM labs WHERE test = 'T#')", ", ", 100},
	{
		"correlated", "SELECT @ FROM labs x WHERE test = 'T1'",
		"(SELECT MAX(value) FROM labs WHERE test = 'T#' AND patient = x.patient)", ", ", 100,
	},
	{
		"exists", "SELECT COUNT(*) FROM labs x WHERE @",
		"EXISTS (SELECT 1 FROM labs WHERE test = 'T#' AND patient = x.patient)", " AND ", 100,
	},
	{"ctes", "WITH @ SELECT * FROM c1", "c# AS (SELECT # AS x)", ", ", 3000},
	{"warnings", "SELECT @ FROM labs WHERE id = 1", "CONCAT(patient, 'x#' + 1, \"unit\")", ", ", 3000},
	{"grouping sets", "SELECT COUNT(*) FROM t GROUP BY GROUPING SETS (@)", "(k + #)", ", ", 300},
	{"distinct counts", "SELECT @ FROM labs", "COUNT(DISTINCT IF(test = 'T#', patient, NULL))", ", ", 300},
	{"medians", "SELECT @ FROM labs", "MEDIAN(IF(test = 'T#', value, NULL))", ", ", 300},
	{"ratios", "SELECT @ FROM labs", "SUM(value > #) / COUNT(*)", ", ", 1000},
}

// stackedLists put a node on the plan for each item, which has the columns of all items before it.
var stackedLists = []list{
	{
		"inner joins", "SELECT l0.value FROM labs l0 @ WHERE l0.test = 'T1'",
		"JOIN labs l# ON l#.patient = l^.patient AND l#.test = 'T#'", " ", 100,
	},
	{
		"left joins", "SELECT * FROM (SELECT DISTINCT patient FROM labs) p @",
		"LEFT JOIN labs l# ON l#.patient = p.patient AND l#.test = 'T#'", " ", 100,
	},
	{
		"using", "SELECT * FROM (SELECT DISTINCT patient FROM labs) p @",
		"LEFT JOIN (SELECT patient, value AS v# FROM labs WHERE test = 'T#') l# USING (patient)", " ", 100,
	},
	{
		"using the test", "SELECT * FROM (SELECT DISTINCT patient, test FROM labs) p @",
		"LEFT JOIN (SELECT patient, test, value AS v# FROM labs WHERE id = #) l# USING (patient, test)", " ", 100,
	},
	{
		"full joins", "SELECT * FROM (SELECT DISTINCT patient FROM labs) p @",
		"FULL JOIN (SELECT patient, value AS v# FROM labs WHERE test = 'T#') l# USING (patient)", " ", 30,
	},
	{"right joins", "SELECT SUM(t0.v) FROM t t0 @", "RIGHT JOIN t t# ON t#.k = t^.k", " ", 100},
	{"plain full joins", "SELECT k, COUNT(*) FROM t t0 @ GROUP BY k", "FULL JOIN t t# USING (k)", " ", 100},
	{"commas", "SELECT COUNT(*) FROM @", "(SELECT MAX(k) FROM t) t#", ", ", 300},
	{"plain joins", "SELECT SUM(t0.v) FROM t t0 @", "JOIN t t# ON t#.k = t^.k", " ", 100},
	{"window orders", "SELECT @ FROM labs WHERE id < 9", "RANK() OVER (ORDER BY id % #)", ", ", 100},
}

// doublingLists repeat all earlier items in each, so that a long one may be refused.
var doublingLists = []list{
	{"doubled aliases", "SELECT id = 1 AS c0, @ FROM labs WHERE id = 1", "NOT (c^ AND c^) AS c#", ", ", 100},
	{"long aliases", "SELECT SPACE(60000) = s AS c0, @ FROM t", "IF(c^, c^, c^) AS c#", ", ", 20},
	{"unequal full joins", "SELECT COUNT(*) FROM t t0 @", "FULL JOIN t t# ON t#.k > t^.v", " ", 40},
	{"lateral", "SELECT COUNT(*) FROM t t0, @", "LATERAL (SELECT MIN(k) AS k FROM t WHERE v > t^.k) t#", ", ", 40},
	{"aliased subqueries", "SELECT k AS c0, @ FROM t x", "(SELECT MIN(k) FROM t WHERE v > c^) AS c#", ", ", 40},
}

type pattern struct{ name, text string }

func fill(text, operand string, i int) string {
	return strings.NewReplacer("$", operand, "#", strconv.Itoa(i), "^", strconv.Itoa(i-1)).Replace(text)
}

func repeat(item, separator string, n int) string {
	items := make([]string, n)
	for i := range items {
		items[i] = fill(item, "", i+1)
	}
	return strings.Join(items, separator)
}

func (l list) sql(n int) string {
	return strings.Replace(l.statement, "@", repeat(l.item, l.separator, n), 1)
}

// nest applies some wrappers in turn, n times in all.
func nest(operand string, n int, wrappers ...pattern) string {
	for i := range n {
		operand = fill(wrappers[i%len(wrappers)].text, operand, i+1)
	}
	return operand
}

// chain applies some stages in turn, as the CTEs c1 to cn over the rows c0.
func chain(first string, n int, stages ...pattern) string {
	sql := "WITH c0 AS (" + first + ")"
	for i := 1; i < n; i++ {
		sql += fmt.Sprintf(", c%d AS (%s)", i, fill(stages[i%len(stages)].text, fmt.Sprint("c", i-1), i))
	}
	return sql + fmt.Sprintf(" SELECT test, SUM(value) FROM c%d GROUP BY test", n-1)
}

// interactions are mixtures whose parts are each linear, but multiply each other's work unless the planner prevents it.
var interactions = []struct {
	wrapper string
	stages  []string
}{
	{"sum", []string{"totals", "top"}},    // subsets of the rows, for each branch of the CASE
	{"sum", []string{"totals", "union"}},  // pairs of values
	{"text", []string{"pick", "exists"}},  // subsets of the units
	{"if", []string{"text", "exists"}},    // keys of an eager aggregation
	{"if", []string{"text", "filter"}},    // predicates that are pushed down
	{"decode", []string{"except", "top"}}, // comparisons whose unit is still open
}

func named(from []pattern, names ...string) (out []pattern) {
	for _, name := range names {
		out = append(out, from[slices.IndexFunc(from, func(p pattern) bool { return p.name == name })])
	}
	return out
}

// choice returns a query whose value is a CASE of n branches, and otherwise a nest of depth n.
func choice(n int, wide, nested []pattern) string {
	branches := repeat("WHEN test = 'T#' THEN "+nest("value", 2, wide...), " ", n)
	return fmt.Sprintf("SELECT patient, test, unit, CASE %s ELSE %s END AS value FROM labs",
		branches, nest("value", n, nested...))
}

// function stores an expression of x, and returns a wrapper that calls it.
func (db database) function(body string) pattern {
	*db.names++
	name := fmt.Sprint("f", *db.names)
	db.define("CREATE FUNCTION " + name + "(x, test, unit, value, ref_low, ref_high) RETURN " + body)
	return pattern{name, name + "($, test, unit, value, ref_low, ref_high)"}
}

// view stores a query, and returns its name.
func (db database) view(query string) string {
	*db.names++
	name := fmt.Sprint("v", *db.names)
	db.define("CREATE VIEW " + name + " AS " + query)
	return name
}

// mixture draws a family of statements that nest, widen and chain a few constructs. Each of the three parts of
// statement n has size n, and some of it comes from a stored function and a view.
func (db database) mixture(r *rand.Rand) func(n int) string {
	draw := func(from []pattern) []pattern { return []pattern{from[r.IntN(len(from))], from[r.IntN(len(from))]} }
	nested := append(draw(wrappers), db.function(nest("x", 2, draw(wrappers)...)))
	wide, chained, stored := draw(wrappers), draw(stages), r.IntN(2) == 0

	return func(n int) string {
		first := choice(n, wide, nested)
		if stored {
			first = "SELECT * FROM " + db.view(first)
		}
		return chain(first, n, chained...)
	}
}
