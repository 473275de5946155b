package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// The bridge lets people write what they know from Athena, Trino, Postgres and DuckDB. It passes over the tokens once, before the
// parser, and puts what MySQL's grammar lacks into forms that it has: x::DATE becomes `sql:cast`(x, 'DATE'). Names that begin with
// "sql:" are turned into this package's tree by carried.go. The tree alone says what is meant; where a token lies matters for errors
// only. A statement that the grammar takes as it is stays as it is: the rules look for what it refuses, or reads as an alias.
type bridge struct {
	*scanner
	words  []string // per token: the word in upper case, "" for what is none or is quoted
	edits  map[int]*edit
	frames []frame
	next   int         // the token to look at
	closes map[int]int // per parenthesis that opens, the one that closes it; nil before someone asks
}

// frame is one open parenthesis or CASE, or the statement itself. An operand is a name, a value, a call or a parenthesis; a term is
// operands with arithmetic between them, up to the next comparison, comma or keyword.
type frame struct {
	head     int    // first token of the operand that this frame is part of
	opening  int    // the parenthesis, -1 for what cannot hold a query
	function int    // the name before the parenthesis, -1 for none
	isCase   bool   // CASE ... END
	clauses  bool   // the bridge carries clauses of that call
	tail     string // put in behind the closing parenthesis
	typeFrom int    // in CAST, the first token of the type; 0 before it
	derived  bool   // a query in FROM
	prefix   bool   // the keys of DISTINCT ON, which are no operand
	window   bool   // the parenthesis of a window
	unitAt   int    // ROWS, RANGE or GROUPS of the window; 0 before it
	nulls    string // IGNORE NULLS that stood in the parentheses of a call, for its OVER

	term, operand int    // their first tokens, -1 before them
	done          bool   // an operand ends at the token before
	named         int    // the last token of that operand when it is a name, else -1
	call          int    // the function's name when it is a call, else -1
	carried       bool   // and the bridge carries clauses of it
	treated       string // and its nulls
	unit          bool   // INTERVAL waits for its unit
	intervalAt    int    // the token of that INTERVAL

	joined   bool // the term is a concatenation by ||
	test     bool // the term ends a comparison that the bridge carries
	compared bool // there was a comparison since the last AND, OR or comma
	pipe     int  // the || that came after one, -1 for none
	betweens int  // AND that belong to BETWEEN

	query
}

func newFrame(head, function int) frame {
	return frame{head: head, opening: -1, function: function, term: -1, operand: -1, named: -1, call: -1, pipe: -1, query: query{body: -1, table: -1}}
}

// bridged rewrites the statement where it must. It is linear in the text.
func (s *scanner) bridged() error {
	b := &bridge{scanner: s, words: make([]string, len(s.tokens)), edits: map[int]*edit{}, frames: []frame{newFrame(0, -1)}}
	for i, t := range s.tokens {
		b.words[i] = s.word(t)
		b.quoteVariable(i)
		if s.text[t.start] == '[' {
			b.instead(i, backticks(t.val))
		}
	}
	if err := b.escapes(); err != nil {
		return err
	}
	if b.are(0, "SHOW", "FUNCTIONS") {
		b.instead(1, "FUNCTION STATUS")
	}
	b.assignments()
	b.next = b.definition()
	if err := b.takeLayout(b.next); err != nil {
		return err
	}
	for b.next < len(s.tokens) {
		b.next++
		if err := b.token(b.next - 1); err != nil {
			return err
		}
	}
	b.endQuery(len(s.tokens))
	return s.rewrite(b.edits)
}

// word is a token as an upper-case word when it is one, in no quotes.
func (s *scanner) word(t token) string {
	if c := s.text[t.start]; c >= 0x80 || !isNameByte(c) || c >= '0' && c <= '9' {
		return ""
	}
	switch t.typ {
	case vt.HEX, vt.BIT_LITERAL, vt.NCHAR_STRING:
		return ""
	}
	return strings.ToUpper(s.raw(t))
}

func (b *bridge) top() *frame { return &b.frames[len(b.frames)-1] }

// wordAt is the word at token i, "" outside of the statement.
func (b *bridge) wordAt(i int) string {
	if i < 0 || i >= len(b.words) {
		return ""
	}
	return b.words[i]
}

// typeAt is the type of token i, 0 outside of the statement.
func (b *bridge) typeAt(i int) int {
	if i < 0 || i >= len(b.tokens) {
		return 0
	}
	return b.tokens[i].typ
}

// are reports whether the words from token i on are these.
func (b *bridge) are(i int, words ...string) bool {
	for k, w := range words {
		if b.wordAt(i+k) != w {
			return false
		}
	}
	return true
}

func (b *bridge) token(i int) error {
	l, t := b.top(), b.tokens[i]
	if l.typeFrom > 0 && t.typ != '(' && t.typ != ')' {
		return nil
	}
	switch t.typ {
	case '(':
		return b.open(i)
	case ')':
		return b.close(i)
	case vt.COMMENT: // erased
	case ',':
		b.comma(i)
	case castMark:
		return b.castOperator(i)
	case '=':
		if b.typeAt(i+1) == '=' && b.tokens[i+1].start == t.end {
			b.drop(i+1, i+1)
			b.next = i + 2
		}
		return b.compare(i)
	case '<', '>', vt.LE, vt.GE, vt.NE, vt.NULL_SAFE_EQUAL:
		return b.compare(i)
	case '*':
		if l.done || l.clause != "SELECT" {
			b.operator(i)
			return nil
		}
		return b.star(i, i)
	case '+', '-', '/', '%', '&', '|', '^', '~', '!', vt.SHIFT_LEFT, vt.SHIFT_RIGHT, vt.JSON_EXTRACT_OP, vt.JSON_UNQUOTE_EXTRACT_OP:
		b.operator(i)
	default:
		switch {
		case t.typ == vt.OR && b.words[i] == "":
			return b.concat(i)
		case b.words[i] != "":
			return b.keyword(i)
		case b.isName(i):
			return b.name(i)
		}
		b.operand(i)
	}
	return nil
}

// operand notes an operand that begins at a token.
func (b *bridge) operand(i int) *frame {
	l := b.top()
	if l.done { // an alias
		b.endTerm(i)
	}
	if l.term < 0 {
		l.term = i
	}
	l.operand, l.done, l.named, l.call, l.carried, l.treated = i, true, -1, -1, false, ""
	return l
}

// operator notes a sign or an arithmetic operator: the term goes on.
func (b *bridge) operator(i int) {
	l := b.top()
	if l.term < 0 {
		l.term = i
	}
	l.done = false
}

// endTerm closes what stands around the term that ends before token i.
func (b *bridge) endTerm(i int) {
	l := b.top()
	if l.joined {
		b.after(i-1, ")")
	}
	if l.test {
		b.after(i-1, ")")
	}
	if l.past && l.done {
		b.endPast(i)
	}
	l.joined, l.test, l.done, l.unit = false, false, false, false
	l.term, l.operand, l.named, l.call = -1, -1, -1, -1
}

func (b *bridge) open(i int) error {
	l := b.top()
	b.nameList(i)
	if l.done && l.named == i-1 && l.named >= 0 {
		b.frames = append(b.frames, newFrame(l.operand, i-1))
		b.top().opening = i
		return b.call(i)
	}
	if l.done {
		b.endTerm(i)
	}
	if l.term < 0 {
		l.term = i
	}
	if l.body < 0 {
		l.body = i
	}
	if l.clause == "VALUES" {
		b.before(i, "ROW")
	}
	if l.function >= 0 && b.typeAt(i+1) == ')' && b.words[l.function] == "SETS" { // GROUPING SETS (())
		b.instead(i, "`sql:none`")
		b.drop(i+1, i+1)
		l.done, b.next = true, i+2
		return nil
	}
	next := newFrame(i, -1)
	next.opening = i
	next.window = l.clause == "WINDOW" && b.wordAt(i-1) == "AS"
	if l.wants {
		l.factor = i
		next.derived = l.clause == "FROM" && b.holdsQuery(i)
		next.clause, next.wants, l.wants, l.table = "FROM", !next.derived, false, -1
	}
	b.frames = append(b.frames, next)
	return nil
}

func (b *bridge) close(i int) error {
	for b.top().isCase {
		b.frames = b.frames[:len(b.frames)-1]
	}
	if len(b.frames) == 1 {
		return nil // the parser says what is wrong
	}
	b.endQuery(i)
	inner := *b.top()
	b.frames = b.frames[:len(b.frames)-1]
	if inner.typeFrom > 0 {
		b.endCast(&inner, i)
	}
	if inner.tail != "" {
		b.after(i, inner.tail)
	}
	b.protectClauses(&inner, i)
	if inner.derived {
		b.nameQuery(i)
		if l := b.top(); l.outerApply {
			b.after(b.aliasEnd(i), "ON TRUE")
			l.outerApply = false
		}
	}
	if !inner.prefix {
		b.ended(&inner)
	}
	return nil
}

// ended notes the operand of which a frame was the end.
func (b *bridge) ended(inner *frame) {
	l := b.top()
	if l.term < 0 {
		l.term = inner.head
	}
	l.operand, l.done, l.named, l.call, l.carried, l.treated = inner.head, true, -1, inner.function, inner.clauses, inner.nulls
}

func (b *bridge) comma(i int) {
	b.endTerm(i)
	l := b.top()
	l.compared, l.pipe, l.betweens = false, -1, 0
	switch l.clause {
	case "FROM", "ON":
		l.clause, l.wants = "FROM", true
	case "ORDER":
		l.item = i + 1
	case "WINDOW":
		// The grammar reads the list only as WINDOW a AS (...), WINDOW b AS (...).
		if b.isName(i+1) && b.wordAt(i+2) == "AS" {
			b.after(i, "WINDOW")
		}
	}
}

// isName reports whether token i is a name in quotes or a word.
func (b *bridge) isName(i int) bool {
	switch b.typeAt(i) {
	case 0:
		return false
	case vt.ID:
		return true
	case vt.STRING: // between points and after FROM, "x" can only be a name
		return b.text[b.tokens[i].start] == '"' && (b.typeAt(i-1) == '.' || b.typeAt(i+1) == '.' || b.top().clause == "FROM")
	}
	return b.words[i] != ""
}

// name passes a name with all its parts.
func (b *bridge) name(i int) error {
	last := i
	for b.typeAt(last+1) == '.' && b.isName(last+2) {
		last += 2
	}
	for k := i; k <= last; k += 2 {
		b.quote(k)
	}
	l := b.operand(i)
	b.next = last + 1
	if b.typeAt(last+1) == '.' && b.typeAt(last+2) == '*' && l.clause == "SELECT" {
		return b.star(i, last+2)
	}
	l.named = last
	return b.relation(i, last)
}

// quote puts a name into the quotes that the grammar knows, if it needs some and has others.
func (b *bridge) quote(i int) {
	t := b.tokens[i]
	if c := b.text[t.start]; c == '"' || c != '`' && t.typ == vt.ID && strings.ContainsFunc(t.val, func(r rune) bool { return r >= 0x80 }) {
		b.instead(i, backticks(t.val))
	}
}

// quoteVariable does the same for a user variable.
func (b *bridge) quoteVariable(i int) {
	t := b.tokens[i]
	if t.typ != vt.AT_ID {
		return
	}
	if raw := b.raw(t); raw[1] == '\'' || raw[1] == '"' || strings.ContainsFunc(raw, func(r rune) bool { return r >= 0x80 }) && raw[1] != '`' {
		b.instead(i, "@"+backticks(t.val))
	}
}

func backticks(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// definition passes over what defines tables, where most words mean something else, up to the query in it.
func (b *bridge) definition() int {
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
			b.quote(i)
		}
		b.columnType(i)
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
