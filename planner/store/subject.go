package store

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// An erasure must reach the copies of a person's rows. So a table that receives identifiers inherits the subject, and
// one that receives something which cannot be followed is marked, for the erasure's report.

// Tracer returns one that follows identifiers through the statement's plans.
func (p *Path) Tracer() *lineage.Tracer {
	return &lineage.Tracer{
		Steps: p.Binder.Env.Budget(),
		Label: p.policy().LabelOf,
		Opaque: func(v *logical.Values) bool {
			if v.Source == system.Rejects { // it has whole lines
				return slices.ContainsFunc(p.Snap.Tables(), (*schema.Table).HasSubject)
			}
			return v.Source == "" && p.Reads().PersonalRecursion
		},
		Current: func(t *schema.Table) *schema.Table {
			today, _ := p.Guard.Today().LastDefinition(t.ID)
			return today
		},
	}
}

func (p *Path) storingTracer() *lineage.Tracer {
	t := p.Tracer()
	t.LeavesCarried = true
	return t
}

// Store updates a table, whose columns must have IDs, for the rows of a plan in its layout. It returns them with the
// columns that the table carries, which it may have appended. ProtectCopy must precede it.
func (p *Path) Store(into *schema.Table, rows logical.Node) (logical.Node, error) {
	if into.OptOutList { // erasures leave its entries, which must go on hiding
		return rows, nil
	}
	p.recordResults(into, rows)
	before := *into
	revealing := p.revealingColumns(into, rows)
	stored, err := p.WithoutOptedOut(rows)
	if err != nil {
		return nil, err
	}
	if p.isMapping(into) {
		stored = rows
	}
	stored, gaps := p.InheritSubject(into, stored)

	isUnnamed := gaps.Untraced != "" && into.PatientColumns() == nil
	var groups lineage.Gaps
	if !p.isMapping(into) {
		if stored, groups, err = p.storingTracer().StoreGroups(into, stored, p.cargo(into), gaps); err != nil {
			return nil, err
		}
	}
	if groups.Untraced != "" {
		into.Untraced, isUnnamed = true, true
		into.SetPatientColumns(nil)
		gaps.Untraced, gaps.Totals = groups.Untraced, groups.Totals
	}
	gaps.HasTotals = groups.HasTotals
	if err := p.checkTraceable(into, &before, gaps, isUnnamed); err != nil {
		return nil, err
	}

	p.protect(into, revealing)
	if err := cmp.Or(p.checkNoIdentifierShared(into, rows), p.checkNoPersonalColumnShared(into, rows)); err != nil {
		return nil, err
	}
	p.recordProvenance(into, &before, rows)
	p.noteCarried(into, &before, gaps)
	if !p.Temporary { // a stored copy of it warns
		p.WarnOfErasureGaps(into, gaps)
	}
	return stored, nil
}

// WithoutOptedOut returns a plan whose totals leave out the patients who have opted out. Any table may get readers
// later, who could otherwise subtract their own totals from the stored ones.
func (p *Path) WithoutOptedOut(rows logical.Node) (logical.Node, error) {
	return p.storingTracer().WithoutOptedOut(rows, p.Guard.ShownToReaders)
}

// isMapping reports whether a table is, or replaces, a mapping table. Its rows describe tests, and serve all patients,
// even if only one had the test so far.
func (p *Path) isMapping(into *schema.Table) bool {
	old, exists := p.Snap.Table(into.Name)
	return exists && !p.Temporary && measure.IsMapping(p.Snap, old)
}

// InheritSubject is the part of Store that follows from the statement alone. It runs no query, and warns of nothing.
func (p *Path) InheritSubject(into *schema.Table, rows logical.Node) (logical.Node, lineage.Gaps) {
	p.noteOriginals(into)
	wasFollowed := !into.Untraced || into.Summary || into.PatientColumns() != nil
	rows, gaps := p.storingTracer().Store(into, rows, p.cargo(into))
	if gaps.Untraced != "" {
		var followed []uint32
		if wasFollowed && gaps.Patients != nil && p.mustObey(into) {
			followed = append(into.PatientColumns(), gaps.Patients...)
		}
		into.SetPatientColumns(followed)
	}
	return rows, gaps
}

// mustObey reports whether opt-outs must reach the rows that a table gets.
func (p *Path) mustObey(into *schema.Table) bool {
	return into.FromProtected || p.readsProtected()
}

func (p *Path) cargo(into *schema.Table) lineage.Cargo {
	unreadable := func(t *schema.Table) bool {
		a := p.Guard.Access(t)
		return a.Hidden[t.Subject.Column] || a.Masks[t.Subject.Column] != nil
	}
	obeys := p.mustObey(into)
	c := lineage.Cargo{
		Wanted:  func(t *schema.Table) bool { return obeys || unreadable(t) },
		OptOuts: obeys, Secret: p.policy().HashKey(subject.CarriedLabel),
		Place:  func(name string) int { return p.placeCarried(into, name) },
		IsCode: p.isCode, IsClosed: p.Guard.IsClosedToReaders,
	}
	if !into.Summary && !p.DryRun { // each wish starts a refresh, which mends the rest
		c.Finds = func(probe logical.Node) (bool, error) { return p.Finds(p.Binder, probe) }
	}
	return c
}

// isCode reports whether a column has sources, periods, or the tests or units of a measure.
func (p *Path) isCode(o lineage.Origin) bool {
	if o.Column == schema.VirtualSourceID || o.Column == schema.VirtualPeriodID {
		return true
	}
	m, declared := measure.Of(p.Snap, o.Table)
	return declared && slices.Contains([]string{m.Test, m.Unit, m.Name}, logical.ColumnField(o.Table, o.Column).Name)
}

// HasPatients reports whether some row of a plan stems from a single patient. It may have to run the plan.
func (p *Path) HasPatients(rows logical.Node) (bool, error) {
	return p.storingTracer().HasPatients(rows, p.cargo(&schema.Table{}))
}

// protect gives whoever is granted a copy of identifiers in clear pseudonyms, as the table itself does.
func (p *Path) protect(into *schema.Table, revealing []schema.Column) {
	inClear := len(revealing) > 0 || !into.Subject.IsPseudonymous()
	isPrivateCopy := into.FromProtected && into.Private && into.HasSubject()
	into.SetProtected(isPrivateCopy && inClear || into.Protected && !into.Summary)
	p.withhold(into, revealing)
}

// noteCarried records what the carried columns of a table mean after a write.
func (p *Path) noteCarried(into, before *schema.Table, gaps lineage.Gaps) {
	into.HasTotals = into.HasTotals || gaps.HasTotals && into.HasSubject()
	if into.Summary { // a refresh writes every row anew
		return
	}
	_, existed := p.Snap.TableByID(into.ID)
	lackedSources := existed && before.IsCopy() && before.HasSubject() && !before.CarriesSources
	into.CarriesSources = into.Column(schema.CarriedSource) >= 0 && !lackedSources && !gaps.NoHospital
}

// checkTraceable refuses a write after which an opt-out could only close a table that must stay open: one with the
// hospitals' deliveries, or one of totals. isUnnamed says that the write brings patients whom no column names.
func (p *Path) checkTraceable(into, before *schema.Table, gaps lineage.Gaps, isUnnamed bool) error {
	beginsToClose := into.HasUnnamedPatients() && !before.HasUnnamedPatients()
	if p.Temporary || !beginsToClose && (!isUnnamed || !p.readsProtected()) {
		return nil
	}
	why := cmp.Or(gaps.Untraced, "it is marked as untraced")
	refusal := errs.New(errs.Conflict, protection.CodeWouldClose,
		"an opt-out could not follow these values into %s: %s; nothing was changed", into.Name, why)
	switch {
	case p.hasDeliveries(into):
		return refusal.WithHint("a table with the hospitals' files is never closed, so store the values in another " +
			"table; or leave out the groups of one patient with HAVING COUNT(DISTINCT _subject) > 1; or, in a " +
			"table of results, take each value from a row of the same patient, matched by _subject")
	case gaps.Totals:
		return refusal.WithHint("store the values in a new table, or in several")
	}
	return nil
}

// revealingColumns returns those into which a plan puts the identifiers of a protected table in clear.
func (p *Path) revealingColumns(into *schema.Table, rows logical.Node) (columns []schema.Column) {
	for i, c := range p.Tracer().Trace(rows) {
		if c.Reveals() {
			columns = append(columns, into.Columns[i])
		}
	}
	return columns
}

// withhold closes such columns of a protected table. Beside its pseudonyms, they would say whom each stands for.
func (p *Path) withhold(into *schema.Table, revealing []schema.Column) {
	for _, c := range revealing {
		if into.Protected && !into.Identifies(c.ID) && !into.Reveals(c.ID) {
			into.NoteRevealing(c.ID)
			p.Warn("column-withheld", fmt.Sprintf("column %q of %s is computed from identifiers in clear, so readers "+
				"need a grant that names it", c.Name, into.Name))
		}
	}
}

// placeCarried implements lineage.Cargo.Place.
func (p *Path) placeCarried(into *schema.Table, name string) int {
	if at := into.Column(name); at >= 0 {
		// Its maker may have declared it, in a way that would show its values.
		c := into.Columns[at]
		inPaths := slices.ContainsFunc(into.PartitionBy, func(key schema.Transform) bool { return key.Column == c.ID })
		if !c.IsCarried() || c.Type != schema.TypeVarchar || inPaths || slices.Contains(into.SortBy, c.ID) {
			return -1
		}
		return at
	}
	// A table that takes the hospitals' files keeps its columns.
	if p.hasDeliveries(into) || len(into.Columns) >= schema.MaxColumns {
		return -1
	}

	column := schema.Column{ID: into.NextColumn, Name: name, Type: schema.TypeVarchar}
	if old, ok := p.Snap.TableByID(into.ID); ok && old.Column(name) >= 0 {
		column.ID = old.Columns[old.Column(name)].ID
	}
	into.Columns, into.NextColumn = append(slices.Clip(into.Columns), column), max(into.NextColumn, column.ID+1)
	return len(into.Columns) - 1
}

// WarnOfErasureGaps says what an erasure will not be able to do with the copy.
func (p *Path) WarnOfErasureGaps(into *schema.Table, gaps lineage.Gaps) {
	if gaps.Untraced != "" {
		text := fmt.Sprintf("an erasure cannot follow these rows into %s, "+
			"and will report the table as beyond reach: %s", into.Name, gaps.Untraced)
		if into.HasUnnamedPatients() {
			text += "; nor can an opt-out, so either one closes the table to its readers"
		}
		p.Warn("untraced-copy", text)
	}
	if gaps.NoSource {
		p.Warn("subject-without-source", fmt.Sprintf("an erasure cannot tell whose rows "+
			"these are, because identifiers differ by source and %s does not record it; copy _source too, into a new "+
			"table or the column of PER SOURCE (column)", into.Name))
	}
}
