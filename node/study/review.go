package study

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// Review is what an approval would expose.
type Review struct {
	Version uint64       `json:"version"`
	Tables  []Exposed    `json:"tables"`
	Cohort  *CohortCount `json:"cohort,omitempty"`
	Kept    []Kept       `json:"kept,omitempty"`

	Warnings []planner.Warning `json:"warnings,omitempty"` // about its members
}

// Public implements pieces.Confidential. Exact counts of a few patients must not stay in the catalog's log.
func (*Review) Public() any { return nil }

// Kept is a table or extract from an earlier approval, which all members would read too.
type Kept struct {
	Table   string `json:"table"`
	Columns string `json:"columns"`
}

// Exposed is what members would read of one table. The counts are of today, without those who have opted out.
type Exposed struct {
	Table      string  `json:"table"`
	Columns    string  `json:"columns"` // with their masks
	Identifier string  `json:"identifier"`
	OptOuts    string  `json:"opt_outs"`
	Rules      string  `json:"rules"`
	Hospitals  []Share `json:"hospitals"`
	AtMost     bool    `json:"at_most,omitempty"` // row policies hide some of those rows

	Total Share       `json:"total"`           // of all hospitals
	Tests []TestShare `json:"tests,omitempty"` // if the study names some
	// Key lists the granted columns that identify a result. Two studies that have them can match their rows exactly.
	Key []string `json:"key,omitempty"`
}

// TestShare is the number of results of a test that the study names. It is 0 for a mistyped code.
type TestShare struct {
	Test string `json:"test"`
	Rows int64  `json:"rows"`
}

// Share is one hospital's part in that.
type Share struct {
	Source        string `json:"source"`
	Patients      int64  `json:"patients"`
	Rows          int64  `json:"rows"`
	AwaitsConsent bool   `json:"awaits_consent,omitempty"`
}

// Review rehearses the approval of a study's latest definition.
func (s Studies) Review(ctx context.Context, name string) (*Review, error) {
	p, err := s.propose(ctx, name)
	if err != nil {
		return nil, err
	}
	cmd, err := s.Access.Rehearse(ctx, s.edit(name, func(c *change) error {
		c.closeOutgrown(&p.revision.Spec)
		c.Approved = &p.revision
		return cmp.Or(c.checkVersion(p.Version), c.grant())
	}))
	if err != nil {
		return nil, err
	}
	cmd.Versions, cmd.Expect = nil, nil
	after, err := p.Snap.After(cmd)
	if err != nil {
		return nil, err
	}
	survey := exposure.Survey{Snap: after, Policy: new(access.Cache).Policy(after)}
	terms := survey.Policy.StudyOf(p.database()).Study
	member := survey.Policy.For(access.StudyPrincipal("", p.database()))

	judge := p.Rights.Principal()
	judge.Delegate = true // so that opt-outs hold
	ctx, review := access.WithPrincipal(ctx, judge), &Review{Version: p.Version}
	counted, err := s.countExposed(ctx, p, review)
	if err != nil {
		return nil, err
	}
	for i, t := range p.tables {
		way := survey.Of(p.database(), t)
		exposed := Exposed{
			Table: t.Name, Columns: way.Columns, Identifier: way.Identifier, OptOuts: way.OptOuts, Rules: way.Rows,
			Hospitals: []Share{}, AtMost: hasPolicies(member, t), Key: p.grantedKey(t),
		}
		total := counted[i].total
		exposed.Total = Share{Patients: total[0], Rows: total[1]}
		asked, _ := p.revision.table(t.Name)
		for j, code := range asked.Tests {
			exposed.Tests = append(exposed.Tests, TestShare{code, total[2+j]})
		}
		for _, h := range counted[i].sources {
			awaited := !terms.AllSources && !slices.Contains(terms.Sources, h.source)
			exposed.Hospitals = append(exposed.Hospitals, Share{h.source, h.counts[0], h.counts[1], awaited})
		}
		review.Tables = append(review.Tables, exposed)
	}
	for _, t := range after.DefinitionsIn(p.database()) {
		if t.FromProtected && member.Table(t).Readable {
			review.Kept = append(review.Kept, Kept{t.Name, columnList(t)})
		}
	}
	review.Warnings = p.confinementWarnings(survey.Policy)
	return review, nil
}

// confinementWarnings returns the doubts about the study's networks, and those that its approval would raise about
// another study. The judge may not know that one, so it has no name here.
func (p *proposal) confinementWarnings(after *access.Policy) (warnings []planner.Warning) {
	raised := after.NewConfinementDoubts(p.Rights.Policy())
	for _, d := range after.ConfinementDoubts() {
		if d.Study != p.database() {
			if !slices.Contains(raised, d) {
				continue
			}
			d.Study = "a second study"
		}
		warnings = append(warnings, planner.WarningOf(d.Warning()))
	}
	return warnings
}

// countExposed returns the counts of each table, and sets those of the review's cohort.
func (s Studies) countExposed(ctx context.Context, p *proposal, review *Review) (tables []*countQuery, _ error) {
	stage := pieces.Stage{Name: "counting patients and rows", Total: 1}
	var tally cohort.Tally
	if p.cohort != nil {
		tally = p.cohort.Tally()
		stage.Total++
	}
	pieces.Of(ctx).SetStage(stage)
	for _, t := range p.tables {
		tables = append(tables, &countQuery{counts: p.countsOf(t), from: p.rowsOf(t, tally.Patients), bySource: true})
	}
	if p.cohort == nil {
		return tables, s.countTogether(ctx, "", tables...)
	}

	remaining := &countQuery{counts: tally.Counts, from: " FROM " + cohort.TallyTable}
	if err := s.countTogether(ctx, tally.With, append(tables, remaining)...); err != nil {
		return nil, err
	}
	pieces.Of(ctx).SetStage(pieces.Stage{Name: "checking tests and units", Done: 1, Total: stage.Total})
	count, err := s.describeCount(ctx, *p.revision.Cohort, p.cohort, remaining)
	review.Cohort = &count
	return tables, err
}

// countsOf returns the aggregates for a table's patients, its rows, and the results of each named test.
func (p *proposal) countsOf(t *schema.Table) []string {
	asked, _ := p.revision.table(t.Name)
	m, _ := measure.Of(p.Snap, t)
	counts := []string{"COUNT(DISTINCT _subject)", "COUNT(*)"}
	for _, code := range asked.Tests {
		isTest := access.TestCondition(t.Columns[t.Column(m.Test)], code)
		counts = append(counts, "COUNT(IF("+isTest+", 1, NULL))")
	}
	return counts
}

// grantedKey returns the columns of a table's key, unless the study lacks one or reads it only as a pseudonym.
func (p *proposal) grantedKey(t *schema.Table) (names []string) {
	asked, _ := p.revision.table(t.Name)
	for _, id := range t.Key.ColumnIDs() {
		at := t.ColumnByID(id)
		if at < 0 || id == t.Subject.Column || !slices.Contains(asked.Columns, t.Columns[at].Name) {
			return nil
		}
		names = append(names, t.Columns[at].Name)
	}
	return names
}

func hasPolicies(member *access.Rights, t *schema.Table) bool {
	return slices.ContainsFunc(member.Table(t).Parts, func(p access.Part) bool {
		return p.Filtered ||
			slices.ContainsFunc(p.AllOf, func(r access.RowRule) bool { return r.Policy.Name != p.Study })
	})
}

func columnList(t *schema.Table) string {
	var names []string
	for _, c := range t.WithoutCarried().Columns {
		if !t.IsCompanion(c) {
			names = append(names, c.Name)
		}
	}
	return strings.Join(names, ", ")
}
