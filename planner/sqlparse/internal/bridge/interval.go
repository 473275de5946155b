package bridge

import (
	"slices"
	"strconv"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
	"github.com/assaydb/assay/storage/schema"
)

// isUnit reports whether w is a MySQL interval unit.
func isUnit(w string) bool {
	switch w {
	case "YEAR", "QUARTER", "MONTH", "WEEK", "DAY", "HOUR", "MINUTE", "SECOND", "MICROSECOND":
		return true
	}
	return isCompound(w)
}

func isCompound(w string) bool {
	switch w {
	case "YEAR_MONTH", "DAY_HOUR", "DAY_MINUTE", "DAY_SECOND", "DAY_MICROSECOND", "HOUR_MINUTE", "HOUR_SECOND",
		"HOUR_MICROSECOND",
		"MINUTE_SECOND", "MINUTE_MICROSECOND", "SECOND_MICROSECOND":
		return true
	}
	return false
}

// intervalUnit returns the singular of a unit, "" for other words.
func intervalUnit(w string) string {
	if one := strings.TrimSuffix(w, "S"); isUnit(one) || one == "MILLISECOND" {
		return one
	}
	return ""
}

// visitUnit handles the unit after INTERVAL x: DAYS becomes DAY, and DAY TO SECOND becomes DAY_SECOND.
func (r *exprRewriter) visitUnit(i int, w string) bool {
	name, last := intervalUnit(w), i
	if name == "" {
		return false
	}

	sc := r.cur.top()
	sc.needsUnit = false
	sc.nameEnd = -1
	sc.operand = sc.intervalAt
	if both := name + "_" + r.in.wordAt(i+2); r.in.wordAt(i+1) == "TO" && isCompound(both) {
		name, last = both, i+2
		r.out.drop(i+1, last)
		r.cur.next = last + 1
	}

	switch {
	case !isUnit(name) || !r.grammarAcceptsInterval(sc.intervalAt, last):
		r.intervalValue(sc.intervalAt, "")
		r.out.replace(i, ", '"+name+"')")
	case name != w:
		r.out.replace(i, name)
	}
	return true
}

// intervalValue opens the call of TO_INTERVAL at a token.
func (r *exprRewriter) intervalValue(at int, rest string) {
	r.out.replace(at, "to_interval("+rest)
	if fn := r.cur.top().function; r.in.wordAt(fn) == "DATE_ADD" || r.in.wordAt(fn) == "DATE_SUB" {
		if !r.out.isEdited(fn) {
			r.out.replace(fn, lex.Backticks(r.in.words[fn])) // an ordinary call accepts any expressions
		}
	}
}

// grammarAcceptsInterval reports whether MySQL allows an interval at tokens [first, last].
func (r *exprRewriter) grammarAcceptsInterval(first, last int) bool {
	before, after := r.in.typeAt(first-1), r.in.typeAt(last+1)
	switch {
	case after == '*' || after == '/' || after == lex.DoubleColon || before == '*' || before == '/':
		return false
	case before == '+' || before == '-':
		// not a sign
		return r.cur.top().term < first-1 && !slices.Contains([]int{'+', '-', '*', '/'}, r.in.typeAt(first-2))
	case after == '+':
		return r.in.wordAt(last+2) != "INTERVAL"
	case before == ',' && after == ')':
		fn := r.cur.top().function
		return !r.out.isEdited(fn) && slices.Contains([]string{"DATE_ADD", "DATE_SUB", "ADDDATE", "SUBDATE"},
			r.in.wordAt(fn))
	}
	return after == vt.PRECEDING || after == vt.FOLLOWING
}

// intervalText rewrites the string literal of the interval in tokens [first, last]. A preceding + or - is repeated for
// each unit.
func (r *exprRewriter) intervalText(at, first, last int) error {
	t := r.src.Tokens[at]
	span, ok := schema.ParseSpan(t.Value)
	if !ok {
		return r.src.Invalidf(t.Pos(), "bad-interval", 1064, "%q is not an interval", lex.Truncate(t.Value)).
			WithHint("write INTERVAL '3' MONTH, or INTERVAL '1 day 12 hours'")
	}

	parts, op := intervalParts(t.Value, span), r.in.typeAt(first-1)
	if !r.grammarAcceptsInterval(first, last) || len(parts) > 1 && op != '+' && op != '-' {
		r.intervalValue(at, "'"+t.Value+"')")
		return nil
	}
	r.out.replace(at, "INTERVAL "+strings.Join(parts, " "+string(rune(op))+" INTERVAL "))
	return nil
}

// intervalParts splits a span into up to three MySQL intervals: months, days and time. A single number with a unit
// keeps its unit.
func intervalParts(text string, s schema.Span) []string {
	if fields := strings.Fields(strings.ToUpper(text)); len(fields) == 2 && isUnit(intervalUnit(fields[1])) {
		if n, err := strconv.Atoi(fields[0]); err == nil {
			return []string{strconv.Itoa(n) + " " + intervalUnit(fields[1])}
		}
	}

	var out []string
	add := func(n int64, unit string) {
		if n != 0 {
			out = append(out, strconv.FormatInt(n, 10)+" "+unit)
		}
	}
	add(s.Months, "MONTH")
	add(s.Days, "DAY")
	if s.Micros%1_000_000 == 0 {
		add(s.Micros/1_000_000, "SECOND")
	} else {
		add(s.Micros, "MICROSECOND")
	}
	if len(out) == 0 {
		return []string{"0 DAY"}
	}
	return out
}

// rewriteExtract turns EXTRACT(f FROM x) into `sql:extract`('f', x) for the fields that MySQL does not have.
func (r *exprRewriter) rewriteExtract(fn int) error {
	field, from := fn+2, fn+3
	w := r.in.wordAt(field)
	if r.in.typeAt(field) == vt.STRING {
		w = strings.ToUpper(r.src.Tokens[field].Value)
	}
	if w == "" || r.in.wordAt(from) != "FROM" {
		return nil
	}

	r.cur.next = from + 1
	if isUnit(w) && r.in.typeAt(field) != vt.STRING {
		return nil
	}
	if strings.ContainsFunc(w, func(r rune) bool { return (r < 'A' || r > 'Z') && r != '_' }) {
		return r.src.SyntaxError(r.src.Tokens[field])
	}

	r.out.replace(fn, "`sql:extract`")
	r.out.replace(field, "'"+strings.ToLower(w)+"'")
	r.out.replace(from, ",")
	return nil
}
