package hunt

import (
	"fmt"
	"slices"
	"strings"
)

// term is an expression whose value is exactly the same in both engines.
type term struct {
	sql           string
	kind          kind
	digits, scale int
	unsigned      bool
	shortened     bool          // its type may have fewer decimals than scale
	few           bool          // at most a few hundred distinct values
	literal       func() string // a constant that is likely among its values
}

func (t term) exact() bool { return t.kind == integer || t.kind == fixed }

// summable terms can be added up over millions of rows without overflow.
func (t term) summable() bool { return t.kind <= double && t.digits+t.scale <= 29 }

// small terms can be multiplied with each other within 18 digits.
func (t term) small() bool { return t.kind <= double && t.digits <= 8 && t.digits+t.scale <= 9 }

// signed prepares the term for arithmetic: in MySQL, a negative result of unsigned operands is an error.
func (t term) signed() string {
	if t.unsigned {
		return "CAST(" + t.sql + " AS BIGINT)"
	}
	return t.sql
}

// wrap substitutes the term for %s in a format, keeping its type and literals.
func (t term) wrap(format string, more ...any) term {
	t.sql = fmt.Sprintf(format, append([]any{t.sql}, more...)...)
	return t
}

// rounded is wrap for a function that drops digits. Its literals lose them too: in a CASE beside a sum of such values,
// DuckDB would drop them silently.
func (t term) rounded(format string) term {
	literal := t.literal
	t.shortened = true
	t.digits, t.literal = t.digits+1, func() string { return fmt.Sprintf(format, literal()) }
	return t.wrap(format)
}

// scope lists the columns that an expression may read.
type scope []term

// generator writes random queries over a dataset.
type generator struct {
	random
	data  *dataset
	names int
	// nullsLast spells out where NULLs sort, because ClickHouse has no setting for it.
	nullsLast bool
	// hasAnyValue is set once the current query calls ANY_VALUE.
	hasAnyValue bool
}

func (g *generator) scopeOf(t *relation, alias string) (s scope) {
	for _, c := range t.columns {
		x := term{
			sql: alias + "." + c.name, kind: c.kind, digits: c.digits, scale: c.scale, few: c.distinct <= 400,
			unsigned: strings.HasSuffix(c.sql, "UNSIGNED"), literal: func() string { return g.sample(c, t.rows) },
		}
		if c.sql == "JSON" {
			x = x.wrap("JSON_EXTRACT_STRING(%s, '$.v')")
			x.literal = func() string { return fmt.Sprintf("'r%x'", g.IntN(20)) }
		}
		s = append(s, x)
	}
	return s
}

// sample writes a cell of the column as a literal.
func (g *generator) sample(c *column, rows int) string {
	value, valid := c.cell(g.IntN(rows))
	if !valid {
		value = c.domain(g.random)(g.Uint64N(100))
	}

	switch c.kind {
	case text:
		return quote(value)
	case date:
		return "DATE " + quote(value)
	case timestamp:
		return "TIMESTAMP " + quote(value)
	}
	return value
}

func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", "''") + "'" }

// whole is an integer expression with values around [lo, hi].
func (g *generator) whole(sql string, lo, hi int) term {
	return term{sql: sql, kind: integer, digits: 8, literal: func() string { return fmt.Sprint(g.between(lo, hi)) }}
}

// find picks a matching column, or returns the fallback.
func (g *generator) find(s scope, fits func(term) bool, fallback term) term {
	found := slices.DeleteFunc(slices.Clone(s), func(t term) bool { return !fits(t) })
	if len(found) == 0 {
		return fallback
	}
	return oneOf(g.random, found...)
}

// counterpart picks a column that t can be compared with. Exact numbers compare across their types.
func (g *generator) counterpart(s scope, t term) term {
	return g.find(s, func(o term) bool {
		if o.exact() && t.exact() {
			return max(o.digits, t.digits)+max(o.scale, t.scale) <= 38
		}
		return o.kind == t.kind || min(o.kind, t.kind) == date && max(o.kind, t.kind) == timestamp
	}, t)
}

// like picks a column that is compatible with t as a CASE branch.
func (g *generator) like(s scope, t term) term {
	return g.find(s, func(o term) bool {
		if o.scale != t.scale && o.digits >= sumDigits {
			return false // DuckDB's sums have 38 digits, and it rounds t to their scale
		}
		if t.digits >= sumDigits && (t.shortened || o.shortened) {
			return false // the same, since their scales may differ after all
		}
		return o.kind == t.kind && o.digits <= t.digits && o.scale <= t.scale && o.unsigned == t.unsigned
	}, t)
}

// number returns a matching numeric expression, or a constant if the scope has none.
func (g *generator) number(s scope, fits func(term) bool) term {
	t := g.find(s, fits, g.whole("CAST(3 AS BIGINT)", 0, 5))
	if derived := g.derive(s, t); g.percent(25) && fits(derived) {
		return derived
	}
	return t
}

// value is a column or an expression of any type.
func (g *generator) value(s scope) term { return g.maybeDerive(s, oneOf(g.random, s...)) }

func (g *generator) maybeDerive(s scope, t term) term {
	for depth := 0; depth < 2 && g.percent(22); depth++ {
		t = g.derive(s, t)
	}
	return t
}

// derive applies one operator or function.
func (g *generator) derive(s scope, t term) term {
	switch {
	case g.percent(30):
	case t.kind <= double && t.digits+t.scale <= 18 && t.digits < 17:
		return g.arithmetic(s, t)
	case t.kind == fixed && t.digits > 20 && t.digits+t.scale < 35: // beyond 64 bits
		t.digits++
		return t.wrap(oneOf(g.random, "(%s * 3)", "(7 - %s)", "(%[1]s + %[1]s)"))
	case t.kind == text:
		return g.textFunction(s, t)
	case t.kind == date || t.kind == timestamp:
		return g.dateFunction(s, t)
	}

	other := g.like(s, t)
	t.few = t.few && other.few
	switch g.IntN(6) {
	case 0:
		return t.wrap("COALESCE(%s, %s)", oneOf(g.random, other.sql, t.literal()))
	case 1:
		return t.wrap("NULLIF(%s, %s)", t.literal())
	case 2:
		return t.wrap(oneOf(g.random, "LEAST", "GREATEST")+"(%s, %s)", other.sql)
	case 3:
		return term{
			sql:     "(" + g.comparison(s, t) + ")",
			kind:    boolean,
			few:     true,
			literal: func() string { return "TRUE" },
		}
	}
	if g.percent(15) {
		cases := ""
		for _, when := range g.byCode(s) {
			cases += " WHEN " + when + " THEN " + oneOf(g.random, t.sql, other.sql, t.literal())
		}
		t.sql = "CASE" + cases + " ELSE " + t.sql + " END"
		return t
	}
	when := g.comparison(s, oneOf(g.random, s...))
	return t.wrap("CASE WHEN %[2]s THEN %[1]s ELSE %[3]s END", when, oneOf(g.random, other.sql, t.literal(), "NULL"))
}

func (g *generator) arithmetic(s scope, t term) term {
	t.sql, t.unsigned = t.signed(), false
	other := g.find(s, func(o term) bool { return o.small() && o.exact() == t.exact() }, t)
	t.shortened = t.shortened || other.shortened
	switch n := g.IntN(8); {
	case n == 0 && t.small() && other.small():
		t.kind, t.digits, t.scale, t.few = max(t.kind, other.kind), t.digits+other.digits, t.scale+other.scale, false
		return t.wrap("(%s * %s)", other.signed())
	case n <= 2 && t.digits+t.scale < 13:
		t.kind, t.digits, t.scale = max(t.kind, other.kind), max(t.digits, other.digits)+1, max(t.scale, other.scale)
		t.few = false
		return t.wrap("(%s %s %s)", oneOf(g.random, "+", "-"), other.signed())
	case n == 3 && t.kind == integer: // a quotient that floating point holds exactly, so it may be a key, too
		quarter := g.whole(fmt.Sprintf("(%s %% 100000 / 4)", t.sql), 0, 3000)
		quarter.kind, quarter.digits, quarter.few = double, 5, t.few
		return quarter
	case n <= 5 && t.kind == integer:
		m := g.magnitude(2, 100_000)
		rest := g.whole(fmt.Sprintf("(%s %% %d)", t.sql, m), 0, m)
		rest.few = m < 200
		return rest
	case n <= 4 && t.kind == fixed:
		return t.rounded(fmt.Sprintf("ROUND(%%s, %d)", g.IntN(2)))
	case n == 6 && t.kind != integer:
		return t.rounded(oneOf(g.random, "FLOOR(%s)", "CEIL(%s)"))
	case n == 6:
		return term{
			sql:     "CAST(" + t.sql + " AS CHAR)",
			kind:    text,
			literal: func() string { return quote(t.literal()) },
		}
	}
	return t.wrap(oneOf(g.random, "ABS(%s)", "(- %s)"))
}

func (g *generator) textFunction(s scope, t term) term {
	switch g.IntN(6) {
	case 0:
		return g.whole("CHAR_LENGTH("+t.sql+")", 0, 20)
	case 1:
		t.few = false
		return t.wrap("CONCAT(%s, %s)", g.like(s, t).sql)
	}
	n := g.between(1, 9)
	return applied(t, oneOf(g.random, "UPPER(%s)", "LOWER(%s)", "TRIM(%s)", "REPLACE(%s, '0', '')",
		fmt.Sprintf("LEFT(%%s, %d)", n), fmt.Sprintf("RIGHT(%%s, %d)", n), fmt.Sprintf("SUBSTRING(%%s, 2, %d)", n)),
		text)
}

func (g *generator) dateFunction(s scope, t term) term {
	switch g.IntN(7) {
	case 0:
		return g.whole(fmt.Sprintf("DATEDIFF(%s, %s)", t.sql, oneOf(g.random, t.literal(), g.like(s, t).sql)), -30, 30)
	case 1:
		return applied(t, oneOf(g.random, "DATE_FORMAT(%s, '%%Y-%%m')", "DATE_FORMAT(%s, '%%d.%%m.%%Y')"), text)
	case 2:
		unit := oneOf(g.random, "day", "week", "month", "quarter", "year")
		return applied(t, "CAST(DATE_TRUNC('"+unit+"', %s) AS DATE)", date)
	case 3:
		return applied(t, oneOf(g.random, "CAST(%s AS DATE)", "LAST_DAY(%s)"), date)
	case 4:
		return t.wrap("(%s %s INTERVAL %d %s)",
			oneOf(g.random, "+", "-"), g.between(1, 40), oneOf(g.random, "DAY", "MONTH"))
	}
	return applied(t, oneOf(g.random, "YEAR", "YEAR", "MONTH", "QUARTER", "DAY", "DAYOFYEAR", "HOUR")+"(%s)", integer)
}

// applied returns a unary function of t. It applies the function to t's literals too, so comparisons match rows.
func applied(t term, format string, result kind) term {
	return term{
		sql: fmt.Sprintf(format, t.sql), kind: result, digits: 4, few: t.few,
		literal: func() string { return fmt.Sprintf(format, t.literal()) },
	}
}

// quotient is an expression that DuckDB computes in floating point, and that Assay must round only once.
func (g *generator) quotient(a, b string) string {
	return fmt.Sprintf("%s / NULLIF(%s, 0)%s", a, b, oneOf(g.random, "", " * 100", " * 100000", " / 7 * 1000"))
}

func (g *generator) predicate(s scope) string {
	p := g.comparison(s, g.value(s))
	switch g.IntN(20) {
	case 7, 8:
		return "(" + g.unparenthesized(s) + ")"
	case 6:
		list := oneOf(g.random, g.byCode, g.byCode, g.cohort)
		return oneOf(g.random, "", "", "NOT ") + "(" + strings.Join(list(s), " OR ") + ")"
	case 0, 1, 2, 3:
		return "(" + p + optional(" OR "+g.predicate(s)) + ")"
	case 4, 5:
		return "NOT (" + p + optional(" AND "+g.predicate(s)) + ")"
	}
	return p
}

// cohort returns a list of conditions that each name a pair of values, as the patients of a few hospitals do.
func (g *generator) cohort(s scope) (conditions []string) {
	hospital, patient := g.find(s, func(t term) bool { return t.few }, s[0]), oneOf(g.random, s...)
	for range g.between(1, 7) {
		first := hospital.sql + " = " + hospital.literal()
		for range g.between(1, 20) {
			conditions = append(conditions, first+" AND "+patient.sql+" = "+patient.literal())
		}
	}
	return conditions
}

// byCode returns a list of conditions that each hold for one value of a column, as reference ranges do.
func (g *generator) byCode(s scope) (conditions []string) {
	code := g.find(s, func(t term) bool { return t.few }, s[0])
	code, x, plain := oneOf(g.random, code, code, oneOf(g.random, s...)), oneOf(g.random, s...), g.percent(40)
	for range g.between(4, 14) {
		test := code.sql + " = " + code.literal()
		if !plain {
			test += " AND " + x.sql + oneOf(g.random, " = ", " < ", " >= ") + x.literal()
		}
		conditions = append(conditions, test)
	}
	return conditions
}

func (g *generator) comparison(s scope, t term) string {
	not, other := oneOf(g.random, "", "", "NOT "), g.counterpart(s, t)
	switch n := g.IntN(12); {
	case n == 0:
		return t.sql + oneOf(g.random, " IS NULL", " IS NOT NULL", " IS NOT NULL")
	case n == 1:
		a, b := t.literal(), t.literal()
		return fmt.Sprintf("%s %sBETWEEN %s AND %s", t.sql, not, min(a, b), max(a, b)) // usually in ascending order
	case n <= 3:
		list := t.literal()
		for range g.magnitude(1, 12) {
			list += optional(", " + t.literal())
		}
		return fmt.Sprintf("%s %sIN (%s%s)", t.sql, not, list, oneOf(g.random, "", "", "", "", "", ", NULL"))
	case n == 4 && other.sql != t.sql:
		return t.sql + oneOf(g.random, " = ", " < ", " >= ", " <> ", " IS DISTINCT FROM ") + other.sql
	case n <= 6 && t.kind == text:
		pattern := oneOf(g.random, "'%1%'", "'%0'", "'%a%1%'", "'_0%'", "'%ü%'",
			"CONCAT(LEFT("+t.literal()+", 5), '%')")
		return t.sql + " " + not + "LIKE " + pattern
	case n == 5 && t.exact() && t.digits+t.scale <= 12: // between two values of the type
		return fmt.Sprintf("%s %s %s + 0.0005", t.sql, oneOf(g.random, "<", ">=", "<>"), t.literal())
	}
	return t.sql + oneOf(g.random, " = ", " <> ", " < ", " <= ", " <= ", " > ", " >= ", " >= ") + t.literal()
}
