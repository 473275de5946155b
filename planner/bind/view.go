package bind

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	raftaccess "github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// viewBinder expands views. A view is a derived table with its own SQL text, so it is bound as a separate statement. It
// is bound for the same principal, and so never reveals more than its tables do, unless it has its owner's rights.
type viewBinder struct {
	*statement
	catalog    *catalog
	bindNested func(*statement, *catalog, sqlparse.Query) (logical.Node, error) // binds with a fresh set of binders
}

// Limits per statement.
const (
	maxViews  = 16   // nesting depth
	maxTables = 5000 // table references, counting each use of a view or CTE
)

// expandView binds the query of a view. The view is hidden if the principal may not see one of its tables.
func (b *viewBinder) expandView(v *schema.Table, p sqlparse.Pos) (n logical.Node, hidden bool, err error) {
	name := strings.ToLower(v.Name)
	switch {
	case slices.Contains(b.viewStack, name):
		return nil, false, b.report.Errorf(p, errs.Meaning, errcode.ViewRecursion,
			1462, "view %q reads itself through %s",
			v.Name, strings.Join(b.viewStack, ", "))
	case len(b.viewStack) >= maxViews:
		return nil, false, b.report.Errorf(p, errs.TooLarge, "too-deep", 3064, "more than %d views are nested",
			maxViews)
	}

	access := b.catalog.policy.View(v)
	if b.catalog.onTable != nil && (v.Definer || v.Database != "") {
		read := Access{Visible: access.Visible, Refusal: access.Refusal}
		if v.Definer {
			read.RowFilter = literal.Bool(true) // its plan and statistics depend on rows that it hides
		}
		b.catalog.onTable(v, read)
	}

	switch {
	case !access.Visible:
		b.catalog.denied = true
		return nil, true, nil
	case access.Refusal != nil:
		return nil, false, b.report.Locate(access.Refusal, p)
	case v.Definer:
		n, err = b.bindAsOwner(v, access, p)
		return n, false, err
	case v.Zone == "" && b.session.zoneIsImplied && !measure.IsGenerated(v.View.Query):
		return b.bindInZone(v, access, p)
	}
	return b.bindDefinition(v, access, p)
}

// bindInZone binds a view that computes in another time zone than its reader.
func (b *viewBinder) bindInZone(
	v *schema.Table, access ViewAccess, p sqlparse.Pos,
) (n logical.Node, hidden bool, err error) {
	st, zone := *b.statement, cmp.Or(v.Zone, "UTC")
	st.session.zoneIsImplied = false
	if b.env != nil {
		st.env = new(*b.env)
		if st.env.Zone, err = expr.Location(zone); err != nil {
			return nil, false, err
		}
	}
	if b.run != nil {
		st.run = func(n logical.Node, yield func([]schema.Value) error) error {
			logical.SetZone(n, zone)
			return b.run(n, yield)
		}
	}
	n, hidden, err = (&viewBinder{&st, b.catalog, b.bindNested}).bindDefinition(v, access, p)
	if n != nil && err == nil {
		logical.SetZone(n, zone)
	}
	return n, hidden, err
}

// bindAsOwner binds a view with SQL SECURITY DEFINER. The reader's session has no say in which rows it shows, and the
// reader learns nothing of its tables from errors or warnings.
func (b *viewBinder) bindAsOwner(v *schema.Table, access ViewAccess, p sqlparse.Pos) (logical.Node, error) {
	st, cat := *b.statement, *b.catalog
	var warnings []sqlparse.Warning
	folded := &expr.Warnings{}
	st.report, st.session.settings = diag.NewReporter(b.report.SQL, &warnings), nil
	st.session.roles, st.session.zoneIsImplied, cat.borrowed = nil, false, true
	st.companions.restricts = true
	st.onDoubt = nil // a probe would tell of rows that the view does not show
	if b.env != nil {
		st.env = &expr.Env{Now: b.env.Now, Steps: b.env.Steps, Warnings: folded}
	}
	if b.run != nil {
		st.run = func(n logical.Node, yield func([]schema.Value) error) error {
			return b.run(&logical.Barrier{Input: n, View: v.Name}, yield)
		}
	}

	access.Author = allowAll{} // the owner may have seen clear text when it was written, and no reader is warned
	owner := &viewBinder{&st, &cat, b.bindNested}
	bindQuery := owner.bindInZone
	if v.Zone == "" || v.Zone == "UTC" { // the barrier sees to that
		bindQuery = owner.bindDefinition
	}
	n, hidden, err := bindQuery(v, access, p)
	if e := errs.As(err); e != nil && e.Code == errcode.HashCompared {
		return nil, b.report.Errorf(p, errs.Denied, e.Code, 1356,
			"view %q would compare its owner's hashes with clear text", v.Name).
			WithHint("somebody who sees the column in clear must own it")
	}
	if errors.Is(err, raftaccess.ErrClosed) {
		return nil, b.report.Errorf(p, errs.Denied, "view-invalid", 1356,
			"view %q cannot be read: a restore has closed a table that it reads", v.Name).
			WithHint("an administrator can drop the policy closed_by_restore; see SHOW POLICIES")
	}
	if kind := errs.KindOf(err); hidden || err != nil && (kind == errs.Meaning || kind == errs.NotFound ||
		kind == errs.Denied || kind == errs.Invalid) {
		return nil, b.report.Errorf(p, errs.Denied, "view-invalid", 1356,
			"view %q cannot be read: its owner lacks the rights, or what it reads has changed", v.Name).
			WithHint("its owner or an administrator can renew it with CREATE OR REPLACE SQL SECURITY DEFINER VIEW; "+
				"if its owner has left, it needs %s",
				saved.Object{Kind: saved.KindView, Name: v.Name, Database: v.Database}.AlterOwner("name"))
	}

	for _, w := range folded.Since(0) {
		warnings = append(warnings, sqlparse.Warning{Code: w.Code})
	}
	for _, w := range warnings {
		if slices.Contains(b.totals.mistakes, w.Code) {
			b.report.WarnOnce(p, w.Code, "view \""+v.Name+"\" has a mistake; its owner sees it by running its query")
		}
	}

	var rows logical.Node = &logical.Barrier{Input: n, View: v.Name}
	if err == nil && access.Conceal != nil {
		if rows, err = access.Conceal(rows); err != nil {
			return nil, err
		}
	}
	cs := &b.totals.collations
	return cs.setColumns(rows, cs.plans[n]), err
}

func (b *viewBinder) bindDefinition(
	v *schema.Table, access ViewAccess, p sqlparse.Pos,
) (n logical.Node, hidden bool, err error) {
	b.env.Budget().Charge(len(v.View.Query)) // each use parses it again
	var warnings []sqlparse.Warning
	nested := &statement{
		report:     diag.NewReporter(v.View.Query, &warnings),
		env:        b.env,
		session:    session{principal: b.session.principal, roles: b.session.roles, settings: b.session.settings},
		run:        b.run,
		onDoubt:    b.onDoubt,
		quotients:  b.quotients,
		totals:     b.totals,
		companions: b.companions,
		viewStack:  append(slices.Clip(b.viewStack), strings.ToLower(v.Name)),
		stored:     true,
		seed:       b.seedAt(p),
		depth:      b.depth,
	}
	nested.session.database, nested.session.zoneIsImplied = v.Database, b.session.zoneIsImplied
	cat := *b.catalog
	cat.denied, cat.policy = false, access.Reader
	tablesBefore := b.totals.tables

	stmt, err := sqlparse.Parse(v.View.Query)
	if q, ok := stmt.(sqlparse.Query); ok && err == nil {
		nested.passedOn = b.totals.deferMasks(v, q)
		n, err = b.bindNested(nested, &cat, q)
	}
	if err == nil {
		err = checkViewHashes(n, b.totals.hashes, access.Author)
	}
	if err == nil {
		query := n
		n, err = originalColumns(n, v, len(nested.partialStars) > 0 && !countsColumns(stmt))
		b.totals.collations.follow(query, n)
		if len(nested.partialStars) > 0 && (err != nil || !onlyShapeOutput(nested.partialStars, stmt)) {
			err = errs.New(errs.Denied, "access-denied", "you lack the SELECT right on some of its columns")
		}
	}

	// A view of constants, such as a list of patients, has no table whose grants could protect it.
	if b.totals.tables == tablesBefore && !access.Manages && !cat.readsAnyTable() {
		cat.denied = true
	}
	if cat.denied || errs.Is(err, errs.NotFound) && !access.Manages {
		b.catalog.denied = true
		return nil, true, nil
	}
	for _, w := range warnings {
		b.report.WarnOnce(p, w.Code, "in view \""+v.Name+"\": "+w.Message)
	}
	return n, false, b.wrapViewError(err, v, p)
}

// onlyShapeOutput reports whether all the stars are in the outermost select list. Anywhere else, as under DISTINCT or
// UNION, a missing column could change the view's rows.
func onlyShapeOutput(stars []sqlparse.Pos, view sqlparse.Statement) bool {
	q, ok := view.(*sqlparse.Select)
	return ok && !q.Distinct && !q.GroupAll && !slices.ContainsFunc(stars, func(p sqlparse.Pos) bool {
		return !slices.ContainsFunc(q.Items, func(it sqlparse.SelectItem) bool { return it.Pos == p })
	})
}

// countsColumns reports whether a view may refer to its columns by position, which a missing one would shift.
func countsColumns(view sqlparse.Statement) bool {
	q, ok := view.(*sqlparse.Select)
	return !ok || len(q.OrderBy)+len(q.GroupBy) > 0 || q.LimitBy != nil
}

// deniedColumn is no valid name of a column.
const deniedColumn = "/denied/"

// wrapViewError adds the view's name to an error in its query and points it at the reference, which is the only text
// the user has.
func (b *viewBinder) wrapViewError(err error, v *schema.Table, p sqlparse.Pos) error {
	e := errs.As(err)
	if e == nil || e.Code == errcode.ViewRecursion && strings.HasPrefix(e.Detail, "view ") {
		return err
	}
	out := *e
	out.Detail = "in view \"" + v.Name + "\": " + e.Detail
	out.MySQL = 1356
	out.SQL = sqlparse.Locate(b.report.SQL, p)
	out.Suggestions = nil
	return &out
}

// originalColumns selects, by name, the columns that the view had when it was created, even if * now expands to more.
// If partial is set, * has left out columns that the reader may not read. They become NULL, named deniedColumn.
func originalColumns(n logical.Node, v *schema.Table, partial bool) (logical.Node, error) {
	fields := n.Fields()
	if slices.EqualFunc(fields, v.View.Names, func(f batch.Field, name string) bool {
		return strings.EqualFold(f.Name, name)
	}) {
		return n, nil
	}

	p := &logical.Project{Input: n, Names: slices.Clone(v.View.Names)}
	for i, name := range v.View.Names {
		called := func(f batch.Field) bool { return strings.EqualFold(f.Name, name) }
		at := slices.IndexFunc(fields, called)
		if at < 0 && partial {
			p.Exprs = append(p.Exprs, &expr.Literal{Value: schema.NullValue(v.Columns[i].Type)})
			p.Names[i] = deniedColumn
			continue
		}
		if base, _ := schema.SplitCompanionName(name); at < 0 && base != "" && hasTextField(fields, base) {
			// A retype to text has moved the companion's content into its column.
			p.Exprs = append(p.Exprs, &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)})
			continue
		}
		if at < 0 || slices.ContainsFunc(fields[at+1:], called) {
			return nil,
				errs.New(errs.Meaning, "view-outdated", "its query no longer returns exactly one column %q", name).
					WithHint("see SHOW CREATE VIEW, and recreate it with CREATE OR REPLACE VIEW")
		}
		p.Exprs = append(p.Exprs, &expr.Column{Index: at, Name: name, Typ: fields[at].Type})
	}
	if !slices.ContainsFunc(p.Names, func(name string) bool { return name != deniedColumn }) {
		return originalColumns(n, v, false)
	}
	return p, nil
}

func hasTextField(fields []batch.Field, name string) bool {
	return slices.ContainsFunc(fields, func(f batch.Field) bool {
		return f.Type.IsText() && strings.EqualFold(f.Name, name)
	})
}

// visibleViews lists the views that the principal may see, sorted by name.
func (b *viewBinder) visibleViews() []system.View {
	var out []system.View
	for _, v := range b.catalog.snapshot.Views() {
		if x, ok := b.describeView(v); ok {
			out = append(out, x)
		}
	}
	slices.SortFunc(out, func(x, y system.View) int { return strings.Compare(x.Name, y.Name) })
	return out
}

// findView returns a view that the principal may see.
func (b *viewBinder) findView(name string) (system.View, bool) {
	v, ok := b.catalog.snapshot.View(name)
	if !ok {
		return system.View{}, false
	}
	return b.describeView(v)
}

// describeView binds a view in isolation, to learn whether it is visible and valid and what its types are now.
func (b *viewBinder) describeView(v *schema.Table) (system.View, bool) {
	isolated := &viewBinder{
		statement: &statement{
			report:  diag.NewReporter("", new([]sqlparse.Warning)),
			session: session{principal: b.session.principal},
			totals:  &statementTotals{},
		},
		catalog:    &catalog{snapshot: b.catalog.snapshot, policy: b.catalog.policy},
		bindNested: b.bindNested,
	}
	if b.env != nil { // drop the warning collector: listing a view must not warn
		isolated.env = &expr.Env{Zone: b.env.Zone, Now: b.env.Now, Steps: b.env.Steps}
	}

	v = b.catalog.currentView(v)
	n, hidden, err := isolated.expandApart(v)
	if hidden || err != nil && !b.catalog.policy.View(v).Manages {
		return system.View{}, false
	}
	if err != nil {
		return system.View{Table: v, Broken: err.Error()}, true
	}

	now := *v
	now.Columns = slices.Clone(v.Columns)
	for i, f := range n.Fields() {
		if now.Columns[i].Type = expr.DisplayType(f.Type); f.Type.IsInterval() {
			now.Columns[i].Type = schema.TypeVarchar
		}
		if f.Name == deniedColumn {
			now.Columns[i].Name = deniedColumn
		}
	}
	now.Columns = slices.DeleteFunc(now.Columns, func(c schema.Column) bool {
		return c.Name == deniedColumn || measure.IsImplicit(c)
	})
	return system.View{Table: &now}, true
}

// expandApart gives a view a budget of its own, since one statement may list thousands.
func (b *viewBinder) expandApart(v *schema.Table) (_ logical.Node, hidden bool, err error) {
	defer b.env.Budget().BeginApart().End(&err)
	return b.expandView(v, sqlparse.Pos{})
}
