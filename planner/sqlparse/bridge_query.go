package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// queryState is the part of a scope that tracks the clauses of a query.
type queryState struct {
	clause       string // SELECT, FROM, ON, WHERE, GROUP, HAVING, QUALIFY, WINDOW, ORDER, LIMIT, VALUES; "" before the first
	expectsTable bool   // in FROM, the name of a table comes next
	inAsOf       bool   // an AS OF clause is open

	table, tableEnd int    // token range of the last table name; -1 if the last table was a query
	factor          int    // first token of the last table or query in FROM
	outerApply      bool   // the query that comes next needs ON TRUE
	joins           []bool // joins that still need ON or USING; true for FULL JOIN
	item            int    // first token of the current ORDER BY item

	hasWindow     bool // there was a WINDOW clause
	pendingOffset bool // OFFSET came without LIMIT
	limited       bool // the query has TOP, DISTINCT ON or LIMIT BY
	afterCTE      int  // the token after the last common table expression

	body       int      // first token of the current set operand; -1 if none
	operations int      // UNION and EXCEPT so far
	closers    []string // text that closes each wrapped set operand
	group      int      // number of closers up to and including the open INTERSECT group; 0 if none
}

// limitAll is MySQL's idiom for LIMIT ALL.
const limitAll = "18446744073709551615"

// visitWord handles an unquoted word, which may be a keyword or a name.
func (b *bridge) visitWord(i int) error {
	l, w := b.top(), b.words[i]
	if l.window {
		if ok, err := b.visitFrameWord(i, w); ok || err != nil {
			return err
		}
	}
	if l.afterOperand {
		if ok, err := b.visitSuffix(i, w); ok || err != nil {
			return err
		}
	}
	switch w {
	case "SELECT", "VALUES":
		return b.beginQuery(i, w)
	case "CASE":
		inner := newScope(i, -1)
		inner.isCase = true
		b.scopes = append(b.scopes, inner)
	case "END":
		if !l.isCase {
			return b.visitName(i)
		}
		b.endTerm(i)
		inner := *l
		b.scopes = b.scopes[:len(b.scopes)-1]
		b.endOperand(&inner)
	case "INTERVAL":
		return b.visitInterval(i)
	case "E": // Postgres's E'...'; ordinary strings already have the same escapes
		if b.typeAt(i+1) != vt.STRING || b.tokens[i+1].start != b.tokens[i].end {
			return b.visitName(i)
		}
		b.drop(i, i)
	case "DATETIME":
		return b.visitDatetime(i)
	case "DATE", "TIME", "TIMESTAMP":
		if b.typeAt(i+1) != vt.STRING {
			return b.visitName(i)
		}
		b.beginOperand(i)
		b.next = i + 2
	case "DIV", "MOD", "BINARY", "COLLATE":
		if b.typeAt(i+1) == '(' && !l.afterOperand {
			return b.visitName(i)
		}
		b.continueTerm(i)
	case "IN", "LIKE", "REGEXP", "RLIKE", "IS", "BETWEEN":
		if w == "BETWEEN" {
			l.betweens++
		}
		return b.beginComparison(i)
	case "AND":
		b.endTerm(i)
		if l.betweens > 0 {
			l.betweens--
			break
		}
		l.compared, l.pipe = false, -1
	case "OR", "XOR", "WHEN", "THEN", "ELSE":
		b.endTerm(i)
		l.compared, l.pipe, l.betweens = false, -1, 0
	case "DISTINCT", "ALL":
		return b.visitDistinct(i)
	case "LATERAL":
		if !l.expectsTable || b.typeAt(i+1) != '(' {
			return b.visitName(i)
		}
	default:
		return b.visitClauseWord(i, w)
	}
	return nil
}

// visitClauseWord handles the words that start clauses. Any other word is a name.
func (b *bridge) visitClauseWord(i int, w string) error {
	l := b.top()
	if (w == "ORDER" || w == "GROUP") && b.wordAt(i+1) != "BY" || w == "WINDOW" && b.wordAt(i+2) != "AS" {
		return b.visitName(i)
	}
	switch w {
	case "FROM", "WHERE", "GROUP", "HAVING", "WINDOW", "LIMIT", "JOIN", "STRAIGHT_JOIN", "ON", "USING":
		b.beginClause(i, w)
	case "ORDER":
		b.visitOrder(i)
	case "NULLS":
		if l.clause != "ORDER" || b.wordAt(i+1) != "FIRST" && b.wordAt(i+1) != "LAST" {
			return b.visitName(i)
		}
		b.rewriteNullOrder(i)
	case "BY":
		return b.visitBy(i)
	case "AS":
		b.endTerm(i)
		b.visitCTE(i)
		if l.function >= 0 && isCast(b.words[l.function]) {
			l.typeFrom = i + 1
		}
	case "ESCAPE":
		if l.inComparison {
			l.inComparison = false
			b.endTerm(i)
			l.inComparison = true
			b.replace(i, ",")
			break
		}
		b.endTerm(i)
	case "INTO", "UPDATE":
		b.endTerm(i)
		l.expectsTable = true
	case "ASC", "DESC":
		b.endTerm(i)
		l.afterOperand = true // clauses may follow
	case "NOT", "INNER", "CROSS", "SEPARATOR", "SET", "PARTITION", "WITH", "RECURSIVE", "EXPLAIN", "ANALYZE", "FOR", "EXISTS":
		b.endTerm(i)
	case "NATURAL":
		if b.wordAt(i+1) == "FULL" {
			return b.unsupportedSyntax(i, i+1, "NATURAL FULL JOIN", "write FULL JOIN ... USING (...)")
		}
		b.endTerm(i)
	case "LEFT", "RIGHT":
		if b.typeAt(i+1) == '(' {
			return b.visitName(i)
		}
		b.endTerm(i)
	default:
		if !l.afterOperand && b.rewriteGroupingSet(i) {
			return nil
		}
		return b.visitName(i)
	}
	return nil
}

// beginQuery handles SELECT and VALUES.
func (b *bridge) beginQuery(i int, w string) error {
	l := b.top()
	if w == "VALUES" && (l.afterOperand || b.typeAt(i-1) == '=' || b.typeAt(i-1) == ',') {
		if l.afterOperand { // INSERT INTO t VALUES
			b.endTerm(i)
			return nil
		}
		return b.visitName(i)
	}
	b.endTerm(i)
	if l.body < 0 {
		l.body = i
	}
	l.clause, l.expectsTable, l.hasWindow, l.joins = w, false, false, nil
	if w == "SELECT" {
		return b.rewriteSelectPrefix(i)
	}
	return nil
}

// beginClause handles a word that starts a query clause, or FROM inside a function call.
func (b *bridge) beginClause(i int, w string) {
	l := b.top()
	b.endTerm(i)
	if l.function >= 0 && l.clause == "" {
		return
	}
	l.compared, l.pipe, l.betweens = false, -1, 0
	switch w {
	case "JOIN", "STRAIGHT_JOIN":
		l.clause, l.expectsTable = "FROM", true
		if b.acceptsCondition(i) {
			l.joins = append(l.joins, b.isFullJoin(i))
		}
		return
	case "ON", "USING":
		b.visitJoinCondition(i, w)
		return
	}
	if w == "WHERE" && l.clause == "PREWHERE" {
		b.replace(i, ") AND (")
		return
	}
	b.endClause(i)
	if w == "LIMIT" && b.rewriteLimitBy(i) {
		return
	}
	l.clause, l.expectsTable = w, w == "FROM"
	switch w {
	case "WINDOW":
		if l.hasWindow {
			b.insertBefore(i, ",")
		}
		l.hasWindow = true
	case "LIMIT":
		b.visitLimit(i)
	}
}

// endClause closes the marker around the clause that ends before token i.
func (b *bridge) endClause(i int) {
	if l := b.top(); l.clause == "QUALIFY" || l.clause == "PREWHERE" || l.clause == "LIMIT BY" {
		b.insertAfter(i-1, ")")
		l.clause = ""
	}
}

// endQuery closes everything that is open in the current scope before token i.
func (b *bridge) endQuery(i int) {
	b.endTerm(i)
	b.endClause(i)
	b.endSets(i, 0)
	if l := b.top(); l.pendingOffset {
		b.insertAfter(i-1, ", "+limitAll)
		l.pendingOffset = false
	}
}

// visitBy handles the BY of ORDER BY and GROUP BY.
func (b *bridge) visitBy(i int) error {
	l := b.top()
	b.endTerm(i)
	l.item = i + 1
	if l.clause == "GROUP" {
		b.rewriteGroupByAll(i + 1)
	}
	// The remaining columns always break ties, so ORDER BY ALL is ORDER BY 1.
	if next := b.wordAt(i + 2); l.clause == "ORDER" && b.wordAt(i+1) == "ALL" && next != "DESC" && next != "NULLS" {
		b.replace(i+1, "1")
		b.beginOperand(i + 1)
		b.next = i + 2
	}
	return nil
}

// unsupported returns an error for the syntax in tokens [from, to].
func (b *bridge) unsupportedSyntax(from, to int, what, hint string) error {
	p := Pos{b.tokens[from].start, b.tokens[to].end - b.tokens[from].start}
	return b.invalidf(p, "unsupported-syntax", 1235, "not supported: %s", what).WithHint("%s", hint)
}
