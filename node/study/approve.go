package study

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// checkJudge refuses all but a steward who has no part in the study's latest definition.
func (o opened) checkJudge() error {
	latest := o.latest()
	switch {
	case !o.isSteward():
		return errDenied("only a steward of its tables decides on a study")
	case !o.Rights.Policy().HasUsers(): // everybody reads everything, and the study has no members
	case o.is(o.Applicant.UserID), o.isMemberOf(latest),
		slices.Contains(latest.Authors, o.Rights.Principal().Owner()):
		return errs.New(errs.Denied, "own-study", "you cannot decide on a study that you wrote or belong to").
			WithHint("ask another steward")
	}
	return nil
}

// proposal is a study's latest definition, checked with the rights of its judge.
type proposal struct {
	opened
	revision revision
	tables   []*schema.Table
	cohort   *cohort.Plan // nil for all patients
}

func (o opened) propose() (*proposal, error) {
	if err := o.checkJudge(); err != nil {
		return nil, err
	}
	p := &proposal{opened: o, revision: *o.latest()}
	p.revision.NeedsConsent = o.needsConsent() || RulesOf(o.Snap).RequireConsent
	spec := p.revision.Spec
	if err := spec.normalizeTables(o.Reader); err != nil {
		return nil, err
	}
	if unknown := spec.unknownHospitals(o.Reader); len(unknown) > 0 {
		return nil, errBad("there is no hospital %s", listed(unknown)).WithHint("correct the study, or list it")
	}
	p.revision.Tables = spec.Tables

	for _, asked := range spec.Tables {
		t, _ := o.Snap.Table(asked.Name)
		if err := cmp.Or(o.Rights.CanOn(access.Manage, t), p.checkClear(t, asked.Columns)); err != nil {
			return nil, err
		}
		p.tables = append(p.tables, t)
	}
	if spec.Cohort == nil {
		return p, nil
	}

	p.cohort, _ = o.Compile(*spec.Cohort) // it has just succeeded
	p.cohort.Scope = p.hospitals()
	for i, t := range p.cohort.Tables {
		if err := cmp.Or(o.Rights.CanOn(access.Manage, t), p.checkClear(t, p.cohort.Columns(i))); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// checkClear refuses to hand out what the judge does not read in clear.
func (p *proposal) checkClear(t *schema.Table, columns []string) error {
	view := p.Rights.Table(t)
	if !view.Readable || view.HidesRows() {
		return errDenied("you do not read all rows of %q, so you cannot grant them", t.Name)
	}
	for _, c := range slices.Concat(t.Columns, schema.VirtualColumns()) {
		base, _ := schema.SplitCompanionName(c.Name)
		isAsked := slices.Contains(columns, cmp.Or(base, c.Name)) || slices.Contains(columns, c.Name) ||
			c.ID == t.Subject.Column || c.ID == schema.VirtualSourceID || c.ID == schema.VirtualPeriodID
		if _, masked := view.Masks[c.ID]; isAsked && (masked || view.Hidden[c.ID]) {
			return errDenied("you do not read column %q of %q in clear, so you cannot grant it", c.Name, t.Name)
		}
	}
	return nil
}

// hospitals returns the conditions for the rows of those that are asked, and have not declined.
func (p *proposal) hospitals() (conditions []string) {
	if len(p.revision.Hospitals) > 0 {
		conditions = append(conditions, "_source IN "+cohort.List(p.revision.Hospitals))
	}
	if declined := p.termsOf(&p.revision, access.StudyTerms{}).Declined; len(declined) > 0 {
		declined = sources.TwinsIn(p.Snap).With(declined...)
		conditions = append(conditions, "_source NOT IN "+cohort.List(declined))
	}
	return conditions
}

// rowsOf returns the FROM and WHERE of what the study would read of a table, if all hospitals that are asked consent.
func (p *proposal) rowsOf(t *schema.Table) string {
	conditions := append(p.hospitals(), "TRUE")
	terms := p.termsOf(&p.revision, access.StudyTerms{Tests: p.testsOf(&p.revision.Spec, nil)})
	periodsAndTests, _ := terms.Conditions(t) // the column of the tests has just been found
	conditions = append(conditions, periodsAndTests...)
	if p.cohort != nil {
		conditions = append(conditions, "_subject IN ("+p.cohort.SQL()+")")
	}
	return " FROM " + t.SQLName() + " WHERE " + strings.Join(conditions, " AND ")
}

func (s Studies) propose(ctx context.Context, name string) (*proposal, error) {
	o, err := s.open(ctx, name)
	if err != nil {
		return nil, err
	}
	return o.propose()
}

// ReturnCount tells the applicant how many patients the study would have in its first table. Each definition is counted
// once, since several draws of the noise would average out.
func (s Studies) ReturnCount(ctx context.Context, name string) error {
	p, err := s.propose(ctx, name)
	if err != nil || p.revision.Count != nil {
		return err
	}
	release := p.database() + "_count_" + suffix()
	count, err := s.release(ctx, release, "SELECT _subject AS person"+p.rowsOf(p.tables[0]))
	if err != nil {
		return err
	}
	return s.update(ctx, name, func(c *change) error {
		c.latest().Count = cmp.Or(c.latest().Count, count)
		return c.checkVersion(p.Version)
	})
}

// suffix makes a name that nobody can have taken.
func suffix() string { return strings.ToLower(rand.Text()[:6]) }

// Approve puts in force the version of a study that the caller has reviewed. Approving it again renews its cohort.
// The database and the cohort's list come first, and nobody reaches them until the last command.
func (s Studies) Approve(ctx context.Context, name string, version uint64) error {
	p, err := s.propose(ctx, name)
	switch {
	case err != nil:
		return err
	case version == 0:
		return errBad("an approval must name the version that you have reviewed; this is version %d", p.Version)
	case !time.Now().Before(p.revision.end()):
		return errBad("the end of study %q has passed", p.Name).WithHint("its applicant can ask for a later one")
	}
	err = s.update(ctx, name, func(c *change) error { return cmp.Or(c.checkVersion(version), c.createDatabase()) })
	if err != nil {
		return err
	}
	list, err := s.listCohort(ctx, p)
	if err != nil {
		return err
	}

	var former access.Ref
	err = s.update(ctx, name, func(c *change) error {
		again, err := c.propose()
		if err := cmp.Or(err, c.checkVersion(version)); err != nil {
			return err
		}
		c.closeOutgrown(&again.revision.Spec)
		c.Approved, c.Applied = &again.revision, nil
		c.Approved.Decision = new(decisionOf(c.Rights, ""))
		if c.Used = distinct(append(c.Used, c.Approved.Hospitals...)); len(c.Approved.Hospitals) == 0 {
			c.Used = []string{allSources}
		}
		former, c.terms.Cohort = c.terms.Cohort, list
		return cmp.Or(c.grant(), c.grantDatabase())
	})
	if err == nil {
		s.dropTables(ctx, former.Name)
	}
	return err
}

func (c *change) createDatabase() error {
	if c.HasDatabase && c.Snap.HasDatabase(c.database()) {
		return nil
	}
	c.HasDatabase = true
	err := c.edit.CreateDatabase(c.database(), 0)
	if e := errs.As(err); e != nil {
		e.WithHint("the study needs another name")
	}
	return err
}

// listCohort stores the cohort's patients in a private table that has no owner.
func (s Studies) listCohort(ctx context.Context, p *proposal) (access.Ref, error) {
	if p.cohort == nil {
		return access.Ref{}, nil
	}
	if p.cohort.Tables[0].Subject.PerSource {
		p.cohort.Scope = nil // the study's rules choose the hospitals, so one that consents later has its patients
	}
	var queries []string
	for _, t := range p.cohort.BaseTables() {
		columns := schema.QuoteName(logical.ColumnField(t, t.Subject.Column).Name) + " AS " + access.CohortColumn
		if t.Subject.PerSource {
			columns += ", " + schema.QuoteName(logical.ColumnField(t, t.Subject.SourceID()).Name) + " AS source"
		}
		queries = append(queries,
			fmt.Sprintf("SELECT DISTINCT %s FROM %s WHERE _subject IN (%s)", columns, t.SQLName(), p.cohort.SQL()))
	}
	name := p.database() + ".cohort_" + suffix()
	sql := "CREATE REFERENCE TABLE " + name + " AS " + strings.Join(queries, " UNION ")
	err := s.execute(asPlatform(ctx), &planner.Request{SQL: sql})
	list, ok := s.Access.Catalog().Snapshot().Table(name)
	if err != nil || !ok || !list.Private {
		s.dropTables(ctx, name)
		return access.Ref{}, cmp.Or(withoutSQL(err), error(errBad("its tables have changed; approve it again")))
	}
	return access.Ref{ID: list.ID, Name: list.Name}, nil
}
