package check

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/calendar"
	"github.com/assaydb/assay/storage/schema"
)

// pastPeriod is an earlier period of a source. Its largest file stands for it, and not a correction or a
// supplement. The file is either stored or rehearsed.
type pastPeriod struct {
	name      string
	rows      int64 // of all its files
	stored    *catalog.Delivery
	rehearsed *receipt.Receipt

	rehearsedTests *drift.Summary
}

// storedPeriod returns nil for an empty slot.
func storedPeriod(slot []*catalog.Delivery) *pastPeriod {
	if len(slot) == 0 {
		return nil
	}
	largest := slices.MaxFunc(slot, func(a, b *catalog.Delivery) int { return cmp.Compare(a.Accepted, b.Accepted) })
	return &pastPeriod{name: largest.Period, rows: stored.AcceptedRows(slot), stored: largest}
}

func (p *pastPeriod) id() schema.ID {
	if p.stored == nil {
		return schema.ID{}
	}
	return p.stored.ID
}

func (p *pastPeriod) receipt(ctx context.Context, receipts receipt.Reader) (*receipt.Receipt, error) {
	if p.stored == nil {
		return p.rehearsed, nil
	}
	return receipts.Read(ctx, p.stored)
}

// periodBefore finds the latest period of r's source that precedes the given period and has a file, or nil. In a
// rehearsal, the parts that would have been loaded by now count too.
func (f *File) periodBefore(r *receipt.Receipt, period string) *pastPeriod {
	p, ok := calendar.Parse(period)
	if !ok {
		return nil
	}
	table := f.Table
	rehearsed := f.rehearsedBefore(r)
	for range MaxPeriodsBack {
		p = p.Add(-1)
		slot := f.SlotOf(p.String())
		past := storedPeriod(f.Snapshot.Slot(table.ID, slot.Source, slot.Period))
		for _, e := range rehearsed {
			if !calendar.Same(e.receipt.Period, slot.Period) {
				continue
			}
			if past == nil || !e.adds {
				past = &pastPeriod{name: e.receipt.Period, rehearsed: e.receipt, rehearsedTests: e.tests}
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
func (f *File) receiptsBefore(
	ctx context.Context, r *receipt.Receipt, prev *pastPeriod,
) iter.Seq[*receipt.Receipt] {
	var read []*receipt.Receipt
	readNext := func() bool {
		if prev != nil {
			prev = f.periodBefore(r, prev.name)
		}
		if prev == nil {
			return false
		}
		older, err := prev.receipt(ctx, f.Receipts)
		if err != nil {
			prev = nil
			return false
		}
		read = append(read, older)
		return true
	}

	return func(yield func(*receipt.Receipt) bool) {
		for i := range MaxPeriodsBack - 1 {
			if i == len(read) && !readNext() || !yield(read[i]) {
				return
			}
		}
	}
}

// baseline returns the period to compare with, or nil. Normally only a file that replaces a calendar period has one. A
// sender who needs somebody else's approval cannot avoid declared checks by appending, or by naming no period.
func (f *File) baseline(r *receipt.Receipt, checks Checks) *pastPeriod {
	table := f.Table
	if f.Corrects {
		return nil
	}

	supervised := checks.areDeclared() && !f.MayApprove
	isFirst := len(f.Snapshot.Slot(table.ID, r.Source, r.Period)) == 0
	switch _, dated := calendar.Parse(r.Period); {
	case dated && (supervised || f.Replaces || f.Rolling && isFirst):
		return f.periodBefore(r, r.Period)
	case supervised:
		return latestOf(f.Snapshot, table.ID, r.Source)
	}
	return nil
}

// latestOf finds the calendar period that a source loaded last.
func latestOf(snap *catalog.Snapshot, table uint32, source string) *pastPeriod {
	var latest *catalog.Delivery
	for d := range snap.DeliveriesOf(table, source) {
		if !d.LiveAt(snap.Index()) || latest != nil && d.Added < latest.Added {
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
	return &pastPeriod{name: latest.Period, rows: latest.Accepted, stored: latest}
}
