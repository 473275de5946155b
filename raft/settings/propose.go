package settings

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
)

const (
	maxAttempts  = 20
	storeTimeout = time.Minute
	retryPause   = 100 * time.Millisecond
	pollInterval = time.Millisecond
	// outcomeTimeout is how long to look for a command whose answer was lost.
	outcomeTimeout = 10 * time.Second
)

// LostCode is the code of the warning that names what has not followed.
const LostCode = "settings-lost"

// Propose commits the command that turns From into To, and the settings with it. command builds that around its
// argument, which may be nil. Propose never raises the format level.
func (m *Move) Propose(
	ctx context.Context, cat tables.Catalog, command func(*catalog.SettingsChange) catalog.Command,
) (catalog.Result, error) {
	for attempt := 1; ; attempt++ {
		snap := cat.Snapshot()
		put, _ := m.plan(snap)
		if !snap.Has(catalog.CapAtomicSettings) {
			if len(put) == 0 || m.isCommitted(snap) { // by a rival, whose settings must not move twice
				return cat.Propose(ctx, command(nil))
			}
			return m.proposeSeparately(ctx, cat, command(nil), put)
		}

		res, err := cat.Propose(ctx, command(snap.ChangeSettings(m.From.ID, put)))
		if e := errs.As(err); e == nil || e.Code != errcode.SettingsChanged {
			return res, err
		}
		if attempt == maxAttempts || !loop.Sleep(ctx, retryPause) {
			return res, err
		}
	}
}

func (m *Move) isCommitted(snap *catalog.Snapshot) bool {
	version := m.From.Version + 1
	if m.replaces() {
		version = 1
	}
	same := func(now, meant schema.Column) bool {
		return now.Name == meant.Name && (now.ID == meant.ID || meant.ID == 0)
	}
	return slices.ContainsFunc(snap.Definitions(m.To.ID), func(t *schema.Table) bool {
		return t.Version == version && t.Name == m.To.Name && slices.EqualFunc(t.Columns, m.To.Columns, same)
	})
}

// proposeSeparately makes do with the commands of earlier releases. It stores the settings as soon as cmd is applied,
// since its proposal may go on to wait for the mirror, and does so even if the caller has gone away.
func (m *Move) proposeSeparately(
	ctx context.Context, cat tables.Catalog, cmd catalog.Command, put []catalog.Document,
) (res catalog.Result, err error) {
	embargoed := put[0] == Unpublished(m.To.ID)
	if embargoed {
		if err := writeRecord(ctx, cat, embargo(m.To.ID, put[0].Body)); err != nil {
			return res, err
		}
	}

	detached := context.WithoutCancel(ctx)
	watching, giveUp := context.WithCancel(detached)
	defer giveUp()
	var follower sync.WaitGroup
	var stored bool
	follower.Go(func() {
		for !m.isCommitted(cat.Snapshot()) {
			if !loop.Sleep(watching, pollInterval) {
				return
			}
		}
		stored = m.store(detached, cat, put)
	})

	res, err = cat.Propose(ctx, cmd)
	if isRefusal(err) {
		giveUp()
	}
	defer time.AfterFunc(outcomeTimeout, giveUp).Stop()
	follower.Wait()

	if embargoed && (stored || isRefusal(err)) {
		_ = LiftEmbargo(detached, cat, m.To.ID) // one that stays publishes nothing
	}
	return res, err
}

// isRefusal reports whether a command has certainly not been applied.
func isRefusal(err error) bool {
	unknown := []errs.Kind{errs.Internal, errs.Unavailable, errs.Timeout, errs.Canceled}
	return err != nil && !slices.Contains(unknown, errs.KindOf(err))
}

// store reports whether it has stored all documents, and warns of the others.
func (m *Move) store(ctx context.Context, cat tables.Catalog, put []catalog.Document) bool {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	for len(put) > 0 && ctx.Err() == nil {
		writing := ctx
		if len(put) > 1 { // only the last waits for the mirror, which a proposal does if it has somebody to warn
			writing = expr.WithWarnings(ctx, nil)
		}
		if err := tables.PutDocument(writing, cat, put[0]); err == nil || errs.Is(err, errs.NotFound) {
			put = put[1:]
			continue
		}
		loop.Sleep(ctx, retryPause)
	}

	if warnings := expr.WarningsOf(ctx); warnings != nil && len(put) > 0 {
		var names []string
		for _, d := range put {
			names = append(names, describe(d))
		}
		warnings.Add(expr.Warning{
			Code: LostCode, Hint: "set them again",
			Message: "these settings of " + m.To.Name + " could not be stored: " + strings.Join(names, "; "),
		})
	}
	return len(put) == 0
}
