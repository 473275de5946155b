package groupcommit

import (
	"context"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/loop"
)

// A fast disk ends a commit before many requests have queued for the next. So once commitSiblings requests have shared
// one, the next waits for commitDelay. Fewer clients than that are never delayed.
const (
	commitSiblings = 4
	commitDelay    = 2 * time.Millisecond
)

// Catalog is where a Writer commits.
type Catalog interface {
	Snapshot() *catalog.Snapshot
	Propose(ctx context.Context, c catalog.Command) (catalog.Result, error)
}

// Writer commits the batches of its members.
type Writer struct {
	catalog  Catalog
	failures *loop.Failures

	mu      sync.Mutex
	members []*Member

	wakeup  chan struct{}
	stop    context.CancelFunc
	running sync.WaitGroup
}

// Start returns a Writer, which must be closed. failures may be nil.
func Start(cat Catalog, failures *loop.Failures) *Writer {
	ctx, stop := context.WithCancel(context.Background())
	w := &Writer{catalog: cat, failures: failures, stop: stop, wakeup: make(chan struct{}, 1)}
	w.running.Go(func() { w.run(ctx) })
	return w
}

// Close abandons what is not committed. w may be nil.
func (w *Writer) Close() {
	if w != nil {
		w.stop()
		w.running.Wait()
	}
}

func (w *Writer) wake() {
	select {
	case w.wakeup <- struct{}{}:
	default:
	}
}

func (w *Writer) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.wakeup:
		}
		if w.commitDue(ctx) >= commitSiblings {
			loop.Sleep(ctx, commitDelay)
		}
	}
}

// commitDue commits the batches that are due, and returns the most requests that one of them has served.
func (w *Writer) commitDue(ctx context.Context) (requests int64) {
	w.mu.Lock()
	members := w.members
	w.mu.Unlock()

	var fresh []*Member
	for _, m := range members {
		if m.batch != nil && !time.Now().Before(m.retryAt) {
			w.commit(ctx, m) // alone, so that a batch that the catalog refuses holds up no other
		}
		if m.batch != nil || m.requests.Load() == 0 {
			continue
		}

		requests = max(requests, m.requests.Swap(0))
		if m.batch = m.next(); m.batch != nil {
			fresh = append(fresh, m)
		}
	}
	w.commit(ctx, fresh...)
	return requests
}

// commit makes one attempt at the batches of some members.
func (w *Writer) commit(ctx context.Context, members ...*Member) {
	snap, cmd := w.catalog.Snapshot(), &catalog.WriteRecords{}
	var included []*Member
	for _, m := range members {
		if m.failed > 0 && m.batch.IsIn(snap) {
			m.conclude(ctx, nil)
		} else if err := m.batch.AppendTo(cmd, snap, len(included) == 0); err != nil {
			m.conclude(ctx, err)
		} else {
			included = append(included, m)
		}
	}
	if len(included) == 0 {
		return
	}

	_, err := w.catalog.Propose(ctx, cmd)
	for _, m := range included {
		m.conclude(ctx, err)
	}
}
