package node_test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/node/comparison"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/raft/sources"
)

func (s site) studies() studyTasks {
	return studyTasks{study.Studies{Access: s.node.NewAccessStore(), Run: s.node.Engine().Query}}
}

// studyTasks does the work of studies without a job.
type studyTasks struct{ study.Studies }

func (s studyTasks) Approve(ctx context.Context, name string, version uint64) error {
	_, err := s.Do(ctx, study.Task{Kind: study.ApprovalJob, Study: name, Version: version})
	return err
}

func (s studyTasks) Keep(ctx context.Context, name, extract string) (study.Extract, error) {
	result, err := s.Do(ctx, study.Task{Kind: study.ExtractJob, Study: name, Extract: extract})
	e, _ := result.(study.Extract)
	return e, err
}

// withStudy has dana apply for the patients with a glucose result: P1 of H1, and P3 of H2.
func (s site) withStudy(subject string) (site, study.Spec) {
	s = s.withResults().withUsers()
	s.sql("ALTER TABLE labs SET SUBJECT "+subject, "ALTER TABLE labs SET PROTECTED", "CREATE USER dana", "CREATE USER mo",
		"GRANT SELECT ON labs TO ana")
	s.putDocument("labs", "dictionary", `{"open":true}`)
	spec := study.Spec{
		Purpose: "glucose", End: "2999-01-01", Members: []string{"dana", "mo"},
		Tables: []study.Table{{Name: "labs", Columns: []string{"value"}}},
		Cohort: &cohort.Cohort{Criteria: []cohort.Criterion{{Table: "labs", Tests: []string{"GLU"}}}},
	}
	s.as("dana").apply(spec)
	return s, spec
}

func (s site) apply(spec study.Spec) {
	s.Helper()
	_, err := s.studies().Put(s.ctx, "g", spec, study.PutOptions{})
	s.must(err)
}

func (s site) approve() error {
	v, _ := s.studies().Get(s.ctx, "g")
	return s.studies().Approve(s.ctx, "g", v.Version)
}

func (s site) answer(answer string) error {
	v, _ := s.studies().Get(s.ctx, "g")
	return s.studies().Answer(s.ctx, "g", "H1", study.Reply{Answer: answer, Version: v.Version})
}

const rowsBySource = "SELECT _source, COUNT(*) FROM labs GROUP BY 1"

func TestOnlyApprovalsWidenAStudy(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	dana, sam := s.as("dana"), s.as("sam")
	dana.refuses(rowsBySource, "unknown-table")
	s.expectCode(dana.approve(), "access-denied")
	s.sql("CREATE MASK ON labs (value) TO stella USING NULL")
	s.expectCode(s.as("stella").approve(), "access-denied")

	analysts := s.as("ana").sql("SELECT * FROM labs").rows
	s.must(sam.approve())
	dana.expect(rowsBySource, "H1,3 | H2,2", "")
	s.as("ana").expect("SELECT * FROM labs", analysts, "")
	if pseudonym := dana.sql("SELECT MIN(patient) FROM labs").rows; strings.Contains(analysts, pseudonym) {
		t.Error("the study has the analysts' pseudonyms")
	}
	s.refuses("GRANT study_g TO ana", "study-role")

	narrow := spec
	narrow.From, narrow.Hospitals, narrow.Members = "2025-01", []string{"H1"}, []string{"dana"}
	dana.apply(narrow)
	dana.expect(rowsBySource, "H1,1", "")
	s.as("mo").refuses(rowsBySource, "unknown-table")

	sam.apply(spec)
	dana.expect(rowsBySource, "H1,1", "")
	s.expectCode(sam.approve(), "own-study")
	s.expectCode(s.studies().Approve(s.as("adam").ctx, "g", 1), "definition-changed")
	s.must(s.as("adam").approve())
	dana.expect(rowsBySource, "H1,3 | H2,2", "")

	spec.End = time.Now().Add(time.Second).UTC().Format(time.RFC3339)
	dana.apply(spec)
	time.Sleep(time.Second)
	dana.refuses(rowsBySource, "unknown-table")
}

func TestStudyWaitsForConsent(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	dana, sam := s.as("dana"), s.as("sam")
	s.must(s.studies().SetRules(sam.ctx, study.Rules{RequireConsent: true}))
	s.must(sam.approve())
	dana.expect(rowsBySource, "", "")
	s.expectCode(sam.answer("consents"), "access-denied")
	s.must(s.as("h1").answer("consents"))
	dana.expect(rowsBySource, "H1,3", "")

	dana.sql("CREATE TABLE study_g.tests AS SELECT test FROM labs")
	spec.Purpose = "something else"
	dana.apply(spec)
	dana.expect(rowsBySource, "H1,3", "")
	review, err := s.studies().Review(sam.ctx, "g")
	if s.must(err); fmt.Sprint(review.Kept) != "[{study_g.tests test}]" {
		t.Errorf("the review lists %v", review.Kept)
	}
	s.must(sam.approve())
	dana.expect(rowsBySource, "", "")
	dana.expect("SELECT * FROM study_g.tests", "", "")

	// A consent to an application is none to what is in force.
	spec.Purpose = "a third"
	dana.apply(spec)
	s.must(s.as("h1").answer("consents"))
	dana.expect(rowsBySource, "", "")
	s.must(sam.approve())
	dana.expect("SELECT COUNT(*) FROM study_g.tests", "3", "")
}

func TestStudiesDoNotMix(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	dana, sam, ana := s.as("dana"), s.as("sam"), s.as("ana")
	const patients = "SELECT COUNT(DISTINCT _subject) FROM labs"
	before := ana.sql(patients).rows
	s.must(sam.approve())

	spec.From, spec.Cohort, spec.Members = "2025-01", nil, []string{"dana", "ana"}
	_, err := s.studies().Put(dana.ctx, "a", spec, study.PutOptions{})
	s.must(cmp.Or(err, s.studies().Approve(sam.ctx, "a", 1)))
	ana.expect(patients, before, "")
	ana.warnsOf("study-not-chosen", map[string]bool{patients: false})
	dana.expect(rowsBySource, "H1,3 | H2,2", "study-not-chosen")

	dana.sql("CREATE TABLE study_g.copied AS SELECT * FROM labs", "CREATE TABLE study_a.notes (test TEXT)")
	for _, sql := range []string{
		"CREATE TABLE study_a.x AS SELECT * FROM study_g.copied", "INSERT INTO study_a.notes SELECT test FROM labs",
		"RENAME TABLE study_g.copied TO study_a.x",
	} {
		dana.refuses(sql, "leaves-study")
	}

	chosen, _ := access.PrincipalFrom(ana.ctx)
	chosen.ActiveRoles = []string{"study_a"}
	ana.ctx = access.WithPrincipal(ana.ctx, chosen)
	_, err = s.studies().Keep(ana.ctx, "a", "x")
	s.must(err)
	ana.sql("CREATE TABLE study_a.shared AS SELECT * FROM labs")
	dana.expect("SELECT COUNT(*) FROM study_a.shared", ana.sql("SELECT COUNT(*) FROM labs").rows, "")
}

func TestSlipsBesideAStudy(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudy("(patient) PER SOURCE")
	dana, sam := s.as("dana"), s.as("sam")
	s.must(sam.approve())
	s.expectCode(s.studies().Answer(s.as("adam").ctx, "g", "h1", study.Reply{Answer: "declines"}), "bad-study")

	spec.Members, spec.Hospitals = nil, []string{"H1"}
	sam.apply(spec)
	dana.expect(rowsBySource, "H1,3", "")

	s.sql("DROP USER mo", "CREATE USER mo")
	shown, _ := s.studies().Get(dana.ctx, "g")
	if slices.Contains(shown.Members, "mo") {
		t.Error("a deleted user is shown as a member")
	}
	shown.Members = append(shown.Members, "mo")
	dana.apply(shown.Spec)
	s.must(sam.approve())
	s.as("mo").expect(rowsBySource, "H1,3", "")

	// This is what a node leaves that stops during an extract.
	role := s
	role.ctx = access.WithPrincipal(s.ctx, access.StudyPrincipal("dana", "study_g"))
	role.sql("CREATE TABLE study_g.extract_x_labs AS SELECT * FROM labs")
	_, err := s.studies().Keep(dana.ctx, "g", "x")
	s.expectCode(err, "extract-exists")
	s.must(s.studies().RemoveExtract(dana.ctx, "g", "x"))
	_, err = s.studies().Keep(dana.ctx, "g", "x")
	s.must(err)

	dana.sql("CREATE TABLE study_g.blinded AS SELECT * FROM study_g.extract_x_labs",
		"UPDATE study_g.blinded SET _source_ = 'Site A'")
	s.must(s.as("h1").answer("declines"))
	dana.expect("SELECT COUNT(*) FROM study_g.blinded", "0", "")

	s.sql("CREATE MASK ON labs (test) TO study_g USING NULL")
	other := cohort.Cohort{Criteria: []cohort.Criterion{{Table: "labs", Tests: []string{"GLU", "NA"}}}}
	_, err = s.studies().CountCohort(dana.ctx, other)
	s.expectCode(err, "access-denied")

	// The study's own cohort is all its patients, so its criteria need no column.
	own, err := s.studies().CountCohort(dana.ctx, *spec.Cohort)
	s.must(err)
	dana.expect("SELECT COUNT(DISTINCT _subject) FROM labs", fmt.Sprint(own.Remaining[0]), "")
}

func TestRefusalReachesTheTablesOfAStudy(t *testing.T) {
	for _, subject := range []string{"(patient) PER SOURCE", "(patient)"} {
		s, spec := openQuietSite(t, nil).withStudy(subject)
		spec.Members = append(spec.Members, "ana")
		dana, mo := s.as("dana"), s.as("mo")
		dana.apply(spec)
		s.must(s.as("sam").approve())

		dana.sql("CREATE TABLE study_g.tests AS SELECT test FROM labs")
		mo.expect("SELECT COUNT(*) FROM study_g.tests", "5", "")
		s.as("ana").sql("CREATE TABLE study_g.more AS SELECT test FROM labs")
		mo.refuses("SELECT * FROM study_g.more", "unknown-table")

		_, err := s.studies().Keep(s.as("ana").ctx, "g", "x")
		s.must(err)
		const kept = "SELECT COUNT(*), MAX(value), ROUND(MAX(value_std)) FROM study_g.extract_x_labs"
		s.sql("UPDATE labs SET value = 1", "DELETE FROM labs_mapping")
		mo.accepting().expect(kept, "5,180.0,37", "")
		mo.warnsOf("extract-changed", map[string]bool{kept: false})
		mo.refuses("DELETE FROM study_g.extract_x_labs", "access-denied")

		s.must(s.as("h1").answer("declines"))
		mo.accepting().expect(kept, "2,180.0,9", "extract-changed")
		if strings.Contains(subject, "SOURCE") {
			mo.expect("SELECT * FROM study_g.tests", "GLU | K", "")
		} else {
			mo.refuses("SELECT * FROM study_g.tests", "access-denied")
		}
		mo.sql("DROP TABLE study_g.tests")
	}
}

func TestCommentsFollowTheirColumns(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE a (x INT COMMENT 'it''s x', y INT COMMENT 'gone') COMMENT 'first'", "ALTER TABLE a COMMENT = 'A'",
		"ALTER TABLE a RENAME COLUMN x TO z", "ALTER TABLE a DROP COLUMN y", "ALTER TABLE a ADD COLUMN y INT",
		"CREATE TABLE b LIKE a", "CREATE TABLE c COMMENT 'C' AS SELECT 1 AS n")
	s.expect("SELECT table_name, column_name, column_comment FROM information_schema.columns WHERE column_comment <> ''",
		"a,z,it's x | b,z,it's x", "")
	s.expect("SELECT table_comment FROM information_schema.tables", "A | A | C", "")
}

func TestHospitalsAreComparedOnce(t *testing.T) {
	box := &postbox{}
	sim := simulateLabs(t, notice.Config{SMTP: box.serve(t), MailFrom: "assay@lab.test", MailTo: []string{"@lab.test"}})
	s := sim.withUsers()
	s.sql("CREATE TABLE r (patient TEXT, test TEXT, value INT, high INT) SUBJECT (patient) PER SOURCE PROTECTED")
	store := s.node.NewAccessStore()
	table, _ := store.Catalog().Snapshot().Table("r")
	s.must(measure.Declare(s.ctx, store.Catalog(), table, measure.Columns{Test: "test", Value: "value", RefHigh: "high"}))
	for h := range 10 {
		s.list(sources.Source{Code: fmt.Sprint("H", h)})
	}
	s.list(sources.Source{Code: "H1", Contacts: []string{"a@lab.test"}})
	s.putDocument("r", coverage.Kind, `{"all_sources":true,"periods":{"from":"2025-01"},"due_day":10}`)
	s.must(sim.scheduler().SetComparison(s.as("sam").ctx, table, true))

	// H0 has only ten patients with the test RARE, which leaves nine hospitals.
	send := func(h, base int) {
		file := "patient,test,value,high\n"
		for p := range 11 {
			file += fmt.Sprintf("P%d,K,%d,1100\nP%d,RARE,1,2\n", p, base+100*h+p, min(p, 9+h))
		}
		s.deliver("r", fmt.Sprint("H", h), "2025-01", file)
		sim.pass(time.Minute)
	}
	expect := func(want string) {
		t.Helper()
		c := comparison.Comparer{Snap: store.Catalog().Snapshot(), Table: table, Access: store, Run: s.node.Engine().Query}
		report, err := c.Report(s.as("h1").ctx, "", "")
		s.must(err)
		got := ""
		for _, cell := range report.Cells {
			got += fmt.Sprint(cell.Test, cell.Quartiles, *cell.Own, "; ")
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		_, err = c.Report(s.as("h1").ctx, "", "H2")
		s.expectCode(err, "access-denied")
	}
	for h := range 10 {
		expect("")
		send(h, 998)
	}
	expect("[0 0 0] 0; K[1230 1450 1680] 1100; K[100 100 100] 73; ")
	box.expect(t, "a@lab.test Assay: how H1 compares in 2025-01")

	send(1, 5000)
	s.must(sim.scheduler().SetComparison(s.as("stella").ctx, table, true))
	sim.pass(time.Minute)
	expect("[0 0 0] 0; K[1230 1450 1680] 5100; K[100 100 100] 100; ")
	box.expect(t)

	s.must(sim.scheduler().SetComparison(s.as("stella").ctx, table, false))
	s.sql("RENAME TABLE r TO renamed")
	table, _ = store.Catalog().Snapshot().Table("renamed")
	expect("[0 0 0] 0; K[1230 1450 1680] 5100; K[100 100 100] 100; ")
}
