package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/consensus"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/object"
)

// RestoreOptions configures Restore. Progress receives byte counts.
type RestoreOptions struct {
	From, Data string
	Lazy       bool
	AllowGap   bool
	Backup     string // backup name or "latest"; "" restores the mirror's newest state
	Logger     *slog.Logger
	Progress   func(done, total int64)
}

// Restore rebuilds a data directory from a mirror. The directory must not be in use.
func Restore(ctx context.Context, o RestoreOptions) (out *mirror.Restored, err error) {
	objects, err := object.Open(ctx, o.From)
	if err != nil {
		return nil, fmt.Errorf("open the mirror: %w", err)
	}

	snapshot := ""
	if o.Backup != "" {
		b, err := backup.Find(ctx, objects, o.Backup)
		if err != nil {
			return nil, err
		}
		snapshot = backup.SnapshotKey(b.Name)
	}
	if err := os.MkdirAll(o.Data, 0o755); err != nil {
		return nil, fmt.Errorf("create the data directory: %w", err)
	}

	lock, err := lockDataDir(filepath.Join(o.Data, lockFile))
	if err != nil {
		return nil, err
	}
	defer lock.Close()

	store, err := storage.Open(storage.Config{Dir: o.Data, Logger: o.Logger})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, store.Close(ctx)) }()

	seed := func(m *catalog.Machine) error {
		if err := restoreAudit(ctx, objects, o.Data); err != nil {
			return err
		}
		return consensus.Seed(filepath.Join(o.Data, raftDir), m)
	}
	out, err = mirror.Restore(ctx, mirror.RestoreConfig{
		Objects:    objects,
		Store:      store,
		Snapshot:   snapshot,
		NewCluster: true,
		Lazy:       o.Lazy,
		AllowGap:   o.AllowGap,
		Logger:     o.Logger,
		Catalog:    seed,
		Progress:   func(p mirror.Progress) { o.Progress(p.Bytes, p.BytesTotal) },
	})
	if err != nil {
		return nil, err
	}

	if out.Owner == "" {
		return out, nil
	}
	return out, writeCatalogID(o.Data, out.Owner)
}
