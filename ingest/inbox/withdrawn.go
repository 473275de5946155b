package inbox

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// An inbox knows a file by its size and time. That is not enough after a restore or a move: a copied directory has new
// times, and an inbox that was deleted has lost its later records. So the content that had been withdrawn by then gets
// a tombstone, and the inbox is guarded: it loads such content only on request.

const codeWithdrawn = "content-withdrawn"

func errWithdrawn() error {
	return errs.New(errs.Conflict, codeWithdrawn,
		"this file was loaded before, and its rows were then reverted, replaced or deleted").
		WithHint("to load it all the same, run assay inbox retry with --key or --withdrawn")
}

// fate is what has become of a delivery's rows.
type fate int

const (
	absent   fate = iota
	live          // or held for approval
	reduced       // a DELETE has removed some or all
	replaced      // by another file
	reverted      // or rejected, truncated, past retention, or given up by a restore
	dropped       // with its table, while it was live
)

// fateOf follows a delivery through its rewrites. An erasure does not count, since every load leaves erased people out.
func fateOf(snap *catalog.Snapshot, id schema.ID) fate {
	d, ok := snap.Delivery(id)
	if !ok {
		switch h, ok := snap.Held(snap.HeldInPlaceOf(id)); {
		case !ok:
			return absent
		case h.Rejected:
			return reverted
		}
		return live
	}

	deleted := false
	for d.Removed != 0 && !endedWithTable(snap, d) {
		next, ok := snap.Delivery(d.Superseded)
		if !ok {
			return reverted
		}
		if next.Changed.IsZero() {
			return replaced
		}
		if change, _ := snap.Change(next.Changed); next.Deleted > d.Deleted && change.Kind != catalog.EraseKind {
			deleted = true
		}
		d = next
	}

	switch {
	case loss.IsEmptied(snap, d):
		return reverted
	case deleted && d.Deleted > 0: // healing brings the rows back
		return reduced
	case d.Removed != 0:
		return dropped
	}
	return live
}

func endedWithTable(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	then, err := snap.At(d.Removed)
	if err != nil {
		return false // a dropped table is purged before its end leaves the history
	}
	_, exists := then.TableByID(d.Table)
	return !exists
}

// belongsIn reports whether a catalog should have a delivery's rows, judging by the newest state. A backup that brings
// a dropped table back should.
func belongsIn(target, newest *catalog.Snapshot, id schema.ID) bool {
	if f := fateOf(newest, id); f != dropped {
		return f == live
	}
	d, _ := newest.Delivery(id)
	_, returns := target.TableByID(d.Table)
	return returns
}

// tombstoneName includes the slot, because a file that was reverted for its wrong month is welcome in the right one.
func tombstoneName(table, source, period string, content schema.Digest) string {
	return hashOf(fmt.Sprintf("%q %q %q %s", strings.ToLower(table), source, period, content))
}

// withdrawnContent returns the names of the tombstones that target needs for a table.
func withdrawnContent(target, newest *catalog.Snapshot, table string) (tombstones []string) {
	belongs := map[string]bool{}
	note := func(d *catalog.Delivery) {
		name := tombstoneName(table, d.Source, d.Period, d.SHA256)
		belongs[name] = belongs[name] || belongsIn(target, newest, d.ID)
	}

	seen := map[uint32]bool{} // the name may have passed from one table to another
	for _, t := range slices.Concat(target.Tables(), newest.Tables(), newest.DroppedTables()) {
		if seen[t.ID] || !strings.EqualFold(t.Name, newest.TrimDefaultDatabase(table)) {
			continue
		}
		seen[t.ID] = true
		for d := range newest.Deliveries(t.ID) {
			if d.Changed.IsZero() {
				note(d)
			}
		}
		for _, h := range newest.HeldOf(t.ID) {
			note(&h.Delivery)
		}
	}

	for name, ok := range belongs {
		if !ok {
			tombstones = append(tombstones, name)
		}
	}
	return tombstones
}

// newTombstones returns records for those of the names that snap lacks.
func newTombstones(snap *catalog.Snapshot, names []string) (put []catalog.Record) {
	for _, name := range names {
		if _, exists := snap.Records(catalog.InboxWithdrawnKind).Get(name); !exists {
			put = append(put, catalog.Record{Kind: catalog.InboxWithdrawnKind, Name: name, Body: "1"})
		}
	}
	return put
}

// guard stores the tombstones of an inbox's table. The caller stores e's state.
func (b *Inboxes) guard(ctx context.Context, e *entry) error {
	e.state.Guarded = true
	snap := b.snapshot()
	return b.writeInBatches(ctx, newTombstones(snap, withdrawnContent(snap, snap, e.Body.Table)))
}

func (p *poller) refuseWithdrawn(source, period string, content schema.Digest) error {
	name := tombstoneName(p.Body.Table, source, period, content)
	if _, withdrawn := p.inboxes.snapshot().Records(catalog.InboxWithdrawnKind).Get(name); withdrawn {
		return errWithdrawn()
	}
	return nil
}
