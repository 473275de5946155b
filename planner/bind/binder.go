package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/function"
	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Binder resolves one statement against one snapshot. It is not safe for concurrent use.
type Binder struct {
	Text          string // the statement's SQL, for error positions
	Tables        Tables
	Policy        Policy   // nil allows everything
	Principal     string   // for CURRENT_USER()
	Roles         []string // for CURRENT_ROLE()
	Params        map[string]any
	Settings      map[string]schema.Value // session variables that differ from system.Variables
	UserVariables map[string]schema.Value // user variables by lower-case name
	Missing       *bool                   // non-nil for PREPARE: unbound values become NULL and set it
	Use           string                  // database of unqualified names; "" for the default
	Env           *expr.Env               // the query's time and zone, for constant folding
	ZoneIsImplied bool                    // that zone is not UTC, and only the platform has chosen it
	SnapshotAt    Past                    // nil rejects AS OF
	Quotients     quotient.Options
	Run           Runner // nil binds recursive CTEs without running them
	PlanOnly      bool   // Run gets the anchor and one round of a recursive CTE, and returns no rows
	Seed          uint64 // of RAND; the same for all binders of a statement, and unknown to its author
	Volatile      *bool  // if not nil, set when the statement reads the clock, its connection or RAND

	Sizes    func(table uint32) (rows, bytes int64) // for information_schema; nil reports NULL
	OnTable  func(*schema.Table, Access)            // called for each table, list and granted view; may be nil
	OnSystem func(name string)                      // likewise for each system table
	Auditor  bool                                   // no table can shadow the name assay.audit

	// OnFunction, unless nil, is called for each call of a stored function.
	OnFunction func(*StoredFunction)
	// OnUnqualified, unless nil, is called where Text names a table, view or function without its database.
	OnUnqualified func(at sqlparse.Pos, foundIn string)

	// Temporary, unless nil, returns the rows of the temporary table with a name of the catalog, or nil. It shadows a
	// stored table, but not within a stored view.
	Temporary func(database, name string) (*logical.Values, error)

	// MayHold reports whether the companion with this ID may have values. nil turns the warnings about them off.
	MayHold func(scan *logical.Scan, column uint32) bool

	// OnDoubt, unless nil, gets the warnings that hold only for some data. Its caller runs their probes.
	OnDoubt func(doubt.Doubt)
	// OnRefusal gets the doubts that have a Refusal. If it is nil, they are not raised.
	OnRefusal func(doubt.Doubt)

	// Filters restrict the tables of the query that Bind is given. Each must have a condition.
	Filters []*Filter
	// SignSuffix, unless empty, makes Bind add the signs of the selected numbers. See reported.AppendSigns.
	SignSuffix string
	AddedSigns int // Bind sets it to the number of such columns, which come last
	// Named is set by Bind. It lists the tables and views that the query reads with the principal's own rights, and
	// system tables as assay.NAME.
	Named []string

	// Mistakes are the codes of the warnings that also reach the reader of a granted view, without their details.
	Mistakes []string
	// WideQuotients makes Bind show divisions with quotient.StoredScale decimals. Bind sets ShowsDivision if there
	// are any.
	WideQuotients, ShowsDivision bool

	Warnings []Warning // appended to by every call
	Origins  []Origin  // of the result's columns, set by Bind; nil unless the query is a plain SELECT
}

// Warning flags SQL that is valid but probably not what the author meant.
type Warning = sqlparse.Warning

// Bind returns the plan of a query. Errors point into the text.
func (b *Binder) Bind(q sqlparse.Query) (_ logical.Node, err error) {
	defer b.Env.Budget().Begin().End(&err)
	st := b.begin()
	st.outermost = q
	n, err := st.bindResult(q, b.SignSuffix)
	if err == nil && st.session.divIncrement() >= function.DefaultDivIncrement { // else few decimals were asked for
		n, b.ShowsDivision, err = quotient.WarnOfZeros(n, b.WideQuotients)
	}
	if err != nil {
		return nil, err
	}
	st.warnOfIdleFilters(b.Filters)
	b.Origins, b.Named, b.AddedSigns = st.origins, st.totals.named, st.totals.addedSigns
	return b.Quotients.Lower(n), nil
}

// BindForVariables is Bind for a query whose values become variables, which keep more digits of a quotient.
func (b *Binder) BindForVariables(q sqlparse.Query) (_ logical.Node, err error) {
	defer b.Env.Budget().Begin().End(&err)
	n, err := b.begin().bindResult(q, "")
	if err != nil {
		return nil, err
	}
	p := logical.Identity(n)
	if top, ok := n.(*logical.Project); ok {
		p.Input, p.Exprs = top.Input, slices.Clone(top.Exprs)
	}
	for i, e := range p.Exprs {
		p.Exprs[i] = quotient.WithGuardDigits(e)
	}
	return b.Quotients.Lower(p), nil
}

// FilterRows removes from v the rows that do not satisfy the predicate, as in SHOW ... WHERE.
func (b *Binder) FilterRows(v *logical.Values, where sqlparse.Expr) (err error) {
	defer b.Env.Budget().Begin().End(&err)
	st := b.begin()
	s := newScope("", v.Columns)
	cond, err := st.bindExpr(clause{name: "WHERE", scope: s}, where)
	if err == nil {
		cond, err = expr.ToPredicate(cond)
	}
	if err != nil {
		return st.report.Locate(err, where.Position())
	}

	p, err := expr.Compile(st.fold(reported.StripExpr(cond)), b.Env)
	if err != nil {
		return err
	}

	rows := &batch.Batch{Len: len(v.Rows)}
	for i, f := range v.Columns {
		column := batch.NewBuilder(f.Type, len(v.Rows))
		for _, r := range v.Rows {
			column.Value(r[i])
		}
		rows.Cols = append(rows.Cols, column.Finish())
	}

	matches, err := p.Filter(rows)
	if err != nil {
		return st.report.Locate(err, where.Position())
	}

	var filtered [][]schema.Value
	for _, i := range matches {
		filtered = append(filtered, v.Rows[i])
	}
	v.Rows = filtered
	return nil
}

// begin returns fresh binding state for one call. enclosingViews names the view that is being defined, if any.
func (b *Binder) begin(enclosingViews ...string) *queryBinder {
	st := &statement{
		report: b.reporter(),
		env:    b.Env,
		session: session{
			zoneIsImplied: b.ZoneIsImplied,
			principal:     b.Principal,
			roles:         b.Roles,
			database:      b.Use,
			params:        b.Params,
			settings:      b.Settings,
			userVars:      b.UserVariables,
			missing:       b.Missing,
		},
		onDoubt:    b.OnDoubt,
		onRefusal:  b.OnRefusal,
		defaults:   map[schema.Column]schema.Value{},
		seed:       b.Seed,
		run:        b.Run,
		quotients:  b.Quotients,
		totals:     &statementTotals{planOnly: b.PlanOnly, volatile: b.Volatile, mistakes: b.Mistakes},
		companions: companionTables{mayHold: b.MayHold},
		viewStack:  enclosingViews,
	}
	st.onUnqualified, st.temporary = b.OnUnqualified, b.Temporary
	return newQueryBinder(st, b.newCatalog())
}

func (b *Binder) reporter() *diag.Reporter { return diag.NewReporter(b.Text, &b.Warnings) }

func (b *Binder) newCatalog() *catalog {
	cat := &catalog{snapshot: b.Tables, policy: b.Policy, onTable: b.OnTable, past: b.SnapshotAt, auditor: b.Auditor}
	cat.onSystem, cat.onFunction = b.OnSystem, b.OnFunction
	cat.filters = b.Filters
	if cat.policy == nil {
		cat.policy = allowAll{}
	}
	return cat
}
