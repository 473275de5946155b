package ingest

import (
	"cmp"
	"context"
	"strconv"
	"strings"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// maxReceipts bounds the receipts read to learn about a table's values.
const maxReceipts = 10_000

// history implements infer.History from the receipts of a table's deliveries.
type history struct {
	snap    *catalog.Snapshot
	table   *schema.Table
	empty   bool
	hidden  bool // the sender may not read all of the table
	priors  map[string]infer.Prior
	columns *storedColumns
	policy  *access.Policy
}

func (ld *load) newHistory(ctx context.Context, snap *catalog.Snapshot, table *schema.Table) *history {
	h := &history{snap: snap, table: table, empty: true, priors: ld.priors()}
	caller := ld.loader.caller(ctx)
	h.hidden, h.policy = caller.Whole(table) != nil, caller.Policy()
	h.columns = ld.loader.storedColumns(ctx, snap, table.ID)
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

func (h *history) InPolicy(column string) bool { return h.policy.ReadsColumn(h.table.Name, column) }

func (h *history) Priors() map[string]infer.Prior { return h.priors }

func (h *history) Untyped(column int) bool { return h.columns.untyped(h.table.Columns[column].ID) }

func (h *history) WholeDigits(column int) int {
	c := h.table.Columns[column]
	if digits, ok := h.columns.wholeDigits(c.ID); ok {
		return max(1, digits)
	}
	return infer.TypeDigits(c.Type)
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
			p := infer.Prior{Form: form, Signed: strings.HasPrefix(c.Min, "-"), Untyped: c.isUntyped()}
			if largest, err := strconv.ParseFloat(c.Max, 64); err == nil && 0 < largest && largest < 100 {
				p.Small = r.Accepted - c.Nulls
			}
			priors[c.Name] = p
		}
	}
	return priors
}
