package schedule

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/schema"
)

// maxRefreshPause bounds the backoff of a materialized view, which never gives up.
const maxRefreshPause = 5 * time.Minute

// watchedSummary is what the leader remembers of a materialized view. A new leader does without.
type watchedSummary struct {
	stamp     access.Stamp
	currentAt uint64 // a catalog index at which it needed nothing, under stamp

	triedAt  time.Time
	triedOn  uint64 // catalog index
	failures int
}

func summariesIn(snap *catalog.Snapshot) []*schema.Table {
	return slices.DeleteFunc(snap.Tables(), func(t *schema.Table) bool { return !t.Summary })
}

// refreshSummaries starts the refreshes that are due, the longest waiting first.
func (s *Scheduler) refreshSummaries(ctx context.Context, snap *catalog.Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.watching, func(id uint32, _ watchedSummary) bool {
		_, exists := snap.TableByID(id)
		return !exists
	})

	views := summariesIn(snap)
	slices.SortFunc(views, func(a, b *schema.Table) int {
		return s.watching[a.ID].triedAt.Compare(s.watching[b.ID].triedAt)
	})
	for _, t := range views {
		w := s.watching[t.ID]
		task := func(ctx context.Context) error { return s.inTurn(ctx, t, s.refreshIfBehind) }
		if s.needsRefresh(snap, t, &w) && s.refreshes.start(ctx, t.Name, task) {
			w.triedAt, w.triedOn = s.now(), snap.Index()
		}
		s.watching[t.ID] = w
	}
}

func (s *Scheduler) needsRefresh(snap *catalog.Snapshot, t *schema.Table, w *watchedSummary) bool {
	policy := s.access.Policy()
	if stamp := policy.Stamp(); stamp != w.stamp {
		*w = watchedSummary{stamp: stamp, triedAt: w.triedAt} // new rights may end a failure
	}
	if w.currentAt == snap.Index() {
		return false
	}
	state, err := summary.Load(snap, t)
	if err != nil {
		return false
	}

	failure, failing := snap.Document(catalog.SummaryFailureKind, t.ID, "")
	if failure.Body == errcode.StudyEnded && policy.HasEnded(policy.StudyOfObject(t)) {
		return false
	}
	if lag := summary.LagOf(snap, policy, t, state); !failing && !lag.Urgent && (!state.Automatic || !lag.Behind()) {
		w.currentAt, w.failures = snap.Index(), 0
		return false
	}

	return w.failures == 0 || s.now().Sub(w.triedAt) >= min(backoff(w.failures), maxRefreshPause) ||
		slices.ContainsFunc(state.Inputs, func(in summary.Input) bool { return changedSince(snap, in.ID, w.triedOn) })
}

// changedSince reports whether a table has had a delivery or a new definition, either of which may end a failure.
func changedSince(snap *catalog.Snapshot, table uint32, index uint64) bool {
	past, err := snap.At(index)
	if err != nil {
		return true
	}
	was, _ := past.LastDefinition(table)
	is, _ := snap.LastDefinition(table)
	return was != is || len(snap.SlotsChanged(table, index)) > 0
}

// Refresh brings a materialized view up to date with its owner's rights.
func (s *Scheduler) Refresh(ctx context.Context, t *schema.Table) error {
	return s.inTurn(ctx, t, s.refresh)
}

// inTurn runs one refresh of a view at a time.
func (s *Scheduler) inTurn(ctx context.Context, t *schema.Table, run func(context.Context, *schema.Table) error) error {
	done := make(chan struct{})
	defer close(done)
	for {
		s.mu.Lock()
		other := s.refreshing[t.ID]
		if other == nil {
			s.refreshing[t.ID] = done
		}
		s.mu.Unlock()
		if other == nil {
			break
		}
		select {
		case <-other:
		case <-ctx.Done():
			return ctx.Err()
		}
	}

	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.refreshing, t.ID)
	}()
	return run(ctx, t)
}

// refreshIfBehind looks again, since an erasure may have refreshed the view meanwhile. Computing it once more would
// leave the views that read it behind.
func (s *Scheduler) refreshIfBehind(ctx context.Context, t *schema.Table) error {
	snap := s.cfg.Catalog.Snapshot()
	state, err := summary.Load(snap, t)
	_, failing := snap.Document(catalog.SummaryFailureKind, t.ID, "")
	if err == nil && !failing && !summary.LagOf(snap, s.access.Policy(), t, state).Behind() {
		return nil
	}
	return s.refresh(ctx, t)
}

func (s *Scheduler) refresh(ctx context.Context, t *schema.Table) error {
	policy := s.access.Policy()
	view := saved.ObjectOf(policy, t)
	res, err := s.cfg.Engine.Query(asOwner(ctx, view.Owner.Principal(), "refresh", t.Name),
		&planner.Request{SQL: fmt.Sprintf("REFRESH MATERIALIZED VIEW `%s`.`%s`", t.DatabaseName(), t.LocalName())})
	if err == nil {
		err = res.Close()
	} else {
		err = cmp.Or(view.CheckOwner(policy), err)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}

	code := ""
	if err != nil {
		code = cmp.Or(failureOf(err).Code, "internal")
		s.cfg.Logger.Warn("cannot refresh a materialized view", "view", t.Name, "code", code)
	}
	err = cmp.Or(err, s.publishFailure(ctx, t, code))
	s.noteRefresh(t, err)
	return err
}

func (s *Scheduler) noteRefresh(t *schema.Table, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := s.watching[t.ID]
	if err == nil {
		w.failures = 0
		s.counts["refresh "+Succeeded]++
	} else {
		w.failures++
		s.counts["refresh "+Failed]++
	}
	w.triedAt = s.now()
	s.watching[t.ID] = w
}

// publishFailure tells all nodes why a view cannot be refreshed. An empty code says that it can.
func (s *Scheduler) publishFailure(ctx context.Context, t *schema.Table, code string) error {
	doc, _ := s.cfg.Catalog.Snapshot().Document(catalog.SummaryFailureKind, t.ID, "")
	if doc.Body == code {
		return nil
	}
	doc.Body = code
	_, err := s.cfg.Catalog.Propose(ctx, &catalog.PutDocument{Document: doc})
	return err
}
