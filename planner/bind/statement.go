package bind

import (
	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/bind/units"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Runner executes a plan during binding and passes its rows to yield, which may keep them.
type Runner func(plan logical.Node, yield func([]schema.Value) error) error

// maxQueryDepth limits the nesting of derived tables, subqueries and set operations.
const maxQueryDepth = 50

// statement is the context that all binders of one SQL text share. Each view has its own text, and so its own
// statement.
type statement struct {
	report     *diag.Reporter
	env        *expr.Env
	session    session
	run        Runner
	quotients  quotient.Options
	totals     *statementTotals
	companions companionTables
	viewStack  []string // views being expanded, outermost first
	stored     bool     // the text is that of an existing view

	onUnqualified func(sqlparse.Pos, string)                           // see Binder
	temporary     func(database, name string) (*logical.Values, error) // likewise; nil within a stored view

	onDoubt, onRefusal func(doubt.Doubt) // see Binder

	passedOn passedColumns // of a standard view

	outermost sqlparse.Query // the query whose origins are wanted
	origins   []Origin

	seed          uint64   // see seedAt
	functionStack []string // stored functions being inlined, outermost first

	depth         int // current query nesting
	derivedTables int // bound so far

	defaults map[schema.Column]schema.Value // evaluated so far

	mayNameSubject *bool // whether the text does; nil until a table asks

	partialStars []sqlparse.Pos // where * left out a column that the principal may not read

	// The remaining fields are set by newQueryBinder.
	names        *resolver
	functions    *function.Binder
	decorrelator *decorrelate.Decorrelator

	storedFunctions *storedBinder

	// Expressions and queries nest. These two are how a specialized binder calls back into the dispatchers.
	bindExpr  func(clause, sqlparse.Expr) (expr.Expr, error)
	bindQuery func(sqlparse.Query) (logical.Node, error)
}

// statementTotals holds the counters that a statement shares with its views.
type statementTotals struct {
	tables int
	params decorrelate.ParamIDs

	functionCalls int
	collations    collations

	units      map[*schema.Table]units.Meaning // of the tables that have one
	addedSigns int                             // see Binder.AddedSigns
	keepsUnits bool                            // the plan's values are assigned beside the units of their own rows

	companions bool // some table has companions
	markers    bool // some expression has a marker of package reported

	writtenKeys map[*logical.Sort]int // of a SELECT with LIMIT; its other keys break ties

	scans  map[*logical.Scan]Access
	hashes map[expr.Expr]hashedColumn // by mask

	named   []string  // see Binder
	applied []*Filter // those that have reached a table
	missed  []missedTable

	stores   bool  // the select lists that are being bound go into a table
	planOnly bool  // see Binder
	volatile *bool // see Binder

	mistakes []string // see Binder
	isPolicy bool     // see function.Binder.AsMySQL

	viewMasks map[*schema.Table][]string // for each column of a standard view; see passedColumns
}

func (t *statementTotals) markVolatile() {
	if t.volatile != nil {
		*t.volatile = true
	}
}

func (st *statement) bindExprs(c clause, list []sqlparse.Expr) ([]expr.Expr, error) {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		var err error
		if out[i], err = st.bindExpr(c, e); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// fold evaluates constant subexpressions. One that fails is left in place, so it fails only if a row reaches it.
func (st *statement) fold(e expr.Expr) expr.Expr {
	out := expr.Fold(e, st.env)
	if c := st.totals.collations.of(e); out != e && c.name != "" {
		return st.withCollation(out, c)
	}
	return out
}

// share keeps a function that repeats a large operand from growing exponentially when it is nested. See expr.Share.
func (st *statement) share(e expr.Expr, operands ...expr.Expr) expr.Expr {
	out := expr.Share(e, operands...)
	if out != e {
		st.totals.collations.set(out, st.totals.collations.of(e))
	}
	return out
}

// foldToLiteral is fold for contexts that require a literal. A quotient is rounded to MySQL's internal scale.
func (st *statement) foldToLiteral(e expr.Expr) expr.Expr {
	if e = st.fold(e); len(e.Args()) > 0 {
		e = quotient.WithGuardDigits(e)
	}
	return st.fold(expr.Rounded(e))
}

// withConcreteType makes an untyped NULL a VARCHAR, which every output format supports.
func withConcreteType(e expr.Expr) expr.Expr {
	if e.Type().Kind == schema.Null {
		return &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)}
	}
	return e
}
