package sqlparse

// Column is a reference to a column.
type Column struct {
	Pos
	Database, Table, Name string

	Carried bool // it may be a carried column; no SQL text sets this
	Athena  bool // it was written in that dialect
}

// LiteralKind is the lexical class of a literal.
type LiteralKind uint8

// The literals.
const (
	NullLiteral LiteralKind = iota
	TrueLiteral
	FalseLiteral
	StringLiteral
	IntegerLiteral
	DecimalLiteral
	FloatLiteral
	HexLiteral       // X'': Text is hex digits
	HexNumberLiteral // 0x..: Text is hex digits
	BitLiteral       // Text is binary digits
	DateLiteral
	TimeLiteral
	TimestampLiteral
)

// Literal is a constant. Quoted is set for a string in double quotes.
type Literal struct {
	Pos
	Kind   LiteralKind
	Text   string
	Quoted bool
}

// Param is :NAME.
type Param struct {
	Pos
	Name string
}

// Variable is @@name (System) or @name. Global is set for @@global.name.
type Variable struct {
	Pos
	Name           string
	System, Global bool
}

// Call is a function, an aggregate or an operator. Operators go by their symbol: "+", "-", "*", "/", "div", "%", "&",
// "|", "^", "<<", ">>", "=", "<", ">", "<=", ">=", "<>", "<=>", "like", "regexp", "~", "xor", "is null", "is true", "is
// false", "between" (value, low, high), "collate" (value, name). Negated forms are wrapped in Not.
type Call struct {
	Pos
	Name       string // lower case
	Database   string // of a stored function, if written
	Args       []Expr
	Distinct   bool
	Star       bool // COUNT(*)
	OrderBy    []OrderItem
	Separator  *string // GROUP_CONCAT
	Limit      *Limit  // GROUP_CONCAT
	Unit       string  // interval functions: "month", "day_hour", ...
	Filter     Expr    // FILTER (WHERE ...) of an aggregate
	Operator   bool
	Athena     bool // it was written in that dialect
	Truncating bool // a division, in a statement with words of an engine in which 47 / 10 is 4

	IgnoreNulls bool // LAG and the like: only rows whose value is not NULL
	FromLast    bool // NTH_VALUE
	Over        *Window
}

// Calls that only the binder writes.
const (
	MissingTest = "is missing"  // neither a value nor a word was reported
	ResultText  = "result text" // a value as text, with its sign, or else its word
)

// Logic is a chain of AND or OR.
type Logic struct {
	Pos
	Or       bool
	Operands []Expr
}

// Not is NOT.
type Not struct {
	Pos
	Operand Expr
}

// In is [NOT] IN over a list or a query.
type In struct {
	Pos
	Operand Expr
	List    []Expr
	Query   Query
	Negate  bool
}

// Case is CASE; Operand is nil for the searched form.
type Case struct {
	Pos
	Operand      Expr
	Whens, Thens []Expr
	Else         Expr
}

// Cast is CAST and CONVERT; Type is the SQL name with its parameters.
type Cast struct {
	Pos
	Operand Expr
	Type    string
	Try     bool // TRY_CAST: NULL instead of an error
	Athena  bool // it was written in that dialect
}

// Tuple is a row of values, (a, b).
type Tuple struct {
	Pos
	Items []Expr
}

// Subquery is a query used as a value; with Exists, as a test.
type Subquery struct {
	Pos
	Query  Query
	Exists bool
}

// Quantified is expr op ANY|ALL (query).
type Quantified struct {
	Pos
	Op      string
	All     bool
	Operand Expr
	Query   Query
}

// Window is an OVER clause, or a named window.
type Window struct {
	Pos
	Name        string // the named window it refers to
	Whole       bool   // OVER name, without parentheses
	PartitionBy []Expr
	OrderBy     []OrderItem
	Frame       *Frame // nil when none is written
}

// Frame is ROWS, RANGE or GROUPS of a window. A bound without BETWEEN is its start, and its end is CURRENT ROW.
type Frame struct {
	Unit       FrameUnit
	Start, End FrameBound
	Exclude    FrameExclusion
}

// FrameUnit is the unit of a frame's bounds.
type FrameUnit uint8

// The units.
const (
	RangeFrame FrameUnit = iota
	RowsFrame
	GroupsFrame
)

// FrameExclusion is a frame's EXCLUDE clause.
type FrameExclusion uint8

// EXCLUDE NO OTHERS, CURRENT ROW, GROUP and TIES.
const (
	ExcludeNone FrameExclusion = iota
	ExcludeCurrentRow
	ExcludeGroup
	ExcludeTies
)

// FrameBoundKind is the kind of a frame bound.
type FrameBoundKind uint8

// The bounds.
const (
	UnboundedPreceding FrameBoundKind = iota
	Preceding
	CurrentRow
	Following
	UnboundedFollowing
)

// FrameBound is one end of a frame; Distance and, for INTERVAL, Unit belong to Preceding and Following.
type FrameBound struct {
	Kind     FrameBoundKind
	Distance Expr
	Unit     string
}

// NamedWindow is one element of WINDOW.
type NamedWindow struct {
	Name   string
	Window Window
}
