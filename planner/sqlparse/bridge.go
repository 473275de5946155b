package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// rewriter drives the pass over the tokens and rewrites the clauses of queries.
type bridge struct {
	*Source
	words  []string // per token: the word in upper case, "" for what is none or is quoted
	edits  map[int]*edit
	scopes []scope
	next   int         // the token to look at
	closes map[int]int // per parenthesis that opens, the one that closes it; nil before someone asks
}

// scope is the state of one open parenthesis or CASE, or of the statement itself.
//
// An operand is a name, literal, call or parenthesized expression. A term is a run of operands joined by arithmetic, up to the next comparison, comma or keyword. After reading "a = b + f(c)", the term starts at b and the operand at f. All positions are token indexes.
type scope struct {
	head        int    // first token of the operand that contains this scope
	opening     int    // the opening parenthesis; -1 if the scope cannot contain a query
	function    int    // the name before the parenthesis, -1 for none
	isCase      bool   // CASE ... END
	hasMarker   bool   // a clause of that call has been rewritten into a marker
	tail        string // text to insert after the closing parenthesis
	typeFrom    int    // in CAST, the first token of the type; 0 before it
	derived     bool   // a query in FROM
	distinctOn  bool   // the key list of DISTINCT ON, which is not an operand
	window      bool   // a window specification
	unitAt      int    // ROWS, RANGE or GROUPS of the window; 0 before it
	nullsClause string // IGNORE NULLS found among the arguments, to be moved before OVER

	term, operand int    // first token of the current term and operand; -1 if none
	afterOperand  bool   // the previous token ends an operand
	nameEnd       int    // the last token of that operand when it is a name, else -1
	call          int    // the function's name when it is a call, else -1
	callHasMarker bool   // hasMarker of that call's scope
	callNulls     string // nullsClause of that call's scope
	needsUnit     bool   // an INTERVAL still needs its unit
	intervalAt    int    // the token of that INTERVAL

	inConcat     bool // the term is a concatenation by ||
	inComparison bool // the term is the right side of a comparison marker
	compared     bool // there was a comparison since the last AND, OR or comma
	pipe         int  // first || after that comparison; -1 if none
	betweens     int  // number of upcoming ANDs that belong to a BETWEEN

	queryState
}

func newScope(head, function int) scope {
	return scope{head: head, opening: -1, function: function, term: -1, operand: -1, nameEnd: -1, call: -1, pipe: -1, queryState: queryState{body: -1, table: -1}}
}

// bridged rewrites the statement where it must. It is linear in the text.
func (s *Source) bridged() error {
	b := &bridge{Source: s, words: make([]string, len(s.tokens)), edits: map[int]*edit{}, scopes: []scope{newScope(0, -1)}}
	for i, t := range s.tokens {
		b.words[i] = s.upperWord(t)
		b.quoteVariable(i)
		if s.text[t.start] == '[' {
			b.replace(i, backticks(t.Value))
		}
	}
	if err := b.rewriteEscapes(); err != nil {
		return err
	}
	if b.hasWords(0, "SHOW", "FUNCTIONS") {
		b.replace(1, "FUNCTION STATUS")
	}
	b.rewriteSet()
	b.next = b.skipDDL()
	if err := b.extractLayout(b.next); err != nil {
		return err
	}
	for b.next < len(s.tokens) {
		b.next++
		if err := b.visitToken(b.next - 1); err != nil {
			return err
		}
	}
	b.endQuery(len(s.tokens))
	return s.Apply(b.edits)
}

// upperWord returns an unquoted word in upper case, and "" for any other token.
func (s *Source) upperWord(t token) string {
	if c := s.text[t.start]; c >= 0x80 || !isNameByte(c) || c >= '0' && c <= '9' {
		return ""
	}
	switch t.Type {
	case vt.HEX, vt.BIT_LITERAL, vt.NCHAR_STRING:
		return ""
	}
	return strings.ToUpper(s.raw(t))
}

func (b *bridge) top() *scope { return &b.scopes[len(b.scopes)-1] }

// wordAt returns the word at token i, or "" if i is out of range.
func (b *bridge) wordAt(i int) string {
	if i < 0 || i >= len(b.words) {
		return ""
	}
	return b.words[i]
}

// typeAt returns the type of token i, or 0 if i is out of range.
func (b *bridge) typeAt(i int) int {
	if i < 0 || i >= len(b.tokens) {
		return 0
	}
	return b.tokens[i].Type
}

// hasWords reports whether the given words start at token i.
func (b *bridge) hasWords(i int, words ...string) bool {
	for k, w := range words {
		if b.wordAt(i+k) != w {
			return false
		}
	}
	return true
}

func (b *bridge) visitToken(i int) error {
	l, t := b.top(), b.tokens[i]
	if l.typeFrom > 0 && t.Type != '(' && t.Type != ')' {
		return nil
	}
	switch t.Type {
	case '(':
		return b.openParen(i)
	case ')':
		return b.closeParen(i)
	case vt.COMMENT: // erased
	case ',':
		b.visitComma(i)
	case doubleColon:
		return b.rewriteCastOperator(i)
	case '=':
		if b.typeAt(i+1) == '=' && b.tokens[i+1].start == t.end {
			b.drop(i+1, i+1)
			b.next = i + 2
		}
		return b.beginComparison(i)
	case '<', '>', vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL:
		return b.beginComparison(i)
	case '*':
		if l.afterOperand || l.clause != "SELECT" {
			b.continueTerm(i)
			return nil
		}
		return b.visitStar(i, i)
	case '+', '-', '/', '%', '&', '|', '^', '~', '!', vt.SHIFT_LEFT, vt.SHIFT_RIGHT, vt.JSON_EXTRACT_OP, vt.JSON_UNQUOTE_EXTRACT_OP:
		b.continueTerm(i)
	default:
		switch {
		case t.Type == vt.OR && b.words[i] == "":
			return b.rewriteConcat(i)
		case b.words[i] != "":
			return b.visitWord(i)
		case b.isName(i):
			return b.visitName(i)
		}
		b.beginOperand(i)
	}
	return nil
}

// beginOperand records that an operand starts at token i.
func (b *bridge) beginOperand(i int) *scope {
	l := b.top()
	if l.afterOperand { // an alias
		b.endTerm(i)
	}
	if l.term < 0 {
		l.term = i
	}
	l.operand, l.afterOperand, l.nameEnd, l.call, l.callHasMarker, l.callNulls = i, true, -1, -1, false, ""
	return l
}

// continueTerm records a sign or an arithmetic operator.
func (b *bridge) continueTerm(i int) {
	l := b.top()
	if l.term < 0 {
		l.term = i
	}
	l.afterOperand = false
}

// endTerm closes the markers around the term that ends before token i.
func (b *bridge) endTerm(i int) {
	l := b.top()
	if l.inConcat {
		b.insertAfter(i-1, ")")
	}
	if l.inComparison {
		b.insertAfter(i-1, ")")
	}
	if l.inAsOf && l.afterOperand {
		b.endAsOf(i)
	}
	l.inConcat, l.inComparison, l.afterOperand, l.needsUnit = false, false, false, false
	l.term, l.operand, l.nameEnd, l.call = -1, -1, -1, -1
}

func (b *bridge) openParen(i int) error {
	l := b.top()
	b.quoteNameList(i)
	if l.afterOperand && l.nameEnd == i-1 && l.nameEnd >= 0 {
		b.scopes = append(b.scopes, newScope(l.operand, i-1))
		b.top().opening = i
		return b.visitCall(i)
	}
	if l.afterOperand {
		b.endTerm(i)
	}
	if l.term < 0 {
		l.term = i
	}
	if l.body < 0 {
		l.body = i
	}
	if l.clause == "VALUES" {
		b.insertBefore(i, "ROW")
	}
	if l.function >= 0 && b.typeAt(i+1) == ')' && b.words[l.function] == "SETS" { // GROUPING SETS (())
		b.replace(i, "`sql:none`")
		b.drop(i+1, i+1)
		l.afterOperand, b.next = true, i+2
		return nil
	}
	next := newScope(i, -1)
	next.opening = i
	next.window = l.clause == "WINDOW" && b.wordAt(i-1) == "AS"
	if l.expectsTable {
		l.factor = i
		next.derived = l.clause == "FROM" && b.enclosesQuery(i)
		next.clause, next.expectsTable, l.expectsTable, l.table = "FROM", !next.derived, false, -1
	}
	b.scopes = append(b.scopes, next)
	return nil
}

func (b *bridge) closeParen(i int) error {
	for b.top().isCase {
		b.scopes = b.scopes[:len(b.scopes)-1]
	}
	if len(b.scopes) == 1 {
		return nil // unbalanced; the parser reports it
	}
	b.endQuery(i)
	inner := *b.top()
	b.scopes = b.scopes[:len(b.scopes)-1]
	if inner.typeFrom > 0 {
		b.endCast(&inner, i)
	}
	if inner.tail != "" {
		b.insertAfter(i, inner.tail)
	}
	b.protectClauses(&inner, i)
	if inner.derived {
		b.ensureAlias(i)
		if l := b.top(); l.outerApply {
			b.insertAfter(b.aliasEnd(i), "ON TRUE")
			l.outerApply = false
		}
	}
	if !inner.distinctOn {
		b.endOperand(&inner)
	}
	return nil
}

// endOperand records the operand that a closed scope completes.
func (b *bridge) endOperand(inner *scope) {
	l := b.top()
	if l.term < 0 {
		l.term = inner.head
	}
	l.operand, l.afterOperand, l.nameEnd, l.call, l.callHasMarker, l.callNulls = inner.head, true, -1, inner.function, inner.hasMarker, inner.nullsClause
}

func (b *bridge) visitComma(i int) {
	b.endTerm(i)
	l := b.top()
	l.compared, l.pipe, l.betweens = false, -1, 0
	switch l.clause {
	case "FROM", "ON":
		l.clause, l.expectsTable = "FROM", true
	case "ORDER":
		l.item = i + 1
	case "WINDOW":
		// The grammar reads the list only as WINDOW a AS (...), WINDOW b AS (...).
		if b.isName(i+1) && b.wordAt(i+2) == "AS" {
			b.insertAfter(i, "WINDOW")
		}
	}
}

// isName reports whether token i is a word or a quoted name.
func (b *bridge) isName(i int) bool {
	switch b.typeAt(i) {
	case 0:
		return false
	case vt.ID:
		return true
	case vt.STRING: // next to a dot or in FROM, "x" can only be a name
		return b.text[b.tokens[i].start] == '"' && (b.typeAt(i-1) == '.' || b.typeAt(i+1) == '.' || b.top().clause == "FROM")
	}
	return b.words[i] != ""
}

// visitName consumes a possibly qualified name.
func (b *bridge) visitName(i int) error {
	last := i
	for b.typeAt(last+1) == '.' && b.isName(last+2) {
		last += 2
	}
	for k := i; k <= last; k += 2 {
		b.quoteName(k)
	}
	l := b.beginOperand(i)
	b.next = last + 1
	if b.typeAt(last+1) == '.' && b.typeAt(last+2) == '*' && l.clause == "SELECT" {
		return b.visitStar(i, last+2)
	}
	l.nameEnd = last
	return b.visitRelation(i, last)
}

// quoteName puts backticks around a double-quoted or non-ASCII name.
func (b *bridge) quoteName(i int) {
	t := b.tokens[i]
	if c := b.text[t.start]; c == '"' || c != '`' && t.Type == vt.ID && strings.ContainsFunc(t.Value, func(r rune) bool { return r >= 0x80 }) {
		b.replace(i, backticks(t.Value))
	}
}

// quoteVariable is quoteName for a user variable.
func (b *bridge) quoteVariable(i int) {
	t := b.tokens[i]
	if t.Type != vt.AT_ID {
		return
	}
	if raw := b.raw(t); raw[1] == '\'' || raw[1] == '"' || strings.ContainsFunc(raw, func(r rune) bool { return r >= 0x80 }) && raw[1] != '`' {
		b.replace(i, "@"+backticks(t.Value))
	}
}

func backticks(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// skipDDL returns the first token of the query inside a DDL statement. Most keywords mean something else in DDL, so only names and column types are rewritten there.
func (b *bridge) skipDDL() int {
	switch b.typeAt(0) {
	case vt.CREATE, vt.ALTER, vt.DROP, vt.SHOW, vt.USE, vt.DESC, vt.DESCRIBE:
	default:
		return 0
	}
	for i := range b.tokens {
		if b.typeAt(i) == vt.SELECT || b.typeAt(i) == vt.AS && b.startsQuery(i+1) {
			return i
		}
		if b.typeAt(i) == vt.ID {
			b.quoteName(i)
		}
		b.rewriteColumnType(i)
	}
	return len(b.tokens)
}

// startsQuery reports whether a query begins at token i.
func (b *bridge) startsQuery(i int) bool {
	for b.typeAt(i) == '(' {
		i++
	}
	switch b.typeAt(i) {
	case vt.SELECT, vt.WITH, vt.VALUES:
		return true
	}
	return false
}
