package ingest

import (
	"cmp"
	"context"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// EmptyPeriod is a source's declaration that it has nothing to send for a period.
type EmptyPeriod struct {
	Source string `json:"source"`
	Period string `json:"period"`
	Reason string `json:"reason"` // one line of at most 500 characters
}

const maxEmptyReason = 500

// DeclareEmpty holds a delivery without rows for a steward's approval. The reason goes only into the receipt, where an
// erasure reaches it.
func (l *Loader) DeclareEmpty(ctx context.Context, table string, e EmptyPeriod) (*Receipt, error) {
	e.Period, e.Reason = calendar.Canonical(e.Period), strings.TrimSpace(e.Reason)
	t, err := l.checkDeclaration(ctx, table, e)
	if err != nil {
		return nil, err
	}
	durability, err := l.writer.ReceiptDurability(write.AckDefault, table)
	if err != nil {
		return nil, err
	}

	started, caller := time.Now(), l.writer.Caller(ctx)
	spec := write.Spec{Table: t, ID: schema.NewID(), Source: e.Source, Period: e.Period, Durability: durability}
	d, err := l.writer.WriteDelivery(ctx, spec, stored.NoRows, func(r *receipt.Receipt, draft *write.Draft) error {
		r.SHA256, r.SentBy = stored.EmptyPeriodDigest(e.Source, e.Period), caller.Principal().Name
		r.NothingToSend = draft.Screen.Scrub(e.Reason)
		return nil
	})
	if err != nil {
		return nil, err
	}

	const reason = "the source declares that it has nothing to send"
	return l.holdWithoutRows(ctx, d, durability, stored.StatementOptions(), reason, started)
}

func (l *Loader) checkDeclaration(ctx context.Context, table string, e EmptyPeriod) (*schema.Table, error) {
	caller, snap := l.writer.Caller(ctx), l.writer.Snapshot()
	t, err := caller.Table(table)
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(caller.Load(table, e.Source, schema.ID{}), e.validate()); err != nil {
		return nil, err
	}
	if t.Reference {
		return nil, errs.New(errs.Conflict, "reference-table", "%q is a reference table and expects no deliveries",
			t.Name).WithHint("ALTER TABLE %s UNSET REFERENCE opens it to hospitals", t.Name)
	}

	err = cmp.Or(t.CheckNotAttached("nothing can be loaded into it"), catalog.CheckNotSummary(t),
		protection.CheckTakesDeliveries(snap, caller.Policy(), t, e.Source), l.writer.CheckSource(e.Source),
		lifecycle.CheckKept(snap, t, e.Period), checkNothingLoaded(snap, t.ID, e.Source, e.Period))
	if err != nil {
		return nil, err
	}
	if len(slots.Held(snap, t.ID, e.Source, e.Period)) > 0 {
		return nil, errs.New(errs.Conflict, "period-not-empty", "a delivery for %s awaits approval", e.Period).
			WithHint("take it back first, or wait for the steward's decision")
	}
	return t, nil
}

func (e EmptyPeriod) validate() error {
	p, isPeriod := calendar.Parse(e.Period)
	switch {
	case e.Source == "" || !isPeriod || p.First().After(time.Now()):
		return errs.New(errs.Invalid, "bad-declaration", "the declaration needs a source, and a period that has begun").
			WithHint("write the period like 2025-01")
	case e.Reason == "" || utf8.RuneCountInString(e.Reason) > maxEmptyReason || !source.IsPrintable(e.Reason):
		return errs.New(errs.Invalid, "bad-declaration", "the reason must be one line of 1 to %d characters",
			maxEmptyReason).WithHint("say in a sentence why there are no results")
	}
	return validateSlotName("source", e.Source)
}

// checkNothingLoaded refuses a period that has a live delivery under any spelling.
func checkNothingLoaded(snap *catalog.Snapshot, table uint32, code, period string) error {
	for slot, tally := range snap.SlotTallies(table, func(other string) bool { return other == code }) {
		if tally.Live > 0 && calendar.Same(slot.Period, period) {
			return errs.New(errs.Conflict, "period-not-empty", "%s has a delivery, so it cannot be declared empty",
				period).WithHint("if that delivery is wrong, undo it first")
		}
	}
	return nil
}
