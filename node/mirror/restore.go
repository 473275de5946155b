package mirror

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// RestoreConfig configures Restore. Objects and Store are required.
type RestoreConfig struct {
	Objects object.Store
	Store   *storage.Store // in an empty data directory
	// Catalog takes ownership of the restored catalog and writes it to the data directory. See consensus.Seed.
	Catalog func(*catalog.Machine) error
	// Snapshot is the key of the catalog snapshot to restore, such as a backup's, or "" for the newest state. Later
	// history is moved to catalog/abandoned/.
	Snapshot string
	// NewCluster starts a new cluster without the members of the old one.
	NewCluster  bool
	Lazy        bool // leave segments in the mirror; the store fetches each when it is first opened
	AllowGap    bool // stop at a gap in the log and skip damaged files, instead of failing
	CatalogOnly bool // neither fetch files nor withdraw the deliveries that lack them
	Parallel    int
	Logger      *slog.Logger
	Progress    func(Progress) // optional; calls are serialized
}

// Progress counts what a restore has done.
type Progress struct {
	Files, FilesTotal int
	Bytes, BytesTotal int64
}

// Restored is the result of Restore.
type Restored struct {
	Index    uint64 // restored catalog index
	Snapshot uint64 // index of the base snapshot
	Commands int    // log entries after it
	Owner    string // the mirror's owner, which the restored node adopts
	Progress

	Lost []loss.Delivery // what must be sent again
}

// Restore rebuilds a node from a mirror. It loads the newest readable catalog snapshot, replays the log, and fetches
// every segment and side file, verifying its SHA-256. It can be rerun after a failure and skips files that are already
// intact. Deliveries whose rows never reached the mirror are withdrawn and listed.
func Restore(ctx context.Context, cfg RestoreConfig) (*Restored, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	r := &restorer{cfg: cfg}
	find := r.restoreLatest
	if cfg.Snapshot != "" {
		find = r.restoreSnapshot
	}
	if err := find(ctx); err != nil {
		return nil, fmt.Errorf("restore the catalog from %s: %w", cfg.Objects, err)
	}

	owner, err := Owner(ctx, cfg.Objects)
	if err != nil && !errs.Is(err, errs.NotFound) {
		return nil, err
	}

	r.out.Owner = owner
	if !cfg.CatalogOnly {
		if err := r.restoreData(ctx); err != nil {
			return nil, fmt.Errorf("restore data from %s: %w", cfg.Objects, err)
		}
	}
	if cfg.NewCluster {
		if err := r.removeMembers(); err != nil {
			return nil, err
		}
	}

	if cfg.Catalog != nil { // last: a catalog without its files must not look like a finished restore
		if err := cfg.Catalog(r.machine); err != nil {
			return nil, fmt.Errorf("write the restored catalog: %w", err)
		}
	}
	if err := r.abandon(ctx); err != nil {
		return nil, fmt.Errorf("move abandoned catalog objects: %w", err)
	}
	return &r.out, nil
}

// abandonedPrefix receives the log entries and snapshots that a restore discards, because the restored catalog will
// reuse their indexes.
const abandonedPrefix = "catalog/abandoned/"

func (r *restorer) abandon(ctx context.Context) error {
	for _, key := range r.abandoned {
		err := r.cfg.Objects.Copy(ctx, key, abandonedPrefix+path.Base(key))
		if err == nil {
			err = r.cfg.Objects.Delete(ctx, key)
		}
		if err != nil && !errs.Is(err, errs.NotFound) {
			return err
		}
	}
	return nil
}

type restorer struct {
	cfg       RestoreConfig
	machine   *catalog.Machine
	commands  int      // applied after the snapshot
	abandoned []string // keys to move to abandonedPrefix
	inventory *inventory
	lost      []storage.Replica // files of the catalog that the mirror lacks
	out       Restored
}

// restoreLatest loads the newest readable snapshot and replays the log.
func (r *restorer) restoreLatest(ctx context.Context) error {
	sh, err := listShipped(ctx, r.cfg.Objects)
	if err != nil {
		return err
	}
	if len(sh.snapshots) == 0 {
		return errs.New(errs.NotFound, "no-backup", "there is no catalog snapshot in %s", r.cfg.Objects).
			WithHint("check the bucket and the prefix: a mirror has catalog/ at its top level")
	}

	var failed error
	newest := sh.snapshots[len(sh.snapshots)-1]
	for _, index := range slices.Backward(sh.snapshots) {
		err := r.rebuildFrom(ctx, index, sh.log)
		if err == nil {
			return r.checkReached(newest, sh.snapshots, failed)
		}
		if !errs.Is(err, errs.Corrupt) {
			return err
		}
		r.cfg.Logger.Warn("a catalog snapshot cannot be used, trying the one before", "index", index, "error", err)
		if failed == nil {
			failed = err
		}
	}
	return failed
}

// restoreSnapshot loads cfg.Snapshot and marks all later history as abandoned.
func (r *restorer) restoreSnapshot(ctx context.Context) error {
	r.machine = catalog.New()
	if err := r.loadSnapshot(ctx, r.machine, r.cfg.Snapshot); err != nil {
		return err
	}
	r.out.Index = r.machine.Snapshot().Index()
	r.out.Snapshot = r.out.Index
	return r.markAbandoned(ctx, r.out.Index)
}

// markAbandoned marks the snapshots and log entries after an index as abandoned.
func (r *restorer) markAbandoned(ctx context.Context, after uint64) error {
	sh, err := listShipped(ctx, r.cfg.Objects)
	if err != nil {
		return err
	}

	for _, index := range sh.snapshots {
		if index > after {
			r.abandoned = append(r.abandoned, snapshotKey(index))
		}
	}

	for _, index := range sh.log {
		if index > after {
			r.abandoned = append(r.abandoned, logKey(index))
		}
	}
	return nil
}

// removeMembers empties the membership, so that the restored node becomes the first member instead of waiting for the
// old ones.
func (r *restorer) removeMembers() error {
	for _, m := range r.machine.Snapshot().Members() {
		if _, err := r.machine.Apply(catalog.Encode(&catalog.RemoveMember{ID: m.ID})); err != nil {
			return fmt.Errorf("remove former member %s: %w", m.ID, err)
		}
	}
	return nil
}

// checkReached checks that recovery reached the index of the newest snapshot. Falling short loses commands, so it
// requires AllowGap and abandons the later snapshots.
func (r *restorer) checkReached(newest uint64, snapshots []uint64, failed error) error {
	if r.out.Index >= newest {
		return nil
	}
	if !r.cfg.AllowGap {
		return fmt.Errorf("the older snapshots and the log lead only to index %d: %w", r.out.Index, failed)
	}
	for _, index := range snapshots {
		if index > r.out.Index {
			r.abandoned = append(r.abandoned, snapshotKey(index))
		}
	}
	return nil
}

// rebuildFrom rebuilds the catalog from one snapshot and the entries after it.
func (r *restorer) rebuildFrom(ctx context.Context, index uint64, log []uint64) error {
	m := catalog.New()
	if err := r.loadSnapshot(ctx, m, snapshotKey(index)); err != nil {
		return err
	}
	if got := m.Snapshot().Index(); got != index {
		return errs.New(errs.Corrupt, "bad-snapshot", "object %s holds index %d", snapshotKey(index), got)
	}

	r.machine, r.commands, r.abandoned = m, 0, nil
	if err := r.replay(ctx, log); err != nil {
		return err
	}
	r.out.Index, r.out.Snapshot, r.out.Commands = m.Snapshot().Index(), index, r.commands
	return nil
}

// replay applies the log after the snapshot. A gap is an error unless AllowGap is set.
func (r *restorer) replay(ctx context.Context, log []uint64) error {
	for i, index := range log {
		at := r.machine.Snapshot().Index()
		if index <= at {
			continue
		}

		command, err := r.readCommand(ctx, at+1, index)
		if err == nil {
			err = r.apply(index, command)
		}
		if err != nil && errs.Is(err, errs.Corrupt) && r.cfg.AllowGap {
			for _, lost := range log[i:] {
				r.abandoned = append(r.abandoned, logKey(lost))
			}
			r.cfg.Logger.Warn("the log has a gap; abandoning later entries",
				"restored", at, "given_up", len(log)-i, "error", err)
			return nil
		}

		if err != nil {
			return err
		}
	}
	return nil
}

// readCommand reads the entry at index, which must equal want.
func (r *restorer) readCommand(ctx context.Context, want, index uint64) ([]byte, error) {
	if index != want {
		return nil, errs.New(errs.Corrupt, "log-gap", "the mirrored log has no entry %d, but %d", want, index).
			WithHint("restore the entries before the gap with --allow-gap")
	}

	data, err := r.readObject(ctx, logKey(index))
	if err != nil {
		return nil, err
	}

	got, command, err := DecodeEntry(data)
	if err != nil {
		return nil, fmt.Errorf("object %s: %w", logKey(index), err)
	}
	if got != index {
		return nil, errs.New(errs.Corrupt, "bad-log-entry", "object %s holds entry %d", logKey(index), got)
	}
	return command, nil
}

func (r *restorer) apply(index uint64, command []byte) error {
	if _, err := r.machine.Apply(command); catalog.NeedsUpgrade(err) {
		return err // not a gap, which AllowGap would give up
	} else if err != nil {
		return errs.New(errs.Corrupt, "bad-log-entry", "entry %d is refused: %w", index, err)
	}
	if got := r.machine.Snapshot().Index(); got != index {
		return errs.New(errs.Corrupt, "bad-log-entry", "entry %d led to index %d", index, got)
	}
	r.commands++
	return nil
}

// loadSnapshot streams a snapshot into m. Buffering it would double the memory needed for a large catalog.
func (r *restorer) loadSnapshot(ctx context.Context, m *catalog.Machine, key string) error {
	reader := &Reader{Objects: r.cfg.Objects}
	info, err := reader.head(ctx, key)
	if err != nil {
		return err
	}

	ctx, stop := context.WithCancel(ctx)
	defer stop()
	in, out := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		err := reader.download(ctx, key, info.Bytes, out)
		out.CloseWithError(err)
		ended <- err
	}()

	err = m.Load(in)
	stop()         // cancel first, so that closing the pipe does not trigger a retry
	_ = in.Close() // ends the download; never fails
	if cut := <-ended; err == nil || cut != nil && errors.Is(err, cut) {
		return err
	}
	return errs.New(errs.Corrupt, "bad-snapshot", "object %s: %w", key, err)
}

func (r *restorer) readObject(ctx context.Context, key string) ([]byte, error) {
	reader := &Reader{Objects: r.cfg.Objects}
	info, err := reader.head(ctx, key)
	if err != nil {
		return nil, err
	}
	var buf bytes.Buffer
	buf.Grow(int(info.Bytes))
	err = reader.download(ctx, key, info.Bytes, &buf)
	return buf.Bytes(), err
}

// Newest returns the highest catalog index that a mirror can restore, or 0 if it has no catalog.
func Newest(ctx context.Context, s object.Store) (uint64, error) {
	sh, err := listShipped(ctx, s)
	return sh.tail, err
}

// AbandonAfter moves the log entries and snapshots after an index to catalog/abandoned/, so that their indexes can be
// reused.
func AbandonAfter(ctx context.Context, s object.Store, after uint64) error {
	r := &restorer{cfg: RestoreConfig{Objects: s}}
	if err := r.markAbandoned(ctx, after); err != nil {
		return err
	}
	return r.abandon(ctx)
}
