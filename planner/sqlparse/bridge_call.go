package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// call looks at the function whose parenthesis opens at token i.
func (b *bridge) call(i int) error {
	fn := i - 1
	b.dialectCall(i)
	switch b.wordAt(fn) {
	case "EXTRACT":
		return b.extract(fn)
	case "DATE_ADD":
		if unit := strings.ToUpper(strings.TrimSuffix(b.tokens[min(i+1, len(b.tokens)-1)].val, "s")); b.typeAt(i+1) == vt.STRING && b.typeAt(i+2) == ',' && isUnit(unit) {
			b.instead(fn, "TIMESTAMPADD") // date_add('day', 1, x) of Trino
			b.instead(i+1, unit)
			b.next = i + 2
		}
	}
	return nil
}

// distinct passes DISTINCT and ALL, which the grammar takes in a few aggregates only.
func (b *bridge) distinct(i int) error {
	l := b.top()
	b.endTerm(i)
	if l.function < 0 || b.typeAt(i-1) != '(' || l.clause != "" {
		return nil
	}
	if b.words[i] == "ALL" {
		b.drop(i, i)
		return nil
	}
	switch b.typeAt(l.function) {
	case vt.COUNT, vt.SUM, vt.AVG, vt.MIN, vt.MAX, vt.GROUP_CONCAT:
		return nil
	}
	b.instead(l.function, "`"+strings.ToLower(b.words[l.function])+"`")
	b.instead(i, "`sql:distinct`,")
	l.clauses = true
	return nil
}

// order passes ORDER: of a query, of a window, or among the arguments of an aggregate, where f(x ORDER BY y) becomes
// `sql:order`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (b *bridge) order(i int) {
	l := b.top()
	b.endTerm(i)
	if l.function < 0 || l.clause != "" {
		b.endClause(i)
		b.endSets(i, 0)
	} else if b.typeAt(l.function) != vt.GROUP_CONCAT {
		b.before(l.head, "`sql:order`(")
		b.before(i, "), GROUP_CONCAT(0")
		l.tail, l.clauses = ")"+l.tail, true
	}
	l.clause = "ORDER"
}

// nulls turns x DESC NULLS LAST into `sql:nulls last`(x) DESC.
func (b *bridge) nulls(i int) {
	l := b.top()
	if l.done {
		b.endTerm(i)
	}
	last := i - 1
	if w := b.wordAt(last); w == "ASC" || w == "DESC" {
		last--
	}
	b.before(l.item, "`sql:nulls "+strings.ToLower(b.words[i+1])+"`(")
	b.after(last, ")")
	b.drop(i, i+1)
	b.next = i + 2
	l.done = true
}

func isCast(word string) bool { return word == "CAST" || word == "TRY_CAST" || word == "SAFE_CAST" }

// endCast turns CAST(x AS t) into `sql:cast`(x, 't') when the grammar does not know the type.
func (b *bridge) endCast(l *frame, i int) {
	name := "`sql:try_cast`"
	if b.words[l.function] == "CAST" {
		if b.isCastType(l.typeFrom, i) {
			return
		}
		name = "`sql:cast`"
	}
	if l.typeFrom >= i {
		return // the parser says that the type is missing
	}
	b.instead(l.function, name)
	b.instead(l.typeFrom-1, ",")
	b.typeName(l.typeFrom, i-1)
}

// isCastType reports whether MySQL's CAST takes the type of the tokens up to another.
func (b *bridge) isCastType(from, to int) bool {
	switch b.typeAt(from) {
	case vt.BINARY, vt.CHAR, vt.DATE, vt.DATETIME, vt.DECIMAL_TYPE, vt.JSON, vt.NCHAR, vt.SIGNED, vt.TIME, vt.UNSIGNED, vt.FLOAT_TYPE, vt.DOUBLE, vt.REAL:
	default:
		return false
	}
	w := b.wordAt(from + 1)
	return from+1 == to || w != "PRECISION" && w != "VARYING" && w != "WITH" && w != "WITHOUT"
}

// typeName puts a type into a string.
func (b *bridge) typeName(from, to int) {
	var out strings.Builder
	for k := from; k <= to; k++ {
		if k > from && b.words[k] != "" {
			out.WriteByte(' ')
		}
		out.WriteString(b.raw(b.tokens[k]))
	}
	b.drop(from, to)
	b.instead(from, "'"+strings.NewReplacer("'", "''", `\`, `\\`).Replace(out.String())+"'")
}

// castOperator turns x::t into `sql:cast`(x, 't').
func (b *bridge) castOperator(i int) error {
	l := b.top()
	if !l.done || l.operand < 0 {
		return b.errorf(b.tokens[i].pos(), "list-parameter", 1235, "not supported yet: list parameters ::NAME").WithHint("write IN (:a, :b), or x::type to convert")
	}
	if b.wordAt(i+1) == "" {
		return b.syntaxError(b.tokens[i])
	}
	if b.words[i+1] == "INTERVAL" && l.operand == i-1 && b.typeAt(i-1) == vt.STRING {
		b.drop(i, i+1)
		b.next = i + 2
		return b.intervalText(i-1, i-1, i+1)
	}
	last := b.typeEnd(i + 1)
	b.wrapped("sql:cast")
	b.instead(i, ",")
	b.typeName(i+1, last)
	b.after(last, ")")
	b.next = last + 1
	l.named, l.call = -1, -1
	return nil
}

// typeEnd finds the last token of a type.
func (b *bridge) typeEnd(i int) int {
	last := i
	if w := b.wordAt(i + 1); w == "PRECISION" || w == "VARYING" {
		last++
	}
	if b.typeAt(last+1) == '(' {
		for k := last + 2; k < len(b.tokens) && (b.typeAt(k) == vt.INTEGRAL || b.typeAt(k) == ','); k++ {
			if b.typeAt(k+1) == ')' {
				last = k + 1
				break
			}
		}
	}
	switch w := b.wordAt(last + 1); {
	case w == "UNSIGNED":
		last++
	case (w == "WITH" || w == "WITHOUT") && b.are(last+2, "TIME", "ZONE"):
		last += 3
	}
	return last
}
