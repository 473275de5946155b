package sqlparse

import vt "vitess.io/vitess/go/vt/sqlparser"

// query is the state of a query that stands at a frame.
type query struct {
	clause string // SELECT, FROM, ON, WHERE, GROUP, HAVING, QUALIFY, WINDOW, ORDER, LIMIT, VALUES; "" before the first
	wants  bool   // in FROM, the name of a table comes next
	past   bool   // an AS OF is not ended yet

	table, tableEnd int    // the tokens of the last table's name, -1 when it was no name
	factor          int    // first token of the last table or query in FROM
	outerApply      bool   // the query that comes next needs ON TRUE
	joins           []bool // joins that wait for ON or USING, true for FULL JOIN
	item            int    // first token of the element of ORDER BY

	windowed bool // there was a WINDOW clause
	offset   bool // OFFSET came without LIMIT
	limited  bool // TOP, DISTINCT ON or LIMIT BY cuts its rows
	afterCTE int  // the token behind the last common table expression

	body       int      // first token of the last of the queries that set operations join, -1 before it
	operations int      // UNION and EXCEPT so far
	closers    []string // end the queries that a set operation of the bridge wraps
	group      int      // how many of the closers lie around a group of INTERSECT, the group's own included; 0 without one
}

// most is MySQL's way to say LIMIT ALL.
const most = "18446744073709551615"

// keyword passes a word, which may be a name all the same.
func (b *bridge) keyword(i int) error {
	l, w := b.top(), b.words[i]
	if l.window {
		if ok, err := b.frameWord(i, w); ok || err != nil {
			return err
		}
	}
	if l.done {
		if ok, err := b.suffix(i, w); ok || err != nil {
			return err
		}
	}
	switch w {
	case "SELECT", "VALUES":
		return b.begin(i, w)
	case "CASE":
		inner := newFrame(i, -1)
		inner.isCase = true
		b.frames = append(b.frames, inner)
	case "END":
		if !l.isCase {
			return b.name(i)
		}
		b.endTerm(i)
		inner := *l
		b.frames = b.frames[:len(b.frames)-1]
		b.ended(&inner)
	case "INTERVAL":
		return b.interval(i)
	case "E": // E'...' of Postgres, whose escapes are those of every string here
		if b.typeAt(i+1) != vt.STRING || b.tokens[i+1].start != b.tokens[i].end {
			return b.name(i)
		}
		b.drop(i, i)
	case "DATETIME":
		return b.datetimeLiteral(i)
	case "DATE", "TIME", "TIMESTAMP":
		if b.typeAt(i+1) != vt.STRING {
			return b.name(i)
		}
		b.operand(i)
		b.next = i + 2
	case "DIV", "MOD", "BINARY", "COLLATE":
		if b.typeAt(i+1) == '(' && !l.done {
			return b.name(i)
		}
		b.operator(i)
	case "IN", "LIKE", "REGEXP", "RLIKE", "IS", "BETWEEN":
		if w == "BETWEEN" {
			l.betweens++
		}
		return b.compare(i)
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
		return b.distinct(i)
	case "LATERAL":
		if !l.wants || b.typeAt(i+1) != '(' {
			return b.name(i)
		}
	default:
		return b.clauseWord(i, w)
	}
	return nil
}

// clauseWord passes the words that begin clauses; every other one is a name.
func (b *bridge) clauseWord(i int, w string) error {
	l := b.top()
	if (w == "ORDER" || w == "GROUP") && b.wordAt(i+1) != "BY" || w == "WINDOW" && b.wordAt(i+2) != "AS" {
		return b.name(i)
	}
	switch w {
	case "FROM", "WHERE", "GROUP", "HAVING", "WINDOW", "LIMIT", "JOIN", "STRAIGHT_JOIN", "ON", "USING":
		b.clause(i, w)
	case "ORDER":
		b.order(i)
	case "NULLS":
		if l.clause != "ORDER" || b.wordAt(i+1) != "FIRST" && b.wordAt(i+1) != "LAST" {
			return b.name(i)
		}
		b.nulls(i)
	case "BY":
		return b.by(i)
	case "AS":
		b.endTerm(i)
		b.cte(i)
		if l.function >= 0 && isCast(b.words[l.function]) {
			l.typeFrom = i + 1
		}
	case "ESCAPE":
		if l.test {
			l.test = false
			b.endTerm(i)
			l.test = true
			b.instead(i, ",")
			break
		}
		b.endTerm(i)
	case "INTO", "UPDATE":
		b.endTerm(i)
		l.wants = true
	case "ASC", "DESC":
		b.endTerm(i)
		l.done = true // clauses may follow
	case "NOT", "INNER", "CROSS", "SEPARATOR", "SET", "PARTITION", "WITH", "RECURSIVE", "EXPLAIN", "ANALYZE", "FOR", "EXISTS":
		b.endTerm(i)
	case "NATURAL":
		if b.wordAt(i+1) == "FULL" {
			return b.cannot(i, i+1, "NATURAL FULL JOIN", "write FULL JOIN ... USING (...)")
		}
		b.endTerm(i)
	case "LEFT", "RIGHT":
		if b.typeAt(i+1) == '(' {
			return b.name(i)
		}
		b.endTerm(i)
	default:
		if !l.done && b.groupingSet(i) {
			return nil
		}
		return b.name(i)
	}
	return nil
}

// begin passes SELECT and VALUES.
func (b *bridge) begin(i int, w string) error {
	l := b.top()
	if w == "VALUES" && (l.done || b.typeAt(i-1) == '=' || b.typeAt(i-1) == ',') {
		if l.done { // INSERT INTO t VALUES
			b.endTerm(i)
			return nil
		}
		return b.name(i)
	}
	b.endTerm(i)
	if l.body < 0 {
		l.body = i
	}
	l.clause, l.wants, l.windowed, l.joins = w, false, false, nil
	if w == "SELECT" {
		return b.selectPrefix(i)
	}
	return nil
}

// clause passes a word that begins a clause of a query, or FROM within a function.
func (b *bridge) clause(i int, w string) {
	l := b.top()
	b.endTerm(i)
	if l.function >= 0 && l.clause == "" {
		return
	}
	l.compared, l.pipe, l.betweens = false, -1, 0
	switch w {
	case "JOIN", "STRAIGHT_JOIN":
		l.clause, l.wants = "FROM", true
		if b.takesCondition(i) {
			l.joins = append(l.joins, b.isFull(i))
		}
		return
	case "ON", "USING":
		b.joinCondition(i, w)
		return
	}
	if w == "WHERE" && l.clause == "PREWHERE" {
		b.instead(i, ") AND (")
		return
	}
	b.endClause(i)
	if w == "LIMIT" && b.limitBy(i) {
		return
	}
	l.clause, l.wants = w, w == "FROM"
	switch w {
	case "WINDOW":
		if l.windowed {
			b.before(i, ",")
		}
		l.windowed = true
	case "LIMIT":
		b.limit(i)
	}
}

// endClause closes what the bridge put around the clause that ends before token i.
func (b *bridge) endClause(i int) {
	if l := b.top(); l.clause == "QUALIFY" || l.clause == "PREWHERE" || l.clause == "LIMIT BY" {
		b.after(i-1, ")")
		l.clause = ""
	}
}

// endQuery ends the query of the frame before token i.
func (b *bridge) endQuery(i int) {
	b.endTerm(i)
	b.endClause(i)
	b.endSets(i, 0)
	if l := b.top(); l.offset {
		b.after(i-1, ", "+most)
		l.offset = false
	}
}

// by passes BY: what orders and groups begins behind it.
func (b *bridge) by(i int) error {
	l := b.top()
	b.endTerm(i)
	l.item = i + 1
	if l.clause == "GROUP" {
		b.grouping(i + 1)
	}
	// The rest of the columns decides where the first is equal, so ORDER BY ALL is ORDER BY 1.
	if next := b.wordAt(i + 2); l.clause == "ORDER" && b.wordAt(i+1) == "ALL" && next != "DESC" && next != "NULLS" {
		b.instead(i+1, "1")
		b.operand(i + 1)
		b.next = i + 2
	}
	return nil
}

// cannot refuses what stands from one token to another and says what to write.
func (b *bridge) cannot(from, to int, what, hint string) error {
	p := Pos{b.tokens[from].start, b.tokens[to].end - b.tokens[from].start}
	return b.errorf(p, "unsupported-syntax", 1235, "not supported: %s", what).WithHint("%s", hint)
}
