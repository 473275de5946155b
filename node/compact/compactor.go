package compact

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Catalog is the replicated catalog. It must be safe for concurrent use.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Stager copies sealed files to the mirror or to peers, so the catalog never references a file on only one disk.
type Stager interface {
	Stage(ctx context.Context, sealed *storage.Sealed) error
}

// Config configures a Compactor. Store, Catalog and TempDir are required.
type Config struct {
	Store     *storage.Store
	Catalog   Catalog
	Mirror    Stager     // optional
	Copies    Stager     // nil on a standalone node
	Ownership *Ownership // nil means this node compacts every partition
	TempDir   string     // for sorting
	Logger    *slog.Logger

	Policy      Policy
	MemoryBytes int64                 // sort memory; default 128 MiB
	Every       time.Duration         // interval between passes; default one minute
	Busy        func(drafts int) bool // reports foreground work, not counting our own drafts

	Failures *loop.Failures // optional
}

// Defaults and limits.
const (
	DefaultMemoryBytes = 128 << 20
	DefaultEvery       = time.Minute
	fullPassInterval   = time.Hour             // retention expires without any catalog change
	busyPause          = 20 * time.Millisecond // per batch, while the node is busy
	idlePoll           = time.Second           // before a job begins
	maxConflicts       = 3                     // in a row, before deferring a partition to the next pass
	maxJobsPerGroup    = 3                     // to shed retired rows, to merge its own segments, to merge with others
)

// Compactor merges small segments. It is safe for concurrent use.
type Compactor struct {
	cfg    Config
	log    *slog.Logger
	jobMu  sync.Mutex // one job at a time
	counts counts
	rules  map[uint32]string // the lifecycle of each table in the last background pass
}

type counts struct{ jobs, refused, failed, segmentsIn, segmentsOut, bytesIn, bytesOut, rows, nanos atomic.Int64 }

// Stats counts what a Compactor has done.
type Stats struct {
	Jobs, Refused, Failed   int64
	SegmentsIn, SegmentsOut int64
	BytesIn, BytesOut, Rows int64
	Busy                    time.Duration
}

// New returns a Compactor that does nothing until Run or Table.
func New(c Config) *Compactor {
	c.Policy = c.Policy.withDefaults()
	c.MemoryBytes = cmp.Or(c.MemoryBytes, DefaultMemoryBytes)
	c.Every = cmp.Or(c.Every, DefaultEvery)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Busy == nil {
		c.Busy = func(int) bool { return false }
	}
	return &Compactor{cfg: c, log: c.Logger, rules: map[uint32]string{}}
}

// Stats returns what has been done so far.
func (c *Compactor) Stats() Stats {
	n := &c.counts
	return Stats{
		Jobs:        n.jobs.Load(),
		Refused:     n.refused.Load(),
		Failed:      n.failed.Load(),
		SegmentsIn:  n.segmentsIn.Load(),
		SegmentsOut: n.segmentsOut.Load(),
		BytesIn:     n.bytesIn.Load(),
		BytesOut:    n.bytesOut.Load(),
		Rows:        n.rows.Load(),
		Busy:        time.Duration(n.nanos.Load()),
	}
}

// Run compacts changed partitions until ctx is canceled. It skips a pass if enabled returns false.
func (c *Compactor) Run(ctx context.Context, enabled func() bool) {
	tick := time.NewTicker(c.cfg.Every)
	defer tick.Stop()
	seen, lastFullPass, living := uint64(0), time.Now(), ""
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}

		if now := c.liveSetKey(); now != living || time.Since(lastFullPass) > fullPassInterval {
			seen, lastFullPass, living = 0, time.Now(), now
		}

		index := c.cfg.Catalog.Snapshot().Index()
		var err error
		if enabled() && index != seen {
			switch err = panics.Catch(func() error { return c.compactChanged(ctx, seen) }); {
			case err == nil:
				seen = index
			case errs.Is(err, errs.Conflict):
				c.log.Debug("compaction lost a race with a load; will retry", "error", err)
				continue // neither a success nor a fault
			case ctx.Err() == nil:
				c.log.Warn("compaction failed; will retry", "error", err)
			}
		}
		c.cfg.Failures.Report(ctx, loop.Compaction, err)
	}
}

// compactChanged runs a background pass over the partitions that changed after a catalog index.
func (c *Compactor) compactChanged(ctx context.Context, after uint64) error {
	var all error
	for _, t := range c.cfg.Catalog.Snapshot().Tables() {
		if t.IsAttached() {
			continue
		}
		claims := func(j catalog.Claim) bool { return j.Table == t.ID }
		if slices.ContainsFunc(c.cfg.Catalog.Snapshot().Claims(), claims) {
			c.rules[t.ID] = "claimed" // the job would lose its pieces; afterwards, all partitions are looked at
			continue
		}

		r := &pass{Compactor: c, after: after, background: true}
		rule := lifecycle.Stored(c.cfg.Catalog.Snapshot(), t.ID)
		if rule != c.rules[t.ID] {
			r.after = 0 // a new rule may split segments that have not changed
		}
		if err := r.compactTable(ctx, t.ID); err != nil {
			all = errors.Join(all, fmt.Errorf("table %q: %w", t.Name, err))
		} else {
			c.rules[t.ID] = rule
		}
	}
	return all
}

// Result summarizes the compaction of a table.
type Result struct {
	Jobs           int           `json:"jobs"`
	SegmentsBefore int64         `json:"segments_before"`
	SegmentsAfter  int64         `json:"segments_after"`
	BytesBefore    int64         `json:"bytes_before"`
	BytesAfter     int64         `json:"bytes_after"`
	RowsRewritten  int64         `json:"rows_rewritten"`
	Elapsed        time.Duration `json:"-"`
	Seconds        float64       `json:"elapsed_seconds"`
}

// Table merges all small segments of a table now, ignoring tiers. It reports progress in partitions, or in their
// sources where those are merged apart.
func (c *Compactor) Table(ctx context.Context, table uint32, report func(done, total int64)) (*Result, error) {
	began, before := time.Now(), c.cfg.Catalog.Snapshot().Totals(table)
	r := &pass{Compactor: c, report: report}
	err := r.compactTable(ctx, table)
	after := c.cfg.Catalog.Snapshot().Totals(table)
	d := &Result{
		Jobs: r.jobs, RowsRewritten: r.rows, SegmentsBefore: before.Segments, SegmentsAfter: after.Segments,
		BytesBefore: before.Bytes, BytesAfter: after.Bytes, Elapsed: time.Since(began),
	}
	d.Seconds = d.Elapsed.Seconds()
	return d, err
}

// pass is one compaction pass over a table.
type pass struct {
	*Compactor
	after      uint64
	background bool
	report     func(done, total int64)
	jobs       int
	rows       int64
}

// compactTable compacts each scope in turn and continues past failures.
func (r *pass) compactTable(ctx context.Context, table uint32) error {
	var work []scope
	snap := r.cfg.Catalog.Snapshot()
	for changed, groups := range changedScopes(snap, table, r.after) {
		for part, set := range changed.split(snap, groups) {
			if len(r.nextJob(snap, part, set)) == 0 {
				continue
			}
			if r.background {
				part = part.narrowedTo(snap, set)
			}
			if work = append(work, part); slices.Equal(part.sources, changed.sources) {
				break // the remaining sets lie in the same scope
			}
		}
	}

	var all error
	for i, part := range work {
		if err := r.compactScope(ctx, part); err != nil {
			all = errors.Join(all, err)
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if r.report != nil {
			r.report(int64(i+1), int64(len(work)))
		}
	}
	return all
}

// nextJob returns the groups of a scope that this node should merge next, if any.
func (r *pass) nextJob(snap *catalog.Snapshot, in scope, groups []catalog.SegmentGroup) []catalog.SegmentGroup {
	for _, set := range in.split(snap, groups) {
		if chosen := r.choose(snap, in.table, set); len(chosen) > 0 && r.owns(snap, in.table, in.partition, chosen) {
			return chosen
		}
	}
	return nil
}

// choose applies the policy to groups that may be merged with each other.
func (r *pass) choose(snap *catalog.Snapshot, table uint32, groups []catalog.SegmentGroup) []catalog.SegmentGroup {
	if keepsPeriodsApart(snap, table) {
		return r.cfg.Policy.ChooseByPeriod(groups, !r.background)
	}
	// Segments that went cold for lack of space must not come back merely to be merged.
	groups = slices.DeleteFunc(groups, func(g catalog.SegmentGroup) bool {
		return g.Cold && g.Stale == 0 && !g.HasPurged
	})
	if r.background {
		groups = withoutNextAmended(snap, table, groups)
	}
	return r.cfg.Policy.Choose(groups, !r.background)
}

func keepsPeriodsApart(snap *catalog.Snapshot, table uint32) bool {
	rule, err := lifecycle.Of(snap, table)
	return err != nil || rule.IsSet() // a damaged rule may have limits
}

// compactScope runs jobs until none is left. After a conflict it replans from a fresh snapshot.
func (r *pass) compactScope(ctx context.Context, in scope) error {
	// This is enough for the present groups, and keeps a steady stream of loads from prolonging the pass.
	lastJob := r.jobs + maxJobsPerGroup*len(in.groups(r.cfg.Catalog.Snapshot()))
	for refused := 0; ; {
		if err := r.throttle(ctx, 0, idlePoll); err != nil {
			return err
		}

		more, err := r.runNextJob(ctx, in)
		switch {
		case errs.Is(err, errs.Conflict) && refused < maxConflicts:
			refused++
			r.counts.refused.Add(1)
		case err != nil:
			r.counts.failed.Add(1)
			return err
		case !more || r.jobs >= lastJob:
			return nil
		default:
			refused = 0
		}
	}
}

// throttle yields to foreground work: indefinitely before a job, but only once per call during one, because a running
// job holds resources.
func (r *pass) throttle(ctx context.Context, drafts int, pause time.Duration) error {
	for r.background && r.cfg.Busy(drafts) {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
		if pause < idlePoll {
			break
		}
	}
	return ctx.Err()
}

// runNextJob runs a scope's next job and reports whether there was one.
func (r *pass) runNextJob(ctx context.Context, in scope) (bool, error) {
	r.jobMu.Lock()
	defer r.jobMu.Unlock()
	snap := r.cfg.Catalog.Snapshot()
	t, ok := snap.TableByID(in.table)
	if !ok {
		return false, nil
	}

	chosen := r.nextJob(snap, in, in.groups(snap))
	if len(chosen) == 0 {
		return false, nil
	}

	w := newRewrite(r.Compactor, snap, t, in.partition, chosen)
	if w.hasExternalInput() {
		return false, nil
	}

	w.pause = func(ctx context.Context) error { return r.throttle(ctx, 1, busyPause) }
	if err := r.run(ctx, snap, w); err != nil {
		return false, fmt.Errorf("compact partition %q: %w", t.PartitionPath(in.partition), err)
	}

	r.jobs++
	r.rows += w.input.Rows
	return true, nil
}

// run writes, checks, seals and commits.
func (r *pass) run(ctx context.Context, snap *catalog.Snapshot, w *rewrite) error {
	began := time.Now()
	cmd := &catalog.Compact{ID: schema.NewID(), Table: w.table.ID, Partition: w.partition, Inputs: w.inputs}
	sealed, err := r.seal(ctx, snap, w, cmd)
	if err != nil {
		return err
	}

	cmd.At = time.Now().UnixMicro()
	cmd.StartedAt = r.cfg.Catalog.Snapshot().StartTime(time.Now(), time.Since(began))
	if _, err := r.cfg.Catalog.Propose(ctx, cmd); err != nil {
		if isRejection(err) { // otherwise it may have committed; upkeep decides after a barrier
			err = errors.Join(err, r.cfg.Store.RemoveDelivery(w.table.ID, cmd.ID))
		}
		return err
	}
	r.recordStats(w, sealed, time.Since(began))
	return nil
}

// isRejection reports whether the command definitely did not commit.
func isRejection(err error) bool {
	return errs.Is(err, errs.Conflict) || errs.Is(err, errs.Invalid) || errs.Is(err, errs.NotFound)
}

// seal makes the outputs durable, here and in the mirror, and completes the command. Nothing is written when no row is
// left.
func (r *pass) seal(
	ctx context.Context, snap *catalog.Snapshot, w *rewrite, cmd *catalog.Compact,
) (*storage.Sealed, error) {
	draft, err := r.cfg.Store.Begin(ctx, cmd.ID, w.table, storage.DraftOptions{Labels: segment.LabelsOf(w.segments...)})
	if err != nil {
		return nil, err
	}
	defer draft.Abort() // does nothing once sealed

	if err := w.write(ctx, snap, draft); err != nil {
		return nil, err
	}

	segments, err := w.input.Verify(ctx, cmd.ID, draft)
	if err != nil || len(segments) == 0 {
		return &storage.Sealed{}, err
	}
	sealed, err := draft.Seal(ctx)
	if err != nil {
		return nil, err
	}

	if err := r.replicate(ctx, sealed); err != nil {
		return nil, errors.Join(err, r.cfg.Store.RemoveDelivery(w.table.ID, cmd.ID))
	}

	cmd.Segments = sealed.Segments
	for _, f := range sealed.Files {
		cmd.Files = append(cmd.Files, catalog.File(f))
	}

	for id, n := range sealed.ColumnBytes {
		cmd.ColumnBytes = append(cmd.ColumnBytes, catalog.ColumnBytes{Column: id, Bytes: n})
	}
	slices.SortFunc(cmd.ColumnBytes, func(a, b catalog.ColumnBytes) int { return cmp.Compare(a.Column, b.Column) })
	return sealed, nil
}

// replicate copies the outputs to peers and the mirror before the commit. If no peer accepts them, the mirror alone is
// enough.
func (r *pass) replicate(ctx context.Context, sealed *storage.Sealed) error {
	if r.cfg.Copies != nil {
		if err := r.cfg.Copies.Stage(ctx, sealed); err != nil && (r.cfg.Mirror == nil || ctx.Err() != nil) {
			return err
		}
	}
	if r.cfg.Mirror != nil {
		return r.cfg.Mirror.Stage(ctx, sealed)
	}
	return nil
}

func (r *pass) recordStats(w *rewrite, sealed *storage.Sealed, took time.Duration) {
	n := &r.counts
	n.jobs.Add(1)
	n.segmentsIn.Add(int64(len(w.segments)))
	n.segmentsOut.Add(int64(len(sealed.Segments)))
	n.bytesIn.Add(w.inputBytes)
	n.bytesOut.Add(sealed.Bytes)
	n.rows.Add(w.input.Rows)
	n.nanos.Add(int64(took))
	r.log.Info("compacted", "table", w.table.Name, "partition", w.table.PartitionPath(w.partition),
		"segments_in", len(w.segments),
		"segments_out", len(sealed.Segments), "rows", w.input.Rows, "bytes_in", w.inputBytes, "bytes_out", sealed.Bytes,
		"elapsed", took)
}
