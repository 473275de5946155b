package inbox

import (
	"cmp"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/ingest/queue"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/durable"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

// MaxInboxes bounds the inboxes that are saved through one node.
const MaxInboxes = 100

// followEvery is how often a node compares its pollers with the catalog.
const followEvery = 100 * time.Millisecond

// Settings apply to all inboxes of a node.
type Settings struct {
	Node     string
	Dir      string
	Roots    []string // directories and s3 prefixes that locations must be under
	Access   *access.Store
	Cluster  Cluster // nil for a node that is on its own and was not restored
	Loader   Loader
	Queue    *queue.Queue
	Failures *loop.Failures
	Logger   *slog.Logger

	// Authorize, if set, checks before each scan that the context's principal may still run an inbox.
	Authorize func(context.Context) error

	// RequireBucketRoot refuses new s3 locations if Roots has no s3 prefix. Otherwise any is then allowed.
	RequireBucketRoot bool
}

// Inboxes runs a poller for each inbox that this node knows, and changes inboxes.
type Inboxes struct {
	cfg  Settings
	ctx  context.Context
	stop context.CancelFunc
	wg   sync.WaitGroup

	changing sync.Mutex // serializes changes; taken before mu

	mu       sync.Mutex
	pollers  map[string]*poller
	followed versions // that pollers reflects
}

// versions changes whenever an entry does.
type versions struct{ definitions, states uint64 }

// OpenInboxes starts all stored inboxes.
func OpenInboxes(cfg Settings) (*Inboxes, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	cfg.Cluster = cmp.Or[Cluster](cfg.Cluster, standalone(cfg.Node))

	if err := durable.MkdirAll(cfg.Dir); err != nil {
		return nil, err
	}
	b := &Inboxes{cfg: cfg, pollers: map[string]*poller{}}
	b.ctx, b.stop = context.WithCancel(context.Background())
	b.wg.Go(b.follow)
	return b, nil
}

func (b *Inboxes) snapshot() *catalog.Snapshot { return b.cfg.Access.Catalog().Snapshot() }

func (b *Inboxes) follow() {
	var tidied uint64 // a version of the definitions
	for ; b.ctx.Err() == nil; loop.Sleep(b.ctx, followEvery) {
		b.current()
		version := b.snapshot().Records(definitionKind).Version()
		if version == tidied {
			continue
		}

		err := b.dropOrphans(b.ctx)
		b.cfg.Failures.Report(b.ctx, loop.Inbox, err)
		if err == nil {
			tidied = version
		} else if b.ctx.Err() == nil {
			b.cfg.Logger.Warn("cannot update the inboxes in the catalog; will retry", "error", err)
			loop.Sleep(b.ctx, claimEvery)
		}
	}
}

// current returns a poller for each entry by name, after replacing those whose entries have changed. The map is never
// modified.
func (b *Inboxes) current() map[string]*poller {
	b.mu.Lock()
	defer b.mu.Unlock()
	snap := b.snapshot()
	now := versions{snap.Records(definitionKind).Version(), snap.Records(catalog.InboxStateKind).Version()}
	if now == b.followed || b.ctx.Err() != nil {
		return b.pollers
	}

	next := map[string]*poller{}
	for _, e := range entriesIn(snap) {
		if old := b.pollers[e.Name]; old != nil && old.runs(&e) {
			next[e.Name] = old
		} else {
			next[e.Name] = b.start(e, old)
		}
	}
	for name, old := range b.pollers {
		if next[name] != old {
			old.stop()
		}
	}
	b.pollers, b.followed = next, now
	return next
}

func (b *Inboxes) find(name string) (*poller, error) {
	p, ok := b.current()[name]
	if !ok {
		return nil, ErrUnknown(name)
	}
	return p, nil
}

// ErrUnknown returns the error for a missing inbox.
func ErrUnknown(name string) error {
	return errs.New(errs.NotFound, "unknown-inbox", "there is no inbox %q", name)
}

// dropOrphans removes the progress of deleted inboxes, which may not fit the command that deletes them.
func (b *Inboxes) dropOrphans(ctx context.Context) error {
	texts, _ := os.ReadDir(filepath.Join(b.cfg.Dir, errorsDir)) // before the snapshot, which then has their inboxes
	if err := b.cfg.Access.Catalog().Barrier(ctx); err != nil {
		return err
	}
	snap, exists := b.snapshot(), map[string]bool{}
	for _, e := range entriesIn(snap) {
		exists[e.ID] = true
	}

	for _, dir := range texts {
		if !exists[dir.Name()] {
			os.RemoveAll(filepath.Join(b.cfg.Dir, errorsDir, dir.Name()))
		}
	}
	var deletions []catalog.Record
	for name := range snap.Records(catalog.InboxObjectKind).Prefix("") {
		if id, _, _ := strings.Cut(name, "/"); !exists[id] && b.cfg.Cluster.IsLeader() {
			deletions = append(deletions, catalog.Record{Kind: catalog.InboxObjectKind, Name: name})
		}
	}
	return b.writeInBatches(ctx, deletions)
}

func (b *Inboxes) writeInBatches(ctx context.Context, records []catalog.Record) error {
	for batch := range slices.Chunk(records, recordsPerCommand) {
		if err := b.cfg.Access.Write(ctx, &catalog.WriteRecords{Put: batch}); err != nil {
			return err
		}
	}
	return nil
}

// Close stops watching and waits.
func (b *Inboxes) Close() error {
	b.mu.Lock()
	b.stop()
	b.mu.Unlock()
	b.wg.Wait()
	return nil
}
