package exposure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

const allRows = "all"

func (s *Survey) addTable(t *schema.Table, withOutside bool) {
	for _, origin := range s.originsOf(t) {
		for _, a := range s.accounts {
			for _, p := range a.partsOf(t) {
				if !p.HasNoRows() && !s.isClosed(t, p) {
					r := s.describe(t, p)
					r.Table, r.RightsOf = origin, cmp.Or(r.RightsOf, a.name)
					s.add(a, r)
				}
			}
			s.addRawLines(a, t)
		}

		if withOutside && settings.IsPublished(s.Snap, t) {
			r := s.describe(t, access.Part{})
			r.Table, r.Way, r.RightsOf = origin, "iceberg", ""
			r.note("whoever can read the mirror, if there is one")
			if settings.IsDisclosed(s.Snap, t) {
				r.note("published in clear under protected-iceberg/, with the patients who have opted out")
			}
			s.add(account{name: "other engines", kind: outside}, r)
		}
	}
}

func (s *Survey) isClosed(t *schema.Table, p access.Part) bool {
	return p.Closes && protection.CheckOpen(s.Snap, s.Policy, t, 0) != nil
}

// originsOf names the tables with a subject from which t has its rows. That may be t itself, or none.
func (s *Survey) originsOf(t *schema.Table) (names []string) {
	var read []*schema.Table
	if t.Summary {
		for _, in := range summary.AllInputs(s.Snap, t) {
			if source, ok := s.Snap.LastDefinition(in.ID); ok && !in.List {
				read = append(read, source)
			}
		}
	} else if t.Release {
		release, _ := summary.LoadRelease(s.Snap, t) // it is listed under its own name then
		for _, scan := range s.Bind(release.Query, release.Database, access.Unrestricted("")).Reads {
			read = append(read, scan.Table)
		}
	}

	if !slices.ContainsFunc(read, (*schema.Table).IsAboutPeople) {
		read = []*schema.Table{t}
	}
	for _, source := range read {
		if source.IsAboutPeople() || source == t && (t.Release || protection.HasUnknownOrigin(s.Snap, s.Policy, t)) {
			for _, original := range protection.Originals(s.Snap, s.Policy, source) {
				names = append(names, original.Name)
			}
		}
	}
	return names
}

func (s *Survey) takesFiles(t *schema.Table) bool {
	return protection.HasDeliveries(s.Snap, s.Policy, t)
}

// UnknownOrigin begins the note on a table for which protection.HasUnknownOrigin holds.
const UnknownOrigin = "its origin is unknown"

// addRawLines adds the way of those who see the rejected lines of rows that they cannot read in clear.
func (s *Survey) addRawLines(a account, t *schema.Table) {
	if !t.HasSubject() || catalog.IsComputed(t) || t.CopyOf != "" && !s.takesFiles(t) {
		return
	}
	for _, g := range a.Grants([]*schema.Table{t}) {
		lines := access.Part{Sources: g.Sources}
		reaches := g.Table.ID == t.ID || g.Database == t.Database
		if g.Right != access.Load && g.Right != access.Approve || !reaches || g.OwnSources || !a.Holds(g.Right, t) ||
			a.Table(t).Covers(access.TableView{Parts: []access.Part{lines}}) {
			continue
		}
		r := s.describe(t, lines)
		r.Table, r.Way, r.RightsOf = t.Name, "rejected lines", a.name
		s.add(a, r)
	}
}

// addDropped adds a table whose history can still be read.
func (s *Survey) addDropped(t *schema.Table) {
	if _, returned := s.Snap.TableByID(t.ID); returned || !t.IsAboutPeople() {
		return
	}
	for _, a := range s.accounts {
		if !a.ManagesDropped(s.Snap, t) {
			continue
		}
		for _, p := range a.TableAt(t, nil, true).Parts {
			if s.isClosed(t, p) {
				continue
			}
			for _, original := range protection.Originals(s.Snap, s.Policy, t) {
				r := s.describe(t, p)
				r.Table, r.Way, r.RightsOf = original.Name, "dropped table", a.name
				s.add(a, r)
			}
		}
	}
}

// describe returns what a part shows of a table.
func (s *Survey) describe(t *schema.Table, p access.Part) Row {
	r := Row{
		Through: p.Through, Way: "grant", Object: t.Name, Identifier: IdentifierIn(t, p), OptOuts: optOutsIn(p),
		Columns: columnsIn(t, p), Rows: rowsIn(p),
	}
	copiedMerged := r.Identifier == pseudonym && t.Subject.IsPseudonymous() && t.Subject.PerSource
	if copiedMerged || p.Masks[t.Subject.Column].MergesPeople(t) {
		r.note("its pseudonyms merge the patients who have one number at different sources")
	}
	if t.Untraced && r.Identifier == inClear {
		r.note("any column may hold identifiers")
	}

	isUnknown := protection.HasUnknownOrigin(s.Snap, s.Policy, t)
	switch {
	case t.Release:
		r.Way, r.OptOuts = "release", ignored
		r.note("released counts never change; a new period leaves out those who have opted out of a protected table")
	case t.Summary:
		r.Way = "summary"
		s.describeRefresh(t, &r)
	case t.CopyOf != "" && !s.takesFiles(t) || t.Untraced && !t.HasSubject() || t.Subject.Hashes != "" || isUnknown:
		r.Way = "copy"
		if !t.HasSubject() && !p.Closes && !isUnknown {
			r.note("a stored total, or rows without their patients: it cannot obey opt-outs")
		}
	}
	if isUnknown {
		r.note(UnknownOrigin + ", so opt-outs and erasures may miss some of its rows")
	}
	if t.HasTotals && !t.Summary && p.OptOuts {
		r.note("its totals of several patients stay as they are")
	}
	if t.ViaStudy != "" {
		r.note("it was made through " + t.ViaStudy)
	}
	switch {
	case p.Closes:
		r.OptOuts = obeyed
		r.note("it cannot leave out one patient, so the next opt-out or erasure closes it")
	case t.Untraced && r.OptOuts == obeyed && !t.Summary && t.PatientColumns() == nil:
		r.note("opt-outs hide a patient's own rows, but not what other rows say about them")
	}
	if r.Way != "grant" && (t.Private || catalog.IsComputed(t)) {
		r.RightsOf = ownerName(saved.OwnerOf(s.Policy, t))
	}
	return r
}

// describeRefresh handles a materialized view whose rows cannot be hidden one by one.
func (s *Survey) describeRefresh(t *schema.Table, r *Row) {
	state, err := summary.Load(s.Snap, t)
	if err != nil || r.OptOuts != ignored && !t.HasTotals {
		return
	}
	obeysList := func(in summary.Input) bool {
		list, ok := s.Snap.TableByID(in.ID)
		if !ok || !in.List {
			return false
		}
		use, _ := protection.UseOf(s.Snap, s.Policy, sqlparse.ListEffect, list)
		return use.Hides
	}

	switch {
	case summary.LagOf(s.Snap, s.Policy, t, state).Urgent:
		r.note("it has not been refreshed since its lists or rules changed")
	case slices.ContainsFunc(summary.AllInputs(s.Snap, t), obeysList):
		r.OptOuts = atRefresh
		r.note("a stored total: it is computed anew soon after each opt-out")
	}
}

// IdentifierIn says how a part shows the patients of a table: clear, shortened, pseudonym or none.
func IdentifierIn(t *schema.Table, p access.Part) string {
	id := t.Subject.Column
	switch how := p.Masks[id].Method; {
	case t.OptOutList, t.Untraced && (t.Carries(id) || !t.Subject.IsPseudonymous()): // in doubt
		return inClear
	case !t.HasSubject() || t.Carries(id) || p.Hidden[id] || how == access.MaskNull:
		return absent
	case how == access.MaskHash || t.Subject.IsPseudonymous():
		return pseudonym
	case how != "":
		return shortened
	}
	return inClear
}

func optOutsIn(p access.Part) string {
	lacksList := func(rule access.RowRule) bool {
		hides := func(list access.Read) bool { return sqlparse.ListEffect(rule.Policy, list).Hides }
		return !slices.ContainsFunc(rule.Policy.Lists(), hides)
	}
	switch {
	case p.OptOuts:
		return obeyed
	case len(slices.DeleteFunc(slices.Clone(p.AllOf), lacksList)) > 0,
		p.Filtered && !slices.ContainsFunc(p.AnyOf, lacksList):
		return byPolicy
	}
	return ignored
}

func columnsIn(t *schema.Table, p access.Part) string {
	var names []string
	for _, c := range catalog.Shown(t).Columns {
		switch how := p.Masks[c.ID].Method; {
		case p.Hidden[c.ID] || how == access.MaskNull:
		case how != "":
			names = append(names, fmt.Sprintf("%s (%s)", c.Name, how))
		default:
			names = append(names, c.Name)
		}
	}
	return strings.Join(names, ", ")
}

// rowsIn names the policies. Their conditions may quote cells of tables that a steward does not read.
func rowsIn(p access.Part) string {
	var terms, alternatives []string
	if len(p.Sources) > 0 {
		terms = append(terms, "source "+strings.Join(p.Sources, " or "))
	}
	for _, rule := range p.AnyOf {
		alternatives = append(alternatives, rule.Policy.Name)
	}
	if len(alternatives) > 0 {
		terms = append(terms, "policy "+strings.Join(alternatives, " or "))
	}
	for _, rule := range p.AllOf {
		terms = append(terms, "policy "+rule.Policy.Name)
	}
	return cmp.Or(strings.Join(terms, " and "), allRows)
}
