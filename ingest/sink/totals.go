package sink

import (
	"context"
	"slices"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/extsort"
	"github.com/assaydb/assay/ingest/slots"
	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Totals summarizes the rows sent to a draft. Hashes are sums, so they do not depend on row order.
type Totals struct {
	Rows     int64
	Excluded int64               // rows of erased people, which count nowhere else
	Hashes   []schema.ColumnHash // per column
	Nulls    []int64             // per column
	Profile  *Profile
	Dates    *slots.DateCheck // checks nothing unless it is replaced
	Tests    *drift.Profile   // may be nil
	// Tombstones has the rows of the draft that are no records of its file. It may be nil.
	Tombstones *Totals

	table *schema.Table
}

// NewTotals returns empty totals for a table.
func NewTotals(t *schema.Table) *Totals {
	n := len(t.Columns)
	return &Totals{
		Hashes: make([]schema.ColumnHash, n), Nulls: make([]int64, n), Profile: newProfile(t),
		Dates: &slots.DateCheck{}, table: t,
	}
}

// Add adds sums computed elsewhere. It does not update Profile, Dates and Tests.
func (t *Totals) Add(rows int64, hashes []schema.ColumnHash, nulls []int64) {
	t.Rows += rows
	for i := range hashes {
		t.Hashes[i].Add(hashes[i])
		t.Nulls[i] += nulls[i]
	}
}

// AddConverted adds a converted chunk, which is already hashed.
func (t *Totals) AddConverted(r *convert.Result) {
	t.Add(int64(r.Batch.Len), r.Hashes, r.Nulls)
	b := r.Batch
	spread.All(b.Len, func() { t.Tests.Add(b) }, func() { t.Profile.add(b) }, func() { t.Dates.Observe(b) })
}

// Track returns a stream that copies and adds the batches of a query, which reuses their memory.
func (t *Totals) Track(next storage.Stream) storage.Stream {
	var copier extsort.Copier
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := next(ctx)
		for err == nil && b != nil && b.NumSelected() == 0 {
			b, err = next(ctx)
		}
		if b == nil || err != nil {
			return nil, err
		}

		b = copier.Batch(b)
		t.AddBatch(b)
		t.Profile.add(b)
		return b, nil
	}
}

// Sum is Track for batches without a selection that are written at once. It keeps only what Verify needs.
func (t *Totals) Sum(next storage.Stream) storage.Stream {
	return func(ctx context.Context) (*batch.Batch, error) {
		b, err := next(ctx)
		if b != nil {
			t.AddBatch(b)
		}
		return b, err
	}
}

// AddBatch adds the hashes of a batch without a selection.
func (t *Totals) AddBatch(b *batch.Batch) {
	t.Rows += int64(b.Len)
	spread.Each(len(t.Hashes), b.Len, func(i int) { // the batch may have _delivery as a further column
		hash, nulls := segment.Hash(b.Cols[i])
		t.Hashes[i].Add(hash)
		t.Nulls[i] += nulls
	})
}

// Verify finishes a draft and checks the rows read back from disk against the totals. It returns the segments.
func (t *Totals) Verify(ctx context.Context, delivery schema.ID, draft *storage.Draft) ([]schema.Segment, error) {
	if extra := t.Tombstones; extra != nil {
		all := NewTotals(t.table)
		all.Add(t.Rows, t.Hashes, t.Nulls)
		all.Add(extra.Rows, extra.Hashes, extra.Nulls)
		return all.Verify(ctx, delivery, draft)
	}

	stored, err := draft.Finish(ctx)
	if err != nil {
		return nil, err
	}
	if written := stored.Rows - stored.Patched; written != t.Rows {
		return nil, errs.New(errs.Corrupt, "read-back", "delivery %s: wrote %s but read back %d",
			delivery, plural.Count(t.Rows, "row"), written)
	}

	for i, c := range t.table.Columns {
		if stored.Hashes[i] != t.Hashes[i] || stored.Nulls[i] != t.Nulls[i] {
			return nil, errs.New(errs.Corrupt, "read-back",
				"delivery %s: column %q read back from disk differs from what was converted", delivery, c.Name)
		}
	}
	return stored.Segments, nil
}

// AddStatistics adds a stored segment. A column that it lacks is NULL.
func (t *Totals) AddStatistics(info *segment.Info) {
	t.Rows += info.Rows
	for i, c := range t.table.Columns {
		if at := slices.IndexFunc(info.Columns, func(s segment.ColumnStats) bool { return s.Column == c.ID }); at >= 0 {
			t.Hashes[i].Add(info.Columns[at].Hash)
			t.Nulls[i] += info.Columns[at].Nulls
			continue
		}
		null, _ := segment.Hash(batch.NewConst(schema.NullValue(c.Type), 1).Flatten())
		t.Hashes[i].AddTimes(null, uint64(info.Rows))
		t.Nulls[i] += info.Rows
	}
}
