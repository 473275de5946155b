package inbox

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/panics"
	"github.com/assaydb/assay/storage/schema"
)

// poller runs one version of an entry. It scans if the entry names this node, and otherwise waits for its turn.
type poller struct {
	entry
	inboxes  *Inboxes
	progress *progress
	stop     context.CancelFunc
	ended    chan struct{}
	wake     chan struct{}

	mu     sync.Mutex
	watch  *Watch // nil while its location is not open
	last   time.Time
	failed error
}

// start starts a poller, which first waits for the end of its predecessor, if there is one.
func (b *Inboxes) start(e entry, predecessor *poller) *poller {
	ctx, stop := context.WithCancel(e.runsAs().Context(b.ctx))
	p := &poller{
		entry: e, inboxes: b, progress: b.progressOf(e), stop: stop,
		ended: make(chan struct{}), wake: make(chan struct{}, 1),
	}
	b.wg.Go(func() {
		defer close(p.ended)
		if predecessor != nil {
			<-predecessor.ended
		}
		p.run(ctx)
	})
	return p
}

func (p *poller) runs(e *entry) bool {
	return p.stored == e.stored && p.storedState == e.storedState
}

func (p *poller) end() {
	p.stop()
	<-p.ended
}

func (p *poller) scanNow() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *poller) isScanner() bool { return p.state.Node == p.inboxes.cfg.Node }

// reports is true on one node for each inbox: its scanner, or else the leader.
func (p *poller) reports() bool {
	return p.isScanner() || p.isOrphan() && p.inboxes.cfg.Cluster.IsLeader()
}

func (p *poller) run(ctx context.Context) {
	cfg := &p.inboxes.cfg
	defer cfg.Failures.ReportItem(ctx, loop.Inbox, p.Name, nil)
	for ctx.Err() == nil {
		pause, err := p.step(ctx)
		if ctx.Err() != nil || lostRace(err) { // the entry has changed, so another poller follows
			loop.Sleep(ctx, claimEvery)
			continue
		}

		p.mu.Lock()
		repeated := p.failed != nil && !p.isScanner()
		p.failed = err
		p.mu.Unlock()
		if err != nil && !repeated {
			cfg.Logger.Warn("inbox scan failed; will retry", "inbox", p.Name, "error", err)
		}
		if !p.reports() || p.Body.Paused {
			err = nil
		}
		cfg.Failures.ReportItem(ctx, loop.Inbox, p.Name, err)
		loop.SleepOrWake(ctx, pause, p.wake)
	}
}

// step does what is due, and returns the pause until the next step.
func (p *poller) step(ctx context.Context) (pause time.Duration, err error) {
	b := p.inboxes
	pause = DefaultEvery //nolint:wastedassign // it is returned after a panic
	defer panics.Recover(b.cfg.Logger, &err)

	switch {
	case p.damage != nil:
		return DefaultEvery, p.damage
	case p.state.Restored && b.cfg.Cluster.IsRestored() && b.cfg.Cluster.CheckActive() == nil:
		next := p.entry
		next.state.Restored = false
		return claimEvery, b.cfg.Access.Write(ctx, next.ifUnchanged(next.stateRecord()))
	case p.held() != nil:
		return claimEvery, nil
	case p.state.Migrating:
		return claimEvery, p.checkMigration()
	case !p.isScanner():
		return p.claimIfDue(ctx)
	}

	every, err := p.scan(ctx)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.last = time.Now().UTC()
	return every, err
}

// held returns why this cluster must leave the location alone, or nil.
func (p *poller) held() error {
	if err := p.inboxes.cfg.Cluster.CheckActive(); err != nil || !p.state.Restored {
		return err
	}
	return ErrDrill()
}

// ErrDrill returns the reason why a restored cluster scans nothing yet.
func ErrDrill() error {
	return errs.New(errs.Conflict, "inboxes-held",
		"no inbox is scanned, because the cluster that this one was restored from may still run").
		WithHint("if this node replaces that cluster, stop the cluster and restart this node")
}

func (p *poller) checkMigration() error {
	if !p.isOrphan() {
		return nil
	}
	return errs.New(errs.Unavailable, "inbox-migrating", "a part of the inbox's progress is only on node %s",
		p.state.Home).WithHint("start that node; if it is lost, go on without it with assay inbox resume")
}

func (p *poller) scan(ctx context.Context) (every time.Duration, err error) {
	w := p.watch // only this goroutine writes it
	if w == nil {
		if w, err = p.open(ctx); err != nil {
			return reopenEvery, err
		}
		p.markDirectory(w)
		p.mu.Lock()
		p.watch = w
		p.mu.Unlock()
	}

	// Without rights the files wait, instead of failing one by one.
	if authorize := p.inboxes.cfg.Authorize; authorize != nil && authorize(ctx) != nil {
		return w.spec.every, errs.New(errs.Denied, "inbox-paused",
			"the inbox is paused, because its owner %q no longer has the rights for it", p.Owner.Name).
			WithHint("restore the rights; or %s", p.Object().Remedy())
	}
	if p.waits() {
		return w.spec.every, w.preview(ctx)
	}
	if err := p.checkNotRenamed(); err != nil {
		return w.spec.every, err
	}
	return w.spec.every, w.Scan(ctx)
}

// checkNotRenamed lets the files wait if the table's protection has left with it for another name. The next file would
// otherwise create an open table, and bring erased people back.
func (p *poller) checkNotRenamed() error {
	store := p.inboxes.cfg.Access
	snap := store.Catalog().Snapshot()
	name := snap.TrimDefaultDatabase(p.Body.Table)
	if _, exists := snap.Table(name); exists {
		return nil
	}

	fed := map[uint32]bool{} // since the inbox was saved; former names are kept only as long as history
	for _, o := range p.progress.all() {
		if d, ok := snap.Delivery(o.Delivery); ok && d.LoadedAt >= p.UpdatedAt.UnixMicro() {
			fed[d.Table] = true
		}
	}
	hasName := func(t *schema.Table) bool { return strings.EqualFold(t.Name, name) }
	for _, t := range snap.Tables() {
		protected := t.HasSubject() || store.Policy().Protects(t) || settings.IsUnpublished(snap, t.ID)
		if protected && (fed[t.ID] || slices.ContainsFunc(snap.FormerDefinitions(t.ID), hasName)) {
			return errs.New(errs.Conflict, "inbox-table-renamed",
				"the files wait, because table %q was renamed and a new one would lack its protection", name).
				WithHint("save the inbox with the new name, or create the table")
		}
	}
	return nil
}
