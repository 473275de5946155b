package ingest

import (
	"context"
	"errors"

	"github.com/assaydb/assay/ingest/exclude"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Every way by which rows become live is closed to erased people here.

// screen returns what recognizes them among the load's records, or nil.
func (ld *load) screen(t *schema.Table) *exclude.Screen {
	return exclude.New(ld.erased, t, ld.req.Source)
}

// screened returns catalog.Delivery.Screened.
func (ld *load) screened(t *schema.Table) uint64 {
	if ld.erased == nil || !t.HasSubject() {
		return 0
	}
	return ld.erased.Version
}

// screenAgain checks a sealed delivery if an erasure has begun since it was converted. A long load need then not be
// repeated unless it holds one of those people.
func (ld *load) screenAgain(ctx context.Context, t *schema.Table, cmd *catalog.CommitDelivery) error {
	l := ld.loader
	list, err := l.erased.List(ld.snapshot())
	if err != nil || list == nil || !t.HasSubject() || list.Version == cmd.Delivery.Screened {
		return err
	}

	var hits exclude.Hits
	for _, s := range cmd.Segments {
		if err := hits.Search(ctx, l.cfg.Store, list, t, s); err != nil {
			return err
		}
	}
	mentions, err := l.FindMentions(ctx, list, t, &cmd.Delivery)
	if err != nil {
		return err
	}
	if len(hits.Rows) > 0 || mentions.Any() {
		return errors.Join(catalog.ErrErasedMeanwhile(), l.cfg.Store.RemoveDelivery(t.ID, ld.id))
	}
	cmd.Delivery.Screened = list.Version
	return nil
}

// checkNoErasure refuses to make stored rows live that a running erasure may not have reached yet.
func (l *Loader) checkNoErasure(table uint32) error {
	snap := l.cfg.Catalog.Snapshot()
	if t, ok := snap.TableByID(table); ok && t.HasSubject() && erasure.IsRunning(snap) && !erasure.InPlace(snap) {
		return errs.New(errs.Conflict, "erasure-running", "an erasure is running in table %q", t.Name).
			WithHint("try again when it has ended")
	}
	return nil
}

// heldInPlaceOf lets a steward decide by the ID on the sender's receipt, after an erasure has rewritten the delivery.
func (l *Loader) heldInPlaceOf(ctx context.Context, id schema.ID) schema.ID {
	if next := l.cfg.Catalog.Snapshot().HeldInPlaceOf(id); next != id && l.caller(ctx).Decide(next) == nil {
		return next
	}
	return id
}

// warnOfExcluded tells the author of a statement that not all of its rows were stored.
func warnOfExcluded(ctx context.Context, rows int64) {
	if rows > 0 {
		expr.WarningsOf(ctx).Add(expr.Warning{Code: "erased-rows-excluded", Message: receipt.DescribeExcluded(rows, "row")})
	}
}
