package usage

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/groupcommit"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
)

const (
	keptDays      = 100
	commitTimeout = 15 * time.Second
	settleTimeout = time.Second
)

// Ledger is a node's view of the cluster's usage.
type Ledger struct {
	node     string
	catalog  access.Catalog
	commits  *groupcommit.Member
	policies access.Cache
	lanes    [64]lane // by a hash of the owner
	charges  chargeCache

	// Only the writer's goroutine uses these.
	swept   string    // there are no rows before this day
	merged  string    // this node has no rows of its own before this day
	mergeAt time.Time // of the next attempt, after a failure

	mu      sync.Mutex
	pending map[Key]Counts
	written chan struct{} // closed once pending is committed

	stop    context.CancelFunc
	running sync.WaitGroup
}

// Open starts a ledger, which must be closed before its writer.
func Open(node string, cat access.Catalog, writer *groupcommit.Writer) *Ledger {
	ctx, stop := context.WithCancel(context.Background())
	l := &Ledger{
		node: node, catalog: cat, stop: stop,
		pending: map[Key]Counts{}, written: make(chan struct{}),
	}
	for i := range l.lanes {
		l.lanes[i].turns = semaphore.NewWeighted(wholeLane)
	}
	l.commits = writer.Join(loop.Usage, l.nextBatch)
	l.running.Go(func() { l.runTimer(ctx) })
	return l
}

// Close writes what is pending if it can, and stops.
func (l *Ledger) Close() {
	if l != nil {
		l.flush(context.Background(), settleTimeout) //nolint:errcheck // as after a crash
		l.stop()
		l.running.Wait()
	}
}

// Settle counts a statement that has ended, and releases what it had reserved. In that case it waits briefly for the
// commit, so that the user's next statement finds the refund on any node.
func (l *Ledger) Settle(ctx context.Context, key Key, used Counts, reserved int64) {
	if l == nil {
		return
	}
	l.add(key, used.Plus(Counts{Reserved: -reserved}))
	if reserved > 0 {
		l.flush(context.WithoutCancel(ctx), settleTimeout) //nolint:errcheck // the writer keeps trying
	}
}

func (l *Ledger) add(key Key, change Counts) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pending[key] = l.pending[key].Plus(change)
}

// Rows returns the use of one owner, or of all for "". Other nodes report theirs within flushEvery.
func (l *Ledger) Rows(ctx context.Context, owner string) (rows []Row, _ error) {
	if l == nil {
		return nil, nil
	}
	if !l.durable() {
		l.mu.Lock()
		defer l.mu.Unlock()
		for key, counts := range l.pending {
			if owner == "" || key.Owner == owner {
				rows = append(rows, Row{key, counts})
			}
		}
		return rows, nil
	}

	if err := l.synchronize(ctx); err != nil {
		return nil, err
	}
	prefix := rowPrefix
	if owner != "" {
		prefix = ownerPrefix(owner)
	}
	for name, body := range l.catalog.Snapshot().Records(RecordKind).Prefix(prefix) {
		row, _ := decodeRow(name, body) // a damaged row is listed as such
		rows = append(rows, row)
	}
	return rows, nil
}

// durable is false without users. Then nobody has a budget, and a query must not change the catalog or its format.
func (l *Ledger) durable() bool { return l.policies.Policy(l.catalog.Snapshot()).HasUsers() }

// synchronize brings the catalog's snapshot up to date with this node's counts and all that others have committed.
func (l *Ledger) synchronize(ctx context.Context) error {
	if err := l.flush(ctx, commitTimeout); err != nil {
		return err
	}
	return l.catalog.Barrier(ctx)
}

// flush returns once all that was added before is committed.
func (l *Ledger) flush(ctx context.Context, timeout time.Duration) error {
	l.mu.Lock()
	written := l.written
	l.mu.Unlock()

	l.commits.Request()
	l.commits.Flush()
	select {
	case <-written:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(timeout):
		return errs.New(errs.Unavailable, "usage-unavailable", "the use of budgets could not be recorded").
			WithHint("the catalog needs a leader and free disk space; try again, or use another node")
	}
}

// takePending returns the changes to commit, and the channel to close afterwards.
func (l *Ledger) takePending(oldest string) (changes map[Key]Counts, written chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()

	written, l.written = l.written, make(chan struct{})
	if l.durable() {
		changes, l.pending = l.pending, map[Key]Counts{}
	}
	maps.DeleteFunc(l.pending, func(k Key, _ Counts) bool { return k.Day < oldest })
	return changes, written
}
