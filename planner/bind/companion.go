package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/diag"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/reported"
	"github.com/assaydb/assay/planner/bind/units"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// companionTables implements reported.Tables under the principal's policy.
type companionTables struct {
	policy  Policy
	mayHold func(scan *logical.Scan, column uint32) bool // nil: nothing warns
	report  *diag.Reporter
	totals  *statementTotals
	budget  *steps.Budget

	restricts bool // the SQL decides what a reader may see, so its comparisons read bare numbers
}

// presentSigns leaves out the comparators that are known to have no value. Comparisons then keep their plain form.
type presentSigns struct{ companionTables }

func (t presentSigns) Read(scan *logical.Scan, column int) expr.Expr {
	e := t.companionTables.Read(scan, column)
	if _, isPlain := e.(*expr.Column); isPlain && t.mayHold != nil && !t.MayHold(scan, column) {
		return nil
	}
	return e
}

func (t companionTables) Budget() *steps.Budget { return t.budget }

func (t companionTables) accessOf(scan *logical.Scan) Access {
	if a, ok := t.totals.scans[scan]; ok {
		return a
	}
	return t.policy.Access(scan.Table)
}

func (t companionTables) Read(scan *logical.Scan, column int) expr.Expr {
	a, c := t.accessOf(scan), scan.Table.Columns[column]
	mask, masked := a.Masks[c.ID]
	switch {
	case !a.Visible || a.Refusal != nil || a.Hidden[c.ID]:
		return nil
	case !masked:
		return &expr.Column{Index: column, Name: c.Name, Typ: c.Type}
	}

	warnOfMask(t.report, scopeColumn{name: c.Name, mask: a.MaskNames[c.ID]}, sqlparse.Pos{})
	if _, null := mask.(*expr.Literal); null || readsJoined(mask, scan) {
		return nil
	}
	return mask
}

// MayHold consults the data only for a reader of all its rows. Others learn no more than the definition tells them.
func (t companionTables) MayHold(scan *logical.Scan, column int) bool {
	if scan.Table.ID == 0 { // a temporary table, on which there are no rules
		return t.mayHold != nil && t.mayHold(scan, scan.Table.Columns[column].ID)
	}

	a, id := t.accessOf(scan), scan.Table.Columns[column].ID
	if t.mayHold == nil || !a.Visible || a.Hidden[id] || a.Masks[id] != nil {
		return false
	}
	return a.RowFilter != nil || t.mayHold(scan, id)
}

func (t companionTables) MasksAlone(scan *logical.Scan, companion int) bool {
	if scan.Table.ID == 0 {
		return false
	}
	masks, c := t.accessOf(scan).Masks, scan.Table.Columns[companion]
	base, _ := scan.Table.Base(c)
	return masks[c.ID] != nil && masks[scan.Table.Columns[base].ID] == nil
}

func (t companionTables) ValueOfUnit(scan *logical.Scan, column int) int {
	for _, r := range t.totals.units[scan.Table].Results {
		if r.Unit == column {
			return r.Value
		}
	}
	return -1
}

func (t companionTables) TestOf(scan *logical.Scan, value int) int {
	for _, r := range t.totals.units[scan.Table].Results {
		if r.Value == value {
			return r.Test
		}
	}
	return -1
}

// resolveCompanions completes a plan that is about to leave the binder, and warns of numbers used on their own.
func (st *statement) resolveCompanions(n logical.Node, output reported.Use) (_ logical.Node, err error) {
	if n, err = st.checkUses(n, output); err != nil {
		return nil, err
	}
	return st.alignCompanions(n)
}

// resolveMarkers finds the companions that a plan asks for, and the signs that its comparisons need.
func (st *statement) resolveMarkers(n logical.Node) (logical.Node, error) {
	n, err := reported.Resolve(n, st.companions)
	if err != nil || !st.totals.companions || st.companions.restricts {
		return n, err
	}
	return reported.ReadSigns(n, presentSigns{st.companions}), nil
}

// mayHaveCompanions reports whether the plans of the statement so far need the work of package reported or units.
func (t *statementTotals) mayHaveCompanions() bool {
	return t.markers || t.companions || len(t.units) > 0
}

// checkUses is the first half of resolveCompanions. It returns the plan with its markers resolved.
func (st *statement) checkUses(n logical.Node, output reported.Use) (_ logical.Node, err error) {
	if output != reported.Deferred {
		if err := checkPseudonyms(n, st.totals.hashes, st.report); err != nil {
			return nil, err
		}
	}
	if !st.totals.mayHaveCompanions() {
		return n, nil
	}
	if n, err = st.resolveMarkers(n); err != nil {
		return nil, err
	}

	if warns := st.companions.mayHold != nil; warns && len(st.totals.units) > 0 {
		plain := reported.StripValues(n)
		ofUnits := output
		if st.totals.keepsUnits {
			ofUnits = reported.Deferred
		}
		st.raise(units.Check(plain, ofUnits, st.totals.units, st.companions))
		if st.onDoubt != nil { // nearly every query could leave some out
			st.raise(units.Unmapped(plain, st.totals.units, st.env.Budget()))
		}
	}
	if st.totals.companions && st.companions.mayHold != nil {
		st.raise(reported.Check(n, output, st.companions))
	}
	return n, nil
}

// resolveUnchecked is resolveCompanions for a plan whose uses are checked as a part of another.
func (st *statement) resolveUnchecked(n logical.Node) (_ logical.Node, err error) {
	if !st.totals.mayHaveCompanions() {
		return n, nil
	}
	if n, err = st.resolveMarkers(n); err != nil {
		return nil, err
	}
	return st.alignCompanions(n)
}

// alignCompanions is the second half of resolveCompanions.
func (st *statement) alignCompanions(n logical.Node) (_ logical.Node, err error) {
	if !st.totals.mayHaveCompanions() {
		return n, nil
	}
	if n, err = reported.Align(n, st.companions); err != nil {
		return nil, err
	}
	return reported.Strip(n), nil
}

// raise passes doubts on with probes that can run, or warns if nobody will run them.
func (st *statement) raise(doubts []doubt.Doubt) {
	for _, d := range doubts {
		if st.onDoubt == nil {
			if !d.Minor {
				st.report.WarnOnce(sqlparse.Pos{}, d.Code, d.Message)
			}
			continue
		}
		d.Test = d.Test.Map(st.lowerProbe)
		if d.Figure != nil {
			tally := d.Figure.Tally
			d.Figure.Tally = func() logical.Node { return st.lowerProbe(tally()) }
		}
		st.onDoubt(d)
	}
}

// lowerProbe removes what only the binder knows from a probe, which may be nil.
func (st *statement) lowerProbe(probe logical.Node) logical.Node {
	if probe == nil {
		return nil
	}
	logical.ChargePlan(st.env.Budget(), probe)
	return st.quotients.Lower(reported.Strip(probe))
}

// companionOf returns the comparator or text of a value. That of an outer query's value is looked up in that query and
// becomes a parameter too, because decorrelation would merge the rows for 60 and >60.
func (r *resolver) companionOf(mark reported.Marker, value expr.Expr, role schema.Role) expr.Expr {
	outer, columns := r.outer, expr.Columns(value)
	if outer == nil || len(columns) == 0 || columns[0] < decorrelate.ParamBase {
		return mark(value, role)
	}

	outside := logical.ReplaceExpr(value, func(x expr.Expr) (expr.Expr, bool) {
		for _, p := range outer.params {
			if column, ok := x.(*expr.Column); ok && column.Index == p.ID {
				return p.Value, true
			}
		}
		return nil, false
	})
	r.outer = outer.parent
	defer func() { r.outer = outer }()
	return r.correlate(outer, r.companionOf(mark, outside, role), role.Name(expr.Format(value)))
}

// alignedPick rewrites ARG_MAX(v__comparator, t) and the like to skip the rows that they would skip for v. It returns
// nil for any other call.
func (b *exprBinder) alignedPick(c clause, e *sqlparse.Call) sqlparse.Expr {
	if e.Operator || len(e.Args) == 0 {
		return nil
	}
	part, ok := e.Args[0].(*sqlparse.Column)
	if !ok {
		return nil
	}
	name, role := schema.SplitCompanionName(part.Name)
	base := &sqlparse.Column{Pos: part.Pos, Database: part.Database, Table: part.Table, Name: name}
	if role == "" || !c.resolves(base) {
		return nil
	}

	call := func(name string, args ...sqlparse.Expr) sqlparse.Expr {
		return &sqlparse.Call{Pos: e.Pos, Name: name, Args: args}
	}
	skipped := call("is null", base)
	switch def, _ := aggregate.Lookup(e.Name); {
	case def.Name == "arg_min" || def.Name == "arg_max":
		skipped = call(sqlparse.MissingTest, base)
	case !e.IgnoreNulls && (def.Name != "any_value" || role == schema.TextRole):
		return nil
	}
	if value, err := b.names.resolveName(c, base); err != nil || !value.Type().TakesCompanions() {
		return nil
	}

	null, empty := &sqlparse.Literal{}, &sqlparse.Literal{Kind: sqlparse.StringLiteral}
	pick := *e
	pick.Args = slices.Clone(e.Args)
	pick.Args[0] = call("if", skipped, null, call("concat_ws", empty, part))
	return call("nullif", &pick, empty)
}

// bindColumn resolves a name. crp__comparator can be read wherever crp can, even if a view does not select it or no
// limit has arrived yet.
func (b *exprBinder) bindColumn(c clause, e *sqlparse.Column) (expr.Expr, error) {
	out, err := b.names.resolveName(c, e)
	name, role := schema.SplitCompanionName(e.Name)
	if role == "" || !isUnknownName(err) {
		return out, err
	}

	base := *e
	base.Name = name
	value, baseErr := b.names.resolveName(c, &base)
	if baseErr != nil || !value.Type().TakesCompanions() {
		return nil, err
	}
	b.totals.markers = true
	return b.names.companionOf(reported.Companion, value, role), nil
}

// bindReported binds CERTAINLY_ABOVE, CERTAINLY_BELOW, AS_REPORTED and LIMITS_AS.
func (b *exprBinder) bindReported(c clause, e *sqlparse.Call) (expr.Expr, error) {
	args, err := b.bindExprs(c, e.Args)
	if err != nil {
		return nil, err
	}
	b.totals.markers = true
	return reported.Expand(e.Name, args, b.names.companionOf)
}

// hintReported explains the failed comparison of a column with '>60' or 'pending'. err may be nil.
func (st *statement) hintReported(err error, operands []expr.Expr) error {
	e := errs.As(err)
	if e == nil || e.Code != "bad-literal" {
		return err
	}

	for _, operand := range operands {
		column, ok := operand.(*expr.Column)
		if !ok || !column.Typ.IsNumeric() {
			continue
		}
		name := reported.QuoteName(column.Name)
		for _, other := range operands {
			switch {
			case reported.IsLimit(other):
				return e.WithHint("write AS_REPORTED(%s) = %s to find this limit; CERTAINLY_ABOVE(%[1]s, x) and "+
					"CERTAINLY_BELOW(%[1]s, x) compare results with a number", name, expr.Format(other))
			case st.totals.companions && reported.IsWord(other, column.Typ, st.env):
				return e.WithHint("write a number, or AS_REPORTED(%s) = %s to find this word", name, expr.Format(other))
			}
		}
	}
	return err
}
