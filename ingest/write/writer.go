package write

import (
	"context"
	"errors"
	"iter"
	"log/slog"
	"syscall"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// Store stores deliveries; *storage.Store implements it.
type Store interface {
	receipt.Store
	Begin(ctx context.Context, id schema.ID, table *schema.Table, opts storage.DraftOptions) (*storage.Draft, error)
	Verify(ctx context.Context, segments iter.Seq[*schema.Segment], found func(*schema.Segment, error)) error
	HasReplica(c storage.Replica) bool
	Ensure(ctx context.Context, seg *schema.Segment) error
	EnsureFile(ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef) error
	RemoveDelivery(table uint32, delivery schema.ID) error
	DropReplica(ctx context.Context, c storage.Replica) error
	scan.SegmentOpener
}

// Config configures a Writer.
type Config struct {
	Store  Store
	Mirror Mirror // nil disables AckMirror
	Copies Copies // nil on a single node

	// Transient says that this node may be switched off at any time, so that AckLocal would promise nothing.
	Transient bool
	// KeepsCold says that Mirror can be the only copy of a segment.
	KeepsCold bool
	// MirrorIsOffsite says that Mirror would outlast the loss of the data directory.
	MirrorIsOffsite bool
	// IsUrgent, if set, reports whether a table is a list that hides patients. Its files need no mirror.
	IsUrgent func(table string) bool

	// ListEffect says how a row policy uses a list. If it is nil, every list counts as hiding and admitting.
	ListEffect access.ListClassifier
	// WithoutLiterals returns an SQL statement without its literals and comments. Without it, no text is recorded.
	WithoutLiterals func(sql string) string
	Logger          *slog.Logger
}

// Writer writes rows. It also gives the packages above it their view of what is stored and of who may change it, so
// that all of them follow when At switches to the snapshot of a transaction.
type Writer struct {
	Config
	Snapshot func() *catalog.Snapshot // the newest catalog; see At
	Catalog  renumber.Catalog         // takes the records that searches for patients' numbers leave
	Sort     sink.Config

	policies *access.Cache
	erased   *erasure.Cache
	twins    func() *sources.Twins
}

// New returns a Writer.
func New(cfg Config, cat renumber.Catalog, sort sink.Config) *Writer {
	var index sources.Index
	return &Writer{
		Config: cfg, Snapshot: cat.Snapshot, Catalog: cat, Sort: sort,
		policies: &access.Cache{}, erased: &erasure.Cache{},
		twins: func() *sources.Twins { return index.Twins(cat.Snapshot()) },
	}
}

// Twins returns the known sources as they are committed, even within a transaction.
func (w *Writer) Twins() *sources.Twins { return w.twins() }

// Lists returns a reader of the lists of people in a snapshot.
func (w *Writer) Lists(snap *catalog.Snapshot) roster.Lists {
	return roster.Lists{
		Read: w.Rows().Read, Snap: snap, Policy: w.Policy(snap), Classify: w.ListEffect, Twins: w.twins,
		Catalog: w.Catalog,
	}
}

// At returns a Writer that reads the catalog from snapshot.
func (w *Writer) At(snapshot func() *catalog.Snapshot) *Writer {
	other := *w
	other.Snapshot = snapshot
	return &other
}

// Receipts returns the reader of stored receipts and rejects.
func (w *Writer) Receipts() receipt.Reader {
	return receipt.Reader{Store: w.Store, Snapshot: w.Snapshot, WithoutLiterals: w.WithoutLiterals}
}

// Rows returns the reader of stored rows.
func (w *Writer) Rows() stored.Rows { return stored.Rows{Store: w.Store} }

// Policy returns the users, grants and rules in a snapshot.
func (w *Writer) Policy(snap *catalog.Snapshot) *access.Policy { return w.policies.Policy(snap) }

// Caller returns the context's principal with the rights that it has now. The Writer itself checks none.
func (w *Writer) Caller(ctx context.Context) permit.Caller {
	snap := w.Snapshot()
	principal, _ := access.PrincipalFrom(ctx)
	return permit.New(w.Policy(snap).For(principal), snap)
}

// Discard removes this node's files of a delivery that the catalog has refused.
func (w *Writer) Discard(table uint32, delivery schema.ID) {
	_ = w.Store.RemoveDelivery(table, delivery) // what stays is removed as an orphan
}

// Classify gives a kind to an error from the operating system or the context. Other errors pass unchanged.
func Classify(ctx context.Context, err error) error {
	switch err = errs.ClassifyOpenFiles(err); {
	case err == nil || errs.KindOf(err) != errs.Internal:
		return err
	case errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT):
		return errs.New(errs.DiskFull, "disk-full", "no space left for the upload: %w", err).
			WithHint("free space and send the file again; DROP and DELETE free it only after --retain-history")
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return errs.New(errs.Timeout, "timeout", "the upload took too long: %w", err)
	case ctx.Err() != nil:
		return errs.New(errs.Canceled, "canceled", "the upload was canceled: %w", err)
	}
	return err
}
