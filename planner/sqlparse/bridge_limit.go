package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// visitLimit handles LIMIT. If OFFSET came first and was turned into LIMIT, this one supplies the second number.
func (b *bridge) visitLimit(i int) {
	l := b.top()
	b.endSets(i, 0)
	if l.pendingOffset {
		b.replace(i, ",")
		l.pendingOffset = false
	}
	if w := b.wordAt(i + 1); w == "ALL" || w == "NULL" {
		b.replace(i+1, limitAll)
		b.next = i + 2
		l.afterOperand = true
	}
}

// visitOffset turns an OFFSET n with no LIMIT before it into LIMIT n. The row count follows later, after a comma.
func (b *bridge) visitOffset(i int) {
	l := b.top()
	b.endTerm(i)
	if l.clause == "LIMIT" {
		return
	}
	b.endClause(i)
	b.endSets(i, 0)
	b.replace(i, "LIMIT")
	l.clause, l.pendingOffset = "LIMIT", true
}

// rewriteFetch turns FETCH FIRST n ROWS ONLY into LIMIT n.
func (b *bridge) rewriteFetch(i int) error {
	l := b.top()
	b.endTerm(i)
	b.endClause(i)
	b.endSets(i, 0)
	word := "LIMIT"
	if l.pendingOffset {
		word = ","
	}
	b.replace(i, word)
	b.drop(i+1, i+1)
	l.clause, l.pendingOffset = "LIMIT", false
	at := i + 2
	if t := b.typeAt(at); t == vt.INTEGRAL || t == vt.VALUE_ARG {
		at++
	} else {
		b.insertAfter(i, "1")
	}
	switch {
	case b.wordAt(at) == "PERCENT":
		return b.unsupportedSyntax(i, at, "FETCH ... PERCENT", "write FETCH FIRST n ROWS ONLY")
	case b.hasWords(at+1, "WITH", "TIES"):
		return b.unsupportedSyntax(i, at+2, "FETCH ... WITH TIES", "write QUALIFY RANK() OVER (ORDER BY ...) <= n")
	case (b.wordAt(at) == "ROW" || b.wordAt(at) == "ROWS") && b.wordAt(at+1) == "ONLY":
		b.drop(at, at+1)
		l.afterOperand = true
		b.next = at + 2
		return nil
	}
	return b.unsupportedSyntax(i, min(at, len(b.tokens)-1), "this form of FETCH", "write FETCH FIRST n ROWS ONLY")
}

// rewriteQualify turns QUALIFY c into a window that is ordered by c: WINDOW `sql:qualify` AS (ORDER BY c).
func (b *bridge) rewriteQualify(i int) bool {
	l := b.top()
	if !b.startsOperand(i + 1) {
		return false // a table alias
	}
	b.endTerm(i)
	b.endClause(i)
	text := "WINDOW `sql:qualify` AS (ORDER BY"
	if l.hasWindow {
		text = ", " + text
	}
	b.replace(i, text)
	l.clause, l.hasWindow, l.compared, l.pipe = "QUALIFY", true, false, -1
	return true
}

// startsOperand reports whether an expression can begin at token i.
func (b *bridge) startsOperand(i int) bool {
	switch b.typeAt(i) {
	case 0, ',', ')', '.', '=', ';', vt.JOIN, vt.ON, vt.USING, vt.WHERE, vt.GROUP, vt.HAVING, vt.ORDER, vt.LIMIT, vt.UNION, vt.WINDOW, vt.INNER, vt.CROSS, vt.NATURAL, vt.FOR, vt.AS:
		return false
	case vt.LEFT, vt.RIGHT:
		return b.typeAt(i+1) == '('
	}
	return true
}
