package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// visitCall handles the call whose parenthesis opens at token i.
func (b *bridge) visitCall(i int) error {
	fn := i - 1
	b.rewriteVendorCall(i)
	switch b.wordAt(fn) {
	case "EXTRACT":
		return b.rewriteExtract(fn)
	case "DATE_ADD":
		if unit := strings.ToUpper(strings.TrimSuffix(b.tokens[min(i+1, len(b.tokens)-1)].Value, "s")); b.typeAt(i+1) == vt.STRING && b.typeAt(i+2) == ',' && isUnit(unit) {
			b.replace(fn, "TIMESTAMPADD") // Trino's date_add('day', 1, x)
			b.replace(i+1, unit)
			b.next = i + 2
		}
	}
	return nil
}

// visitDistinct handles DISTINCT and ALL, which the grammar accepts in only a few aggregates.
func (b *bridge) visitDistinct(i int) error {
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
	b.replace(l.function, "`"+strings.ToLower(b.words[l.function])+"`")
	b.replace(i, "`sql:distinct`,")
	l.hasMarker = true
	return nil
}

// visitOrder handles ORDER BY in a query, a window or an aggregate. In an aggregate, f(x ORDER BY y) becomes `sql:order`(f(x), GROUP_CONCAT(0 ORDER BY y)).
func (b *bridge) visitOrder(i int) {
	l := b.top()
	b.endTerm(i)
	if l.function < 0 || l.clause != "" {
		b.endClause(i)
		b.endSets(i, 0)
	} else if b.typeAt(l.function) != vt.GROUP_CONCAT {
		b.insertBefore(l.head, "`sql:order`(")
		b.insertBefore(i, "), GROUP_CONCAT(0")
		l.tail, l.hasMarker = ")"+l.tail, true
	}
	l.clause = "ORDER"
}

// rewriteNullOrder turns x DESC NULLS LAST into `sql:nulls last`(x) DESC.
func (b *bridge) rewriteNullOrder(i int) {
	l := b.top()
	if l.afterOperand {
		b.endTerm(i)
	}
	last := i - 1
	if w := b.wordAt(last); w == "ASC" || w == "DESC" {
		last--
	}
	b.insertBefore(l.item, "`sql:nulls "+strings.ToLower(b.words[i+1])+"`(")
	b.insertAfter(last, ")")
	b.drop(i, i+1)
	b.next = i + 2
	l.afterOperand = true
}

func isCast(word string) bool { return word == "CAST" || word == "TRY_CAST" || word == "SAFE_CAST" }

// endCast turns CAST(x AS t) into `sql:cast`(x, 't') when the grammar does not know the type.
func (b *bridge) endCast(l *scope, i int) {
	name := "`sql:try_cast`"
	if b.words[l.function] == "CAST" {
		if b.isCastType(l.typeFrom, i) {
			return
		}
		name = "`sql:cast`"
	}
	if l.typeFrom >= i {
		return // the parser reports the missing type
	}
	b.replace(l.function, name)
	b.replace(l.typeFrom-1, ",")
	b.quoteType(l.typeFrom, i-1)
}

// isCastType reports whether tokens [from, to) name a type that MySQL's CAST accepts.
func (b *bridge) isCastType(from, to int) bool {
	switch b.typeAt(from) {
	case vt.BINARY, vt.CHAR, vt.DATE, vt.DATETIME, vt.DECIMAL_TYPE, vt.JSON, vt.NCHAR, vt.SIGNED, vt.TIME, vt.UNSIGNED, vt.FLOAT_TYPE, vt.DOUBLE, vt.REAL:
	default:
		return false
	}
	w := b.wordAt(from + 1)
	return from+1 == to || w != "PRECISION" && w != "VARYING" && w != "WITH" && w != "WITHOUT"
}

// quoteType replaces the type in tokens [from, to] with a string literal.
func (b *bridge) quoteType(from, to int) {
	var out strings.Builder
	for k := from; k <= to; k++ {
		if k > from && b.words[k] != "" {
			out.WriteByte(' ')
		}
		out.WriteString(b.raw(b.tokens[k]))
	}
	b.drop(from, to)
	b.replace(from, "'"+strings.NewReplacer("'", "''", `\`, `\\`).Replace(out.String())+"'")
}

// rewriteCastOperator turns x::t into `sql:cast`(x, 't').
func (b *bridge) rewriteCastOperator(i int) error {
	l := b.top()
	if !l.afterOperand || l.operand < 0 {
		return b.invalidf(b.tokens[i].pos(), "list-parameter", 1235, "not supported yet: list parameters ::NAME").WithHint("write IN (:a, :b), or x::type to convert")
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
	b.wrapOperand("sql:cast")
	b.replace(i, ",")
	b.quoteType(i+1, last)
	b.insertAfter(last, ")")
	b.next = last + 1
	l.nameEnd, l.call = -1, -1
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
	case (w == "WITH" || w == "WITHOUT") && b.hasWords(last+2, "TIME", "ZONE"):
		last += 3
	}
	return last
}
