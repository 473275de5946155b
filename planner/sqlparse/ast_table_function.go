package sqlparse

// TableFunction is a function in FROM that returns rows. It may read the tables to its left.
type TableFunction struct {
	Pos
	Call       *Call        // of JSON_TABLE, the arguments are the document and the row path
	Ordinality bool         // WITH ORDINALITY
	JSON       []JSONColumn // the COLUMNS of JSON_TABLE
	Alias      string
	Columns    []string
}

func (*TableFunction) tableExpr() {}

// JSONColumn is an element of the COLUMNS of JSON_TABLE. FOR ORDINALITY has no Path; NESTED PATH has no Name.
type JSONColumn struct {
	Pos
	Name             string
	Type             string // as in Cast
	Path             Expr
	Exists           bool
	OnEmpty, OnError JSONFallback
	Nested           []JSONColumn
}

// JSONFallback is the response to ON EMPTY or ON ERROR. The zero value is NULL.
type JSONFallback struct {
	Error   bool
	Default Expr
}
