package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/cohort"
	"github.com/assaydb/assay/storage/schema"
)

// withStudyOfTwoTables adds visits to withStudy, and approves it. An extract copies visits first.
func (s site) withStudyOfTwoTables() (site, study.Spec) {
	s, spec := s.withStudy("(patient) PER SOURCE")
	s.sql("CREATE TABLE visits (patient TEXT, ward TEXT) SUBJECT (patient) PER SOURCE PROTECTED")
	s.deliver("visits", "H1", "2025-01", "patient,ward\nP1,A\nP2,B\n")
	s.putDocument("visits", "dictionary", `{"open":true}`)
	spec.Tables = append(spec.Tables, study.Table{Name: "visits", Columns: []string{"ward"}})
	s.as("dana").apply(spec)
	s.must(s.as("sam").approve())
	return s, spec
}

func (s site) startTask(kind string) schema.ID {
	s.Helper()
	v, _ := s.studies().Get(s.ctx, "g")
	task := study.Task{Kind: kind, Study: "g", Version: v.Version}
	if kind == study.ExtractJob {
		task.Extract = "x"
	}
	spec, err := s.studies().PrepareJob(s.ctx, &task)
	s.must(err)
	j, err := s.node.Pieces().Start(s.ctx, spec, task)
	s.must(err)
	return j.ID
}

// pauseTask starts a job, and returns once it is about to run a statement that contains a text. It waits there until
// resume is called or its context ends.
func (s site) pauseTask(kind, text string) (_ schema.ID, resume func()) {
	s.Helper()
	reached, resumed := make(chan struct{}), make(chan struct{})
	var once sync.Once
	studies := s.studies()
	studies.Run = func(ctx context.Context, req *planner.Request) (*planner.Result, error) {
		if strings.Contains(req.SQL, text) {
			once.Do(func() {
				close(reached)
				select {
				case <-resumed:
				case <-ctx.Done():
				}
			})
		}
		return s.node.Engine().Query(ctx, req)
	}
	s.node.Pieces().Define(kind, studies.Drive)

	id := s.startTask(kind)
	select {
	case <-reached:
	case <-time.After(time.Minute):
		s.Fatalf("the job never runs %q: %v", text, s.awaitJob(id))
	}
	return id, func() { close(resumed) }
}

func (s site) expectStudyTables(prefix string, want int) {
	s.Helper()
	var names []string
	for _, t := range s.node.Catalog().Snapshot().DefinitionsIn("study_g") {
		if strings.HasPrefix(t.Name, "study_g."+prefix) {
			names = append(names, t.Name)
		}
	}
	if len(names) != want {
		s.Errorf("the study has the tables %q, want %d", names, want)
	}
}

const (
	copyOfLabs    = "CREATE TABLE study_g.extract_x_labs"
	hashOfLabs    = "SELECT * FROM study_g.extract_x_labs"
	lastHash      = "SELECT * FROM study_g.extract_x_deliveries"
	extractedRows = "SELECT (SELECT COUNT(*) FROM study_g.extract_x_labs), COUNT(*) FROM study_g.extract_x_visits"
)

// deliverMore gives P1 another row in both tables, and brings P2 into a renewed cohort.
func (s site) deliverMore() {
	s.deliver("labs", "H1", "2025-02", resultColumns+"P1,GLU,7,mmol/L\nP2,GLU,8,mmol/L\n")
	s.deliver("visits", "H1", "2025-02", "patient,ward\nP1,C\n")
}

func TestExtractJobMeetsChanges(t *testing.T) {
	end := func(s site, _ study.Spec) { s.must(s.studies().End(s.as("sam").ctx, "g")) }
	sql := func(text string) func(site, study.Spec) { return func(s site, _ study.Spec) { s.sql(text) } }
	for _, c := range []struct {
		name, before string
		change       func(site, study.Spec)
		rows         string // of labs and visits; "" if the job must fail
	}{
		{"delivery", copyOfLabs, func(s site, _ study.Spec) { s.deliverMore() }, "5,1"},
		{"deletion", copyOfLabs, sql("DELETE FROM labs WHERE test = 'K'"), "5,1"},
		{"opt-out", copyOfLabs, sql("INSERT INTO opt_outs VALUES ('H1', 'P1')"), "2,0"},
		{"refusal", copyOfLabs, func(s site, _ study.Spec) { s.must(s.as("h1").answer("declines")) }, "2,0"},
		{"erasure", copyOfLabs, func(s site, _ study.Spec) { s.erase("P1@H1") }, "2,0"},
		{"erasure begun", copyOfLabs, func(s site, _ study.Spec) { s.startErasure("P3@H2") }, "3,1"},
		{"withdrawn opt-out", copyOfLabs, func(s site, _ study.Spec) {
			s.deliverMore()
			s.sql("DELETE FROM opt_outs")
		}, "6,2"},
		{"renewed cohort", copyOfLabs, func(s site, _ study.Spec) {
			s.deliverMore()
			s.must(s.as("sam").approve())
		}, "8,3"},
		{"end", copyOfLabs, end, ""},
		{"late end", lastHash, end, ""},
		{"dropped user", hashOfLabs, sql("DROP USER mo"), ""},
		{"struck member", copyOfLabs, func(s site, spec study.Spec) {
			spec.Members = []string{"dana"}
			s.as("dana").apply(spec)
		}, ""},
		{"cancellation", copyOfLabs, func(s site, _ study.Spec) {
			jobs := s.node.Pieces().List()
			id := jobs[len(jobs)-1].ID
			s.must(s.node.Pieces().Cancel(id))
			s.expectCode(s.awaitJob(id), "canceled")
		}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s, spec := openSite(t, nil).withStudyOfTwoTables()
			s.sql("INSERT INTO opt_outs VALUES ('H2', 'P9')")
			id, resume := s.as("mo").pauseTask(study.ExtractJob, c.before)
			c.change(s, spec)
			resume()

			err := s.awaitJob(id)
			if c.rows == "" {
				if err == nil {
					t.Error("the job succeeds")
				}
				s.expectStudyTables("extract", 0)
				return
			}
			s.must(err)
			s.expectStudyTables("extract", 3)
			s.as("dana").expect(extractedRows, c.rows, "")
			if strings.HasPrefix(c.name, "erasure") { // the rows are gone, and not just hidden
				s.expect(extractedRows, c.rows, "")
			}
		})
	}
}

// driveJobs runs the jobs of a quiet site until stop is called.
func (s site) driveJobs() (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var running sync.WaitGroup
	running.Go(func() { s.node.Pieces().Run(ctx) })
	s.Cleanup(running.Wait)
	return func() { cancel(); running.Wait() }
}

func TestExtractJobResumesAtItsMoment(t *testing.T) {
	for _, before := range []string{copyOfLabs, lastHash} {
		s, _ := openQuietSite(t, nil).withStudyOfTwoTables()
		dana := s.as("dana")
		want, err := s.studies().Keep(dana.ctx, "g", "direct")
		s.must(err)

		stop := s.driveJobs()
		id, _ := dana.pauseTask(study.ExtractJob, before)
		stop()
		finished := s.table("study_g.extract_x_visits").ID
		s.deliverMore()
		s.driveJobs()
		s.must(s.awaitJob(id))

		var got study.Extract
		j, _ := s.node.Pieces().Get(id)
		s.must(json.Unmarshal(j.Result, &got))
		for i, part := range want.Parts {
			if got.Parts[i].Hash != part.Hash {
				t.Errorf("got %+v, want %+v", got.Parts[i], part)
			}
		}
		if j.Runs != 2 || s.table("study_g.extract_x_visits").ID != finished {
			t.Errorf("run %d has not kept the finished table", j.Runs)
		}
		if len(j.ByNode) == 0 {
			t.Error("labs was not copied in pieces")
		}
	}
}

func TestApprovalJobChecksAgainAtItsEnd(t *testing.T) {
	for name, change := range map[string]func(site){
		"revocation": func(s site) { s.sql("REVOKE steward FROM sam") },
		"mask":       func(s site) { s.sql("CREATE MASK ON labs (value) TO sam USING NULL") },
		"rejection":  func(s site) { s.must(s.studies().Reject(s.as("stella").ctx, "g", 1, "no")) },
	} {
		s, _ := openSite(t, nil).withStudy("(patient) PER SOURCE")
		id, resume := s.as("sam").pauseTask(study.ApprovalJob, "CREATE REFERENCE")
		change(s)
		resume()
		if s.awaitJob(id) == nil {
			t.Errorf("the job succeeds despite a %s", name)
		}
		s.as("dana").refuses(rowsBySource, "unknown-table")
		s.expectStudyTables("cohort", 0)
	}
}

func TestCountAndApprovalJobsResume(t *testing.T) {
	s, _ := openQuietSite(t, nil).withStudyOfTwoTables()
	s.deliverMore()
	for kind, before := range map[string]string{study.CountJob: "SELECT patients", study.ApprovalJob: "CREATE REF"} {
		stop := s.driveJobs()
		id, _ := s.as("sam").pauseTask(kind, before)
		if s.as("sam").startTask(kind) != id {
			t.Error("asking again starts a second job")
		}
		stop()
		stop = s.driveJobs()
		s.must(s.awaitJob(id))
		stop()
	}
	s.as("dana").expect(rowsBySource, "H1,6 | H2,2", "")
	s.expectStudyTables("cohort", 1)
	s.expect("SELECT COUNT(*) FROM information_schema.tables WHERE table_name LIKE 'study_g_count%'", "1", "")
}

func TestStudyJobsOutlastTheQueryTimeout(t *testing.T) {
	flags := map[string]string{"data": t.TempDir()}
	s, _ := openSite(t, flags).withStudyOfTwoTables()
	review, err := s.studies().Review(s.as("sam").ctx, "g")
	s.must(err)
	s.must(s.node.Close())

	flags["query-timeout"] = "1ns"
	s = openSite(t, flags)
	sam, dana := s.as("sam"), s.as("dana")
	s.expectCode(sam.approve(), "query-timeout")
	id := sam.startTask(study.ReviewJob)
	s.must(s.awaitJob(id))
	want, _ := json.Marshal(review)
	if j, _ := s.node.Pieces().Get(id); string(j.Result) != string(want) {
		t.Errorf("got %s, want %s", j.Result, want)
	}
	s.node.Pieces().ForgetOutcomes()
	if j, _ := s.node.Pieces().Get(id); j.Result != nil {
		t.Errorf("the catalog keeps %s", j.Result)
	}

	s.must(s.awaitJob(sam.startTask(study.ApprovalJob)))
	s.must(s.awaitJob(dana.startTask(study.ExtractJob)))
	write, err := s.studies().Download(dana.ctx, "g", "x")
	s.must(err)
	s.must(write(io.Discard))
}

func TestReviewEvaluatesEachCriterionOnce(t *testing.T) {
	s, spec := openQuietSite(t, nil).withStudyOfTwoTables()
	s.sql("CREATE TABLE diagnoses (patient TEXT, icd TEXT) SUBJECT (patient) PER SOURCE PROTECTED")
	s.deliver("diagnoses", "H1", "2025-01", "patient,icd\nP1,E11\nP2,E11\n")
	s.putDocument("diagnoses", "dictionary", `{"open":true}`)
	spec.Cohort.Criteria = append([]cohort.Criterion{{Table: "diagnoses"}}, spec.Cohort.Criteria...)
	s.as("dana").apply(spec)

	studies, plans := s.studies(), ""
	studies.Run = func(ctx context.Context, req *planner.Request) (*planner.Result, error) {
		plans += s.sql("EXPLAIN " + req.SQL).rows
		return s.node.Engine().Query(ctx, req)
	}
	review, err := studies.Review(s.as("sam").ctx, "g")
	s.must(err)
	got := fmt.Sprint(review.Cohort.Remaining, review.Tables[0].Hospitals, review.Tables[1].Total)
	if got != "[2 1] [{H1 1 3 false}] { 1 1 false}" {
		t.Errorf("the review counts %s", got)
	}
	if scans := strings.Count(strings.ToLower(plans), "scan diagnoses"); scans != 1 {
		t.Errorf("diagnoses are read %d times: %s", scans, plans)
	}
}
