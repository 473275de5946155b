package study

import (
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
)

// Queries is the SQL for a cohort's patients.
type Queries struct {
	cohort.Queries
	// WholeStudy says that the caller reads through a study that was approved for this cohort, and gets all its
	// patients.
	WholeStudy bool `json:"whole_study,omitempty"`
}

// QueriesFor returns the queries for a cohort's patients in a table. In the study that was approved for the cohort, the
// criteria are not tested again: the study may lack the months, tests or columns by which its patients were chosen.
func (s Studies) QueriesFor(ctx context.Context, c cohort.Cohort, table string) (Queries, error) {
	reader := s.reader(ctx)
	queries, err := reader.QueriesFor(c, table)
	sql := WholeStudySQL(reader, c, table)
	if sql == "" {
		return Queries{Queries: queries}, err
	}

	whole := cohort.Queries{SQL: sql, AllSQL: "SELECT COUNT(*) FROM (" + sql + ") AS everybody"}
	if err == nil && queries.IndexSQL != "" && approvedBehind(reader, table).hasRowsOf(c) {
		whole.IndexType = queries.IndexType
		// A patient who no longer meets the criteria has no event, but is one of the study's all the same.
		whole.IndexSQL = "SELECT person AS _person, _index FROM (" + sql + ") AS everybody LEFT JOIN (" +
			queries.IndexSQL + ") AS events ON _person = person"
	}
	return Queries{whole, true}, nil
}

// WholeStudySQL returns the query for all patients of the study through which a table is read, if that study was
// approved for the cohort. Otherwise it returns "".
func WholeStudySQL(reader cohort.Reader, c cohort.Cohort, table string) string {
	spec := approvedBehind(reader, table)
	if spec == nil || spec.criteria() != (&Spec{Cohort: &c}).criteria() {
		return ""
	}
	var patients []string
	for _, asked := range spec.Tables {
		if t, ok := reader.Snap.Table(asked.Name); ok && approvedBehind(reader, t.Name) != nil {
			patients = append(patients, "SELECT _subject AS person FROM "+t.SQLName()+" WHERE _subject IS NOT NULL")
		}
	}
	return "SELECT person FROM (" + strings.Join(patients, " UNION ALL ") + ") AS members GROUP BY person"
}

// approvedBehind returns the definition in force of the study through which alone the reader reads a table, or nil.
func approvedBehind(reader cohort.Reader, table string) *Spec {
	t, ok := reader.Snap.Table(table)
	if !ok {
		return nil
	}
	parts := reader.Rights.Table(t).Parts
	if len(parts) == 0 || slices.ContainsFunc(parts, func(p access.Part) bool { return p.Study != parts[0].Study }) {
		return nil
	}
	name, isOfStudy := strings.CutPrefix(parts[0].Study, access.StudyPrefix)
	if r, err := load(reader.Snap, name); isOfStudy && err == nil && r.Approved != nil {
		return &r.Approved.Spec
	}
	return nil
}

// hasRowsOf reports whether the study reads all rows that a cohort's criteria look at, and so finds the same events.
func (s *Spec) hasRowsOf(c cohort.Cohort) bool {
	return s.From == "" && s.To == "" && !slices.ContainsFunc(c.Criteria, func(criterion cohort.Criterion) bool {
		t, ok := s.table(criterion.Table)
		hasTests := len(criterion.Tests) > 0 && !criterion.Standard && containsAll(t.Tests, criterion.Tests)
		return !ok || len(t.Tests) > 0 && !hasTests
	})
}
