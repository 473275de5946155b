package server

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// States of a background query.
const (
	StateQueued    = "QUEUED"
	StateRunning   = "RUNNING"
	StateSucceeded = "SUCCEEDED"
	StateFailed    = "FAILED"
	StateCanceled  = "CANCELED"
)

const (
	maxQueued       = 256              // queries that are queued or running
	sweepEvery      = 10 * time.Minute // how often expired results are removed
	statusRetention = 7 * 24 * time.Hour
	statusFile      = "query.json"
	resultFile      = "result.arrow"
)

// Runner runs background queries and stores their results. It is safe for concurrent use.
type Runner struct {
	cfg      Config
	engine   Engine
	log      *slog.Logger
	metrics  *metrics
	ctx      context.Context
	stop     context.CancelFunc
	wg       sync.WaitGroup
	running  chan struct{}
	encoding chan struct{} // semaphore for re-encoding results, which uses memory and disk

	mu   sync.Mutex
	byID map[schema.ID]*trackedQuery
}

// trackedQuery is one background query. It is guarded by Runner.mu.
type trackedQuery struct {
	Status
	cancel context.CancelFunc
	res    *planner.Result // set while the query runs
}

// Status describes a query to clients and is stored in query.json. It omits the SQL, which may contain patient data.
type Status struct {
	ID           schema.ID   `json:"id"`
	State        string      `json:"state"`
	Principal    string      `json:"who,omitempty"`
	Created      time.Time   `json:"created_at"`
	Ended        *time.Time  `json:"ended_at,omitempty"`
	Expires      *time.Time  `json:"expires_at,omitempty"`
	CatalogIndex uint64      `json:"catalog_index"`
	Rows         int64       `json:"rows"`
	ResultBytes  int64       `json:"result_bytes"`
	Stats        *statistics `json:"stats,omitempty"`
	Error        *problem    `json:"error,omitempty"`
	Expired      bool        `json:"expired,omitempty"`

	Warnings []planner.Warning `json:"warnings,omitempty"`
}

func (v *Status) ended() bool { return v.Ended != nil }

func openBackground(cfg Config, engine Engine, log *slog.Logger, m *metrics) (*Runner, error) {
	if err := os.MkdirAll(cfg.Dir, 0o750); err != nil {
		return nil, fmt.Errorf("create results directory: %w", err)
	}
	b := &Runner{cfg: cfg, engine: engine, log: log, metrics: m, running: make(chan struct{}, cfg.MaxBackground), encoding: make(chan struct{}, cfg.MaxBackground), byID: map[schema.ID]*trackedQuery{}}
	b.ctx, b.stop = context.WithCancel(context.Background())
	if err := b.restore(); err != nil {
		return nil, err
	}
	b.wg.Go(b.sweep)
	return b, nil
}

func (b *Runner) path(id schema.ID, name string) string {
	return filepath.Join(b.cfg.Dir, id.String(), name)
}

// restore loads the queries of earlier processes and fails any that were still running.
func (b *Runner) restore() error {
	entries, err := os.ReadDir(b.cfg.Dir)
	if err != nil {
		return fmt.Errorf("read results directory: %w", err)
	}
	for _, e := range entries {
		id, err := schema.ParseID(e.Name())
		if err != nil {
			continue
		}
		a := &trackedQuery{}
		raw, err := os.ReadFile(b.path(id, statusFile))
		if err != nil || json.Unmarshal(raw, &a.Status) != nil || a.ID != id {
			os.RemoveAll(b.path(id, ""))
			continue
		}
		b.byID[id] = a
		if !a.ended() {
			p, _ := problemOf(errs.New(errs.Unavailable, "restarted", "the node stopped while the query was running"))
			b.recordEnd(a, StateFailed, &p)
		}
	}
	return nil
}

// Submit queues a query.
func (b *Runner) Submit(req *planner.Request) (Status, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx.Err() != nil {
		return Status{}, errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}
	waiting := 0
	for _, a := range b.byID {
		if !a.ended() {
			waiting++
		}
	}
	if waiting >= maxQueued {
		return Status{}, errs.New(errs.Busy, "busy", "%d background queries are already queued", waiting)
	}
	a := &trackedQuery{Status: Status{ID: schema.NewID(), State: StateQueued, Principal: req.Principal.Name, Created: time.Now().UTC()}}
	if err := os.MkdirAll(b.path(a.ID, ""), 0o750); err != nil {
		return Status{}, fmt.Errorf("create result directory: %w", err)
	}
	if err := b.save(a); err != nil {
		return Status{}, err
	}
	b.byID[a.ID] = a
	var ctx context.Context
	ctx, a.cancel = context.WithCancel(b.ctx)
	b.wg.Go(func() { b.run(ctx, a, req) })
	return a.Status, nil
}

// save replaces query.json atomically. The caller holds mu.
func (b *Runner) save(a *trackedQuery) error {
	name := b.path(a.ID, statusFile)
	if err := os.WriteFile(name+".tmp", marshal(a.Status), 0o640); err != nil {
		return fmt.Errorf("write query status: %w", err)
	}
	return os.Rename(name+".tmp", name)
}

func (b *Runner) run(ctx context.Context, a *trackedQuery, req *planner.Request) {
	defer a.cancel()
	select {
	case b.running <- struct{}{}:
		defer func() { <-b.running }()
	case <-ctx.Done():
		b.finish(a, ctx.Err())
		return
	}
	b.finish(a, b.execute(ctx, a, req))
}

// execute runs a query. It recovers from panics because no HTTP handler is on the stack to do so.
func (b *Runner) execute(ctx context.Context, a *trackedQuery, req *planner.Request) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = bugOf(p, b.log.With("query", a.ID.String()))
		}
	}()
	b.update(a, func() { a.State = StateRunning })
	res, err := b.engine.Query(ctx, req)
	if err != nil {
		return err
	}
	defer func() {
		b.update(a, func() { a.res = nil })
		res.Close()
		b.metrics.observeQuery(res.Stats(), err)
	}()
	b.update(a, func() { a.res, a.CatalogIndex = res, res.CatalogIndex })
	rows, size, err := saveResult(ctx, b.path(a.ID, resultFile), res, b.cfg.MaxResult)
	st := statsOf(res.Stats())
	b.update(a, func() { a.Rows, a.ResultBytes, a.Stats, a.Warnings = rows, size, &st, res.Warnings })
	return err
}

func (b *Runner) update(a *trackedQuery, change func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	change()
	if err := b.save(a); err != nil {
		b.log.Warn("cannot save background query status", "query", a.ID.String(), "error", err)
	}
}

// finish records how a query ended.
func (b *Runner) finish(a *trackedQuery, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if err == nil {
		b.recordEnd(a, StateSucceeded, nil)
		return
	}
	state := StateFailed
	if errs.Is(classify(err), errs.Canceled) {
		if state = StateCanceled; b.ctx.Err() != nil {
			// Shutdown canceled the query, not the client, so report a retryable error.
			state, err = StateFailed, errs.New(errs.Unavailable, "restarted", "the node stopped while the query was running")
		}
	}
	p, _ := problemOf(err)
	if p.Status == 500 {
		b.log.Error("background query failed", "query", a.ID.String(), "error", err)
	}
	b.recordEnd(a, state, &p)
	os.Remove(b.path(a.ID, resultFile))
}

func (b *Runner) recordEnd(a *trackedQuery, state string, p *problem) {
	now := time.Now().UTC()
	expires := now.Add(b.cfg.ResultRetention)
	a.State, a.Error, a.Ended, a.Expires = state, p, &now, &expires
	if err := b.save(a); err != nil {
		b.log.Warn("cannot save final background query status", "query", a.ID.String(), "error", err)
	}
}

// Has reports whether this node knows the query, regardless of its owner.
func (b *Runner) Has(id schema.ID) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.byID[id] != nil
}

// Get returns the status of a query. Queries of other principals are reported as not found.
func (b *Runner) Get(id schema.ID, principal string) (Status, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	a, ok := b.byID[id]
	if !ok || a.Principal != principal {
		return Status{}, errs.New(errs.NotFound, "unknown-query", "there is no background query %s", id)
	}
	return a.current(), nil
}

// current returns the status with up-to-date statistics.
func (a *trackedQuery) current() Status {
	v := a.Status
	if a.res != nil {
		st := statsOf(a.res.Stats())
		v.Stats = &st
	}
	return v
}

// List returns a principal's queries, newest first.
func (b *Runner) List(principal string) []Status {
	b.mu.Lock()
	defer b.mu.Unlock()
	var out []Status
	for _, a := range b.byID {
		if a.Principal == principal {
			out = append(out, a.current())
		}
	}
	slices.SortFunc(out, func(x, y Status) int { return strings.Compare(y.ID.String(), x.ID.String()) })
	return out
}

// Cancel stops a running query, or discards the result of a finished one.
func (b *Runner) Cancel(id schema.ID, principal string) (Status, error) {
	if _, err := b.Get(id, principal); err != nil {
		return Status{}, err
	}
	b.mu.Lock()
	a := b.byID[id]
	if a.ended() {
		b.expire(a)
	} else {
		a.cancel()
	}
	b.mu.Unlock()
	return b.Get(id, principal)
}

// expire deletes a result but retains the query's status. The caller holds mu.
func (b *Runner) expire(a *trackedQuery) {
	a.Expired = true
	left, _ := filepath.Glob(b.path(a.ID, "result.*"))
	for _, name := range left {
		os.Remove(name)
	}
	if err := b.save(a); err != nil {
		b.log.Warn("cannot record result expiry", "query", a.ID.String(), "error", err)
	}
}

// sweep expires results periodically until Close.
func (b *Runner) sweep() {
	tick := time.NewTicker(sweepEvery)
	defer tick.Stop()
	for {
		b.expireOld(time.Now())
		select {
		case <-tick.C:
		case <-b.ctx.Done():
			return
		}
	}
}

func (b *Runner) expireOld(now time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for id, a := range b.byID {
		switch {
		case !a.ended():
		case now.Sub(*a.Ended) > b.cfg.ResultRetention+statusRetention:
			os.RemoveAll(b.path(id, ""))
			delete(b.byID, id)
		case !a.Expired && now.After(*a.Expires):
			b.expire(a)
		}
	}
}

// Busy reports whether any query is queued or running.
func (b *Runner) Busy() bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, a := range b.byID {
		if !a.ended() {
			return true
		}
	}
	return false
}

// Close cancels all queries and waits for them to stop.
func (b *Runner) Close() {
	b.stop()
	b.wg.Wait()
}
