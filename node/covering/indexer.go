package covering

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures an Indexer. Failures is optional.
type Config struct {
	IsOff    bool // existing files are removed
	Snapshot func() *catalog.Snapshot
	Store    *storage.Store
	Logger   *slog.Logger
	Failures *loop.Failures

	MemoryBytes int64 // for sorting
	TempDir     string
	// RunsSince reports whether a query that began before a time still runs.
	RunsSince func(time.Time) bool
}

// Indexer keeps the indexes of one node.
type Indexer struct {
	cfg Config

	// working is held while files are written or removed, and guards the next two fields.
	working       sync.Mutex
	unusedSince   map[schema.ID]time.Time // has each file that may be open, with zero while a view uses it
	unwantedSince map[*file]time.Time     // files with retired or cold rows

	mu        sync.Mutex
	views     map[uint32]*view // by table
	cancelJob context.CancelFunc
	erasures  int // that wait for working
}

// New returns an Indexer without indexes. Run adopts the files of an earlier process.
func New(cfg Config) *Indexer {
	return &Indexer{cfg: cfg, views: map[uint32]*view{}, unwantedSince: map[*file]time.Time{}, cancelJob: func() {}}
}

// Of returns a table's index as a snapshot sees it, or nil if it has none.
func (x *Indexer) Of(snap *catalog.Snapshot, table uint32) *physical.CoveringIndex {
	x.mu.Lock()
	defer x.mu.Unlock()
	if v := x.views[table]; v == nil || len(v.files) == 0 {
		return nil
	}
	if v := x.viewAt(snap, table); v != nil && len(v.files) > 0 {
		return &v.CoveringIndex
	}
	return nil
}

// viewAt keeps the view for the next caller unless the snapshot is an earlier one. The caller holds mu.
func (x *Indexer) viewAt(snap *catalog.Snapshot, table uint32) *view {
	latest := x.views[table]
	if latest == nil {
		return nil
	}
	v := latest.at(snap)
	if v != nil && snap.Index() >= latest.snap.Index() {
		x.views[table] = v
	}
	return v
}

// change gives a table's newest view other files, and returns it. It returns nil if that view is of no more use.
func (x *Indexer) change(table uint32, isRemoved func(*file) bool, added ...*file) *view {
	x.mu.Lock()
	defer x.mu.Unlock()
	snap := x.cfg.Snapshot()
	v := x.viewAt(snap, table)
	if v == nil {
		delete(x.views, table)
		return nil
	}

	v = new(*v)
	v.snap = snap // cold marks and purges change no rows, so an unchanged view may not have seen them
	if isRemoved != nil || len(added) > 0 {
		v = v.withFiles(isRemoved, added)
	}
	x.views[table] = v
	return v
}

func (x *Indexer) tables() []uint32 {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Collect(maps.Keys(x.views))
}

// usedFiles returns the files of each table's newest view.
func (x *Indexer) usedFiles() map[uint32][]*file {
	x.mu.Lock()
	defer x.mu.Unlock()
	used := map[uint32][]*file{}
	for table, v := range x.views {
		used[table] = v.files
	}
	return used
}

// ReportLost says that a file cannot be read. Later queries do without it.
func (x *Indexer) ReportLost(seg *schema.Segment) {
	isLost := func(f *file) bool { return f.ID == seg.ID }
	if slices.ContainsFunc(x.usedFiles()[seg.Table], isLost) {
		x.cfg.Logger.Warn("a file of the index by test cannot be read; it will be built again", "file", seg.ID)
		x.change(seg.Table, isLost)
	}
}

// ForgetErased deletes every file that may have an erased row. That includes each one with a retired delivery, since an
// erasure does not patch what has been purged.
func (x *Indexer) ForgetErased() error {
	x.mu.Lock()
	x.erasures++
	x.cancelJob()
	x.mu.Unlock()

	x.working.Lock()
	defer x.working.Unlock()
	x.mu.Lock()
	x.erasures--
	x.mu.Unlock()

	for _, table := range x.tables() {
		if v := x.change(table, nil); v != nil {
			x.change(table, func(f *file) bool {
				at := slices.Index(v.files, f)
				return at < 0 || v.Files[at].HasRetiredRows()
			})
		}
	}
	return x.removeUnused(true)
}

const (
	minPause, maxBackoff = 2 * time.Second, time.Minute
	// A round is followed by a pause this many times as long, so that following loads costs a bounded share of a core.
	pauseFactor = 20
	maxPause    = time.Minute
	// An index is built only while the disk has room for this many times its size, and is deleted when the disk no
	// longer has room for it once more. Loads come first.
	spareFactor = 4
)

// Run works until ctx ends.
func (x *Indexer) Run(ctx context.Context) {
	backoff := loop.Backoff{Min: minPause, Max: maxBackoff}
	var idleAt uint64 // the catalog index at which a round has found nothing to do
	var idleSince time.Time
	for pause := time.Duration(0); loop.Sleep(ctx, pause); {
		began, index := time.Now(), x.cfg.Snapshot().Index()
		if pause = minPause; index == idleAt && time.Since(idleSince) < maxPause {
			continue
		}

		outcome, err := x.round(ctx)
		x.cfg.Failures.Report(ctx, loop.Indexes, err)
		switch {
		case err != nil:
			if pause = backoff.Next(); backoff.Failures() == 1 && ctx.Err() == nil {
				x.cfg.Logger.Warn("the index by test cannot be updated; will retry", "error", err)
			}
			continue
		case outcome == isIdle:
			idleAt, idleSince = index, began
		}
		if backoff.Reset(); outcome != isBehind {
			pause = min(max(pauseFactor*time.Since(began), minPause), maxPause)
		}
	}
}

// Update returns once all indexes are complete.
func (x *Indexer) Update(ctx context.Context) error {
	for {
		if outcome, err := x.round(ctx); err != nil || outcome <= isWaiting {
			return err
		}
	}
}

// outcome says what a round has left to do.
type outcome uint8

const (
	isIdle    outcome = iota
	isWaiting         // for a query to end, or for an erasure
	hasWorked
	isBehind // a full file was written, and more deliveries wait
)

// round runs one job for each table that has one.
func (x *Indexer) round(ctx context.Context) (result outcome, failed error) {
	x.working.Lock()
	defer x.working.Unlock()
	defer panics.Recover(x.cfg.Logger, &failed)
	work, cancel := context.WithCancel(ctx)
	defer cancel()
	x.mu.Lock()
	if x.cancelJob = cancel; x.erasures > 0 {
		cancel()
	}
	x.mu.Unlock()

	x.adoptTables()
	unwanted := map[*file]time.Time{}
	for _, table := range x.tables() {
		done, err := x.update(work, table, unwanted)
		if err != nil && work.Err() != nil {
			done, err = isWaiting, ctx.Err()
		}
		result, failed = max(result, done), errors.Join(failed, err)
	}
	x.unwantedSince = unwanted

	if failed = errors.Join(failed, x.removeUnused(false)); x.hasUnused() {
		result = max(result, isWaiting)
	}
	return result, failed
}

// adoptTables gives a view to each table that should have an index, and takes it from the others.
func (x *Indexer) adoptTables() {
	snap, isWanted := x.cfg.Snapshot(), map[uint32]bool{}
	for _, t := range snap.Tables() {
		if isWanted[t.ID] = !x.cfg.IsOff && isIndexed(snap, t); !isWanted[t.ID] || x.change(t.ID, nil) != nil {
			continue
		}
		v := newView(snap, t).withFiles(nil, x.readManifests(t.ID))
		x.mu.Lock()
		x.views[t.ID] = v
		x.mu.Unlock()
	}

	x.mu.Lock()
	defer x.mu.Unlock()
	maps.DeleteFunc(x.views, func(table uint32, _ *view) bool { return !isWanted[table] })
}

// update runs a table's next job. It notes in unwanted since when its files have had rows that they should not keep.
func (x *Indexer) update(ctx context.Context, table uint32, unwanted map[*file]time.Time) (outcome, error) {
	v := x.change(table, nil)
	if v == nil || v.snap.IsPatching() { // the patches would only drop the new file again
		return isWaiting, nil
	}
	spare, knowsSpare := x.cfg.Store.SpareBytes()
	if knowsSpare && spare < v.bytes() && len(v.files) > 0 {
		x.change(table, func(*file) bool { return true })
		return hasWorked, nil
	}

	j := nextJob(v, func(f *file) bool {
		if unwanted[f] = x.unwantedSince[f]; unwanted[f].IsZero() {
			unwanted[f] = time.Now()
		}
		return time.Since(unwanted[f]) > maxUnwantedTime
	})
	if j == nil {
		return isIdle, nil
	}
	isMerged := func(f *file) bool { return slices.Contains(j.merged, f) }
	totals := v.snap.Totals(table)
	growth := int64(float64(totals.Bytes) * float64(j.rows) / float64(max(totals.Rows, 1)))
	if len(j.parts) == 0 || knowsSpare && spare < spareFactor*(v.bytes()+growth) {
		x.change(table, func(f *file) bool { return !unwanted[f].IsZero() && isMerged(f) })
		return isIdle, nil
	}

	f, err := x.write(ctx, v, j)
	if errs.Is(err, errs.DiskFull) { // the status says so already
		return isIdle, nil
	} else if err != nil {
		return isIdle, err
	}
	if x.change(table, isMerged, f); j.isFull {
		return isBehind, nil
	}
	return hasWorked, nil
}
