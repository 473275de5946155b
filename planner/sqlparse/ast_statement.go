package sqlparse

// Name is an identifier with its position.
type Name struct {
	Pos
	Name string
}

// Explain is EXPLAIN. With Analyze the query is also executed.
type Explain struct {
	Analyze bool
	JSON    bool
	Query   Query
}

func (*Explain) statement() {}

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
	ShowCreateFunction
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

	IfNotExists bool // SHOW CREATE DATABASE IF NOT EXISTS
}

func (*Show) statement() {}

// Use is USE name.
type Use struct {
	Pos
	Database string
}

func (*Use) statement() {}

// Setting is one element of SET.
type Setting struct {
	Pos
	Name   string // lower case
	User   bool   // @name
	Global bool   // server scope rather than session scope
	Value  Expr   // nil for DEFAULT

	NextTransaction bool // SET TRANSACTION without SESSION
}

// Set is SET of variables.
type Set struct{ Settings []Setting }

func (*Set) statement() {}

// Prepare is PREPARE name FROM. The statement is a string, a variable or, as in Athena and Trino, written inline.
type Prepare struct {
	Name
	Text     string
	From     int       // source offset of an inline statement; 0 if it was quoted
	Variable *Variable // nil when there is a Text
}

func (*Prepare) statement() {}

// Execute is EXECUTE name USING values. EXECUTE IMMEDIATE has a string or a variable instead of the name.
type Execute struct {
	Name
	Immediate Expr
	Using     []Expr
	Explain   *Explain // without a Query; nil to run the statement
}

func (*Execute) statement() {}

// Deallocate is DEALLOCATE PREPARE.
type Deallocate struct{ Name }

func (*Deallocate) statement() {}

// Insert is INSERT INTO table (columns) with either Rows or Query.
type Insert struct {
	Pos      // of the table
	Database string
	Table    string
	Columns  []Name   // nil for all columns
	Rows     [][]Expr // VALUES; a nil expression is DEFAULT
	Query    Query
}

func (*Insert) statement() {}

// Delete is DELETE FROM table WHERE condition.
type Delete struct {
	Pos      // of the table
	Database string
	Table    string
	Alias    string
	Where    Expr // nil: every row
}

func (*Delete) statement() {}

// Update is UPDATE table SET column = value, ... WHERE condition.
type Update struct {
	Pos      // of the table
	Database string
	Table    string
	Alias    string
	Set      []Assignment
	Where    Expr // nil: every row
}

func (*Update) statement() {}

// Assignment is one element of SET; a nil Value is DEFAULT.
type Assignment struct {
	Name
	Value Expr
}

// TransactionKind identifies a statement that controls a transaction.
type TransactionKind uint8

// The statements that control a transaction.
const (
	Begin TransactionKind = iota
	Commit
	Rollback
	RollbackToSavepoint
)

// Transaction is BEGIN, COMMIT or ROLLBACK.
type Transaction struct {
	Kind                TransactionKind
	ReadOnly, ReadWrite bool
	Snapshot            bool // WITH CONSISTENT SNAPSHOT
	Chain               bool // AND CHAIN
}

func (*Transaction) statement() {}

// NoOp is a statement with nothing to do here, such as LOCK TABLES, FLUSH TABLES or a comment for another server.
type NoOp struct {
	Tables []TableName // must exist
	Locks  bool
}

func (*NoOp) statement() {}
