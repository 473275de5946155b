package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures a Registry.
type Config struct {
	Dir        string // for job records; created if missing
	QueuedKind string // jobs of this kind wait in a queue with limits of its own, so MaxRunning leaves them out
	MaxRunning int    // jobs at once; 0 means DefaultMaxRunning
	MaxHistory int    // finished jobs retained per kind; 0 means DefaultMaxHistory
	Logger     *slog.Logger
	Cluster    *pieces.Runner // optional: the jobs that belong to no one node

	// Confidential, if set, says whether the records of jobs on a table must hold no line of a file.
	Confidential func(table string) bool
}

// Limits of a Registry.
const (
	DefaultMaxRunning = 256
	DefaultMaxHistory = 500
	// MaxWatchers bounds the open Watchers.
	MaxWatchers = 256
	// MaxResultBytes bounds a stored result.
	MaxResultBytes = 1 << 20
	maxPhases      = 64 // recorded per job
)

// Work runs a job. It must return soon after ctx is canceled, and its result must marshal to JSON.
type Work func(ctx context.Context, r *Reporter) (result any, err error)

// Spec describes a job to start.
type Spec struct {
	ID        schema.ID // optional; if the job exists, Start only returns it
	Kind      string
	Subject   map[string]string
	Owner     permit.Owner
	Exclusive bool // refuse to start while a job of the same kind runs
	Upkeep    bool // may exceed MaxRunning, so that users' jobs cannot lock an operator out; the caller bounds these
	Resumable bool // survives a shutdown; its owner resumes it
}

// Registry tracks the jobs of one node.
type Registry struct {
	cfg   Config
	mu    sync.Mutex
	jobs  map[schema.ID]*entry
	ctx   context.Context
	stop  context.CancelFunc
	group sync.WaitGroup

	watching int
}

// entry is a job in memory, guarded by Registry.mu. Results stay on disk.
type entry struct {
	Job
	whole     []byte // the result, while the record has only a part of it
	resumable bool
	cancel    context.CancelCauseFunc
	history   []Job         // the start of each phase, for watchers that reconnect
	changed   chan struct{} // closed and replaced on every event
	published time.Time
}

// isInterrupted reports whether the job was running when an earlier process ended, and has not been resumed.
func (e *entry) isInterrupted() bool { return !e.State.Ended() && e.cancel == nil }

var errCanceled = errors.New("the job was canceled")

// Open loads the job records. Interrupted jobs wait for Resume or FailInterrupted.
func Open(cfg Config) (*Registry, error) {
	cfg.MaxRunning = cmp.Or(max(cfg.MaxRunning, 0), DefaultMaxRunning)
	cfg.MaxHistory = cmp.Or(max(cfg.MaxHistory, 0), DefaultMaxHistory)
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cfg.Cluster == nil {
		cfg.Cluster = pieces.New(pieces.Config{})
	}
	reg := &Registry{cfg: cfg, jobs: map[schema.ID]*entry{}}
	reg.ctx, reg.stop = context.WithCancel(context.Background())
	return reg, reg.loadRecords()
}

// Start starts a job and returns it once its record is durable.
func (reg *Registry) Start(spec Spec, do Work) (Job, error) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if old, known := reg.jobs[spec.ID]; known {
		return old.Job, nil
	}
	if err := reg.admit(spec); err != nil {
		return Job{}, err
	}
	if spec.ID.IsZero() {
		spec.ID = schema.NewID()
	}

	e := &entry{
		Job: Job{
			ID: spec.ID, Kind: spec.Kind, Subject: spec.Subject, Owner: spec.Owner, State: Running, Started: now(),
		},
		resumable: spec.Resumable, changed: make(chan struct{}),
	}
	return reg.launch(e, do)
}

func now() time.Time { return time.Now().UTC().Truncate(time.Microsecond) }

func (reg *Registry) admit(spec Spec) error {
	if reg.ctx.Err() != nil {
		return errs.New(errs.Unavailable, "draining", "this node is shutting down")
	}

	running := 0
	for _, e := range reg.jobs {
		if e.State.Ended() {
			continue
		}
		if e.Kind != reg.cfg.QueuedKind {
			running++
		}
		if spec.Exclusive && e.Kind == spec.Kind {
			return errs.New(errs.Conflict, "job-running", "a %s job is already running: %s", spec.Kind, e.ID).
				WithHint("follow it with assay job watch %s", e.ID)
		}
	}

	if running >= reg.cfg.MaxRunning && !spec.Upkeep && spec.Kind != reg.cfg.QueuedKind {
		return errs.New(errs.Busy, "too-many-jobs", "too many running jobs: the limit is %d (max_jobs)", running).
			WithHint("try again when some have ended")
	}
	return nil
}

// launch records a job and starts its goroutine.
func (reg *Registry) launch(e *entry, do Work) (Job, error) {
	e.Runs++
	e.Event = uint64(e.Runs) << 32
	if err := reg.writeRecord(&e.Job); err != nil {
		return Job{}, err
	}

	failpoint.Hit("job/recorded")
	var ctx context.Context
	ctx, e.cancel = context.WithCancelCause(reg.ctx)
	if e.CancelRequested {
		e.cancel(errCanceled)
	}

	reg.jobs[e.ID] = e
	reg.group.Go(func() { reg.run(ctx, e, do) })
	return e.Job, nil
}

func (reg *Registry) run(ctx context.Context, e *entry, do Work) {
	result, err := reg.runGuarded(ctx, e, do)
	failpoint.Hit("job/worked")
	e.cancel(nil)
	reg.mu.Lock()
	defer reg.mu.Unlock()

	if err != nil && reg.ctx.Err() != nil && e.resumable && !e.CancelRequested {
		reg.publish(e) // the record stays RUNNING, so the job resumes after a restart
		return
	}

	end := e.Job
	end.Ended, end.State = new(now()), Succeeded
	if err != nil {
		end.State, end.Failure = Failed, pieces.FailureOf(err)
		if e.CancelRequested || reg.ctx.Err() != nil {
			end.State = Canceled
		}
		reg.cfg.Logger.Warn("job failed", "kind", e.Kind, "job", e.ID.String(), "state", string(end.State),
			"error", permit.Loggable(err))
	}
	reg.finish(e, end, result)
}

// runGuarded turns a panic into a job failure. Otherwise the job would crash the node, and again on every resume.
func (reg *Registry) runGuarded(ctx context.Context, e *entry, do Work) (result any, err error) {
	defer panics.Recover(reg.cfg.Logger.With("kind", e.Kind, "job", e.ID.String()), &err)
	return do(ctx, &Reporter{reg, e})
}

// finish makes a job's outcome durable, then visible.
func (reg *Registry) finish(e *entry, end Job, result any) {
	end.Event++
	end.Result = reg.withhold(e, marshalResult(result))
	if err := reg.writeRecord(&end); err != nil {
		// The job's effects are durable. After a restart it runs again and finds nothing to do.
		reg.cfg.Logger.Error("cannot record job outcome", "job", e.ID.String(), "error", err)
	}
	failpoint.Hit("job/ended")
	end.Result = nil
	e.Job = end
	e.history = nil
	reg.publish(e)
	reg.trimHistory(e.Kind)
}

// publish wakes the watchers.
func (reg *Registry) publish(e *entry) {
	close(e.changed)
	e.changed = make(chan struct{})
	e.published = time.Now()
}

// trimHistory drops the oldest finished jobs of a kind beyond MaxHistory.
func (reg *Registry) trimHistory(kind string) {
	var ended []*entry
	for _, e := range reg.jobs {
		if e.Kind == kind && e.State.Ended() {
			ended = append(ended, e)
		}
	}

	if len(ended) <= reg.cfg.MaxHistory {
		return
	}

	slices.SortFunc(ended, func(x, y *entry) int { return y.Ended.Compare(*x.Ended) })
	for _, e := range ended[reg.cfg.MaxHistory:] {
		if err := os.Remove(reg.path(e.ID.String())); err != nil {
			reg.cfg.Logger.Warn("an old job's record could not be removed", "job", e.ID.String(), "error", err)
		}
		delete(reg.jobs, e.ID)
	}
}

// Get returns a job with its result.
func (reg *Registry) Get(id schema.ID) (Job, error) {
	if j, ok := reg.cfg.Cluster.Get(id); ok {
		return fromCluster(j), nil
	}

	reg.mu.Lock()
	defer reg.mu.Unlock()
	e, ok := reg.jobs[id]
	if !ok {
		return Job{}, ErrUnknown(id)
	}

	j := e.Job
	if j.Result = e.whole; !j.State.Ended() || j.Result != nil {
		return j, nil
	}

	stored, err := reg.readRecord(id.String())
	if err != nil {
		return Job{}, fmt.Errorf("read job %s: %w", id, err)
	}
	j.Result = stored.Result
	return j, nil
}

// List returns the jobs, newest first, without their results.
func (reg *Registry) List() []Job {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	out := make([]Job, 0, len(reg.jobs))
	for _, e := range reg.jobs {
		out = append(out, e.Job)
	}
	for _, j := range reg.cfg.Cluster.List() {
		j.Result = nil
		out = append(out, fromCluster(j))
	}
	slices.SortFunc(out, func(x, y Job) int { return slices.Compare(y.ID[:], x.ID[:]) })
	return out
}

// Cancel durably requests cancellation. A finished job is returned unchanged.
func (reg *Registry) Cancel(id schema.ID) (Job, error) {
	if _, ok := reg.cfg.Cluster.Get(id); ok {
		if err := reg.cfg.Cluster.Cancel(id); err != nil {
			return Job{}, err
		}
		return reg.Get(id)
	}

	reg.mu.Lock()
	defer reg.mu.Unlock()
	e, ok := reg.jobs[id]
	if !ok {
		return Job{}, ErrUnknown(id)
	}
	if e.State.Ended() || e.CancelRequested {
		return e.Job, nil
	}

	updated := e.Job
	updated.CancelRequested = true
	if err := reg.writeRecord(&updated); err != nil {
		return Job{}, err
	}

	e.CancelRequested = true
	if e.cancel != nil {
		e.cancel(errCanceled)
	}
	reg.publish(e)
	return e.Job, nil
}

// Close stops the running jobs and waits for them. Resumable jobs continue after the next Open.
func (reg *Registry) Close() error {
	reg.mu.Lock()
	reg.stop()
	reg.mu.Unlock()
	reg.group.Wait()
	return nil
}
