package ingest

import (
	"context"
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
	digits func() (map[string]int, bool) // memoized Loader.wholeDigits
}

func (l *Loader) newHistory(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) *history {
	digits := sync.OnceValues(func() (map[string]int, bool) { return l.wholeDigits(ctx, snap, table) })
	return &history{snap: snap, table: table, digits: digits}
}

func (h *history) Empty() bool {
	for d := range h.snap.Deliveries(h.table.ID) {
		if d.Rows > 0 && !d.Purged {
			return false
		}
	}
	return true
}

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
