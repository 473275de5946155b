package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/erase"
	"github.com/assaydb/assay/node/graft"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/object/s3"
)

// RestoreOptions configures Restore. Progress receives byte counts.
type RestoreOptions struct {
	From, Data string
	Lazy       bool
	AllowGap   bool
	Backup     string // backup name or "latest"; "" restores the mirror's newest state
	OldAccess  bool   // keep the backup's users and rules instead of the newest
	Logger     *slog.Logger
	Progress   func(done, total int64)
}

// Restored is the result of Restore.
type Restored struct {
	*mirror.Restored
	Notes []graft.Note // where a backup differs from what it was, or from the newest state
}

// Restore rebuilds a data directory from a mirror, which it only reads. The directory must not be in use.
func Restore(ctx context.Context, o RestoreOptions) (_ *Restored, err error) {
	objects, err := object.OpenReadOnly(ctx, o.From, s3.Open)
	if err != nil {
		return nil, fmt.Errorf("open the mirror: %w", err)
	}

	r, snapshot := &restoration{From: o.From, OldAccess: o.OldAccess}, ""
	if r.Seen, err = mirror.Sight(ctx, objects); err != nil {
		return nil, err
	}
	result := &Restored{}
	var newest *catalog.Snapshot // with the deliveries that the restore goes on to withdraw
	amend := func(m *catalog.Machine) (err error) {
		newest = m.Snapshot()
		if o.Backup != "" {
			if newest, result.Notes, err = o.keepNewest(ctx, objects, m, r); err != nil {
				return err
			}
		}
		return erase.RestoreList(ctx, objects, m)
	}
	if o.Backup != "" {
		b, err := backup.Find(ctx, objects, o.Backup)
		if err != nil {
			return nil, err
		}
		snapshot, r.Backup = backup.SnapshotKey(b.Name), b.Name
		r.SetAside = b.SetAside
	}
	before, err := os.ReadDir(o.Data)
	created := errors.Is(err, fs.ErrNotExist)
	wasEmpty, fetched := created || err == nil && len(before) == 0, false
	if err := os.MkdirAll(o.Data, 0o755); err != nil {
		return nil, fmt.Errorf("create the data directory: %w", err)
	}

	lock, err := lockDataDir(filepath.Join(o.Data, lockFile))
	if err != nil {
		return nil, err
	}
	defer func() {
		lock.Close()
		if err != nil && fetched {
			err = fmt.Errorf("%w; %s keeps the files fetched so far, so that the same command can go on", err, o.Data)
		} else if err != nil && wasEmpty {
			undoDataDir(o.Data, created)
		}
	}()

	store, err := storage.Open(storage.Config{Dir: o.Data, Logger: o.Logger})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.Close(ctx)) }()

	seed := func(m *catalog.Machine, out *mirror.Restored) error {
		notes, err := restoreInboxes(m, newest, o.Backup != "")
		if err != nil {
			return err
		}
		result.Notes = append(result.Notes, notes...)

		if r.Base = out.Position; o.Backup == "" {
			r.Newest = r.Base
		}
		if err := r.write(o.Data); err != nil {
			return err
		}
		if out.Owner != "" {
			if err := writeCatalogID(o.Data, out.Owner); err != nil {
				return err
			}
		}
		if err := restoreAudit(ctx, objects, o.Data); err != nil {
			return err
		}
		return consensus.Seed(filepath.Join(o.Data, raftDir), m)
	}
	result.Restored, err = mirror.Restore(ctx, mirror.RestoreConfig{
		Objects:    objects,
		Store:      store,
		Snapshot:   snapshot,
		Amend:      amend,
		NewCluster: true,
		Lazy:       o.Lazy,
		AllowGap:   o.AllowGap,
		Logger:     o.Logger,
		Catalog:    seed,
		Progress: func(p mirror.Progress) {
			fetched = fetched || p.Files > 0
			o.Progress(p.Bytes, p.BytesTotal)
		},
	})
	return result, err
}

// undoDataDir removes what a failed restore has put into an empty directory, which may be a mount point.
func undoDataDir(data string, created bool) {
	entries, _ := os.ReadDir(data)
	for _, e := range entries {
		os.RemoveAll(filepath.Join(data, e.Name()))
	}
	if created {
		os.Remove(data)
	}
}

// keepNewest gives a backup what going back in time must not undo. It returns the newest state that it knows.
func (o *RestoreOptions) keepNewest(
	ctx context.Context, objects object.Store, m *catalog.Machine, r *restoration,
) (_ *catalog.Snapshot, notes []graft.Note, _ error) {
	log := cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	newest, err := mirror.Latest(ctx, objects, o.AllowGap || o.OldAccess, log)
	if err == nil {
		r.Newest = mirror.PositionOf(newest)
		notes, err = graft.Newest(m, newest, r.graftOptions())
	}

	switch {
	case err == nil, errs.Is(err, errs.Unavailable), ctx.Err() != nil:
		return newest, notes, err
	case o.OldAccess:
		log.Warn("the audit log ends with the backup, because the newest state cannot be read; "+
			"second factors are those of the backup too, so check them with assay user list", "error", err)
		return m.Snapshot(), nil, nil
	}
	return nil, nil, errs.New(errs.KindOf(err), "no-newest-rules", "the newest access rules cannot be kept: %w", err).
		WithHint("--allow-gap takes those before a gap in the log; --old-access takes those of the backup")
}
