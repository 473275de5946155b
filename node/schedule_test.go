package node_test

import (
	"cmp"
	"fmt"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
)

func simulateLabs(t *testing.T, cfg notice.Config) *simulation {
	return newSimulation(openQuietSite(t, nil).withLabs(), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), cfg)
}

// expectRuns checks the states, attempts and error codes, newest first.
func (sim *simulation) expectRuns(name, want string) {
	sim.Helper()
	var got []string
	for _, r := range sim.runs(name) {
		code := cmp.Or(r.Error, &schedule.Failure{}).Code
		got = append(got, strings.TrimSpace(fmt.Sprint(r.State, " ", r.Attempts, " ", code)))
	}
	if strings.Join(got, ", ") != want {
		sim.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func (sim *simulation) setPaused(name string, paused bool) {
	_, err := sim.scheduler().SetPaused(sim.ctx, name, paused)
	sim.must(err)
}

func TestScheduleRefusals(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	sim.must(os.Symlink(t.TempDir(), filepath.Join(sim.exports, "link")))
	root := "file://" + sim.exports
	for code, specs := range map[string][]schedule.Spec{
		"bad-schedule": {
			{Cron: "0 0 30 2 *"},
			{Cron: "* * *"},
			{Cron: "@every 1ms"},
			{Cron: "TZ=UTC @daily"},
			{TimeZone: "Mars/Olympus"},
			{Cron: "@daily", OnDelivery: "labs"},
			{OnPeriodComplete: "labs"},
			{Retries: new(-1)},
			{SQL: "DROP TABLE labs"},
			{SQL: "DELETE FROM labs", File: root + "/a.csv"},
			{OnDelivery: "labs", SQL: "UPDATE assay.LABS SET value = value + 1"},
			{File: root + "/a.doc"},
			{File: root + "/{month}.csv"},
			{File: root + "/{period}.csv"},
		},
		"location-denied":    {{File: root + "2/a.csv"}, {File: root + "/../a.csv"}, {File: root + "/link/a.csv"}},
		"destination-denied": {{Notify: []string{"ana@lab.test"}}},
		"bad-destination":    {{Notify: []string{"Ana <ana@lab.test>"}}},
		"unknown-table":      {{OnDelivery: "nothing"}, {SQL: "SELECT * FROM nothing"}},
	} {
		for _, spec := range specs {
			if spec.Cron+spec.OnDelivery+spec.OnPeriodComplete == "" {
				spec.Cron = "@daily"
			}
			spec.SQL = cmp.Or(spec.SQL, "SELECT 1")
			_, _, err := sim.scheduler().Put(sim.ctx, "s", spec, saved.PutOptions{})
			sim.expectCode(err, code)
		}
	}
}

func TestScheduleFollowsDeliveriesAndPeriods(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	s := sim.withUsers()
	labs, _ := s.node.Catalog().Snapshot().Table("labs")
	_, err := s.node.Catalog().Propose(s.ctx, &catalog.PutDocument{Document: catalog.Document{
		Kind: coverage.Kind, Table: labs.ID, Body: `{"sources":["H1","H2"],"periods":{"from":"2025-01"},"due_day":9}`,
	}})
	s.must(err)

	s.sql("CREATE DATABASE study", "CREATE TABLE study.seen (source TEXT, period TEXT)")
	sim.put(s, "each", schedule.Spec{
		OnDelivery: "assay.labs", Database: "study", SQL: "INSERT INTO seen VALUES (:source, :period)",
	})
	sim.put(s, "all", schedule.Spec{OnPeriodComplete: "labs", SQL: "INSERT INTO study.seen VALUES ('all', :period)"})
	sim.put(s, "any", schedule.Spec{OnDelivery: "labs", SQL: "SELECT 1"})
	sim.put(s.as("h1"), "own", schedule.Spec{OnDelivery: "labs", SQL: "SELECT 1"})

	s.deliver("labs", "H2", "2025-02", labColumns+"P3,K,4\n")
	march := s.deliver("labs", "H2", "2025-03", labColumns+"P3,K,5\n")
	sim.pass(time.Second)
	s.compact("labs")
	sim.pass(time.Second)
	s.expect("SELECT * FROM study.seen", "H2,2025-02 | H2,2025-03 | all,2025-02", "")
	sim.expectRuns("any", "succeeded 1")
	sim.expectRuns("own", "")

	sim.setPaused("each", true)
	s.sql("DELETE FROM study.seen", "UPDATE labs SET value = 6 WHERE _source = 'H1' AND test = 'K'")
	_, err = s.node.Loader().Revert(s.ctx, march.DeliveryID, txn.Choices{})
	s.must(err)
	sim.pass(time.Second)
	s.expect("SELECT * FROM study.seen", "", "")
	sim.setPaused("each", false)
	sim.pass(time.Second)
	s.expect("SELECT * FROM study.seen", "H1,2025-02 | H2,2025-03", "")
	sim.expectRuns("own", "succeeded 1")
}

func TestScheduleUsesItsOwnersCurrentRights(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	s := sim.withUsers()
	sim.put(s.as("ana"), "count", schedule.Spec{Cron: "@daily", SQL: "SELECT * FROM labs", Retries: new(1)})
	s.sql("CREATE ROW POLICY k ON labs TO ana USING (test = 'K')")
	sim.pass(24 * time.Hour)
	if rows := sim.runs("count")[0].Rows; rows != 1 {
		t.Errorf("%d rows", rows)
	}
	s.expect("SELECT DISTINCT user_name, program FROM assay.audit WHERE protocol = 'schedule'", "ana,count", "")

	s.sql("REVOKE analyst FROM ana")
	sim.pass(24 * time.Hour)
	sim.expectRuns("count", "retrying 1 unknown-table, succeeded 1")
	sim.pass(time.Second)
	c := s.node.Admin("test").Cluster(s.ctx)
	if !strings.Contains(fmt.Sprint(c.Problems), "schedule count is failing") ||
		sim.scheduler().Metric("schedules failing") != 1 || sim.scheduler().Metric("run failed") != 1 {
		t.Errorf("the failure does not show: %v", c.Problems)
	}

	sim.setPaused("count", true)
	s.sql("GRANT analyst TO ana")
	_, err := sim.scheduler().RunNow(s.ctx, "count", "", "")
	s.must(err)
	sim.pass(72 * time.Hour)
	sim.setPaused("count", false)
	sim.pass(time.Second)
	sim.expectRuns("count", "succeeded 1, failed 2 unknown-table, succeeded 1")
	s.expectFailing("[]")

	s.must(sim.scheduler().Delete(s.ctx, "count", saved.Precondition{}))
	if key, _, left := s.node.Catalog().Snapshot().Records("schedule-run").Last(""); left {
		t.Errorf("run %s outlives its schedule", key)
	}
}

func TestScheduleHistoryQuotesNoValue(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	sim.put(sim.site, "bad", schedule.Spec{Cron: "@daily", SQL: "UPDATE labs SET value = patient WHERE test = 'K'"})
	sim.pass(24 * time.Hour)
	if e := sim.runs("bad")[0].Error; e == nil || strings.Contains(e.Message, "P1") {
		t.Errorf("error %v", e)
	}
}

func TestScheduleReplacesOnlyItsOwnFiles(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	spec := schedule.Spec{
		OnDelivery: "labs", SQL: "SELECT SUM(value) AS n FROM labs WHERE _source = :source",
		File: "file://" + sim.exports + "/{source}/latest.csv", Retries: new(0),
	}
	for i, name := range []string{"first", "second"} {
		sim.put(sim.site, name, spec)
		sim.deliver("labs", "St. Anna", "2025-01", fmt.Sprintln(labColumns+"P5,K,"+strconv.Itoa(i)))
		sim.pass(time.Second)

		text, err := os.ReadFile(filepath.Join(sim.exports, "St~2E~20Anna", "latest.csv"))
		if got := strings.Join(strings.Fields(string(text)), " "); got != fmt.Sprint("n ", i) {
			t.Errorf("got %q, %v", got, err)
		}
	}
	sim.expectRuns("first", "succeeded 1, succeeded 1")
	sim.expectRuns("second", "failed 1 file-exists")
}

func TestScheduleWritesToABucket(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	buckets := s3mem.New()
	server := httptest.NewServer(gofakes3.New(buckets).Server())
	defer server.Close()

	s := openQuietSite(t, map[string]string{"export-roots": "s3://out/labs?region=us-east-1&endpoint=" + server.URL})
	s.must(buckets.CreateBucket("out"))
	spec := schedule.Spec{Cron: "@yearly", Paused: true, SQL: "SELECT 1 AS one", File: "s3://out/labs/{run_id}.parquet"}
	_, _, err := s.node.Scheduler().Put(s.ctx, "one", spec, saved.PutOptions{})
	s.must(err)
	run, err := s.node.Scheduler().RunNow(s.ctx, "one", "", "")
	s.must(err)

	s.settle()
	s.expectFailing("[]")
	_, err = buckets.HeadObject("out", "labs/"+run.ID+".parquet")
	s.must(err)
}

func TestTriggeredRunSeesCurrentSummaries(t *testing.T) {
	sim := simulateLabs(t, notice.Config{})
	s := sim.withUsers()
	s.sql(createMonthly, "CREATE TABLE seen (period TEXT)")
	sim.put(s, "late", schedule.Spec{
		OnDelivery: "labs", SQL: "INSERT INTO seen SELECT _period FROM monthly WHERE _period = :period", Paused: true,
	})

	s.deliver("labs", "H2", "2025-03", labColumns+"P3,K,5\n")
	sim.setPaused("late", false)
	sim.pass(time.Second)
	s.expect("SELECT * FROM seen", "2025-03", "")
}
