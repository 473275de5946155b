package store

import (
	"context"
	"sort"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
)

// Parts cuts the new rows of a computed table into its deliveries. It is not safe for concurrent use.
type Parts struct {
	next  Rows
	width int // of the table; the period and the source may follow

	part catalog.Slot
	rows *batch.Batch // nil at the end
	at   int          // the first of rows that was not returned yet
}

// WriteParts commits rows with cmd and returns the catalog index. After the table's columns the rows may have a period
// and a source, by which they must be sorted.
func (p *Path) WriteParts(cmd *catalog.RefreshSummary, rows Rows) (uint64, error) {
	cmd.After, cmd.Read = p.Snap.LastRefresh(cmd.Table.ID).Committed, p.Snap.Index()
	return p.Commit(cmd, NewParts(rows, len(cmd.Table.Columns)))
}

// NewParts cuts the rows of a table that has so many columns.
func NewParts(rows Rows, width int) *Parts { return &Parts{next: rows, width: width} }

// NextPart advances to the next part, and reports false at the end.
func (p *Parts) NextPart(ctx context.Context) (catalog.Slot, bool, error) {
	if err := p.fill(ctx); err != nil || p.rows == nil {
		return catalog.Slot{}, false, err
	}
	p.part = p.partAt(p.at)
	return p.part, true, nil
}

// Rows returns the next batch of the current part, or nil. It is valid until the next call.
func (p *Parts) Rows(ctx context.Context) (*batch.Batch, error) {
	if err := p.fill(ctx); err != nil || p.rows == nil {
		return nil, err
	}

	n := sort.Search(p.rows.Len-p.at, func(i int) bool { return p.partAt(p.at+i) != p.part })
	if n == 0 {
		return nil, nil
	}
	p.at += n
	return (&batch.Batch{Len: p.rows.Len, Cols: p.rows.Cols[:p.width]}).Slice(p.at-n, p.at), nil
}

func (p *Parts) fill(ctx context.Context) error {
	for p.rows == nil || p.at == p.rows.Len {
		b, err := p.next(ctx)
		if b == nil || err != nil {
			p.rows = nil
			return err
		}
		p.rows, p.at = b.Compact(), 0
	}
	return nil
}

func (p *Parts) partAt(row int) (part catalog.Slot) {
	keys := p.rows.Cols[p.width:]
	if len(keys) > 0 {
		part.Period = keys[0].Value(row).S
	}
	if len(keys) > 1 {
		part.Source = keys[1].Value(row).S
	}
	return part
}
