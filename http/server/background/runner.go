// Package background runs queries detached from their request and stores the results on disk:
//
//	DIR/ID/query.json    the Status
//	DIR/ID/result.arrow  the rows
//	DIR/ID/result.csv    other formats, encoded on first use
//
// Both survive a restart; a query that was running at the time fails. A Runner uses one goroutine per unfinished query
// and one to expire results. Close stops them all.
//
// Test it with: make test PKG=./http/server
package background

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
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/problem"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/encode"
	"github.com/assaydb/assay/planner/quota"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/fair"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

const (
	maxQueued       = 256              // queries that are queued or running
	maxEncoding     = 4                // results being re-encoded; half of that for one user
	sweepEvery      = 10 * time.Minute // how often expired results are removed
	statusRetention = 7 * 24 * time.Hour
	statusFile      = "query.json"
	resultFile      = "result.arrow"
)

// Config configures a Runner. All fields are required.
type Config struct {
	Dir             string
	MaxRunning      int   // concurrent queries; one user runs at most half
	MaxResult       int64 // bytes per stored result
	ResultRetention time.Duration
	Engine          quota.Engine
	Erasures        Erasures
	Observe         func(planner.Stats, error) // called after each executed query
	Logger          *slog.Logger

	Failures *loop.Failures // optional
}

// Runner runs background queries and stores their results. It is safe for concurrent use.
type Runner struct {
	cfg      Config
	ctx      context.Context
	stop     context.CancelFunc
	wg       sync.WaitGroup
	running  *fair.Slots
	encoding *fair.Slots // for re-encoding results, which uses memory and disk

	mu   sync.Mutex
	byID map[schema.ID]*trackedQuery

	heavy atomic.Int64 // see maxHeavy
}

// trackedQuery is one background query. It is guarded by Runner.mu.
type trackedQuery struct {
	Status
	ownership

	account  *quota.Account
	reserved *quota.Reservation
	cancel   context.CancelCauseFunc
	res      *planner.Result // set while the query runs

	lingers bool // its expired result could not be removed
}

// Open loads the stored queries and starts the expiry loop.
func Open(cfg Config) (*Runner, error) {
	if err := os.MkdirAll(cfg.Dir, 0o750); err != nil {
		return nil, fmt.Errorf("create results directory: %w", err)
	}

	r := &Runner{
		cfg:      cfg,
		running:  fair.NewSlots(cfg.MaxRunning),
		encoding: fair.NewSlots(maxEncoding),
		byID:     map[schema.ID]*trackedQuery{},
	}
	r.ctx, r.stop = context.WithCancel(context.Background())
	if err := r.restore(); err != nil {
		return nil, err
	}
	r.wg.Go(r.sweep)
	return r, nil
}

func (r *Runner) path(id schema.ID, name string) string {
	return filepath.Join(r.cfg.Dir, id.String(), name)
}

// restore loads the queries of earlier processes and fails any that were still running.
func (r *Runner) restore() error {
	entries, err := os.ReadDir(r.cfg.Dir)
	if err != nil {
		return fmt.Errorf("read results directory: %w", err)
	}

	for _, e := range entries {
		id, err := schema.ParseID(e.Name())
		if err != nil {
			continue
		}

		q := &trackedQuery{}
		raw, err := os.ReadFile(r.path(id, statusFile))
		if err != nil || json.Unmarshal(raw, q) != nil || q.ID != id {
			os.RemoveAll(r.path(id, ""))
			continue
		}

		q.Owner.Name = q.Principal // earlier releases stored only the name
		r.byID[id] = q
		if !q.ended() {
			p := problem.From(errs.New(errs.Unavailable, "restarted", "the node stopped while the query was running"))
			r.recordEnd(q, StateFailed, &p)
		}
	}
	return nil
}

// Submit queues a query. It counts as one of the caller's concurrent queries from now on.
func (r *Runner) Submit(
	ctx context.Context, c permit.Caller, account *quota.Account, req *planner.Request,
) (Status, error) {
	reserved, err := account.Reserve()
	if err != nil {
		return Status{}, err
	}

	// The query outlives the request, but acts for the same caller.
	ctx = auth.WithIdentity(r.ctx, auth.IdentityFrom(ctx))
	status, err := r.enqueue(ctx, req, &trackedQuery{
		Status: Status{
			ID: schema.NewID(), State: StateQueued, Principal: c.Principal().Name, Created: time.Now().UTC(),
		},
		ownership: ownership{Owner: permit.OwnerOf(ctx)},
		account:   account,
		reserved:  reserved,
	})
	if err != nil {
		reserved.Release()
	}
	return status, err
}

func (r *Runner) enqueue(ctx context.Context, req *planner.Request, q *trackedQuery) (Status, error) {
	q.Erasures = r.cfg.Erasures.Cleared()
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ctx.Err() != nil {
		return Status{}, errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}

	waiting, own := 0, 0
	for _, other := range r.byID {
		if !other.ended() {
			waiting++
			if q.Owner.UserID != "" && other.Owner.UserID == q.Owner.UserID {
				own++
			}
		}
	}
	if own >= maxQueued/2 {
		return Status{}, errs.New(errs.Busy, "busy", "%d of your background queries are already queued", own)
	}
	if waiting >= maxQueued {
		return Status{}, errs.New(errs.Busy, "busy", "%d background queries are already queued", waiting)
	}

	if err := os.MkdirAll(r.path(q.ID, ""), 0o750); err != nil {
		return Status{}, fmt.Errorf("create result directory: %w", err)
	}

	if err := r.save(q); err != nil {
		return Status{}, err
	}

	r.byID[q.ID] = q
	ctx, q.cancel = context.WithCancelCause(ctx)
	r.wg.Go(func() { r.run(ctx, q, req) })
	return q.Status, nil
}

// save replaces query.json atomically. The caller holds mu.
func (r *Runner) save(q *trackedQuery) error {
	name := r.path(q.ID, statusFile)
	if err := os.WriteFile(name+".tmp", api.MustMarshal(q), 0o640); err != nil {
		return fmt.Errorf("write query status: %w", err)
	}
	return os.Rename(name+".tmp", name)
}

// maxHeavy is how many queries give their slot to the next when they turn out to be heavy, so that the console's small
// ones do not wait for them. The engine has room for that many, and would refuse many more.
const maxHeavy = 48

func (r *Runner) run(ctx context.Context, q *trackedQuery, req *planner.Request) {
	defer q.cancel(nil)
	if err := r.running.Acquire(ctx, q.Principal); err != nil {
		r.finish(ctx, q, err)
		return
	}
	leaveSlot := sync.OnceFunc(func() { r.running.Release(q.Principal) })
	defer leaveSlot()

	req.KnownAs = q.ID
	req.OnHeavy = sync.OnceFunc(func() {
		context.AfterFunc(ctx, func() { r.heavy.Add(-1) })
		if r.heavy.Add(1) <= maxHeavy {
			leaveSlot()
		}
	})
	r.finish(ctx, q, r.execute(ctx, q, req))
}

// execute runs a query. It recovers from panics because no HTTP handler is on the stack to do so.
func (r *Runner) execute(ctx context.Context, q *trackedQuery, req *planner.Request) (err error) {
	defer panics.Recover(r.cfg.Logger.With("query", q.ID.String()), &err)

	r.update(q, func() { q.State, q.Erasures = StateRunning, r.cfg.Erasures.Cleared() })
	req.StoredAs = "/v1/queries/" + q.ID.String() + "/results"
	req.Footprint = &planner.Footprint{}
	res, err := q.reserved.Query(ctx, r.cfg.Engine, req)
	r.update(q, func() { q.Basis = req.Footprint.Basis() })
	if err != nil {
		return err
	}
	defer func() {
		r.update(q, func() { q.res = nil })
		res.Close()
		r.cfg.Observe(res.Stats(), err)
	}()

	r.update(q, func() {
		q.res, q.CatalogIndex = res, res.CatalogIndex
		q.Tables, q.Origins = res.Tables, originsOf(res)
		q.AddedSigns = res.AddedSigns
		q.Study = res.ReadThrough.Name()
		if res.Zone != time.UTC {
			q.Zone = res.Zone.String()
		}
	})
	rows, size, err := saveResult(ctx, r.path(q.ID, resultFile), res, r.cfg.MaxResult)
	res.Transfer()(size, err)
	st := encode.StatsOf(res.Stats())
	r.update(q, func() {
		q.Rows, q.ResultBytes = rows, size
		q.Stats, q.Warnings = &st, res.Warnings
	})
	return err
}

func (r *Runner) update(q *trackedQuery, change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
	if err := r.save(q); err != nil {
		r.cfg.Logger.Warn("cannot save background query status", "query", q.ID.String(), "error", err)
	}
}

// finish records how a query ended.
func (r *Runner) finish(ctx context.Context, q *trackedQuery, err error) {
	q.reserved.Release()

	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.expireIfErased(q)
	if err == nil {
		r.recordEnd(q, StateSucceeded, nil)
		return
	}

	q.account.RefundRows()
	state := StateFailed
	if errs.Is(problem.Classify(err), errs.Canceled) {
		state = StateCanceled
		if _, isAsked := activity.CanceledBy(context.Cause(ctx)); isAsked {
			err = context.Cause(ctx)
		}
		var isAsked bool
		if q.CanceledBy, isAsked = activity.CanceledBy(err); !isAsked && r.ctx.Err() != nil {
			// Shutdown canceled the query, not the client, so report a retryable error.
			state, err = StateFailed,
				errs.New(errs.Unavailable, "restarted", "the node stopped while the query was running")
		}
	}

	p := problem.From(err)
	if p.Status == 500 {
		r.cfg.Logger.Error("background query failed", "query", q.ID.String(), "error", err)
	}
	r.recordEnd(q, state, &p)
	os.Remove(r.path(q.ID, resultFile))
}

func (r *Runner) recordEnd(q *trackedQuery, state string, p *api.Problem) {
	now := time.Now().UTC()
	expires := now.Add(r.cfg.ResultRetention)
	q.State, q.Error = state, p
	q.Ended, q.Expires = &now, &expires
	if err := r.save(q); err != nil {
		r.cfg.Logger.Warn("cannot save final background query status", "query", q.ID.String(), "error", err)
	}
}

// Has reports whether this node knows the query, regardless of its owner.
func (r *Runner) Has(id schema.ID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byID[id] != nil
}

// Get returns the status of a query. One that the caller may not see is reported as not found.
func (r *Runner) Get(id schema.ID, c permit.Caller) (Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q, ok := r.byID[id]
	if ok {
		r.expireIfErased(q)
		if status, visible := q.shownTo(c); visible {
			return status, nil
		}
	}
	unknown := errs.New(errs.NotFound, "unknown-query", "there is no background query %s", id)
	return Status{}, access.ConcealIf(ok, unknown)
}

// current returns the status with up-to-date statistics.
func (q *trackedQuery) current() Status {
	status := q.Status
	if q.State == StateQueued {
		status.WaitsFor = activity.ForNode
	}
	if q.res != nil {
		status.WaitsFor, status.Progress = q.res.Progress()
		st := encode.StatsOf(q.res.Stats())
		status.Stats = &st
	}
	return status
}

// List returns the queries that the caller may see, newest first.
func (r *Runner) List(c permit.Caller) []Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out []Status
	for _, q := range r.byID {
		if status, visible := q.shownTo(c); visible {
			out = append(out, status)
		}
	}
	slices.SortFunc(out, func(x, y Status) int { return strings.Compare(y.ID.String(), x.ID.String()) })
	return out
}

// Cancel stops a running query, or discards the result of a finished one.
func (r *Runner) Cancel(id schema.ID, c permit.Caller) (Status, error) {
	if _, err := r.Get(id, c); err != nil {
		return Status{}, err
	}
	r.mu.Lock()
	q := r.byID[id]
	if q.ended() {
		r.expire(q)
	} else {
		q.cancel(activity.ErrCanceledBy(c.Principal().Name))
	}
	r.mu.Unlock()
	return r.Get(id, c)
}

// Busy reports whether any query is queued or running.
func (r *Runner) Busy() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, q := range r.byID {
		if !q.ended() {
			return true
		}
	}
	return false
}

// Close cancels all queries and waits for them to stop.
func (r *Runner) Close() {
	r.stop()
	r.wg.Wait()
}
