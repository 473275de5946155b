package sqlparse

// Select is SELECT ... FROM ... .
type Select struct {
	Pos
	With     []CTE
	Distinct bool
	Items    []SelectItem
	From     []TableExpr // the comma-separated tables
	Where    Expr
	GroupBy  []Expr
	Rollup   bool
	Sets     [][]Expr // GROUPING SETS, each a subset of GroupBy; nil if absent
	GroupAll bool     // GROUP BY ALL: by every item without an aggregate
	Having   Expr
	Qualify  Expr // a condition on window functions
	Windows  []NamedWindow
	OrderBy  []OrderItem
	Limit    *Limit
	LimitBy  *LimitBy    // applies before Limit
	Into     []*Variable // user variables that receive the columns of the single result row
	// if set, the items are standalone values of the clause so named, and aggregates are not allowed
	ValuesClause string
	// WithSlot adds _source and _period to the items, if each row has them. No SQL text sets it.
	WithSlot bool
}

// SetKind is a set operation.
type SetKind uint8

// The set operations.
const (
	Union SetKind = iota
	Intersect
	Except
)

// SetOperation is UNION, INTERSECT or EXCEPT. Distinct is set unless ALL was written.
type SetOperation struct {
	Pos
	Kind        SetKind
	With        []CTE
	Left, Right Query
	Distinct    bool
	OrderBy     []OrderItem
	Limit       *Limit
}

// Rows is VALUES ROW(...), ... .
type Rows struct {
	Pos
	Items   [][]Expr
	OrderBy []OrderItem
	Limit   *Limit
}

// CTE is one WITH element.
type CTE struct {
	Pos
	Name      string
	Columns   []string
	Query     Query
	Recursive bool
}

// SelectItem is one element of the select list. Star items have no Expr; Table and Database qualify them.
type SelectItem struct {
	Pos
	Star            bool
	Except          []string // columns excluded from the star
	Database, Table string
	Expr            Expr
	Alias           string
	Text            string // source text; names the column if there is no alias
}

// LimitBy keeps the first rows of each combination of Keys: LIMIT n BY of ClickHouse, and DISTINCT ON with a count of
// 1.
type LimitBy struct {
	Limit Limit
	Keys  []Expr
}

// TableExpr is *TableName, *DerivedTable, *TableFunction, *Pivot, *Summary or *Join.
type TableExpr interface {
	Position() Pos
	tableExpr()
}

// TableName is a table, a view or a CTE by name.
type TableName struct {
	Pos
	Database, Name, Alias string
	AsOf                  *AsOf   // nil for the current version
	Sample                *Sample // nil for all rows

	Rewritten     bool // UPDATE or DELETE reads it to store it anew; no SQL text sets this
	WithPositions bool // with Rewritten: the position of each row is read too
}

// AsOf selects a past version of a table by catalog index or, if Time is set, by timestamp.
type AsOf struct {
	Pos
	Time bool
	At   Expr
}

// Sample is a TABLESAMPLE clause. The same seed selects the same rows.
type Sample struct {
	Pos
	Percent, Seed Expr
}

// DerivedTable is a subquery in FROM.
type DerivedTable struct {
	Pos
	Query   Query
	Alias   string
	Columns []string
	Lateral bool
}

// Pivot is Source PIVOT (Measures FOR For IN (In)), or the same with UNPIVOT. Several columns or values are a *Tuple.
type Pivot struct {
	Pos
	Unpivot      bool
	IncludeNulls bool // UNPIVOT keeps the rows whose values are all NULL
	Source       TableExpr
	Measures     []SelectItem // aggregates; for UNPIVOT, the name of the value column
	For          Expr
	In           []SelectItem // values; for UNPIVOT, columns
	GroupBy      []Expr       // nil: all columns that PIVOT does not read
	Alias        string
	Columns      []string
}

// JoinKind determines how a join treats unmatched rows.
type JoinKind uint8

// The joins.
const (
	InnerJoin JoinKind = iota
	LeftJoin
	RightJoin
	FullJoin
)

// Join is a join of two tables.
type Join struct {
	Pos
	Kind        JoinKind
	Natural     bool
	Asof        bool // each left row meets only the nearest right row
	Left, Right TableExpr
	On          Expr
	Using       []string
}

func (*Select) statement()       {}
func (*SetOperation) statement() {}
func (*Rows) statement()         {}

func (*Select) query()       {}
func (*SetOperation) query() {}
func (*Rows) query()         {}

func (*TableName) tableExpr()    {}
func (*DerivedTable) tableExpr() {}
func (*Pivot) tableExpr()        {}
func (*Join) tableExpr()         {}

// CrossJoin joins tables from the left without a condition; nil for none.
func CrossJoin(list []TableExpr) TableExpr {
	if len(list) == 0 {
		return nil
	}
	out := list[0]
	for _, t := range list[1:] {
		out = &Join{Pos: t.Position(), Left: out, Right: t}
	}
	return out
}

func queryPos(q Query) Pos {
	switch q := q.(type) {
	case *Select:
		return q.Pos
	case *SetOperation:
		return q.Pos
	case *Rows:
		return q.Pos
	}
	return Pos{}
}
