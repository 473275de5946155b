package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// rewriteAsOf turns t FOR VERSION AS OF v into (SELECT * FROM t WHERE `sql:version`(v)) AS t. It reports whether this is such a clause.
func (b *bridge) rewriteAsOf(i int) bool {
	l, word := b.top(), i
	if b.words[i] == "FOR" {
		word++
	}
	form := ""
	switch b.wordAt(word) {
	case "VERSION", "SYSTEM_VERSION":
		form = "sql:version"
	case "TIMESTAMP", "SYSTEM_TIME":
		form = "sql:timestamp"
	}
	if form == "" || !b.hasWords(word+1, "AS", "OF") || l.table < 0 {
		return false
	}
	b.endTerm(i)
	b.insertBefore(l.table, "(SELECT * FROM")
	b.replace(i, "WHERE `"+form+"`(")
	b.drop(i+1, word+2)
	b.next = word + 3
	l.inAsOf = true
	return true
}

// endAsOf closes an AS OF clause before token i.
func (b *bridge) endAsOf(i int) {
	l := b.top()
	l.inAsOf = false
	b.insertAfter(i-1, "))")
	b.restoreTableName(i-1, i)
}

// restoreTableName appends a table's name, after token at, as the alias of the subquery that replaced it. It does nothing if an alias starts at token i.
func (b *bridge) restoreTableName(at, i int) {
	l := b.top()
	if b.typeAt(i) != vt.AS && (!b.isName(i) || b.startsClause(i)) {
		b.insertAfter(at, "AS "+backticks(b.tokens[l.tableEnd].Value))
	}
}

// startsClause reports whether the word at token i, after a table, starts a clause rather than an alias.
func (b *bridge) startsClause(i int) bool {
	switch b.wordAt(i) {
	case "WHERE", "GROUP", "HAVING", "WINDOW", "LIMIT", "JOIN", "ON", "USING", "ORDER", "INNER", "CROSS", "LEFT", "RIGHT", "FULL", "NATURAL", "STRAIGHT_JOIN",
		"QUALIFY", "UNION", "INTERSECT", "EXCEPT", "MINUS", "OFFSET", "FETCH", "FOR", "TABLESAMPLE":
		return true
	}
	return b.startsVendorClause(i)
}

// rewriteSample turns t TABLESAMPLE BERNOULLI (10) REPEATABLE (3) into (SELECT * FROM t WHERE `sql:sample`(10, 3)) AS t.
func (b *bridge) rewriteSample(i int) error {
	l, at := b.top(), i+1
	if l.table < 0 {
		return b.unsupportedSyntax(i, i, "TABLESAMPLE of a query", "write it after a table name")
	}
	if w := b.wordAt(at); w == "BERNOULLI" || w == "SYSTEM" {
		at++
	}
	open := b.typeAt(at) == '('
	if open {
		at++
	}
	percent := at
	if t := b.typeAt(at); t != vt.INTEGRAL && t != vt.DECIMAL && t != vt.VALUE_ARG {
		return b.badSample(i, at)
	}
	if at++; b.wordAt(at) == "PERCENT" || b.typeAt(at) == '%' {
		at++
	} else if !open {
		return b.badSample(i, at)
	}
	if open {
		if b.typeAt(at) != ')' {
			return b.badSample(i, at)
		}
		at++
	}
	seed := "0"
	if b.wordAt(at) == "REPEATABLE" {
		if b.typeAt(at+1) != '(' || b.typeAt(at+2) != vt.INTEGRAL || b.typeAt(at+3) != ')' {
			return b.badSample(i, at)
		}
		seed = b.raw(b.tokens[at+2])
		at += 4
	}
	b.endTerm(i)
	b.drop(i, at-1)
	b.insertBefore(l.table, "(SELECT * FROM")
	b.replace(i, "WHERE `sql:sample`("+b.raw(b.tokens[percent])+", "+seed+"))")
	b.restoreTableName(at-1, at)
	l.afterOperand, b.next = true, at
	return nil
}

func (b *bridge) badSample(from, to int) error {
	return b.unsupportedSyntax(from, min(to, len(b.tokens)-1), "this form of TABLESAMPLE", "write TABLESAMPLE BERNOULLI (10) for ten percent of the rows, or LIMIT n")
}
