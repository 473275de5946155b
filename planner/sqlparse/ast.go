package sqlparse

// Statement is one of *Explain, *Show, *Use, *Set, *Prepare, *Execute, *Deallocate, *CreateTable, *AlterTable, *DropTable, *CreateView, *DropView,
// *Insert, *Delete, *Update, or a Query.
type Statement interface{ statement() }

// Query is a statement that returns rows: *Select, *SetOperation or *Rows.
type Query interface {
	Statement
	query()
}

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
	Alone    string      // if set, the items are standalone values of the clause so named, and aggregates are not allowed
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

// OrderItem is one element of ORDER BY.
type OrderItem struct {
	Expr  Expr
	Desc  bool
	Nulls NullOrder
}

// NullOrder says where NULLs go.
type NullOrder uint8

// The NULL orders. By default NULL sorts before every value.
const (
	NullsDefault NullOrder = iota
	NullsFirst
	NullsLast
)

// Limit is LIMIT and OFFSET.
type Limit struct{ Count, Offset Expr }

// LimitBy keeps the first rows of each combination of Keys: LIMIT n BY of ClickHouse, and DISTINCT ON with a count of 1.
type LimitBy struct {
	Limit Limit
	Keys  []Expr
}

// TableExpr is *TableName, *DerivedTable, *Pivot or *Join.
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
	Left, Right TableExpr
	On          Expr
	Using       []string
}

// Explain is EXPLAIN. With Analyze the query is also executed.
type Explain struct {
	Analyze bool
	JSON    bool
	Query   Query
}

// ShowKind identifies the form of a SHOW statement.
type ShowKind uint8

// The forms of SHOW.
const (
	ShowTables ShowKind = iota
	ShowColumns
	ShowCreateTable
	ShowDatabases
	ShowVariables
	ShowWarnings
	ShowFunctions
	ShowIndexes
	ShowTableStatus
	ShowCreateView
	ShowCreateDatabase
	ShowFixed // a result that does not depend on any table; the statement names the topic
)

// Show is SHOW and DESCRIBE.
type Show struct {
	Pos      // of the table, if any
	Kind     ShowKind
	Full     bool
	Global   bool   // SHOW GLOBAL VARIABLES: ignore session overrides
	Database string // "" when none is named
	Table    string
	Topic    string // the topic of ShowFixed
	Like     string // pattern, "" for none
	Where    Expr   // evaluated over the result columns
}

// Use is USE name.
type Use struct {
	Pos
	Database string
}

// ColumnDef is a column of CREATE or ALTER TABLE.
type ColumnDef struct {
	Pos
	Name, Type string
}

// CreateTable is CREATE TABLE. Ignored lists the clauses that have no meaning here.
type CreateTable struct {
	Pos
	Name        string
	IfNotExists bool
	Columns     []ColumnDef
	Layout
	Query   Query // AS SELECT; its columns are added to the declared ones
	Ignored []string
}

// AlterKind is one change that ALTER TABLE makes.
type AlterKind uint8

// The changes.
const (
	AddColumn AlterKind = iota
	ModifyColumn
	RenameColumn
	DropColumn
)

// AlterAction is one change. For RenameColumn, Column.Name is the new name.
type AlterAction struct {
	Kind   AlterKind
	Old    string // ModifyColumn, RenameColumn, DropColumn
	OldPos Pos
	Column ColumnDef
}

// AlterTable is ALTER TABLE.
type AlterTable struct {
	Pos
	Name    string
	Actions []AlterAction
}

// DropTable is DROP TABLE.
type DropTable struct {
	Tables   []TableName
	IfExists bool
}

func (*Select) statement()       {}
func (*SetOperation) statement() {}
func (*Rows) statement()         {}
func (*Explain) statement()      {}
func (*Show) statement()         {}
func (*Use) statement()          {}
func (*CreateTable) statement()  {}
func (*AlterTable) statement()   {}
func (*DropTable) statement()    {}

func (*Select) query()       {}
func (*SetOperation) query() {}
func (*Rows) query()         {}

func (*TableName) tableExpr()    {}
func (*DerivedTable) tableExpr() {}
func (*Pivot) tableExpr()        {}
func (*Join) tableExpr()         {}
