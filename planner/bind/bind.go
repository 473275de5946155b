package bind

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Binder resolves one statement against one snapshot. It serves one goroutine and one statement.
type Binder struct {
	Text      string // of the statement, for errors
	Tables    Tables
	Policy    Policy // nil allows everything
	Principal Principal
	Params    map[string]any
	Settings  map[string]schema.Value // session variables that differ from Variables
	User      map[string]schema.Value // user variables, by their names in lower case
	Missing   *bool                   // of a statement that is only looked at: values that are missing yet are NULL, and this is set
	Use       string                  // the database of unqualified names, "" for the one there is
	Env       *expr.Env               // the query's time and zone, for folding what is constant
	Past      Past                    // for AS OF; nil: there is none
	Run       Runner                  // for recursive expressions; nil: they are bound and have no rows

	Sizes func(table uint32) (rows, bytes int64) // what information_schema says; nil: nothing

	Warnings []Warning

	places     map[expr.Expr]sqlparse.Pos
	ctes       map[string]common
	depth      int        // of queries in FROM and in expressions
	joins      int        // that lie within each other
	queries    int        // in FROM, all together
	around     *enclosing // the query in whose expression the one at hand stands
	parameters int        // that subqueries have, all together
	recursed   map[*sqlparse.CTE]logical.Node

	overIntervals map[*sqlparse.Call]bool // aggregates whose result intervalResult has yet to convert

	views  []string // whose query this is, outermost first
	named  *int     // tables so far, those of views included
	denied bool     // a table is there that the principal may not see

	version uint64 // the catalog index as of which tables are read, 0 for that of the query
}

// Warning tells of something legal that is probably not what was meant.
type Warning = sqlparse.Warning

// Bind returns the plan of a query. Errors point into the text.
func (b *Binder) Bind(q sqlparse.Query) (logical.Node, error) {
	n, err := b.bindUnrounded(q)
	if err != nil {
		return nil, err
	}
	return lowerQuotients(n), nil
}

// bindUnrounded is Bind for a caller that computes with the query's columns, and lowers quotients afterwards.
func (b *Binder) bindUnrounded(q sqlparse.Query) (logical.Node, error) {
	b.places, b.recursed = map[expr.Expr]sqlparse.Pos{}, map[*sqlparse.CTE]logical.Node{}
	n, err := b.query(q)
	if err != nil {
		return nil, err
	}
	return b.intervalsAsText(n), nil
}

// maxNodes bounds a tree: a subquery that is joined by the values around it holds the query around it again.
const maxNodes = 20_000

func (b *Binder) query(q sqlparse.Query) (logical.Node, error) {
	n, err := b.anyQuery(q)
	if err == nil && larger(n, maxNodes) {
		return nil, b.errorf(sqlparse.Pos{}, errs.TooLarge, "too-deep", 3064, "the statement comes to more than %d steps, each use of a subquery and of a common table expression counted", maxNodes)
	}
	return n, err
}

func (b *Binder) anyQuery(q sqlparse.Query) (logical.Node, error) {
	switch q := q.(type) {
	case *sqlparse.Select:
		return b.selectQuery(q)
	case *sqlparse.SetOperation:
		return b.setOperation(q)
	case *sqlparse.Rows:
		return b.rows(q)
	}
	return nil, fmt.Errorf("BUG: no binding for %T", q)
}

func (b *Binder) database() string {
	if b.Use == "" {
		return system.Database
	}
	return b.Use
}

func (b *Binder) errorf(p sqlparse.Pos, kind errs.Kind, code string, errno int, format string, args ...any) *errs.Error {
	return sqlparse.Errorf(b.Text, p, kind, code, errno, format, args...)
}

func (b *Binder) unsupported(p sqlparse.Pos, what string) error {
	return b.errorf(p, errs.Meaning, "unsupported-syntax", 1235, "not supported yet: %s", what).
		WithHint("supported is SELECT ... FROM tables, derived tables and joins of them, and UNION, with WHERE, GROUP BY, HAVING, ORDER BY and LIMIT")
}

func (b *Binder) warn(p sqlparse.Pos, code, format string, args ...any) {
	b.Warnings = append(b.Warnings, Warning{Code: code, Message: fmt.Sprintf(format, args...), Pos: p})
}

// at gives an error from below its place in the statement and, where it is known, MySQL's number.
func (b *Binder) at(err error, p sqlparse.Pos) error {
	e := errs.As(err)
	if e == nil {
		return err
	}
	if e.SQL == nil {
		e.SQL = sqlparse.Locate(b.Text, p)
	}
	if e.MySQL == 0 {
		e.MySQL = map[string]int{"unknown-function": 1305, "bad-arguments": 1582, "bad-aggregate": 1582, "type-mismatch": 1210, "bad-literal": 1292, "bad-cast": 1292}[e.Code]
	}
	return err
}

// fold evaluates what is constant. What fails to evaluate stays: it fails when a row needs it.
func (b *Binder) fold(e expr.Expr) expr.Expr { return expr.Fold(e, b.Env) }

func equalFold(a, b string) bool { return strings.EqualFold(a, b) }
