package planner

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// resolveCohorts turns a filter that names saved cohorts into one for the patients of any of them.
func (s *execution) resolveCohorts(f *Filter) error {
	if len(f.Values) == 0 || s.accounts == nil {
		return errs.New(errs.Invalid, "bad-filter", "a filter on %s takes the names of cohorts", cohort.FilterColumn)
	}
	reader := cohort.Reader{Snap: s.guard.Today(), Rights: s.guard.Rights(), Zone: s.req.Zone}
	var queries []string
	var base *schema.Table
	for _, name := range f.Values {
		d, err := reader.Saved(s.accounts, name)
		if err != nil {
			return err
		}
		sql, first, err := s.patientsOf(reader, d.Body)
		if err == nil {
			err = reader.CheckSamePeople(cmp.Or(base, first), first)
		}
		if err != nil {
			return err
		}
		queries, base = append(queries, "SELECT person FROM ("+sql+") AS cohort"), first
	}
	f.People = strings.Join(queries, " UNION ALL ")
	f.CheckTable = func(t *schema.Table) error { return reader.CheckSamePeople(base, t) }
	return nil
}

// patientsOf returns the query for the patients of a saved cohort, and the table of its first criterion.
func (s *execution) patientsOf(reader cohort.Reader, c cohort.Cohort) (string, *schema.Table, error) {
	if first := c.Criteria[0].Table; s.wholeStudy != nil {
		if sql := s.wholeStudy(reader, c, first); sql != "" {
			t, _, err := reader.Table(first)
			return sql, t, err
		}
	}
	plan, err := reader.Compile(c)
	if err != nil {
		return "", nil, err
	}
	return plan.SQL(), plan.Tables[0], reader.CheckReadable(plan)
}

const codeStudyNotChosen = "study-not-chosen"

// warnOfUnchosenStudy speaks up if a member of a study may have meant other rows, or meets two sets of pseudonyms.
func (s *execution) warnOfUnchosenStudy() {
	warn := func(format string, args ...any) {
		s.warnOnce(Warning{Code: codeStudyNotChosen, Message: fmt.Sprintf(format, args...) +
			"; choose a study at the top of the console, with ASSAY_STUDY, or with SET ROLE"})
	}
	through := map[string]bool{}
	for _, c := range s.studyChoices() {
		if !c.Table.ShowsSubject() {
			continue
		}
		through[c.Study] = true
		if len(c.Others) > 0 {
			warn("%s is read through %s, and not through %s", c.Table.Name, cmp.Or(c.Study, "your own rights"),
				strings.Join(c.Others, " or "))
		}
	}
	if len(through) > 1 {
		warn("these tables are not read through one study, so their patients have different pseudonyms")
	}
}

// studyChoices says through which studies a member reads the statement's tables of patients.
func (s *execution) studyChoices() []guard.Choice {
	rights := s.guard.Rights()
	if !rights.IsInStudy() {
		return nil
	}
	return s.decisions().Own().Choices(rights.Policy())
}

// refuseUnchosenStudy refuses, under strict warnings, to pick one of several studies for a member who has no right of
// their own to a table. One strict study among them is enough, since the member may have meant that one.
func (s *execution) refuseUnchosenStudy() error {
	if !s.hidesWarnings() || slices.Contains(s.acceptedCodes(), codeStudyNotChosen) {
		return nil
	}
	for _, c := range s.studyChoices() {
		if c.Study == "" || len(c.Others) == 0 {
			continue
		}
		studies := slices.Compact(slices.Sorted(slices.Values(append([]string{c.Study}, c.Others...))))
		if s.guard.Rights().Limits().StrictWarnings || slices.ContainsFunc(studies, s.isStrictStudy) {
			// Drivers show no hint, so the way out is in the message.
			return errs.New(errs.Meaning, codeStudyNotChosen, "several of your studies offer %s, and you have chosen "+
				"none: connect to the database of one, or USE it: %s", c.Table.Name, strings.Join(studies, " or ")).
				WithHint("over HTTP, name it in database= or in the header Assay-Study")
		}
	}
	return nil
}

// doubtExtracts warns the reader of a study's extract that has lost rows.
func (s *execution) doubtExtracts() {
	for _, read := range slices.Clone(s.footprint.reads) {
		t := read.Table
		role := s.guard.Rights().Policy().StudyOf(t.Database)
		if role == nil || role.Study.Extracts[t.ID] == 0 {
			continue
		}
		kept := role.Study.Extracts[t.ID]
		stmt, _ := sqlparse.Parse(fmt.Sprintf("SELECT TRUE FROM %s HAVING COUNT(*) < %d", t.SQLName(), kept))
		q, ok := stmt.(sqlparse.Query)
		if !ok {
			continue
		}
		if probe, err := s.newBinder().Bind(q); err == nil { // a granted view may read it for somebody who cannot
			s.doubts = append(s.doubts, doubt.Doubt{
				Code: "extract-changed", Test: doubt.Finds(probe),
				Message: fmt.Sprintf("%s has fewer than the %d rows with which it was kept: a patient has opted out "+
					"or was erased, or the study has lost a hospital or a period", t.Name, kept),
			})
		}
	}
}
