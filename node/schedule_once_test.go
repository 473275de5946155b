package node_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/raft/saved"
)

// simulateAlerts has a protected table, which ana reads under opt-outs, and counts the notices to the webhook.
func simulateAlerts(t *testing.T) (sim *simulation, s site, webhook string, notices *atomic.Int32) {
	notices = new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		notices.Add(1)
	}))
	t.Cleanup(server.Close)

	secret := filepath.Join(t.TempDir(), "secret")
	site{TB: t}.must(os.WriteFile(secret, []byte(signingSecret), 0o600))
	sim = simulateLabs(t, notice.Config{WebhookURLs: []string{server.URL + "/"}, WebhookSecretFile: secret})
	s = sim.withUsers()
	s.sql("CREATE TABLE k (patient TEXT, value INT) SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON k TO analyst", "GRANT SELECT ON k FOR OWN SOURCE TO hospital", "CREATE USER nobody",
		"GRANT SELECT ON labs TO nobody")
	s.deliver("k", "H1", "2025-01", "patient,value\nP1,7\nP2,4\n")
	return sim, s, server.URL + "/hook", notices
}

func TestAlertTellsOfEachRowOnce(t *testing.T) {
	sim, s, webhook, notices := simulateAlerts(t)
	sim.put(s.as("ana"), "high", schedule.Spec{
		OnDelivery: "k", Notify: []string{webhook}, OncePer: "result", SkipExisting: true,
		SQL: "SELECT CONCAT(_source, '/', value) AS result FROM k WHERE value > 6",
	})
	step := func(wantNew int64, wantNotices int32) schedule.Run {
		t.Helper()
		sim.pass(time.Second)
		run := sim.runs("high")[0]
		if run.NewRows == nil || *run.NewRows != wantNew || notices.Load() != wantNotices || run.Source != "" {
			t.Fatalf("%d notices after %+v", notices.Load(), run)
		}
		return run
	}
	expectKeys := func(user string, run schedule.Run, want ...string) {
		t.Helper()
		f, err := sim.scheduler().Finding(s.as(user).ctx, "high", run.ID)
		if slices.Sort(f.Keys); err != nil || !slices.Equal(f.Keys, want) {
			t.Errorf("%s gets %q, %v", user, f.Keys, err)
		}
	}

	s.deliver("k", "H1", "2025-02", "patient,value\nP1,5\nP2,4\n")
	step(0, 0)
	s.deliver("k", "H2", "2025-01", "patient,value\nP1,8\nP2,4\n")
	s.deliver("k", "H1", "2025-03", "patient,value\nP1,4\nP2,7\n") // it has the key of an old row
	both := step(2, 1)

	sim.elect()
	s.deliver("k", "H2", "2025-02", "patient,value\nP1,9\nP2,4\n")
	later := step(1, 2)
	s.sql("UPDATE k SET value = 3 WHERE value = 4")
	step(0, 2)

	expectKeys("ana", both, "H1/7", "H2/8")
	expectKeys("h1", both, "H1/7")
	expectKeys("stella", later, "H2/9")
	s.sql("INSERT INTO opt_outs VALUES ('H2', 'P1')")
	expectKeys("ana", later)

	_, err := sim.scheduler().Finding(s.as("nobody").ctx, "high", both.ID)
	sim.expectCode(err, "access-denied")
	_, err = sim.scheduler().Finding(s.as("ana").ctx, "high", "unknown")
	sim.expectCode(err, "unknown-run")
}

func TestAlertRefusals(t *testing.T) {
	sim, s, webhook, _ := simulateAlerts(t)
	ana := s.as("ana")
	many := "WITH d AS (SELECT 0 AS n" + strings.Repeat(" UNION ALL SELECT 1", 39) + ") SELECT a.n FROM d a, d b, d c"
	for code, specs := range map[string][]schedule.Spec{
		"access-denied": {{OnDelivery: "k", SQL: "SELECT 1 FROM k WHERE _source = :source"}},
		"bad-schedule": {
			{Cron: "@daily", SQL: "SELECT 1.5 AS n", OncePer: "n"},
			{Cron: "@daily", SQL: "SELECT 1 AS n", OncePer: "m"},
			{Cron: "@daily", SQL: "SELECT 1 AS n", SkipExisting: true},
			{Cron: "@daily", SQL: many, OncePer: "n", SkipExisting: true},
		},
	} {
		for _, spec := range specs {
			_, _, err := sim.scheduler().Put(ana.ctx, "s", spec, saved.PutOptions{})
			sim.expectCode(err, code)
		}
	}

	// The link shows no patient's number to those who know only pseudonyms.
	ofOne := schedule.Spec{Cron: "@daily", SQL: "SELECT value FROM k WHERE patient = 'P1'", Notify: []string{webhook}}
	sim.put(s.as("stella"), "one", ofOne)
	sim.pass(24 * time.Hour)
	if f, err := sim.scheduler().Finding(ana.ctx, "one", sim.runs("one")[0].ID); err == nil {
		t.Errorf("ana gets %q", f.SQL)
	}

	onlyNew := saved.PutOptions{If: saved.Precondition{IfNoneMatch: "*"}}
	_, _, err := sim.scheduler().Put(ana.ctx, "one", schedule.Spec{Cron: "@daily", SQL: "SELECT 1"}, onlyNew)
	sim.expectCode(err, "definition-exists")
}
