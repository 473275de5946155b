package sqlparse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/schema"
	vt "vitess.io/vitess/go/vt/sqlparser"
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
	case "YEAR_MONTH", "DAY_HOUR", "DAY_MINUTE", "DAY_SECOND", "DAY_MICROSECOND", "HOUR_MINUTE", "HOUR_SECOND", "HOUR_MICROSECOND",
		"MINUTE_SECOND", "MINUTE_MICROSECOND", "SECOND_MICROSECOND":
		return true
	}
	return false
}

// visitInterval handles INTERVAL. Where MySQL accepts an interval, it is only normalized: INTERVAL '1 month' becomes INTERVAL 1 MONTH. Elsewhere it becomes a call to TO_INTERVAL.
func (b *bridge) visitInterval(i int) error {
	l := b.top()
	if l.afterOperand || !b.startsOperand(i+1) {
		return b.visitName(i)
	}
	if l.term < 0 {
		l.term = i
	}
	if b.typeAt(i+1) == vt.STRING && intervalUnit(b.wordAt(i+2)) == "" {
		b.beginOperand(i)
		b.next = i + 2
		b.drop(i, i)
		return b.intervalText(i+1, i, i+1)
	}
	l.needsUnit, l.intervalAt = true, i
	return nil
}

// intervalUnit returns the singular of a unit, "" for other words.
func intervalUnit(w string) string {
	if one := strings.TrimSuffix(w, "S"); isUnit(one) || one == "MILLISECOND" {
		return one
	}
	return ""
}

// visitUnit handles the unit after INTERVAL x: DAYS becomes DAY, and DAY TO SECOND becomes DAY_SECOND.
func (b *bridge) visitUnit(i int, w string) bool {
	name, last := intervalUnit(w), i
	if name == "" {
		return false
	}
	l := b.top()
	l.needsUnit, l.nameEnd, l.operand = false, -1, l.intervalAt
	if both := name + "_" + b.wordAt(i+2); b.wordAt(i+1) == "TO" && isCompound(both) {
		name, last = both, i+2
		b.drop(i+1, last)
		b.next = last + 1
	}
	switch {
	case !isUnit(name) || !b.grammarAcceptsInterval(l.intervalAt, last):
		b.intervalValue(l.intervalAt, "")
		b.replace(i, ", '"+name+"')")
	case name != w:
		b.replace(i, name)
	}
	return true
}

// intervalValue opens the call of TO_INTERVAL at a token.
func (b *bridge) intervalValue(at int, rest string) {
	b.replace(at, "to_interval("+rest)
	if fn := b.top().function; b.wordAt(fn) == "DATE_ADD" || b.wordAt(fn) == "DATE_SUB" {
		if b.edits[fn] == nil {
			b.replace(fn, backticks(b.words[fn])) // an ordinary call accepts any expressions
		}
	}
}

// grammarAcceptsInterval reports whether MySQL allows an interval at tokens [first, last].
func (b *bridge) grammarAcceptsInterval(first, last int) bool {
	before, after := b.typeAt(first-1), b.typeAt(last+1)
	switch {
	case after == '*' || after == '/' || after == doubleColon || before == '*' || before == '/':
		return false
	case before == '+' || before == '-':
		return b.top().term < first-1 && !slices.Contains([]int{'+', '-', '*', '/'}, b.typeAt(first-2)) // not a sign
	case after == '+':
		return b.wordAt(last+2) != "INTERVAL"
	case before == ',' && after == ')':
		fn := b.top().function
		return b.edits[fn] == nil && slices.Contains([]string{"DATE_ADD", "DATE_SUB", "ADDDATE", "SUBDATE"}, b.wordAt(fn))
	}
	return after == vt.PRECEDING || after == vt.FOLLOWING
}

// intervalText rewrites the string literal of the interval in tokens [first, last]. A preceding + or - is repeated for each unit.
func (b *bridge) intervalText(at, first, last int) error {
	t := b.tokens[at]
	span, ok := schema.ParseSpan(t.Value)
	if !ok {
		return b.invalidf(t.pos(), "bad-interval", 1064, "%q is not an interval", truncate(t.Value)).
			WithHint("write INTERVAL '3' MONTH, or INTERVAL '1 day 12 hours'")
	}
	parts, op := intervalParts(t.Value, span), b.typeAt(first-1)
	if !b.grammarAcceptsInterval(first, last) || len(parts) > 1 && op != '+' && op != '-' {
		b.intervalValue(at, "'"+t.Value+"')")
		return nil
	}
	b.replace(at, "INTERVAL "+strings.Join(parts, " "+string(rune(op))+" INTERVAL "))
	return nil
}

// intervalParts splits a span into up to three MySQL intervals: months, days and time. A single number with a unit keeps its unit.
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
func (b *bridge) rewriteExtract(fn int) error {
	field, from := fn+2, fn+3
	w := b.wordAt(field)
	if b.typeAt(field) == vt.STRING {
		w = strings.ToUpper(b.tokens[field].Value)
	}
	if w == "" || b.wordAt(from) != "FROM" {
		return nil
	}
	b.next = from + 1
	if isUnit(w) && b.typeAt(field) != vt.STRING {
		return nil
	}
	if strings.ContainsFunc(w, func(r rune) bool { return (r < 'A' || r > 'Z') && r != '_' }) {
		return b.syntaxError(b.tokens[field])
	}
	b.replace(fn, "`sql:extract`")
	b.replace(field, "'"+strings.ToLower(w)+"'")
	b.replace(from, ",")
	return nil
}
