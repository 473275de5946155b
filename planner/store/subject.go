package store

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// An erasure must reach the copies of a person's rows. So a table that receives identifiers inherits the subject, and
// one that receives something which cannot be followed is marked, for the erasure's report.

// Tracer returns one that follows identifiers through the statement's plans.
func (p *Path) Tracer() *lineage.Tracer {
	return &lineage.Tracer{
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

// InheritSubject updates a table, whose columns must have IDs, for the rows of a plan in its layout. It returns them
// with the columns that the table carries, which it may have appended. ProtectCopy must precede it.
func (p *Path) InheritSubject(into *schema.Table, rows logical.Node) (logical.Node, lineage.Gaps) {
	if into.OptOutList { // erasures leave its entries, which must go on hiding
		return rows, lineage.Gaps{}
	}
	p.noteOrigin(into)
	revealing := p.revealingColumns(into, rows)

	// An earlier release shows carried columns, so it must never meet a person whom the query did not select.
	unreadable := func(t *schema.Table) bool {
		a := p.Guard.Access(t)
		concealed := a.Hidden[t.Subject.Column] || a.Masks[t.Subject.Column] != nil
		return concealed && p.Snap.Has(catalog.CapCarriedSubjects)
	}
	wasFollowed := !into.Untraced || into.Summary || into.PatientColumns() != nil
	rows, gaps := p.Tracer().Store(into, rows, lineage.Cargo{
		Wanted:  func(t *schema.Table) bool { return into.FromProtected || unreadable(t) },
		OptOuts: into.FromProtected, Secret: p.policy().HashKey(subject.CarriedLabel),
		Place: func(name string) int { return p.placeCarried(into, name) },
	})
	if gaps.Untraced != "" {
		var followed []uint32
		if wasFollowed && gaps.Patients != nil && into.FromProtected && p.Snap.Has(catalog.CapPatientColumns) {
			followed = append(into.PatientColumns(), gaps.Patients...)
		}
		into.SetPatientColumns(followed)
	}

	// Whoever is granted a copy of identifiers in clear gets pseudonyms, as from the table itself.
	inClear := len(revealing) > 0 || !into.Subject.IsPseudonymous()
	isPrivateCopy := into.FromProtected && into.Private && into.HasSubject()
	into.SetProtected(isPrivateCopy && inClear || into.Protected && !into.Summary)
	p.withhold(into, revealing)
	return rows, gaps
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

// noteOrigin records from which people a table has its rows, even if they are totals.
func (p *Path) noteOrigin(into *schema.Table) {
	for _, read := range p.Reads().Tables {
		t, ok := p.Guard.Today().LastDefinition(read.Table.ID)
		if !ok || !t.IsAboutPeople() || !p.Snap.Has(catalog.CapCarriedSubjects) {
			continue
		}
		into.WasNumeric = into.WasNumeric || t.Protected && t.LostZeros()
		if into.ID != 0 && strings.EqualFold(t.Name, into.Name) { // it is rebuilt from itself
			into.CopyOf, into.FromProtected = cmp.Or(into.CopyOf, t.CopyOf), into.FromProtected || t.FromProtected
			continue
		}
		into.CopyOf = cmp.Or(into.CopyOf, t.CopyOf, t.Name)
		into.FromProtected = into.FromProtected || t.HoldsProtected()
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
	// A table that takes the hospitals' files keeps its columns, as does a view that an earlier release may refresh.
	source, sole := p.Snap.SoleSource(into.ID, 0)
	takesFiles := !into.Summary && (source != "" || !sole)
	if into.Summary && !p.Snap.Has(catalog.CapCarriedSubjects) || takesFiles || len(into.Columns) >= schema.MaxColumns {
		return -1
	}
	if p.HasOlderNode() { // it would show the column, and expect a value for it in each INSERT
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

// TraceAssignments marks a table in which UPDATE moves identifiers out of an erasure's sight. values has a column for
// each of the assigned ones. An administrator may correct the subject column, as with TRIM. So may a steward in a
// protected table that is no copy, since opt-outs and erasures follow the new numbers.
func (p *Path) TraceAssignments(t *schema.Table, values logical.Node, assigned []*schema.Column) lineage.Gaps {
	rights := p.Guard.Rights()
	keepsOriginal := t.Protected && !t.FromProtected && rights.Can(access.Manage) == nil
	mayCorrect := keepsOriginal || rights.Can(access.Administer) == nil
	for i, c := range p.Tracer().Trace(values)[:len(assigned)] {
		if c.Identifies() || slices.Contains(t.PatientColumns(), assigned[i].ID) {
			t.SetPatientColumns(nil)
		}
		switch isSubject := t.Identifies(assigned[i].ID); {
		case isSubject && c.Kind == lineage.Identifier:
			t.Subject = t.Subject.WithHashLabels(c.Labels...)
		case c.Identifies() && (!isSubject || !mayCorrect) && !t.Untraced:
			t.Untraced = true
			return lineage.Gaps{Untraced: fmt.Sprintf("column %q is computed from identifiers", assigned[i].Name)}
		}
	}
	return lineage.Gaps{}
}
