package bridge

import (
	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// cursor is the position of the pass and its stack of open scopes. It closes pending markers when their term, clause or
// query ends.
type cursor struct {
	src *lex.Source
	in  *lookahead
	out *editor

	scopes []scope
	next   int // the next token to visit
}

func (c *cursor) top() *scope { return &c.scopes[len(c.scopes)-1] }

func (c *cursor) push(sc scope) { c.scopes = append(c.scopes, sc) }

func (c *cursor) pop() { c.scopes = c.scopes[:len(c.scopes)-1] }

// pushSuffix opens a scope at token i that belongs to the last operand.
func (c *cursor) pushSuffix(i int, tail string) *scope {
	sc := c.top()
	next := newScope(sc.operand, sc.call)
	next.hasMarker, next.tail = true, tail
	c.push(next)
	c.next = i + 1
	return c.top()
}

// beginOperand records that an operand starts at token i.
func (c *cursor) beginOperand(i int) *scope {
	sc := c.top()
	if sc.afterOperand { // an alias
		c.endTerm(i)
	}
	if sc.term < 0 {
		sc.term = i
	}
	sc.setOperand(i)
	return sc
}

// endOperand records the operand that a closed scope completes.
func (c *cursor) endOperand(inner *scope) {
	sc := c.top()
	if sc.term < 0 {
		sc.term = inner.head
	}
	sc.setOperand(inner.head)
	sc.call = inner.function
	sc.callHasMarker = inner.hasMarker
	sc.callNulls = inner.nullsClause
}

// wrapOperand makes the last operand the first argument of a marker call. The caller closes the call.
func (c *cursor) wrapOperand(name string) { c.out.insertBefore(c.top().operand, "`"+name+"`(") }

// continueTerm records a sign or an arithmetic operator.
func (c *cursor) continueTerm(i int) {
	sc := c.top()
	if sc.term < 0 {
		sc.term = i
	}
	sc.afterOperand = false
}

// beginComparison records a comparison operator.
func (c *cursor) beginComparison(i int) error {
	sc := c.top()
	if sc.pipe >= 0 {
		return c.src.Invalidf(c.src.Tokens[sc.pipe].Pos(), "ambiguous-operator", 1235,
			"|| between two comparisons means OR in MySQL and concatenation elsewhere, so it is refused").
			WithHint("write OR, or put the concatenation in parentheses")
	}
	c.continueChain(i)
	sc.compared = true
	return nil
}

// endTerm closes the markers around the term and the chain that end before token i.
func (c *cursor) endTerm(i int) {
	c.continueChain(i)
	c.endDistinct(i)
	sc := c.top()
	sc.chain, sc.tested = -1, false
}

// endDistinct closes the marker for IS DISTINCT FROM before token i.
func (c *cursor) endDistinct(i int) {
	if sc := c.top(); sc.inDistinct {
		c.out.insertAfter(i-1, ")")
		sc.inDistinct = false
	}
}

// continueChain closes the markers around the term that ends before token i, which is part of a comparison.
func (c *cursor) continueChain(i int) {
	sc := c.top()
	if sc.chain < 0 {
		sc.chain = sc.term
	}
	if sc.inConcat {
		c.out.insertAfter(i-1, ")")
	}
	if sc.inComparison {
		c.out.insertAfter(i-1, ")")
	}
	if sc.inAsOf && sc.afterOperand {
		c.endAsOf(i)
	}

	sc.inConcat = false
	sc.inComparison = false
	sc.afterOperand = false
	sc.needsUnit = false
	sc.term = -1
	sc.operand = -1
	sc.nameEnd = -1
	sc.call = -1
}

// endAsOf closes an AS OF clause before token i.
func (c *cursor) endAsOf(i int) {
	sc := c.top()
	sc.inAsOf = false
	c.out.insertAfter(i-1, "))")
	c.restoreTableName(i-1, i)
}

// restoreTableName appends a table's name, after token at, as the alias of the subquery that replaced it. It does
// nothing if an alias starts at token i.
func (c *cursor) restoreTableName(at, i int) {
	sc := c.top()
	if c.in.typeAt(i) != vt.AS && (!c.isName(i) || c.startsClause(i)) {
		c.out.insertAfter(at, "AS "+lex.Backticks(c.src.Tokens[sc.tableEnd].Value))
	}
}

// endClause closes the marker around the clause that ends before token i.
func (c *cursor) endClause(i int) {
	if sc := c.top(); sc.clause == "QUALIFY" || sc.clause == "PREWHERE" || sc.clause == "LIMIT BY" {
		c.out.insertAfter(i-1, ")")
		sc.clause = ""
	}
}

// endSets closes the wrapped set operands before token i, except for the outermost keep.
func (c *cursor) endSets(i, keep int) {
	sc := c.top()
	for k := len(sc.closers) - 1; k >= keep; k-- {
		c.out.insertAfter(i-1, sc.closers[k])
	}
	sc.closers = sc.closers[:min(keep, len(sc.closers))]
	if keep == 0 {
		sc.group = 0
	}
}

// limitAll is MySQL's idiom for LIMIT ALL.
const limitAll = "18446744073709551615"

// endQuery closes everything that is open in the current scope before token i.
func (c *cursor) endQuery(i int) {
	c.endTerm(i)
	c.endClause(i)
	c.endSets(i, 0)
	if sc := c.top(); sc.pendingOffset {
		c.out.insertAfter(i-1, ", "+limitAll)
		sc.pendingOffset = false
	}
}

// isName reports whether token i is a word or a quoted name.
func (c *cursor) isName(i int) bool {
	switch c.in.typeAt(i) {
	case 0:
		return false
	case vt.ID:
		return true
	case vt.STRING: // next to a dot or in FROM, "x" can only be a name
		return c.src.Text[c.src.Tokens[i].Start] == '"' &&
			(c.in.typeAt(i-1) == '.' || c.in.typeAt(i+1) == '.' || c.top().clause == "FROM")
	}
	return c.in.words[i] != ""
}

// isAlias is isName for positions where a string literal is not allowed.
func (c *cursor) isAlias(i int) bool {
	return c.isName(i) || c.in.typeAt(i) == vt.STRING && c.src.Text[c.src.Tokens[i].Start] == '"'
}

// aliasEnd returns the last token of [AS] name [(columns)] after token i, or i if no alias follows.
func (c *cursor) aliasEnd(i int) int {
	switch {
	case c.in.typeAt(i+1) == vt.AS && c.isAlias(i+2):
		i += 2
	case c.isAlias(i+1) && !c.startsClause(i+1):
		i++
	default:
		return i
	}
	if c.in.typeAt(i+1) == '(' {
		return min(c.in.closing(i+1), len(c.src.Tokens)-1)
	}
	return i
}

// namesColumns reports whether an alias with a column list, t AS x (a, b), starts at token i. The grammar allows that
// only for derived tables.
func (c *cursor) namesColumns(i int) bool {
	if c.in.typeAt(i) == vt.AS {
		return c.isName(i+1) && c.in.typeAt(i+2) == '('
	}
	switch c.in.wordAt(i) {
	case "SELECT", "VALUES", "SET", "PARTITION", "WITH":
		return false
	}
	return c.isName(i) && c.in.typeAt(i+1) == '(' && !c.startsClause(i)
}

// startsClause reports whether the word at token i, after a table, starts a clause rather than an alias.
func (c *cursor) startsClause(i int) bool {
	switch c.in.wordAt(i) {
	case "WHERE", "GROUP", "HAVING", "WINDOW", "LIMIT", "JOIN", "ON", "USING", "ORDER", "INNER", "CROSS", "LEFT",
		"RIGHT", "FULL", "NATURAL", "STRAIGHT_JOIN",
		"QUALIFY", "UNION", "INTERSECT", "EXCEPT", "MINUS", "OFFSET", "FETCH", "FOR", "TABLESAMPLE":
		return true
	}
	return c.startsVendorClause(i)
}

// startsVendorClause reports whether a SQL Server or ClickHouse clause, or a PIVOT, starts at token i. Their keywords
// are not reserved, so the following tokens decide.
func (c *cursor) startsVendorClause(i int) bool {
	switch c.in.wordAt(i) {
	case "PIVOT", "UNPIVOT":
		open, _ := c.in.pivotAt(i)
		return open > 0
	case "CROSS", "OUTER":
		return c.in.wordAt(i+1) == "APPLY"
	case "WITH":
		return c.in.typeAt(i+1) == '(' && (c.in.hasWords(i+2, "NOLOCK") || c.in.hasWords(i+2, "READUNCOMMITTED")) &&
			c.in.typeAt(i+3) == ')'
	case "PREWHERE":
		return c.in.startsOperand(i + 1)
	case "SETTINGS":
		return c.isName(i+1) && c.in.typeAt(i+2) == '='
	case "FORMAT":
		return c.in.wordAt(i+1) != "" &&
			(c.in.typeAt(i+2) == 0 || c.in.hasWords(i+2, "SETTINGS") && c.startsVendorClause(i+2))
	}
	return false
}
