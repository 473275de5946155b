package node_test

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/assaydb/assay/node/notice"
	"github.com/assaydb/assay/node/schedule"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/storage/errs"
)

// simulation runs schedulers on a clock of its own, against the real catalog and engine of one node.
type simulation struct {
	site
	exports string
	notices *notice.Sender
	now     time.Time
	leader  atomic.Pointer[member]

	mu     sync.Mutex
	rng    *rand.Rand // nil while nothing goes wrong
	faults map[string]int
}

// member is one life of a scheduler. It is that scheduler's view of the catalog and the engine.
type member struct {
	*consensus.Log
	sim       *simulation
	scheduler *schedule.Scheduler
	dead      atomic.Bool
}

func newSimulation(s site, start time.Time, cfg notice.Config) *simulation {
	notices, err := notice.NewSender(cfg)
	s.must(err)
	sim := &simulation{site: s, exports: s.TempDir(), notices: notices, now: start, faults: map[string]int{}}
	sim.elect()
	return sim
}

// elect starts a scheduler that remembers nothing, and makes it the leader.
func (sim *simulation) elect() *member {
	m := &member{Log: sim.node.Catalog().Log, sim: sim}
	m.scheduler = schedule.New(schedule.Config{
		Node: "n", Catalog: m, Engine: m, Audit: sim.node.AuditLog(), Notices: sim.notices,
		PublicURL: "https://assay.test", ExportRoots: []string{sim.exports}, TempDir: sim.node.ResultDir(),
		Now: func() time.Time { return sim.now }, Logger: slog.New(slog.DiscardHandler),
	})
	sim.leader.Store(m)
	return m
}

func (sim *simulation) happens(fault string) bool {
	sim.mu.Lock()
	defer sim.mu.Unlock()
	if sim.rng == nil || sim.rng.IntN(16) != 0 {
		return false
	}
	sim.faults[fault]++
	return true
}

func errSimulated() error { return errs.New(errs.Unavailable, "outcome-unknown", "simulated") }

func (m *member) IsLeader() bool { return m.sim.leader.Load() == m }

func (m *member) Propose(ctx context.Context, c catalog.Command) (catalog.Result, error) {
	if m.dead.Load() {
		return catalog.Result{}, errSimulated()
	}
	if m.sim.happens("death before a write") {
		m.dead.Store(true)
		m.sim.elect()
		return catalog.Result{}, errSimulated()
	}

	res, err := m.Log.Propose(ctx, c)
	if m.sim.happens("lost reply to a write") {
		err = errSimulated()
	}
	return res, err
}

func (m *member) Query(ctx context.Context, req *planner.Request) (*planner.Result, error) {
	if m.sim.happens("failed statement") {
		return nil, errSimulated()
	}
	if m.sim.happens("two leaders at once") {
		next := m.sim.elect().scheduler
		next.Tick(m.sim.ctx)
		defer next.Wait()
	}

	res, err := m.sim.node.Engine().Query(ctx, req)
	if err == nil && m.sim.happens("lost reply to a statement") {
		return nil, errors.Join(errSimulated(), res.Close())
	}
	return res, err
}

func (sim *simulation) scheduler() *schedule.Scheduler { return sim.leader.Load().scheduler }

// pass advances the clock, and ticks until a tick writes nothing.
func (sim *simulation) pass(d time.Duration) {
	sim.now = sim.now.Add(d)
	for index := uint64(0); index != sim.node.Catalog().Snapshot().Index(); {
		index = sim.node.Catalog().Snapshot().Index()
		s := sim.scheduler()
		s.Tick(sim.ctx)
		s.Wait()
	}
}

func (sim *simulation) put(owner site, name string, spec schedule.Spec) {
	sim.Helper()
	_, _, err := sim.scheduler().Put(owner.ctx, name, spec, saved.PutOptions{})
	sim.must(err)
}

func (sim *simulation) runs(name string) []schedule.Run {
	runs, err := sim.scheduler().Runs(sim.ctx, name)
	sim.must(err)
	return runs
}

// In Berlin's 2027, 02:30 is skipped on 28 March and comes twice on 31 October.
func TestScheduleYear(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE done (due DATETIME)", "CREATE TABLE counter AS SELECT 0 AS n")
	sim := newSimulation(s, time.Date(2026, 12, 31, 12, 0, 0, 0, time.UTC), notice.Config{})
	nightly, firstDay, stride := "30 2 * * *", 1, 1
	if testing.Short() {
		nightly, firstDay, stride = "30 2 * * SUN", 3, 7
	}
	for name, spec := range map[string]schedule.Spec{
		"nightly": {Cron: nightly, SQL: "INSERT INTO done VALUES (:due_at)"},
		"monthly": {Cron: "0 2 L * *", SQL: "UPDATE counter SET n = n + 1"},
		"spring":  {Cron: "30 * 28 3 *", SQL: "SELECT 1"},
		"autumn":  {Cron: "30 * 31 10 *", SQL: "SELECT 1", File: "file://" + sim.exports + "/{date}T{time}.csv"},
	} {
		spec.TimeZone, spec.Retries = "Europe/Berlin", new(100)
		sim.put(s, name, spec)
	}

	sim.rng = rand.New(rand.NewPCG(2027, 1))
	for end := sim.now.AddDate(1, 0, 0); sim.now.Before(end); {
		if sim.now.Month() == time.June { // the cluster is down for more nights than the queue holds
			sim.now = sim.now.AddDate(0, 2, 0)
		}
		sim.pass(3 * time.Hour)
	}
	sim.rng = nil
	sim.pass(time.Hour)

	var want []string
	for day := firstDay; day <= 365; day += stride {
		due := time.Date(2027, 1, day, 1, 30, 0, 0, time.UTC)
		if date := due.Format("01-02"); date > "03-28" && date <= "10-31" {
			due = due.Add(-time.Hour)
		}
		want = append(want, due.Format("01-02 15:04"))
	}
	s.expect("SELECT DATE_FORMAT(due, '%m-%d %H:%i') FROM done", strings.Join(want, " | "), "")
	s.expect("SELECT n FROM counter", "12", "")
	for name, count := range map[string]int{"nightly": min(len(want), 100), "monthly": 12, "spring": 23, "autumn": 25} {
		runs := sim.runs(name)
		unfinished := func(r schedule.Run) bool { return r.State != schedule.Succeeded }
		if len(runs) != count || slices.ContainsFunc(runs, unfinished) {
			t.Errorf("%s has %d runs, want %d that succeeded: %v", name, len(runs), count, runs)
		}
	}
	if files, _ := filepath.Glob(sim.exports + "/*.csv"); len(files) != 25 || len(sim.faults) != 5 {
		t.Errorf("%d files after the faults %v", len(files), sim.faults)
	}
	t.Log(sim.faults)
}
