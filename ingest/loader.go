package ingest

import (
	"context"
	"fmt"
	"io"
	"iter"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/assaydb/assay/ingest/attach"
	"github.com/assaydb/assay/ingest/dialect"
	"github.com/assaydb/assay/ingest/distribute"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/retype"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/ingest/rows"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Store stores deliveries; *storage.Store implements it.
type Store interface {
	retype.Scanner
	Begin(ctx context.Context, id schema.ID, table *schema.Table, opts storage.DraftOptions) (*storage.Draft, error)
	OpenFile(ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef) (io.ReadCloser, error)
	Verify(ctx context.Context, segments iter.Seq[*schema.Segment], found func(*schema.Segment, error)) error
	HasReplica(c storage.Replica) bool
	Ensure(ctx context.Context, seg *schema.Segment) error
	EnsureFile(ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef) error
	RemoveDelivery(table uint32, delivery schema.ID) error
	DropReplica(ctx context.Context, c storage.Replica) error
	Stats(ctx context.Context, seg *schema.Segment) (*segment.StatsFile, error)
	scan.SegmentOpener
}

// Catalog is the replicated catalog; *consensus.Log implements it.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Mirror makes deliveries durable in the object store.
type Mirror interface {
	// Stage returns once a sealed delivery's files are durable in the mirror.
	Stage(ctx context.Context, sealed *storage.Sealed) error
	// Announce tries to record a committed delivery's name, so that a restore can list it as lost.
	Announce(ctx context.Context, d *catalog.Delivery)
	// WaitCommand returns once the mirror has the catalog up to index, and the files that were added at that index.
	WaitCommand(ctx context.Context, index uint64) error
}

// Cluster identifies this node and asks its peers.
type Cluster interface {
	Self() string
	// CheckLevel returns why the cluster neither has a format level nor can rise to it; see consensus.Log.CheckLevel.
	CheckLevel(ctx context.Context, level catalog.Level) error
}

// Config configures a Loader.
type Config struct {
	// Pieces shares rewrites among the nodes. Without it they run here.
	Pieces *pieces.Runner
	// RunPlan computes a part of a statement's rows. It is needed if a statement has a pieces.Query.
	RunPlan pieces.PlanRunner
	// CutParts divides the rows of a materialized view that has so many columns.
	CutParts func(rows storage.Stream, width int) SummaryParts
	// KeepsCold says that Mirror can be the only copy of a segment.
	KeepsCold bool

	Store          Store
	Catalog        Catalog
	Access         *access.Store      // for the masks on new columns; nil writes them to Catalog, unaudited
	Files          attach.Surveyor    // nil disables Attach
	Mirror         Mirror             // nil disables ack=mirror
	Copies         Copies             // nil on a single node
	Cluster        Cluster            // nil on a single node
	Workers        distribute.Workers // nil disables distributed loads
	DistributeFrom int64              // bytes converted locally before distributing; 0 selects the default
	RunBytes       int64              // bytes per request to a worker; 0 selects the default
	Ack            Ack                // for requests without one; AckDefault is quorum if replicated, else local
	TempDir        string             // for spools and sort runs; New removes leftovers
	MemoryBytes    int64              // sort buffer of one load; 0 means DefaultMemoryBytes
	Limits         source.Limits
	Text           dialect.Limits
	AuditLog       *audit.Log // optional

	// WithoutLiterals returns a statement without its literals and comments. If it is nil, no text is recorded.
	WithoutLiterals func(sql string) string
	Logger          *slog.Logger
	Debug           Debug

	Reserve *diskspace.Reserve // free space that uploads leave alone; optional
	// Transient says that this node may be switched off at any time, so that ack=local would promise nothing.
	Transient bool

	Fetcher     storage.Fetcher             // finds files that are not on this node; optional
	CheckQuorum func(context.Context) error // fails quickly if this node is cut off; nil on a single node

	// Examine heals a segment from any copy with its checksum, and reports whether it is lost. It is optional.
	Examine func(context.Context, *schema.Segment) (lost bool, err error)
}

// Debug disables optimizations, so that tests can show that results do not depend on them.
type Debug struct {
	PlainScan      bool // scan and parse without the SIMD fast paths
	NoDictionaries bool // convert without dictionary encoding
	TwoPasses      bool // never load speculatively
	SerialSort     bool // sort in the load's own goroutine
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
	cfg      Config
	worker   *distribute.Worker
	steps    steps
	tableIDs tableIDs
	periods  slots.Index
	commits  slots.Locks
	policies access.Cache
	erased   erasure.Cache
	optOuts  roster.OptOuts

	recovering bool // it reloads rejects for a retype
}

// New returns a Loader and removes the files that an earlier process left in TempDir.
func New(cfg Config) (*Loader, error) {
	if cfg.MemoryBytes <= 0 {
		cfg.MemoryBytes = DefaultMemoryBytes
	}
	if cfg.DistributeFrom <= 0 {
		cfg.DistributeFrom = distribute.DefaultThreshold
	}
	if cfg.RunBytes <= 0 {
		cfg.RunBytes = distribute.DefaultRunBytes
	}
	if cfg.WithoutLiterals == nil {
		cfg.WithoutLiterals = func(string) string { return "" }
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}

	if err := os.MkdirAll(cfg.TempDir, 0o700); err != nil {
		return nil, fmt.Errorf("create temporary directory: %w", err)
	}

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
	worker := &distribute.Worker{Store: cfg.Store, Sort: cfg.sort(), Debug: cfg.Debug.rows()}
	l := &Loader{cfg: cfg, worker: worker}
	if cat, ok := cfg.Catalog.(access.Catalog); ok && cfg.Access == nil {
		l.cfg.Access = access.NewStore(cat)
	}
	l.cfg.Catalog = &mappingGuard{Catalog: cfg.Catalog, loader: l}
	l.registerSteps()
	return l, nil
}

func (c *Config) sort() sink.Config {
	return sink.Config{MemoryBytes: c.MemoryBytes, TempDir: c.TempDir, Serial: c.Debug.SerialSort}
}

func (d Debug) rows() rows.Debug {
	return rows.Debug{PlainScan: d.PlainScan, NoDictionaries: d.NoDictionaries}
}

func (l *Loader) distribution() distribute.Config {
	return distribute.Config{
		Workers:   l.cfg.Workers,
		Local:     l.worker,
		Threshold: l.cfg.DistributeFrom,
		RunBytes:  l.cfg.RunBytes,
		Logger:    l.cfg.Logger,
	}
}

// ConvertRun converts part of another node's upload. See distribute.Worker.Serve.
func (l *Loader) ConvertRun(ctx context.Context, request io.ReadCloser, response io.Writer) error {
	return classify(ctx, l.worker.Serve(ctx, request, response))
}

func (l *Loader) checkLevel(ctx context.Context, level catalog.Level) error {
	if l.cfg.Cluster == nil {
		return nil
	}
	return l.cfg.Cluster.CheckLevel(ctx, level)
}

func (l *Loader) receipts() receipt.Reader {
	return receipt.Reader{Store: l.cfg.Store, Snapshot: l.cfg.Catalog.Snapshot, WithoutLiterals: l.cfg.WithoutLiterals}
}

func (l *Loader) rows() stored.Rows { return stored.Rows{Store: l.cfg.Store} }
