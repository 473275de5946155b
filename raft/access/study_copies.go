package access

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// What members have stored in a study's database stays subject to the study's terms. Each read judges the version that
// it reads by today's terms, so history and dropped tables need no rules of their own.

// applyNarrowing keeps a study's own tables within what is approved today, for those who obey opt-outs.
func (b *partBuilder) applyNarrowing() error {
	today := b.current()
	role := b.policy.StudyOf(today.Database)
	hasPatients := today.FromProtected && !today.Release
	if role == nil || !hasPatients || !b.obeysOptOuts() {
		return nil
	}
	switch {
	case hasEnded(role.Study.End, b.at): // the table may be granted to outsiders
		return ErrStudyEnded(fmt.Sprintf("table %q", today.Name), role.Study.Ref())
	case b.policy.IsOutgrown(today):
		return errs.New(errs.Denied, "study-narrowed",
			"table %q is closed, because it may contain more than its study has been narrowed to", today.Name).
			WithHint("drop it and make it again, or have the wider study approved again")
	case IsKeptByStudy(today) && b.table.Column(CopiedPeriodColumn) >= 0:
		periods := role.Study.periodCondition(CopiedPeriodColumn)
		b.restrict(RowRule{Policy: &RowPolicy{Name: role.Name, Restrictive: true, Using: periods}})
	}
	return nil
}

// applyRefusals takes the hospitals that have declined out of a study's own tables, and out of the totals that are
// granted to it, for those who obey opt-outs.
func (b *partBuilder) applyRefusals() error {
	today := b.current()
	role := b.policy.StudyOf(today.Database)
	if role == nil && today.OnlyCarries() {
		role = b.policy.StudyOf(b.selects[0].Grantee)
	}
	if role == nil || len(role.Study.Declined) == 0 || !today.FromProtected || !b.obeysOptOuts() {
		return nil
	}
	if b.isClosedByRefusal(role.Study) {
		return denied("a hospital has left since table %q was made, which cannot leave its rows out", today.Name).
			WithHint("drop the table and make it again")
	}

	declined := union(role.Study.Declined, []string{subject.SeveralSources})
	rule := RowRule{Policy: &RowPolicy{Name: role.Name, Restrictive: true}}
	if source, ok := CopiedSource(b.table); ok {
		isKnown := b.table.CarriesSources && source.IsCarried()
		rule.Matches = append(rule.Matches, Match{Column: source, Not: true, Values: declined, OrNull: isKnown})
	}
	for _, p := range b.table.FurtherPatients() {
		if at := b.table.ColumnByID(p.Source); at >= 0 {
			source := b.table.Columns[at]
			rule.Matches = append(rule.Matches, Match{Column: source, Not: true, Values: declined, OrNull: true})
		}
	}
	b.restrict(rule)
	return nil
}

// isClosedByRefusal reports whether the version that is read may have rows of a source that has declined, and cannot
// tell which they are.
func (b *partBuilder) isClosedByRefusal(terms *StudyTerms) bool {
	t := *b.table
	t.Untraced = t.Untraced && b.current().Untraced // an administrator may have vouched for it since
	switch {
	case slices.Contains(terms.Closed, t.ID):
		return true
	case !t.IsCopy() && b.current().Recorded, TellsSources(&t):
		return false
	case !t.Recorded: // release 0.5 has left dropped tables out of Closed
		return b.today == nil
	}

	declined := map[string]bool{}
	for _, source := range terms.Declined {
		declined[subject.FoldSource(source)] = true
	}
	return slices.ContainsFunc(t.HospitalCodes(), func(code string) bool { return declined[subject.FoldSource(code)] })
}

// TellsSources reports whether a copy can leave out the rows of one hospital, or need not: a materialized view is
// refreshed, and a table without a subject has no rows of single patients.
func TellsSources(t *schema.Table) bool {
	_, hasSources := CopiedSource(t)
	return t.Summary || !t.Untraced && (hasSources || !t.HasSubject())
}

// CopiedSource returns the column in which a copy has the hospital of each row.
func CopiedSource(t *schema.Table) (schema.Column, bool) {
	at := t.Column(schema.CarriedSource)
	if own := t.Column(CopiedSourceColumn); own >= 0 && IsKeptByStudy(t) { // elsewhere, members can rewrite it
		at = own
	}
	if at < 0 {
		return schema.Column{}, false
	}
	return t.Columns[at], true
}

// IsKeptByStudy reports whether a table in a study's database is its cohort or in an extract, and no member's.
func IsKeptByStudy(t *schema.Table) bool { return t.Private && t.Owner == "" }
