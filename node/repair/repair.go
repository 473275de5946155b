package repair

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"golang.org/x/time/rate"
)

// Catalog is the replicated catalog as this node sees it: *consensus.Log.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	// WaitIndex waits until this node has applied an index.
	WaitIndex(ctx context.Context, index uint64) error
}

// Caller reaches the peer ports of other nodes: *peer.Network. Answers of a status other than 2xx are errors of the kind and code that
// the other side gave them.
type Caller interface {
	Call(ctx context.Context, node string, r *http.Request) (*http.Response, error)
}

// Gossip tells who seems alive. It is a hint: it decides who is asked first, never what is dropped.
type Gossip interface {
	Alive(node string) bool
	Changed() <-chan struct{}
}

// Config of a Repair. Node, Store, Catalog, Call and Gossip are required.
type Config struct {
	Node    string // id of this node
	Store   *storage.Store
	Catalog Catalog
	Call    Caller
	Gossip  Gossip
	Mirror  storage.Fetcher // the object store; nil: there is none
	Logger  *slog.Logger

	Bandwidth int64 // bytes a second that repairs fetch at most; 0: no limit
	Parallel  int   // large files fetched at once; 0 is DefaultParallel. Of small ones it is more
	Cache     int64 // bytes of files kept here though they belong elsewhere, the last used; 0 is DefaultCache, negative keeps none

	Free     func() int64  // bytes free for segments; nil: not known
	Mirrored func() uint64 // catalog index up to which the object store has everything; nil: none
}

// Defaults of Config.
const (
	DefaultParallel = 4
	DefaultCache    = 4 << 30
)

// A small file waits for the disk to sync several times and moves next to nothing, so many are fetched side by side.
const (
	largeFile    = 1 << 20
	manyParallel = 8 // times Config.Parallel
)

const (
	wholeEvery   = time.Hour        // everything is compared, not only what is new
	retryFirst   = time.Second      // after a failure, doubled up to retryMost
	retryMost    = 2 * time.Minute  //
	limitBurst   = 1 << 20          // bytes that may come at once under Config.Bandwidth
	callPatience = 10 * time.Second // for calls that carry little
)

// Repair is one node's part in keeping files where they belong.
type Repair struct {
	cfg     Config
	log     *slog.Logger
	limit   *rate.Limiter
	book    *book
	others  *others
	rules   atomic.Pointer[rules]
	moved   counters
	trouble trouble
	doubted chan storage.Replica // that others refused
	poke    chan struct{}        // compare now
	joined  chan struct{}        // the members changed
	turn    sync.Mutex           // of comparing
	survey  survey               // under turn
	hanging hanging
	large   chan struct{} // holds one for each large file that is being fetched

	bringing bringing
}

// counters count what was done since the start.
type counters struct{ fetched, fetchedBytes, dropped, droppedBytes, refused atomic.Int64 }

// trouble is what went wrong last, and when what failed is tried again.
type trouble struct {
	sync.Mutex
	last  error
	at    time.Time
	wait  time.Duration
	timer *time.Timer // nil: nothing failed
}

// New returns a Repair that does nothing by itself until Run.
func New(cfg Config) (*Repair, error) {
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Parallel <= 0 {
		cfg.Parallel = DefaultParallel
	}
	if cfg.Cache == 0 {
		cfg.Cache = DefaultCache
	}
	if cfg.Free == nil {
		cfg.Free = func() int64 { return -1 }
	}
	if cfg.Mirrored == nil {
		cfg.Mirrored = func() uint64 { return 0 }
	}
	inventory, err := cfg.Store.Inventory()
	if err != nil {
		return nil, err
	}
	r := &Repair{
		cfg: cfg, log: cfg.Logger, limit: rate.NewLimiter(rate.Inf, limitBurst), poke: make(chan struct{}, 1), joined: make(chan struct{}, 1),
		doubted: make(chan storage.Replica, 64), large: make(chan struct{}, cfg.Parallel), bringing: bringing{asked: map[schema.ID]bool{}, queue: make(chan schema.Segment, mostBringing)},
	}
	if cfg.Bandwidth > 0 {
		r.limit.SetLimit(rate.Limit(cfg.Bandwidth))
	}
	r.book, r.others = newBook(cfg.Node, inventory), newOthers(cfg.Node)
	r.followMembers(cfg.Catalog.Snapshot())
	return r, nil
}

// Run repairs until the context ends.
func (r *Repair) Run(ctx context.Context) {
	var work sync.WaitGroup
	work.Go(func() { r.watchCatalog(ctx) })
	work.Go(func() { r.compareAlways(ctx) })
	work.Go(func() { r.shedAlways(ctx) })
	work.Go(func() { r.listenAlways(ctx) })
	work.Go(func() { r.examine(ctx) })
	work.Go(func() { r.bringAlways(ctx) })
	for range manyParallel * r.cfg.Parallel {
		work.Go(func() { r.fetchAlways(ctx) })
	}
	work.Wait()
	r.again() // no timer outlives Run
}

// prod fills a channel of room for one, so that whoever listens looks once more.
func prod(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// watchCatalog wakes the comparison with each change of the catalog.
func (r *Repair) watchCatalog(ctx context.Context) {
	for ctx.Err() == nil {
		if err := r.cfg.Catalog.WaitIndex(ctx, r.cfg.Catalog.Snapshot().Index()+1); err != nil {
			pause(ctx, retryFirst) // it is closing, or ctx has ended
			continue
		}
		prod(r.poke)
	}
}

func pause(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

func (r *Repair) alive(node string) bool { return node == r.cfg.Node || r.cfg.Gossip.Alive(node) }

func errNowhere(c *storage.Replica) error {
	return errs.New(errs.NotFound, "nowhere", "%s is on no node that answers, and not in the object store", c)
}
