package ingest

import (
	"context"
	"iter"

	"github.com/assaydb/assay/ingest/calendar"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// pastPeriod is an earlier period of a source. Its first file stands for it, since amendments and appended files come
// after that. The file is either stored or rehearsed.
type pastPeriod struct {
	name      string
	rows      int64 // of all its files
	stored    *catalog.Delivery
	rehearsed *Receipt
}

// storedPeriod returns nil for an empty slot.
func storedPeriod(slot []*catalog.Delivery) *pastPeriod {
	if len(slot) == 0 {
		return nil
	}
	return &pastPeriod{name: slot[0].Period, rows: stored.AcceptedRows(slot), stored: slot[0]}
}

func (p *pastPeriod) id() schema.ID {
	if p.stored == nil {
		return schema.ID{}
	}
	return p.stored.ID
}

func (p *pastPeriod) receipt(ctx context.Context, l *Loader) (*Receipt, error) {
	if p.stored == nil {
		return p.rehearsed, nil
	}
	return l.receipts().Read(ctx, p.stored)
}

// periodBefore finds the latest period of r's source before another, as it will be when r is loaded, or nil.
func (c *conversion) periodBefore(snap *catalog.Snapshot, r *Receipt, period string) *pastPeriod {
	p, ok := calendar.Parse(period)
	if !ok {
		return nil
	}
	table, rehearsed := c.target.Table, c.rehearsedBefore(r)
	for range maxPeriodsBack {
		p = p.Add(-1)
		slot, _ := c.ld.loader.periods.Resolve(snap, table.ID, r.Source, p.String(), c.ld.sender.loadableSources(table))
		past := storedPeriod(snap.Slot(table.ID, slot.Source, slot.Period))
		for _, e := range rehearsed {
			if !calendar.Same(e.receipt.Period, slot.Period) {
				continue
			}
			if past == nil || !e.adds {
				past = &pastPeriod{name: e.receipt.Period, rehearsed: e.receipt}
			}
			past.rows += e.receipt.Accepted
		}
		if past != nil {
			return past
		}
	}
	return nil
}

// receiptsBefore iterates over the receipts of the periods before prev, latest first. It reads each receipt when it is
// first needed, and ends at one that cannot be read.
func (c *conversion) receiptsBefore(
	ctx context.Context, snap *catalog.Snapshot, r *Receipt, prev *pastPeriod,
) iter.Seq[*Receipt] {
	var read []*Receipt
	readNext := func() bool {
		if prev != nil {
			prev = c.periodBefore(snap, r, prev.name)
		}
		if prev == nil {
			return false
		}
		older, err := prev.receipt(ctx, c.ld.loader)
		if err != nil {
			prev = nil
			return false
		}
		read = append(read, older)
		return true
	}

	return func(yield func(*Receipt) bool) {
		for i := range maxPeriodsBack - 1 {
			if i == len(read) && !readNext() || !yield(read[i]) {
				return
			}
		}
	}
}

// baseline returns the period to compare with, or nil. Normally only a delivery that replaces a calendar period has
// one. A sender who needs somebody else's approval cannot avoid that by appending, or by naming no such period.
func (c *conversion) baseline(snap *catalog.Snapshot, r *Receipt, checks Checks) *pastPeriod {
	ld, table := c.ld, c.target.Table
	if !ld.req.Amends.IsZero() {
		return nil
	}

	supervised := checks.holds() && ld.sender.CanSource(access.Approve, table, r.Source) != nil
	isFirst := len(snap.Slot(table.ID, r.Source, r.Period)) == 0
	switch _, dated := calendar.Parse(r.Period); {
	case dated && (supervised || ld.req.replaces() || ld.req.isRolling() && isFirst):
		return c.periodBefore(snap, r, r.Period)
	case supervised:
		return latestOf(snap, table.ID, r.Source)
	}
	return nil
}

// latestOf finds the calendar period that a source loaded last.
func latestOf(snap *catalog.Snapshot, table uint32, source string) *pastPeriod {
	var latest *catalog.Delivery
	for d := range snap.Deliveries(table) {
		if d.Source != source || !d.LiveAt(snap.Index()) || latest != nil && d.Added < latest.Added {
			continue
		}
		if _, dated := calendar.Parse(d.Period); dated && !d.KeepsDeletions() {
			latest = d
		}
	}

	if latest == nil {
		return nil
	}
	if past := storedPeriod(snap.Slot(table, source, latest.Period)); past != nil {
		return past
	}
	return &pastPeriod{name: latest.Period, stored: latest}
}
