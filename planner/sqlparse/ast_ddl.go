package sqlparse

// ColumnDef is a column of CREATE or ALTER TABLE.
type ColumnDef struct {
	Pos
	Name, Type    string
	AutoIncrement bool // only in a temporary table

	Default   string // an expression in MySQL's dialect, or ""
	Collation string // in lower case, or ""
	Comment   *string
}

// Layout is the partitioning and sort order of a new table, as SHOW CREATE TABLE prints them:
//
//	CREATE TABLE t (a TEXT, b DATETIME) PARTITION BY (a, month(b)) ORDER BY (a, b)
type Layout struct {
	PartitionBy []Name // columns, or transforms of them: month(b)
	SortBy      []Name
}

// CreateTable is CREATE TABLE. Ignored lists the clauses that have no meaning here.
type CreateTable struct {
	Pos
	Database    string
	Name        string
	IfNotExists bool
	Replace     bool
	Temporary   bool
	Reference   bool
	Comment     *string
	Like        *TableName // the table whose definition is copied
	Columns     []ColumnDef
	Layout
	Key       Key
	Subject   *Subject
	NoSubject bool // SUBJECT NONE
	Protected bool
	Collation string // of the text columns that name none; in lower case
	Query     Query  // AS SELECT; its columns are added to the declared ones
	Ignored   []string
}

func (*CreateTable) statement() {}

// AlterKind is one change that ALTER TABLE makes.
type AlterKind uint8

// The changes.
const (
	AddColumn AlterKind = iota
	ModifyColumn
	RenameColumn
	DropColumn
	SetDefault // or drop it, if Column has none
)

// AlterAction is one change. For RenameColumn, Column.Name is the new name.
type AlterAction struct {
	Kind   AlterKind
	Old    string // all but AddColumn
	OldPos Pos
	Column ColumnDef
}

// AlterTable is ALTER TABLE.
type AlterTable struct {
	Pos
	Database string
	Name     string
	IfExists bool
	Actions  []AlterAction
	Comment  *string

	Key       *Key     // nil unless the statement concerns it
	OrderBy   []string // nil unless the statement concerns it; empty for UNSET ORDER
	Reference *bool    // SET or UNSET REFERENCE; nil for neither
	Subject   *Subject // SET or UNSET SUBJECT; nil for neither
	NoSubject bool     // SET SUBJECT NONE
	Protected *bool    // SET or UNSET PROTECTED; nil for neither
}

func (*AlterTable) statement() {}

// DropTable is DROP TABLE.
type DropTable struct {
	Tables    []TableName
	IfExists  bool
	Temporary bool // a stored table of the same name must stay
	Release   bool // DROP RELEASE
}

func (*DropTable) statement() {}

// CreateView is CREATE VIEW or ALTER VIEW; the latter requires an existing view. Ignored lists the clauses that have no
// effect here.
type CreateView struct {
	Pos
	Database string
	Name     string
	Replace  bool
	Alter    bool
	Definer  bool     // SQL SECURITY DEFINER
	Columns  []string // nil to use the query's names
	Query    Query
	Text     string // source text of the query
	Ignored  []string

	Materialized bool
	IfNotExists  bool // only if Materialized
	Snapshot     bool // likewise; it keeps its rows until REFRESH
}

func (*CreateView) statement() {}

// DropView is DROP VIEW.
type DropView struct {
	Views        []TableName
	Materialized bool
	IfExists     bool
}

func (*DropView) statement() {}
