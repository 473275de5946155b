package ingest

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/tempfile"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/tableid"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/schema"
)

// Config configures a Loader.
type Config struct {
	write.Config

	// Pieces shares rewrites among the nodes. Without it they run here.
	Pieces *pieces.Runner
	// RunPlan computes a part of a statement's rows. It is needed if a statement has a pieces.Query.
	RunPlan pieces.PlanRunner
	// CutParts divides the rows of a materialized view that has so many columns.
	CutParts func(rows storage.Stream, width int) rewrite.SummaryParts

	Catalog     txn.Catalog
	Access      *access.Store   // for the masks on new columns; nil writes them to Catalog, unaudited
	Files       attach.Surveyor // nil disables Attach
	Node        string          // this node's ID; empty on a single node
	TempDir     string          // for spools and sort runs; New removes leftovers
	MemoryBytes int64           // sort buffer of one load; 0 means DefaultMemoryBytes
	SharedBytes int64           // for the files and rows of all loads together, beyond their sort buffers
	Limits      source.Limits
	Text        dialect.Limits
	AuditLog    *audit.Log // optional

	Debug   Debug
	Reserve *diskspace.Reserve // free space that uploads leave alone, unless their table IsUrgent; optional

	Fetcher     storage.Fetcher             // finds files that are not on this node; optional
	CheckQuorum func(context.Context) error // fails quickly if this node is cut off; nil on a single node

	// Examine heals a segment from any copy with its checksum, and reports whether it is lost. It is optional.
	Examine func(context.Context, *schema.Segment) (lost bool, err error)
}

// Debug disables optimizations, so that tests can show that results do not depend on them.
type Debug struct {
	rows.Debug
	TwoPasses  bool // never load speculatively
	SerialSort bool // sort in the load's own goroutine
}

// Limits of a load.
const (
	// DefaultMemoryBytes is the sort buffer of one load.
	DefaultMemoryBytes = 64 << 20
	// maxAttempts bounds the conversions of a load whose table keeps changing.
	maxAttempts = 4
)

// Loader loads uploads into tables, with the rights of each context's access.Principal. It is safe for concurrent use.
type Loader struct {
	cfg       Config
	writer    *write.Writer
	committer *txn.Committer
	rewriter  *rewrite.Rewriter

	tableIDs tableid.Allocator
	periods  slots.Index
	commits  slots.Locks
	optOuts  roster.OptOuts
}

// New returns a Loader and removes the files that an earlier process left in TempDir.
func New(cfg Config) (*Loader, error) {
	if err := os.MkdirAll(cfg.TempDir, 0o700); err != nil {
		return nil, fmt.Errorf("create temporary directory: %w", err)
	}

	// The last two are what a crash of an earlier release may have left.
	for _, pattern := range []string{"sort-*.run", "spool-*", "rejects-*.zst", "share-*"} {
		left, err := filepath.Glob(filepath.Join(cfg.TempDir, pattern))
		if err != nil {
			return nil, fmt.Errorf("look for leftovers in %s: %w", cfg.TempDir, err)
		}
		for _, name := range left {
			if err := os.Remove(name); err != nil {
				return nil, fmt.Errorf("remove leftover file: %w", err)
			}
		}
	}
	return assemble(cfg), nil
}

// assemble connects the parts of ingest, the lowest first.
func assemble(cfg Config) *Loader {
	if cfg.MemoryBytes <= 0 {
		cfg.MemoryBytes = DefaultMemoryBytes
	}
	if cfg.WithoutLiterals == nil {
		cfg.WithoutLiterals = func(string) string { return "" }
	}
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	if cat, ok := cfg.Catalog.(access.Catalog); ok && cfg.Access == nil {
		cfg.Access = access.NewStore(cat)
	}
	if cfg.Pieces == nil {
		cfg.Pieces = pieces.New(pieces.Config{})
	}
	l := &Loader{cfg: cfg}

	sort := sink.Config{MemoryBytes: cfg.MemoryBytes, TempDir: cfg.TempDir, Serial: cfg.Debug.SerialSort}
	if cfg.SharedBytes > 0 {
		sort.Shared = tempfile.NewBudget(cfg.SharedBytes)
	}
	l.writer = write.New(cfg.Config, cfg.Catalog, sort)

	commits := txn.Config{Catalog: cfg.Catalog, Writer: l.writer, Pieces: cfg.Pieces}
	commits.BeforeExchange = func(ctx context.Context, t *schema.Table, cmd catalog.Command, mixUp bool) error {
		return l.rewriter.CarryOptOuts(ctx, t, cmd, mixUp)
	}
	commits.BeforeCommit = func(ctx context.Context, cmd catalog.Command) (txn.Addition, error) {
		return l.rewriter.FollowSimilar(ctx, cmd)
	}
	l.committer = txn.New(commits)

	disk, _ := cfg.Store.(rewrite.Disk) // a rehearsal without a server has none
	l.rewriter = rewrite.New(rewrite.Config{
		Writer: l.writer, Committer: l.committer, Pieces: cfg.Pieces, Disk: disk,
		RunPlan: cfg.RunPlan, CutParts: cfg.CutParts, LoadRejects: l.loadRejects,
	})
	return l
}

// Writer returns the node's writer of rows.
func (l *Loader) Writer() *write.Writer { return l.writer }

// Committer returns what commits the node's changes of tables and their rows.
func (l *Loader) Committer() *txn.Committer { return l.committer }

// Rewriter returns what carries out the node's statements, retypes and erasures.
func (l *Loader) Rewriter() *rewrite.Rewriter { return l.rewriter }
