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
// patients is the query for its cohort, or "" if it has none.
func (p *proposal) rowsOf(t *schema.Table, patients string) string {
	conditions := append(p.hospitals(), "TRUE")
	terms := p.termsOf(&p.revision, access.StudyTerms{Tests: p.testsOf(&p.revision.Spec, nil)})
	periodsAndTests, _ := terms.Conditions(t) // the column of the tests has just been found
	conditions = append(conditions, periodsAndTests...)
	if patients != "" {
		conditions = append(conditions, "_subject IN ("+patients+")")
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

func (w *worker) returnCount(ctx context.Context) error {
	p, err := w.proposeTask(ctx)
	if err != nil || p.revision.Count != nil {
		return err
	}
	patients := ""
	if p.cohort != nil {
		patients = p.cohort.SQL()
	}

	w.beginStage("counting patients", 1)
	var count *Count
	release := p.database() + "_count_" + w.task.Tag
	if t, made := p.Snap.Table(release); made && t.Release { // by an earlier attempt
		count, err = w.readRelease(ctx, release)
	} else {
		count, err = w.release(ctx, release, "SELECT _subject AS person"+p.rowsOf(p.tables[0], patients))
	}
	if err != nil {
		return err
	}
	return w.commit(ctx, func(c *change) error {
		c.latest().Count = cmp.Or(c.latest().Count, count)
		return nil
	})
}

func (w *worker) proposeTask(ctx context.Context) (*proposal, error) {
	p, err := w.propose(ctx, w.task.Study)
	if err != nil {
		return nil, err
	}
	return p, w.task.checkUnchanged(p.opened)
}

// suffix makes a name that nobody can have taken.
func suffix() string { return strings.ToLower(rand.Text()[:6]) }

func (p *proposal) checkApproval(version uint64) error {
	switch {
	case version == 0:
		return errBad("an approval must name the version that you have reviewed; this is version %d", p.Version)
	case !time.Now().Before(p.revision.end()):
		return errBad("the end of study %q has passed", p.Name).WithHint("its applicant can ask for a later one")
	}
	return p.checkVersion(version)
}

// approve makes the database and the cohort's list first. Nobody reaches them until the last command.
func (w *worker) approve(ctx context.Context) error {
	if w.isCommitted() {
		return nil
	}
	p, err := w.proposeTask(ctx)
	if err != nil {
		return err
	}
	if err := w.commit(ctx, (*change).createDatabase); err != nil {
		return err
	}
	if role := p.Rights.Policy().StudyOf(p.database()); role != nil {
		w.state.Former = role.Study.Cohort
	}

	w.beginStage("finding the study's patients", 2)
	list, err := w.listCohort(ctx, p)
	if err != nil {
		return err
	}

	w.beginStage("granting the rights", 2)
	return w.commit(ctx, func(c *change) error {
		again, err := c.propose()
		if err != nil {
			return err
		}
		if err := again.checkApproval(w.task.Version); err != nil {
			return err
		}
		c.closeOutgrown(&again.revision.Spec)
		c.Approved, c.Applied = &again.revision, nil
		c.Approved.Decision = new(decisionOf(c.Rights, ""))
		if c.Used = distinct(append(c.Used, c.Approved.Hospitals...)); len(c.Approved.Hospitals) == 0 {
			c.Used = []string{allSources}
		}
		w.state.Former = c.terms.Cohort // another approval may have come first
		c.terms.Cohort = list
		return cmp.Or(c.grant(), c.grantDatabase())
	})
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
func (w *worker) listCohort(ctx context.Context, p *proposal) (access.Ref, error) {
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

	list, err := w.createTable(asPlatform(ctx), "REFERENCE TABLE", p.database()+".cohort_"+w.task.Tag,
		planner.Request{SQL: strings.Join(queries, " UNION "), Accept: settledDoubts})
	if err != nil {
		return list, err
	}
	if t, ok := w.liveTable(list); !ok || !t.Private {
		return list, errBad("its tables have changed; approve it again")
	}
	return list, nil
}
