package bridge

// scope is the state of one open parenthesis or CASE, or of the statement itself.
//
// An operand is a name, literal, call or parenthesized expression. A term is a run of operands joined by arithmetic, up
// to the next comparison, comma or keyword. After reading "a = b + f(c)", the term starts at b and the operand at f.
// A chain is a run of terms joined by comparisons; here it starts at a. All positions are token indexes.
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

	chain           int  // first token of the current chain, once it has a comparison; else -1
	inDistinct      bool // the chain is the right side of IS DISTINCT FROM
	tested          bool // it has a test such as IS TRUE
	assigns, target bool // in the list after SET; and before the = of one of its items

	queryState
}

// queryState is the part of a scope that tracks the clauses of a query.
type queryState struct {
	// SELECT, FROM, ON, WHERE, GROUP, HAVING, QUALIFY, WINDOW, ORDER, LIMIT, VALUES; "" before the first
	clause       string
	expectsTable bool // in FROM, the name of a table comes next
	inAsOf       bool // an AS OF clause is open

	table, tableEnd int   // token range of the last table name; -1 if the last table was a query
	factor          int   // first token of the last table or query in FROM
	outerApply      bool  // the query that comes next needs ON TRUE
	joins           []int // the JOIN tokens that still need ON or USING
	item            int   // first token of the current ORDER BY item

	hasWindow     bool // there was a WINDOW clause
	pendingOffset bool // OFFSET came without LIMIT
	limited       bool // the query has TOP, DISTINCT ON or LIMIT BY
	afterCTE      int  // the token after the last common table expression

	body       int      // first token of the current set operand; -1 if none
	operations int      // UNION and EXCEPT so far
	closers    []string // text that closes each wrapped set operand
	group      int      // number of closers up to and including the open INTERSECT group; 0 if none
}

func newScope(head, function int) scope {
	return scope{
		head:       head,
		opening:    -1,
		function:   function,
		term:       -1,
		operand:    -1,
		nameEnd:    -1,
		call:       -1,
		pipe:       -1,
		chain:      -1,
		queryState: queryState{body: -1, table: -1},
	}
}

// setOperand records a complete operand that starts at token i.
func (sc *scope) setOperand(i int) {
	sc.operand = i
	sc.afterOperand = true
	sc.nameEnd, sc.call = -1, -1
	sc.callHasMarker = false
	sc.callNulls = ""
}

// endPredicate resets the comparison state at a comma, an OR or a new clause.
func (sc *scope) endPredicate() {
	sc.compared = false
	sc.pipe = -1
	sc.betweens = 0
}
