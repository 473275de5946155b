package sqlparse

// Statement is one of *Explain, *Show, *Use, *Set, *Prepare, *Execute, *Deallocate, *CreateTable, *AlterTable, *DropTable, *CreateView, *DropView,
// *Insert, *Delete, *Update, or a Query.
type Statement interface{ statement() }

// Query is a statement that gives rows: *Select, *SetOperation or *Rows.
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
	From     []TableExpr // joined by comma
	Where    Expr
	GroupBy  []Expr
	Rollup   bool
	Sets     [][]Expr // GROUPING SETS, each of expressions of GroupBy; nil for none
	GroupAll bool     // GROUP BY ALL: by every item without an aggregate
	Having   Expr
	Qualify  Expr // a condition on window functions
	Windows  []NamedWindow
	OrderBy  []OrderItem
	Limit    *Limit
	LimitBy  *LimitBy    // applies before Limit
	Into     []*Variable // user variables that get the columns of the one row
	Alone    string      // the items are no rows' but values by themselves, in a clause of this name: nothing is aggregated
}

// SetKind is a set operation.
type SetKind uint8

// The set operations.
const (
	Union SetKind = iota
	Intersect
	Except
)

// SetOperation is UNION, INTERSECT or EXCEPT, Distinct without ALL.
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
	Except          []string // columns that the star leaves out
	Database, Table string
	Expr            Expr
	Alias           string
	Text            string // as written, the column's name when there is no alias
}

// OrderItem is one element of ORDER BY.
type OrderItem struct {
	Expr  Expr
	Desc  bool
	Nulls NullOrder
}

// NullOrder says where NULLs go.
type NullOrder uint8

// Where NULLs go: by default they are less than all values.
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
	AsOf                  *AsOf   // nil for the newest
	Sample                *Sample // nil for all rows
}

// AsOf names a state of the past by its catalog index, or with Time by when it was.
type AsOf struct {
	Pos
	Time bool
	At   Expr
}

// Sample is a share of a table's rows. Equal seeds choose equal rows.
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
	Measures     []SelectItem // aggregates; of UNPIVOT the name of the column of values
	For          Expr
	In           []SelectItem // values; of UNPIVOT columns
	GroupBy      []Expr       // nil: all columns that PIVOT does not read
	Alias        string
	Columns      []string
}

// JoinKind is how a join treats rows without a partner.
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

// Explain asks for the plan of a statement, and with Analyze for a run of it.
type Explain struct {
	Analyze bool
	JSON    bool
	Query   Query
}

// ShowKind says what SHOW asks for.
type ShowKind uint8

// What SHOW can ask for.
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
	ShowFixed // What says which: an answer that does not depend on tables
)

// Show is SHOW and DESCRIBE.
type Show struct {
	Pos      // of the table, if any
	Kind     ShowKind
	Full     bool
	Plain    bool   // of variables: as the server has them, whatever the session says
	Database string // "" when none is named
	Table    string
	What     string // ShowFixed
	Like     string // pattern, "" for none
	Where    Expr   // over the columns of the answer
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
	Query   Query // AS SELECT: its rows, and its columns beside those that are declared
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
