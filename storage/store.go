package storage

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/prefetch"
	"github.com/assaydb/assay/storage/rangecache"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
	"github.com/assaydb/assay/storage/subject"
	"github.com/assaydb/assay/storage/vfs"
)

// Defaults of Config.
const (
	DefaultRollRows        = 4 << 20
	DefaultRollBytes       = 256 << 20
	DefaultMaxOpen         = 512
	DefaultIndexCacheBytes = 64 << 20
	DefaultPageCacheBytes  = 128 << 20
)

// The memory for ranges that are read ahead is a quarter of the page cache's, within these limits.
const minPrefetchBytes, maxPrefetchBytes = 8 << 20, 4 << 30

// Config configures a Store. Only Dir is required.
type Config struct {
	Dir                    string
	Logger                 *slog.Logger // nil discards
	FS                     vfs.FS       // nil means vfs.OS
	Fetcher                Fetcher      // source of lost files; optional, see also SetFetcher
	RollRows               int64        // maximum rows per segment
	RollBytes              int64        // approximate maximum bytes per segment
	RowGroupRows, PageRows int          // for new segments; 0 means the default of package segment

	Parallel int             // goroutines that encode or verify one segment; 0 means one per CPU, up to 4
	Attach   AttachPolicy    // which external files may be read
	OpenS3   object.S3Opener // for attached files; nil allows none in a bucket

	Reserve *diskspace.Reserve // free space that drafts and replicas leave alone; optional
	// IsUrgent, if set, reports whether the files of a table may use the reserve.
	IsUrgent func(table uint32) bool
	// RangeCacheBytes returns the limit of the disk cache for cold segments, given its size. nil disables it.
	RangeCacheBytes func(used int64) int64
	// PacksStatistics reports whether every node can read segment.StatsFile.Packed. nil means that they can.
	PacksStatistics func() bool

	MaxOpen         int          // open segment files above which idle ones are closed
	IndexCacheBytes int64        // size of the index cache in bytes
	PageCacheBytes  int64        // size of the page cache in bytes; negative disables it
	Scan            scan.Options // for tests only

	// Unreadable, if set, hears of a segment, rollup or file of an index that no source could supply intact. The read
	// of a segment is tried once more when it returns.
	Unreadable func(context.Context, *schema.Segment)
}

// Fetcher retrieves files from the mirror or another node. Fetch writes a segment to w, and the store verifies its
// digest. It returns errs.NotFound if it has no copy.
type Fetcher interface {
	Fetch(ctx context.Context, s *schema.Segment, w io.Writer) error
	// FetchFile does the same for a side file of a delivery.
	FetchFile(ctx context.Context, table uint32, delivery schema.ID, name string, w io.Writer) error
}

// Store holds the segments of one data directory.
type Store struct {
	cfg       Config
	log       *slog.Logger
	fs        vfs.FS
	dir       *dataDir
	attached  *attachResolver
	inventory Inventory

	files   *fileCache
	indexes *segment.IndexCache // separate from files: parsing an index costs more than opening its file
	pages   *segment.PageCache
	ahead   *prefetch.Pool
	ranges  *rangecache.Cache

	mirrorLink, peerLink *prefetch.Link

	fetchedBytes atomic.Int64
	unsourced    subject.UnsourcedCache

	mu      sync.Mutex
	fetcher Fetcher
	cold    ColdStore
	drafts  map[schema.ID]bool // deliveries being written
	closed  bool
}

// Open opens the store in cfg.Dir, creating it if necessary. It removes drafts left by a crash, which were never
// acknowledged.
func Open(cfg Config) (*Store, error) {
	cfg = cfg.withDefaults()
	ahead := prefetch.NewPool(min(max(cfg.PageCacheBytes/4, minPrefetchBytes), maxPrefetchBytes))
	s := &Store{
		cfg: cfg,
		log: cfg.Logger,
		fs:  cfg.FS,
		dir: newDataDir(cfg.FS, cfg.Dir),
		attached: &attachResolver{
			policy: cfg.Attach, openS3: cfg.OpenS3, pool: ahead, buckets: map[object.S3Config]object.Store{},
		},
		ahead:   ahead,
		files:   newFileCache(cfg.MaxOpen),
		indexes: segment.NewIndexCache(cfg.IndexCacheBytes),
		pages:   segment.NewPageCache(cfg.PageCacheBytes),
		fetcher: cfg.Fetcher,
		drafts:  map[schema.ID]bool{},

		mirrorLink: prefetch.NewLink(prefetch.MaxRequests),
		peerLink:   prefetch.NewLink(prefetch.InitialRequests), // peers limit their connections
	}
	var err error
	s.ranges, err = rangecache.Open(s.dir.path(cacheDir), cfg.RangeCacheBytes, hiddenRowsDir, indexDir)
	if err == nil {
		err = s.recover()
	}
	if err != nil {
		return nil, fmt.Errorf("open store %s: %w", cfg.Dir, err)
	}
	cfg.Reserve.SetEvict(s.ranges.Evict)
	return s, nil
}

func (c Config) withDefaults() Config {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.FS == nil {
		c.FS = vfs.OS{}
	}
	if c.PacksStatistics == nil {
		c.PacksStatistics = func() bool { return true }
	}
	if c.RangeCacheBytes == nil {
		c.RangeCacheBytes = func(int64) int64 { return 0 }
	}

	c.RollRows = positiveOr(c.RollRows, DefaultRollRows)
	c.RollBytes = positiveOr(c.RollBytes, DefaultRollBytes)
	c.IndexCacheBytes = positiveOr(c.IndexCacheBytes, DefaultIndexCacheBytes)
	if c.PageCacheBytes == 0 {
		c.PageCacheBytes = DefaultPageCacheBytes
	}
	c.MaxOpen = int(positiveOr(int64(c.MaxOpen), DefaultMaxOpen))
	return c
}

// maxParallel limits the memory used per segment, since each goroutine has its own page buffers.
const maxParallel = 4

func (s *Store) parallelism() int {
	if s.cfg.Parallel > 0 {
		return s.cfg.Parallel
	}
	return min(runtime.GOMAXPROCS(0), maxParallel)
}

func positiveOr(v, otherwise int64) int64 {
	if v > 0 {
		return v
	}
	return otherwise
}

// SetFetcher sets the source of lost files. It exists because the store and the mirror depend on each other.
func (s *Store) SetFetcher(f Fetcher) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.fetcher = f
}

// SegmentPath returns the path of a segment's file in this store.
func (s *Store) SegmentPath(seg *schema.Segment) string {
	if seg.IsIndex {
		return filepath.Join(s.IndexDir(), SegmentFile(seg.ID))
	}
	c := SegmentReplica(seg)
	return filepath.Join(s.dir.deliveryDir(seg.Table, seg.Delivery), c.Name())
}

// SpareBytes returns the free space that drafts may use, and false if that is unknown.
func (s *Store) SpareBytes() (int64, bool) { return s.cfg.Reserve.Spare() }

// PageCacheBytes returns the current size of the page cache.
func (s *Store) PageCacheBytes() int64 { return s.pages.Bytes() }

// invalidate evicts a changed or deleted segment from all caches. Open handles stay valid.
func (s *Store) invalidate(id schema.ID) {
	s.files.invalidate(id)
	s.indexes.Invalidate(id)
	s.pages.Invalidate(id)
}

// Close rejects new work and waits until all scans have released their files or ctx is done.
func (s *Store) Close(ctx context.Context) error {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	return s.files.close(ctx)
}

func errClosed() error { return errs.New(errs.Unavailable, "store-closed", "the store is closed") }
