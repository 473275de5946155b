package tiering

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// Catalog is the replicated catalog as this node sees it.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Mirror answers for the objects of segments. Both methods return errs.NotFound for one that is not there yet.
type Mirror interface {
	// Verified reads the whole object.
	Verified(ctx context.Context, s *schema.Segment) error
	// Holds checks only its size.
	Holds(ctx context.Context, s *schema.Segment) error
}

// Config configures a Tiering. Mirror and Audit are optional.
type Config struct {
	Catalog Catalog
	Store   *storage.Store
	Mirror  Mirror // nil if it cannot be the only copy: then nothing goes cold, and no copy is dropped
	Audit   *audit.Log
	Logger  *slog.Logger

	IsLeader func() bool
	// Owns reports whether this node verifies a delivery or compaction. Nodes need not agree at every moment.
	Owns func(entry schema.ID) bool
	// Moved is called after segments of an entry have gone cold or come back, in which case it must fetch them.
	Moved func(ctx context.Context, entry schema.ID)
	// Shortage returns how many bytes this node should free by letting its oldest segments go cold.
	Shortage func() int64
	// ClockInDoubt, if set, reports whether the date may be far ahead, so that it is unknown which periods have begun.
	ClockInDoubt func() bool

	Failures *loop.Failures // optional
}

// Tiering does one node's part. Its methods are safe for concurrent use.
type Tiering struct {
	cfg Config

	coldSegments, coldBytes atomic.Int64
}

// New returns a Tiering that does nothing until Run.
func New(cfg Config) *Tiering { return &Tiering{cfg: cfg} }

const (
	pollInterval = 250 * time.Millisecond
	maxBackoff   = time.Minute
	// A round that only plans is followed by a pause this many times as long, so that a long history costs a bounded
	// share of a core however often it changes.
	pauseFactor = 20
	// surveyInterval repeats what no change of the catalog announces: time passes, owners change, and a late fetch may
	// have left a copy.
	surveyInterval = 10 * time.Minute
	// compareInterval repeats the comparison of all entries, since an owner may have died right after it marked one
	// under an outdated rule.
	compareInterval = 24 * time.Hour
)

// Run works until ctx ends.
func (t *Tiering) Run(ctx context.Context) {
	var loops sync.WaitGroup
	cool, retire := &cooler{t, doneTables{}}, &retirer{Tiering: t, done: doneTables{}}
	loops.Go(func() { t.repeat(ctx, loop.Tiering, "segments cannot go cold", cool.round) })
	loops.Go(func() { t.repeat(ctx, loop.Tiering, "cold segments cannot be dropped", (&follower{Tiering: t}).round) })
	loops.Go(func() { t.repeat(ctx, loop.Retention, "old periods cannot be retired", retire.round) })
	loops.Wait()
}

// round does what is due, and returns how long it has spent on finding that out.
type round func(ctx context.Context, view *catalog.Snapshot) (planning time.Duration, err error)

func (t *Tiering) repeat(ctx context.Context, work loop.Work, problem string, run round) {
	backoff := loop.Backoff{Min: time.Second, Max: maxBackoff}
	for {
		var planning time.Duration
		err := panics.Catch(func() (err error) {
			planning, err = run(ctx, t.cfg.Catalog.Snapshot())
			return err
		})
		t.cfg.Failures.ReportItem(ctx, work, problem, err)
		pause := max(pollInterval, pauseFactor*planning)
		if err == nil {
			backoff.Reset()
		} else if pause = max(pause, backoff.Next()); backoff.Failures() == 1 && ctx.Err() == nil {
			t.cfg.Logger.Warn(problem+"; will retry", "error", err)
		}
		if !loop.Sleep(ctx, pause) {
			return
		}
	}
}

// Cold counts the cold segments of the cluster, retired ones included.
func (t *Tiering) Cold() (segments, bytes int64) { return t.coldSegments.Load(), t.coldBytes.Load() }
