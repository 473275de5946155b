package access

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// TableView is the part of a table that a principal may read. Under
//
//	GRANT SELECT (site, born, crp) ON labs TO ana
//	CREATE ROW POLICY north ON labs TO ana USING (site IN ('H1', 'H2'))
//	CREATE MASK ON labs (born) TO ana USING YEAR
//
// Hidden has every column but those three, crp__comparator and crp__text; Rows has one alternative; Masks has born.
type TableView struct {
	Readable bool
	Refusal  error              // why it is not readable
	Hidden   map[uint32]bool    // by column ID, including virtual columns
	Masks    map[uint32]Masking // by column ID
	Sources  []string           // if not empty, only rows from these sources are visible
	Filtered bool               // only rows that match Rows are visible
	Rows     [][]Match          // a row must pass all matches of at least one alternative
	Reasons  []Reason           // set by [Rights.Explain]
}

// Reason names a rule that shaped a TableView.
type Reason struct {
	Subject, Effect, Rule string
}

// HidesRows reports whether some rows may be invisible.
func (v TableView) HidesRows() bool { return v.Filtered || len(v.Sources) > 0 }

// Whole reports whether every value may be read. Files, totals and statistics are only for those who see it all.
func (v TableView) Whole() bool {
	return v.Readable && !v.HidesRows() && len(v.Hidden)+len(v.Masks) == 0
}

// Table returns what the principal may read of a table's current definition.
func (r *Rights) Table(t *schema.Table) TableView { return r.TableAt(t, t) }

// SeesInPart reports whether the user reads only a part of a table, whatever the scope of its present credential.
func (r *Rights) SeesInPart(t *schema.Table) bool {
	user := *r
	user.principal.Scope = Scope{}
	view := user.Table(t)
	return view.Readable && !view.Whole()
}

// TableAt is Table for an earlier definition. today is the current one, or nil if the table was dropped.
func (r *Rights) TableAt(t, today *schema.Table) TableView {
	return (&viewBuilder{Rights: r, table: t, today: today}).build()
}

// Explain is Table with Reasons.
func (r *Rights) Explain(t *schema.Table) TableView {
	return (&viewBuilder{Rights: r, table: t, today: t, explain: true}).build()
}

type viewBuilder struct {
	*Rights
	table, today *schema.Table
	explain      bool
	manages      bool // like an owner, the principal is subject only to rules that name it
	allSources   bool // the grants for all sources apply, not those for some
	view         TableView
}

func (b *viewBuilder) build() TableView {
	err := b.check(Select, b.table, reach.isAny, "")
	if err == nil {
		err = b.restrict()
	}
	if err != nil {
		b.view = TableView{Refusal: err}
		b.because("table", "denied", "%v", err)
	}
	b.view.Readable = err == nil
	return b.view
}

func (b *viewBuilder) restrict() error {
	b.manages = b.granted(Manage, b.table).all
	b.applyGrants()
	if err := b.applyRowPolicies(); err != nil {
		return err
	}
	if err := b.applyMasks(); err != nil {
		return err
	}

	if !slices.ContainsFunc(b.table.Columns, func(c schema.Column) bool { return !b.view.Hidden[c.ID] }) {
		return denied("user %q may read no column of table %q", b.principal.Name, b.table.Name)
	}
	if b.view.HidesRows() || len(b.view.Masks) > 0 {
		b.hide(schema.VirtualSegmentID) // files are partitioned and cut by values that the principal cannot see
	}
	return nil
}

func (b *viewBuilder) because(subject, effect, format string, args ...any) {
	if b.explain {
		b.view.Reasons = append(b.view.Reasons, Reason{subject, effect, fmt.Sprintf(format, args...)})
	}
}

func (b *viewBuilder) hide(column uint32) {
	if b.view.Hidden == nil {
		b.view.Hidden = map[uint32]bool{}
	}
	b.view.Hidden[column] = true
}

// applyGrants ignores grants for some sources if there is one for all. Otherwise all columns of one's own rows and one
// column of all rows would add up to the whole table.
func (b *viewBuilder) applyGrants() {
	granting, allColumns := b.readableSources(), false
	b.allSources = granting.all
	var columns []Ref
	for _, held := range b.grants {
		if held.Right != Select || !held.appliesTo(b.table) || b.allSources == held.bySource() {
			continue
		}
		if g, ok := held.Current(b.table); ok {
			allColumns = allColumns || len(g.Columns) == 0
			columns = append(columns, g.Columns...)
			b.because("table", "readable", "GRANT %s TO %s", g, held.Grantee)
		}
	}

	if b.view.Sources = b.principal.Scope.narrow(Select, granting).sources; len(b.view.Sources) > 0 {
		b.because("rows", "`_source` IN ("+join(b.view.Sources, quoteText)+")", "SELECT is held for these sources only")
	}
	if allColumns {
		return
	}

	granted := map[string]bool{}
	for _, c := range columns {
		granted[fold(c.Name)] = true
	}
	for _, c := range slices.Concat(b.table.Columns, schema.VirtualColumns()) {
		if !granted[fold(c.Name)] && !granted[mainColumn(c.Name)] {
			b.hide(c.ID)
		}
	}
}

// readableSources returns the reach of SELECT. If the table's row policies leave a grant for all sources without rows,
// the grants for some sources still hold: a hospital must not lose its own rows by also becoming an analyst.
func (b *viewBuilder) readableSources() reach {
	granted, policies := b.granted(Select, b.table), b.policy.policiesByTable[fold(b.table.Name)]
	applies := func(p *RowPolicy) bool { return b.isSubjectTo(p.Audience) }
	if len(policies) == 0 || b.manages || slices.ContainsFunc(policies, applies) {
		return granted
	}

	var some reach
	for _, g := range b.grants {
		if g.Right == Select && g.appliesTo(b.table) {
			some.sources = union(some.sources, b.reachOf(g.Grant).sources)
		}
	}
	if b.principal.Scope.narrow(Select, some).isAny() {
		return some
	}
	return granted
}

// isSubjectTo reports whether a row policy or mask applies to the principal.
func (b *viewBuilder) isSubjectTo(a Audience) bool {
	return !b.isNamedIn(a.Except) && (b.isNamedIn(a.To) || !b.manages && slices.Contains(a.To, Public))
}

// resolve finds the column of a rule: by ID if that still exists, otherwise by name.
func resolve(t *schema.Table, table, column Ref) (schema.Column, bool) {
	if i := t.ColumnByID(column.ID); i >= 0 && t.ID == table.ID {
		return t.Columns[i], true
	}
	return columnNamed(t, column.Name)
}

func (b *viewBuilder) errOutdated(rule string) error {
	return denied("a %s on table %q does not fit the table's columns", rule, b.table.Name).
		WithHint("ask an administrator to replace it; see SHOW POLICIES")
}
