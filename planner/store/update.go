package store

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/schema"
)

// TraceAssignments marks a table in which UPDATE moves identifiers out of an erasure's sight. values has a column for
// each of the assigned ones. An administrator may correct the subject column, as with TRIM. So may a steward in a
// protected table that is no copy, since opt-outs and erasures follow the new numbers.
func (p *Path) TraceAssignments(t *schema.Table, values logical.Node, assigned []*schema.Column) lineage.Gaps {
	rights, tracer := p.Guard.Rights(), p.Tracer()
	keepsOriginal := t.IsProtectedOriginal() && rights.Can(access.Manage) == nil
	mayCorrect := keepsOriginal || rights.Can(access.Administer) == nil
	for i, c := range tracer.Trace(values)[:len(assigned)] {
		if c.Identifies() || slices.Contains(t.PatientColumns(), assigned[i].ID) {
			t.SetPatientColumns(nil)
		}
		switch isSubject := t.Identifies(assigned[i].ID); {
		case isSubject && c.Kind == lineage.Identifier:
			t.Subject = t.Subject.WithHashLabels(c.Labels...)
		case t.Untraced:
		case c.Identifies() && (!isSubject || !mayCorrect):
			t.Untraced = true
			return lineage.Gaps{Untraced: fmt.Sprintf("column %q is computed from identifiers", assigned[i].Name)}
		case !isSubject && !p.readsProtected() && tracer.IsAboutOthers(values, c): // nothing is carried for them
			t.Untraced = true
			return lineage.Gaps{Untraced: fmt.Sprintf("column %q is copied without the identifiers of the people "+
				"whom it is about", assigned[i].Name)}
		}
	}
	return lineage.Gaps{}
}

// Update is an UPDATE whose subqueries read people.
type Update struct {
	Before *schema.Table // the table as it is stored
	Table  *schema.Table // its next definition, whose columns have IDs
	// Bind plans the table's rows after the statement, and in a last column whether each has changed. With valuesOnly,
	// it returns just the changed rows, and WHERE has no part in their values.
	Bind     func(valuesOnly bool) (logical.Node, error)
	Assigned func(column int) bool
	Gaps     lineage.Gaps

	placement lineage.Placement
	isTraced  bool // its values are patients', and not just tests and units
}

// TraceUpdate is Store for an UPDATE. It records where the new values come from, and gives the table the columns that
// carry their patients.
func (p *Path) TraceUpdate(u *Update) error {
	// A flag that a subquery in WHERE has set is a fact about that subquery's patient. The hospitals' table is spared
	// this rule, or a steward could not correct the results that another table lists.
	into := u.Table
	rows, err := u.Bind(p.hasDeliveries(into))
	if err != nil {
		return err
	}
	origins := lineage.Origins(rows)[:len(into.Columns)]
	if p.isMapping(into) || p.hasDeliveries(into) && p.assignsCodes(u, origins) {
		return p.CheckStaysOpen(into, u.Before, u.Gaps)
	}
	isOther := func(o lineage.Origin) bool { return o.Table.ID != into.ID && p.latest(o.Table).IsAboutPeople() }
	readsOthers := slices.ContainsFunc(slices.Concat(origins...), isOther)

	u.isTraced = true
	if rows, err = p.WithoutOptedOut(rows); err != nil {
		return err
	}
	before := *into
	placement, copies, gaps, err := p.storingTracer().PlaceUpdate(into, rows, p.cargo(into))
	if err != nil {
		return err
	}
	u.placement = placement
	if gaps.Untraced != "" {
		into.Untraced, u.Gaps = true, gaps
		into.SetPatientColumns(nil)
	}

	isItself := func(t *schema.Table) bool { return t.ID == into.ID || t.OptOutList }
	isAlone := len(slices.DeleteFunc(p.peopleRead(), isItself)) == 0
	if (copies || readsOthers) && !isAlone {
		p.noteOriginals(into)
		p.recordProvenance(into, &before, rows)
	}
	if !placement.IsZero() {
		p.noteCarried(into, &before, gaps)
	}
	return p.checkTraceable(into, u.Before, gaps, gaps.Untraced != "")
}

// assignsCodes reports whether an UPDATE only passes tests and units from row to row, as in filling a missing unit.
func (p *Path) assignsCodes(u *Update, origins [][]lineage.Origin) bool {
	isValue := func(o lineage.Origin) bool { return p.latest(o.Table).IsAboutPeople() && !p.isCode(o) }
	for i, c := range u.Table.Columns {
		isCode := p.isCode(lineage.Origin{Table: u.Table, Column: c.ID})
		if u.Assigned(i) && (!isCode || slices.ContainsFunc(origins[i], isValue)) {
			return false
		}
	}
	return true
}

// CarriesPatients reports whether StoreUpdate needs the last column of Update.Bind. u may be nil.
func (u *Update) CarriesPatients() bool { return u != nil && !u.placement.IsZero() }

// StoreUpdate returns rows from Update.Bind as the table stores them. next is its committed definition.
func (p *Path) StoreUpdate(u *Update, next *schema.Table, rows logical.Node) (logical.Node, error) {
	if !u.isTraced {
		return rows, nil
	}
	rows, err := p.WithoutOptedOut(rows)
	if err != nil || !u.CarriesPatients() {
		return rows, err
	}
	return p.storingTracer().StoreUpdate(next, rows, p.cargo(next), u.placement), nil
}

// CheckStaysOpen refuses an UPDATE after which an opt-out would close a table with the hospitals' deliveries.
func (p *Path) CheckStaysOpen(next, before *schema.Table, gaps lineage.Gaps) error {
	return p.checkTraceable(next, before, gaps, false)
}
