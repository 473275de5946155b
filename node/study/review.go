package study

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

// Review is what an approval would expose.
type Review struct {
	Version uint64       `json:"version"`
	Tables  []Exposed    `json:"tables"`
	Cohort  *CohortCount `json:"cohort,omitempty"`
	Kept    []Kept       `json:"kept,omitempty"`
}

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
	for _, t := range p.tables {
		way := survey.Of(p.database(), t)
		exposed := Exposed{
			Table: t.Name, Columns: way.Columns, Identifier: way.Identifier, OptOuts: way.OptOuts, Rules: way.Rows,
			Hospitals: []Share{}, AtMost: hasPolicies(member, t), Key: p.grantedKey(t),
		}
		if exposed.Total, exposed.Tests, err = s.countTotals(ctx, p, t); err != nil {
			return nil, withoutSQL(err)
		}
		sql := "SELECT _source, COUNT(DISTINCT _subject), COUNT(*)" + p.rowsOf(t) + " GROUP BY 1 ORDER BY 1"
		rows, _, err := s.Run.Rows(ctx, &planner.Request{SQL: sql, ReadOnly: true})
		if err != nil {
			return nil, withoutSQL(err)
		}
		for _, row := range rows {
			awaited := !terms.AllSources && !slices.Contains(terms.Sources, row[0].S)
			exposed.Hospitals = append(exposed.Hospitals, Share{row[0].S, row[1].I, row[2].I, awaited})
		}
		review.Tables = append(review.Tables, exposed)
	}
	for _, t := range after.DefinitionsIn(p.database()) {
		if t.FromProtected && member.Table(t).Readable {
			review.Kept = append(review.Kept, Kept{t.Name, columnList(t)})
		}
	}
	if p.cohort != nil {
		review.Cohort = new(CohortCount)
		*review.Cohort, err = s.count(ctx, *p.revision.Cohort, p.cohort)
	}
	return review, err
}

// countTotals counts the patients of all hospitals, who may share some, and the results of each named test.
func (s Studies) countTotals(ctx context.Context, p *proposal, t *schema.Table) (Share, []TestShare, error) {
	asked, _ := p.revision.table(t.Name)
	m, _ := measure.Of(p.Snap, t)
	counts := []string{"COUNT(DISTINCT _subject)", "COUNT(*)"}
	for _, code := range asked.Tests {
		isTest := access.TestCondition(t.Columns[t.Column(m.Test)], code)
		counts = append(counts, "COUNT(IF("+isTest+", 1, NULL))")
	}
	sql := "SELECT " + strings.Join(counts, ", ") + p.rowsOf(t)
	rows, _, err := s.Run.Rows(ctx, &planner.Request{SQL: sql, ReadOnly: true})
	if err != nil {
		return Share{}, nil, err
	}

	var tests []TestShare
	for i, code := range asked.Tests {
		tests = append(tests, TestShare{code, rows[0][2+i].I})
	}
	return Share{Patients: rows[0][0].I, Rows: rows[0][1].I}, tests, nil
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
