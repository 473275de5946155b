package mirror

import (
	"context"
	"fmt"
	"log/slog"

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
	Catalog func(m *catalog.Machine, out *Restored) error
	// Snapshot is the key of the catalog snapshot to restore, such as a backup's, or "" for the newest state.
	Snapshot string
	// Amend, if set, may change the catalog before its files are fetched.
	Amend func(*catalog.Machine) error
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
	Position        // of the state that was read
	Snapshot uint64 // index of the base snapshot
	Commands int    // log entries after it
	Owner    string // the mirror's owner, which the restored node adopts
	Progress

	Lost []loss.Delivery // what must be sent again
}

// Restore rebuilds a node from a mirror, which it only reads. It loads the newest readable catalog snapshot, replays
// the log, and fetches every segment that is not cold and every side file, verifying its SHA-256. It can be rerun after
// a failure and skips files that are already intact. Deliveries whose rows never reached the mirror are withdrawn and
// listed.
func Restore(ctx context.Context, cfg RestoreConfig) (*Restored, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	if _, err := Probe(ctx, cfg.Objects); err != nil {
		return nil, err
	}

	r := &restorer{cfg: cfg}
	if err := r.restoreCatalog(ctx); err != nil {
		return nil, fmt.Errorf("restore the catalog from %s: %w", cfg.Objects, err)
	}
	owner, err := Owner(ctx, cfg.Objects)
	if err != nil && !errs.Is(err, errs.NotFound) {
		return nil, err
	}

	r.out.Owner = owner
	if cfg.Amend != nil {
		if err := cfg.Amend(r.machine); err != nil {
			return nil, err
		}
	}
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
		if err := cfg.Catalog(r.machine, &r.out); err != nil {
			return nil, fmt.Errorf("write the restored catalog: %w", err)
		}
	}
	return &r.out, nil
}

type restorer struct {
	cfg       RestoreConfig
	machine   *catalog.Machine
	inventory *inventory
	lost      []storage.Replica // files of the catalog that the mirror lacks
	out       Restored
}

func (r *restorer) restoreCatalog(ctx context.Context) (err error) {
	if r.cfg.Snapshot != "" {
		r.machine, err = loadSnapshot(ctx, r.cfg.Objects, r.cfg.Snapshot)
	} else {
		replay := replayer{objects: r.cfg.Objects, allowGap: r.cfg.AllowGap, log: r.cfg.Logger}
		r.machine, err = replay.latest(ctx)
		r.out.Commands = replay.commands
	}
	if err == nil {
		r.out.Position = PositionOf(r.machine.Snapshot())
		r.out.Snapshot = r.out.Index - uint64(r.out.Commands)
	}
	return err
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
