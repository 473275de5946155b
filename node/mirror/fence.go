package mirror

import (
	"context"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// A process can be paused between deciding to delete an object and deleting it. When it wakes, its timers have not
// fired yet, and the object may have become the last copy under another leader, or in a restored cluster.

// fence must immediately precede whatever removes an object.
func (m *Mirror) fence(ctx context.Context) error {
	if err := m.Confirm(ctx); err != nil {
		return err
	}
	if m.cfg.Owner != "" && !isRecent(m.ownership.checked.Load(), silenceLimit) { // paused during the claim
		return errLapsed()
	}
	if c := m.cfg.Cluster; c != nil && !isRecent(m.confirmed.Load(), c.Lease) {
		return errLapsed()
	}
	return ctx.Err()
}

func (m *Mirror) deleteFenced(ctx context.Context, key string) error {
	if err := m.fence(ctx); err != nil {
		return err
	}
	return m.cfg.Objects.Delete(ctx, key)
}

// spareTime is how long a cold segment that returns to live/ keeps its copy in kept/. No fence stops a request that is
// already on its way, so a former leader may still delete the object in live/ that it had meant to evict.
func (m *Mirror) spareTime() time.Duration {
	if m.cfg.Cluster == nil {
		return 0
	}
	return m.cfg.Grace
}

func errLapsed() error {
	return errs.New(errs.Unavailable, "mirror-lease", "this node no longer knows that it is the mirror's only writer")
}

// isRecent asks the wall clock too, because the monotonic one can stand still while a machine is suspended.
func isRecent(t *time.Time, limit time.Duration) bool {
	return t != nil && max(time.Since(*t), time.Since(t.Round(0))) < limit
}

// refreshWait is the most that a store which hangs delays a change, once in silenceLimit.
const refreshWait = time.Second

// refresher shares one check of the writer among the changes that wait for it.
type refresher struct {
	mu    sync.Mutex
	began *time.Time
	done  <-chan struct{}
}

// RefreshWriter updates IsReplaced if a takeover could have gone unnoticed, as after a start or a pause. Changes must
// outlast an outage of the store, so it gives up soon.
func (m *Mirror) RefreshWriter(ctx context.Context) {
	if m.cfg.Writer == "" || isRecent(m.ownership.checked.Load(), silenceLimit) {
		return
	}

	r := &m.ownership.refresher
	r.mu.Lock()
	if !isRecent(r.began, silenceLimit) {
		waiting, done := context.WithTimeout(context.WithoutCancel(ctx), refreshWait)
		r.began, r.done = new(time.Now()), waiting.Done()
		go func() { // a hung file system ignores the context
			defer done()
			_ = m.Claim(waiting)
			if m.heldClaim() != nil {
				_ = m.Confirm(waiting)
			}
		}()
	}
	done := r.done
	r.mu.Unlock()

	select {
	case <-done:
	case <-ctx.Done():
	}
}
