package study

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// CohortCount says how many patients remain after each criterion, of those whom the caller reads.
type CohortCount struct {
	Remaining []int64 `json:"remaining"`
	Queries
	Warnings []planner.Warning `json:"warnings"`
}

// CountCohort counts a cohort exactly.
func (s Studies) CountCohort(ctx context.Context, c cohort.Cohort) (CohortCount, error) {
	reader := s.reader(ctx)
	if len(c.Criteria) > 0 && WholeStudySQL(reader, c, c.Criteria[0].Table) != "" {
		return s.countWholeStudy(ctx, c)
	}
	plan, err := reader.Compile(c)
	if err != nil {
		return CohortCount{}, err
	}
	if err := reader.CheckReadable(plan); err != nil {
		return CohortCount{}, err
	}

	tally := plan.Tally()
	remaining := &countQuery{counts: tally.Counts, from: " FROM " + cohort.TallyTable}
	if err := s.countTogether(ctx, tally.With, remaining); err != nil {
		return CohortCount{}, err
	}
	return s.describeCount(ctx, c, plan, remaining)
}

// countWholeStudy counts the patients of the study that was approved for a cohort. Each of them met every criterion.
func (s Studies) countWholeStudy(ctx context.Context, c cohort.Cohort) (CohortCount, error) {
	queries, err := s.QueriesFor(ctx, c, c.Criteria[0].Table)
	if err != nil {
		return CohortCount{}, err
	}
	all := &countQuery{counts: []string{"COUNT(*)"}, from: " FROM (" + queries.SQL + ") AS everybody"}
	err = s.countTogether(ctx, "", all)
	return CohortCount{slices.Repeat(all.total, len(c.Criteria)), queries, []planner.Warning{}}, err
}

// describeCount adds the cohort's SQL and warnings to its counts.
func (s Studies) describeCount(
	ctx context.Context, c cohort.Cohort, plan *cohort.Plan, remaining *countQuery,
) (CohortCount, error) {
	count := CohortCount{remaining.total, Queries{Queries: plan.Queries()}, []planner.Warning{}}

	for _, w := range remaining.warnings {
		if w.Code != "masked-column" && !slices.Contains(strings.Split(settledDoubts, ","), w.Code) {
			w.MySQL, w.Line, w.Column = 0, 0, 0 // they are of a statement that the caller has not written
			count.Warnings = append(count.Warnings, w)
		}
	}
	for i, criterion := range c.Criteria {
		if len(criterion.Tests) == 0 {
			continue
		}
		req := &planner.Request{SQL: plan.UnitsSQL(i), ReadOnly: true, Accept: settledDoubts}
		pairs, _, err := s.Run.Rows(ctx, req)
		if err != nil {
			return count, withoutSQL(err)
		}
		count.Warnings = append(count.Warnings, doubtTests(i+1, criterion, pairs)...)
		if criterion.Standard {
			if err := s.doubtMapping(ctx, &count, plan, i); err != nil {
				return count, withoutSQL(err)
			}
		}
	}
	return count, nil
}

// settledDoubts do not make a cohort wrong, because it has the patients who certainly meet its criteria. doubtTests and
// doubtMapping say which results those leave out.
const settledDoubts = "words-as-null,limits-as-values,mixed-units,unmapped-results"

// doubtMapping warns if some hospital may have sent a criterion's standard tests under codes that are not mapped.
func (s Studies) doubtMapping(ctx context.Context, count *CohortCount, plan *cohort.Plan, criterion int) error {
	const code = "unmapped-results"
	isUnmapped := func(w planner.Warning) bool { return w.Code == code }
	if slices.ContainsFunc(count.Warnings, isUnmapped) {
		return nil
	}
	req := &planner.Request{SQL: plan.UnmappedSQL(criterion), ReadOnly: true, Accept: settledDoubts}
	suspects, _, err := s.Run.Rows(ctx, req)
	if len(suspects) > 0 {
		count.Warnings = append(count.Warnings, planner.Warning{Code: code, Message: fmt.Sprintf(
			"criterion %d does not look at results whose codes are not mapped yet; a steward can map them",
			criterion+1)})
	}
	return err
}

// withoutSQL keeps an error from pointing into a statement that its reader did not write.
func withoutSQL(err error) error {
	if e := errs.As(err); e != nil {
		e.SQL = nil
	}
	return err
}

// doubtTests compares a criterion with the pairs of test and unit that its table has.
func doubtTests(number int, c cohort.Criterion, pairs [][]schema.Value) (warnings []planner.Warning) {
	missing, others := slices.Clone(c.Tests), []string(nil)
	for _, pair := range pairs {
		missing = slices.DeleteFunc(missing, func(test string) bool { return test == pair[0].S })
		if c.Unit != nil && pair[1].S != *c.Unit {
			others = append(others, pair[1].S)
		}
	}
	if len(missing) > 0 {
		warnings = append(warnings, planner.Warning{Code: "unknown-test", Message: fmt.Sprintf(
			"criterion %d: there is no result of %s; look its code up in the dictionary", number, listed(missing))})
	}
	if len(others) > 0 {
		warnings = append(warnings, planner.Warning{Code: "other-units", Message: fmt.Sprintf(
			"criterion %d does not look at the results in %s; a steward can map them to one standard unit", number,
			listed(distinct(others)))})
	}
	return warnings
}

func listed(texts []string) string {
	const most = 5
	return strings.ReplaceAll(strings.Trim(fmt.Sprintf("%.40q", texts[:min(len(texts), most)]), "[]"), `" "`, `", "`)
}

// Count is a number of patients as a release gives it.
type Count struct {
	Release  string `json:"release"`
	Patients *int64 `json:"patients"` // rounded; null if they are too few to be shown

	Warnings []planner.Warning `json:"warnings,omitempty"`
}

// ReleaseCohort counts a cohort as a new release of the database assay.
func (s Studies) ReleaseCohort(ctx context.Context, c cohort.Cohort, name string) (*Count, error) {
	exact, err := s.CountCohort(ctx, c)
	if err := cmp.Or(err, schema.ValidateName("release", name)); err != nil {
		return nil, err
	}
	count, err := s.release(ctx, name, exact.SQL)
	if err == nil {
		count.Warnings = exact.Warnings
	}
	return count, err
}

// release counts the patients in the column "person" of a query.
func (s Studies) release(ctx context.Context, name, people string) (*Count, error) {
	quoted := schema.QuoteName(name)
	sql := "CREATE RELEASE " + quoted + " AS SELECT COUNT(DISTINCT person) AS patients FROM (" + people + ") AS cohort"
	if err := s.execute(ctx, &planner.Request{SQL: sql, Accept: settledDoubts}); err != nil {
		return nil, withoutSQL(err)
	}
	return s.readRelease(ctx, name)
}

func (s Studies) readRelease(ctx context.Context, name string) (*Count, error) {
	sql := "SELECT patients FROM " + schema.QuoteName(name)
	rows, _, err := s.Run.Rows(ctx, &planner.Request{SQL: sql, ReadOnly: true})
	count := &Count{Release: name}
	if len(rows) > 0 {
		count.Patients = &rows[0][0].I
	}
	return count, err
}
