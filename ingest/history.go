package ingest

import (
	"cmp"
	"context"
	"strings"
	"sync"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// maxReceipts bounds the receipts read to learn the magnitude of a table's values.
const maxReceipts = 10_000

// history implements infer.History from the receipts of a table's deliveries.
type history struct {
	snap   *catalog.Snapshot
	table  *schema.Table
	empty  bool
	hidden bool // the sender may not read all of the table
	priors map[string]infer.Prior
	digits func() (map[string]int, bool) // memoized Loader.wholeDigits
}

func (ld *load) newHistory(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) *history {
	h := &history{snap: snap, table: table, empty: true, priors: priorsOf(ld.previousReceipt(ctx, snap, table))}
	h.hidden = ld.loader.caller(ctx).Whole(table) != nil
	h.digits = sync.OnceValues(func() (map[string]int, bool) { return ld.loader.wholeDigits(ctx, snap, table) })
	for d := range snap.Deliveries(table.ID) {
		if d.Rows > 0 && !d.Purged {
			h.empty = false
			break
		}
	}
	return h
}

func (h *history) Empty() bool { return h.empty }

func (h *history) Hidden() bool { return h.hidden }

func (h *history) Priors() map[string]infer.Prior { return h.priors }

func (h *history) WholeDigits(column int) int {
	c := h.table.Columns[column]
	if digits, ok := h.digits(); ok {
		return max(1, digits[c.Name])
	}
	return infer.TypeDigits(c.Type)
}

// wholeDigits returns the maximum integer digits by column name. It reports false if it cannot read every receipt.
func (l *Loader) wholeDigits(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) (map[string]int, bool) {
	digits, read := map[string]int{}, 0
	for d := range snap.Deliveries(table.ID) {
		if d.Purged || d.Rows == 0 {
			continue
		}
		r, err := l.readReceipt(ctx, d)
		if read++; err != nil || read > maxReceipts {
			return nil, false
		}
		for _, c := range r.Columns {
			digits[c.Name] = max(digits[c.Name], c.Whole)
		}
	}
	return digits, true
}

// previousReceipt returns the receipt whose forms decide the ambiguous columns of this load, or nil: that of the
// amended delivery, or else the source's latest. Loads without a source may come from anyone and inherit nothing.
func (ld *load) previousReceipt(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) *Receipt {
	if ld.amended != nil || ld.req.Source == "" {
		return ld.amended
	}

	searched := 0
	for d := range snap.Deliveries(table.ID) {
		if searched++; searched > maxReceipts {
			break
		}
		if d.Source != ld.req.Source || d.Removed != 0 || d.Rows == 0 || !d.Amends.IsZero() {
			continue
		}

		r, err := ld.loader.readReceipt(ctx, d)
		if err != nil { // ambiguous columns are then reported as in a first delivery
			ld.loader.cfg.Logger.Warn("cannot read the source's previous receipt", "delivery", d.ID, "error", err)
			return nil
		}
		if r.Statement == nil {
			return r
		}
	}
	return nil
}

// priorsOf returns the forms that a delivery proved or declared, by column name.
func priorsOf(r *Receipt) map[string]infer.Prior {
	if r == nil {
		return nil
	}

	priors := map[string]infer.Prior{}
	for _, c := range r.Columns {
		described := *cmp.Or(c.Form, &infer.ColumnForm{})
		if c.Type.IsNumeric() && r.Dialect.Decimal == "," {
			described.Decimal = ","
		}
		if c.Type.IsTemporal() && described.DateFormat+described.TimestampFormat == "" {
			described.DateFormat, described.TimestampFormat = r.Dialect.DateFormat, r.Dialect.TimestampFormat
		}
		if form, err := described.Parse(); err == nil {
			priors[c.Name] = infer.Prior{Form: form, Signed: strings.HasPrefix(c.Min, "-")}
		}
	}
	return priors
}
