package node_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/schema"
)

func TestPeriodsOfAStudyAreDates(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	for i, period := range strings.Fields("2025-Q2 2025-Q3 2025-08 2026-03 2026-11 2026-W13 2026-W14 2026-03-31 2025 late") {
		s.deliver("labs", fmt.Sprint("L", i), period, resultColumns+fmt.Sprintf("P1,GLU,%d,mg/dL\n", i))
	}
	spec.Hospitals = nil
	for i, c := range [][3]string{
		{"2025-Q3", "2026-Q1", "2025-08 | 2025-Q3 | 2026-03 | 2026-03-31 | 2026-W13"},
		{"2025-01-01", "2025-12", "2025 | 2025-01 | 2025-08 | 2025-Q2 | 2025-Q3"},
		{"2025-Q2", "2025-08", "2025-08 | 2025-Q2"},
		{"2026-03-31", "", "2026-03-31 | 2026-11"},
		{"", "2024", "2024-12"},
	} {
		name := fmt.Sprint("p", i)
		spec.From, spec.To = c[0], c[1]
		s.startStudy(name, spec)
		member := s.as("dana").in(name)
		member.expect("SELECT DISTINCT _period FROM labs", c[2], "")
		review, err := s.studies().Review(s.as("sam").ctx, name)
		s.must(err)
		member.expect("SELECT COUNT(*) FROM labs", fmt.Sprint(review.Tables[0].Total.Rows), "")
	}

	var read planner.Footprint
	_, err := s.as("dana").in("p4").try(planner.Request{SQL: "SELECT value FROM labs", Footprint: &read})
	if ids, _ := read.Deliveries(20); err != nil || len(ids) != 1 {
		t.Errorf("a study of one delivery scans %d: %v", len(ids), err)
	}

	spec.From, spec.To = "2025-Q3", "2026-11" // as text, this would be narrower
	if v := s.as("dana").putStudy("p0", spec); v.State != study.Applied {
		t.Errorf("more months are %s at once", v.State)
	}
}

func TestStudyOfSomeTests(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	spec.Tables = []study.Table{{Name: "labs", Columns: []string{"value"}, Tests: []string{"GLU", `it's\`, "INR"}}}
	s.startStudy("c", spec)
	dana := s.as("dana").in("c")
	dana.expect("SELECT test FROM labs", "GLU | GLU | INR", "")
	review, err := s.studies().Review(s.as("sam").ctx, "c")
	s.must(err)
	if got := fmt.Sprint(review.Tables[0].Tests); got != `[{GLU 2} {INR 1} {it's\ 0}]` {
		t.Errorf("the review lists %s", got)
	}

	spec.Tables[0].Tests = []string{"INR"}
	dana.putStudy("c", spec)
	spec.Tables[0].Tests = nil
	dana.putStudy("c", spec)
	s.sql("ALTER TABLE labs RENAME COLUMN test TO code", "RENAME TABLE labs TO results")
	dana.expect("SELECT code FROM results", "INR", "")
	_, err = s.studies().Keep(dana.ctx, "c", "x")
	s.must(err)
	dana.expect("SELECT code FROM study_c.extract_x_results", "INR", "")
}

// withNotes gives the study a the column note, an extract x and a member's copy.
func (s site) withNotes() (_ site, narrow, wide study.Spec) {
	s, narrow = s.withTwoStudies()
	s.sql("ALTER TABLE labs ADD COLUMN note TEXT")
	wide = narrow
	wide.Tables = []study.Table{{Name: "labs", Columns: []string{"value", "note"}}}
	s.startStudy("a", wide)
	_, err := s.studies().Keep(s.as("dana").ctx, "a", "x")
	s.must(err)
	s.as("dana").sql("CREATE TABLE study_a.copied AS SELECT * FROM labs", "CREATE TABLE study_a.codes AS SELECT 1 AS note")
	return s, narrow, wide
}

const (
	countExtract = "SELECT COUNT(*) FROM study_a.extract_x_labs"
	countCopy    = "SELECT COUNT(*) FROM study_a.copied"
)

func TestNarrowingReachesTheTablesOfAStudy(t *testing.T) {
	s, narrow, wide := openQuietSite(t, nil).withNotes()
	dana, mo := s.as("dana"), s.as("mo")
	if v := dana.putStudy("a", narrow); !slices.Contains(v.Closed, "study_a.copied") {
		t.Errorf("the study names %q as closed", v.Closed)
	}
	checkClosed := func() {
		t.Helper()
		mo.refuses(countExtract, "study-narrowed")
		mo.refuses(countCopy, "study-narrowed")
		mo.expect("SELECT * FROM study_a.codes", "1", "")
		s.expectExposed("mo", "study_a.copied", "")
		_, err := s.studies().Download(mo.ctx, "a", "x")
		s.expectCode(err, "study-narrowed")
	}
	checkClosed()
	s.asOfLastRelease()
	mo.expect(countCopy, "4", "")
	s.must(s.studies().Reconcile(s.ctx))
	checkClosed()
	s.startStudy("a", narrow)
	checkClosed()

	s.startStudy("a", wide)
	mo.expect(countCopy, "4", "")

	// Another name is no narrowing.
	s.sql("ALTER TABLE labs RENAME COLUMN note TO remark", "RENAME TABLE labs TO results")
	wide.Tables = []study.Table{{Name: "results", Columns: []string{"value", "remark"}}}
	s.startStudy("a", wide)
	s.must(s.studies().Reconcile(s.ctx))
	mo.expect(countCopy, "4", "")

	wide.From = "2025"
	dana.putStudy("a", wide)
	mo.expect(countExtract, "1", "extract-changed")
	mo.refuses(countCopy, "study-narrowed")
	mo.sql("DROP TABLE study_a.copied", "CREATE TABLE study_a.copied AS SELECT * FROM results")
	dana.expect(countCopy, "1", "")
}

func TestDemandForConsentReachesRunningStudies(t *testing.T) {
	for _, byLastRelease := range []bool{false, true} {
		s, _, _ := openQuietSite(t, nil).withNotes()
		if byLastRelease {
			rule := catalog.Record{Kind: catalog.StudyRulesKind, Name: "platform", Body: `{"require_consent":true}`}
			s.must(s.node.NewAccessStore().Write(s.ctx, &catalog.WriteRecords{Put: []catalog.Record{rule}}))
			s.must(s.studies().Reconcile(s.ctx))
		} else {
			s.must(s.studies().SetRules(s.as("sam").ctx, study.Rules{RequireConsent: true}))
		}
		expect := func(rows string) {
			t.Helper()
			for _, sql := range []string{"SELECT COUNT(*) FROM labs", countExtract, countCopy} {
				s.as("mo").expect(sql, rows, "")
			}
		}
		expect("0")
		s.must(s.studies().Answer(s.as("h1").ctx, "a", "H1", study.Reply{Answer: "consents", Version: 2}))
		expect("4")
		s.as("dana").in("b").expect(rowsBySource, "", "")
	}
}

func TestExtractIsWholeOrRefused(t *testing.T) {
	s, _, spec := openQuietSite(t, nil).withNotes()
	dana := s.as("dana")
	_, err := s.node.Rewriter().Retype(s.ctx, &rewrite.RetypeRequest{Table: "labs", Column: "value", Type: schema.TypeDouble})
	s.must(err)
	_, err = s.studies().Keep(dana.ctx, "a", "y")
	s.expectCode(err, "access-denied")
	if v, _ := s.studies().Get(dana.ctx, "a"); fmt.Sprint(v.Lost) != "[labs.value]" {
		t.Errorf("the study has lost %q", v.Lost)
	}

	s.startStudy("a", spec)
	_, err = s.studies().Keep(dana.ctx, "a", "y")
	s.must(err)
	dana.expect("SELECT COUNT(value) FROM study_a.extract_y_labs", "4", "")
	dana.expect(countCopy, "4", "")
}

func TestPowersOfAnApplicant(t *testing.T) {
	s, _, spec := openQuietSite(t, nil).withNotes()
	dana, mo, sam := s.as("dana"), s.as("mo"), s.as("sam")
	spec.Members = []string{"mo"}
	if v := dana.putStudy("c", spec); fmt.Sprint(v.Members) != "[dana mo]" {
		t.Errorf("an application for a colleague has the members %q", v.Members)
	}

	sam.putStudy("a", spec)
	s.expectCode(s.studies().End(dana.ctx, "a"), "access-denied")
	s.expectCode(s.studies().RemoveExtract(dana.ctx, "a", "x"), "access-denied")
	s.expectCode(s.studies().HandOver(dana.ctx, "a", "mo"), "access-denied")
	s.expectCode(s.studies().HandOver(mo.ctx, "a", "mo"), "access-denied")
	s.expectCode(s.studies().HandOver(sam.ctx, "a", "otto"), "bad-study")
	s.must(s.studies().HandOver(sam.ctx, "a", "mo"))
	s.must(s.studies().RemoveExtract(mo.ctx, "a", "x"))
	s.must(s.studies().End(mo.ctx, "a"))
}

func TestReviewPointsOutTheKey(t *testing.T) {
	s, spec := openQuietSite(t, nil).withTwoStudies()
	s.sql("CREATE TABLE keyed (id INT, patient TEXT, value INT, PRIMARY KEY (id)) SUBJECT (patient) PER SOURCE PROTECTED")
	s.putDocument("keyed", "dictionary", `{"open":true}`)
	for column, want := range map[string]string{"id": "[id]", "value": "[]"} {
		spec.Hospitals, spec.Tables = nil, []study.Table{{Name: "keyed", Columns: []string{column}}}
		s.as("dana").putStudy(column, spec)
		review, err := s.studies().Review(s.as("sam").ctx, column)
		s.must(err)
		if got := fmt.Sprint(review.Tables[0].Key); got != want {
			t.Errorf("with the column %s, the key is %s", column, got)
		}
	}
}

func TestStudyKeepsItsPatientsForItsCohort(t *testing.T) {
	s, spec := openSite(t, nil).withStudy("(patient) PER SOURCE")
	s.deliver("labs", "H1", "2025-06", "patient,test,value\nP1,K,4\nP2,K,5\n")
	s.deliver("labs", "H2", "2025-06", "patient,test,value\nP3,K,4\n")
	spec.From, spec.To = "2025-06", "2025-06" // in which nobody has the glucose result of the criterion
	dana := s.as("dana")
	dana.apply(spec)
	s.must(s.as("stella").approve())

	own, err := dana.studies().QueriesFor(dana.ctx, *spec.Cohort, "labs")
	s.must(err)
	dana.expect("SELECT COUNT(*) FROM ("+own.SQL+") AS cohort", "2", "")

	if count, err := dana.studies().CountCohort(dana.ctx, *spec.Cohort); err != nil || count.Remaining[0] != 2 {
		t.Errorf("the count is %v, %v", count.Remaining, err)
	}
	_, _, err = cohort.Definitions(s.node.NewAccessStore()).Put(dana.ctx, "own", *spec.Cohort, saved.PutOptions{})
	s.must(err)
	filtered, err := dana.try(planner.Request{
		SQL:     "SELECT COUNT(DISTINCT _subject) FROM labs",
		Filters: []planner.Filter{{Column: cohort.FilterColumn, Values: []string{"own"}}},
	})
	if err != nil || filtered.rows != "2" {
		t.Errorf("the filter leaves %q patients, %v", filtered.rows, err)
	}

	other := cohort.Cohort{Criteria: []cohort.Criterion{{Table: "labs", Tests: []string{"GLU", "NA"}}}}
	if q, err := dana.studies().QueriesFor(dana.ctx, other, "labs"); err != nil || q.WholeStudy || !own.WholeStudy {
		t.Errorf("%+v, %v", q, err)
	}
}

func TestApplicationIsCheckedWhenItIsSent(t *testing.T) {
	s, spec := openSite(t, nil).withStudy("(patient) PER SOURCE")
	dana := s.as("dana")
	past, elsewhere := spec, spec
	past.End, elsewhere.Hospitals = "2020-01-01", []string{"H1", "Nowhere"}
	for _, bad := range []study.Spec{past, elsewhere} {
		_, err := dana.studies().Put(dana.ctx, "other", bad, study.PutOptions{})
		s.expectCode(err, "bad-study")
	}

	for user, want := range map[string]int{"dana": 2, "h1": 0} {
		if list, err := s.studies().Hospitals(s.as(user).ctx); len(list) != want || err != nil {
			t.Errorf("%s is offered %v, %v", user, list, err)
		}
	}

	s.sql("DROP USER mo", "CREATE USER mo")
	if v, err := dana.studies().Get(dana.ctx, "g"); err != nil || len(v.Members) != 1 {
		t.Errorf("the members are %v, %v", v.Members, err)
	}
}
