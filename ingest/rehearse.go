package ingest

import (
	"context"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// rehearse does everything but write. It converts every record, so that all problems are reported, and tries the commit
// on a catalog snapshot.
func (c *conversion) rehearse(ctx context.Context) (*Receipt, error) {
	defer c.endComparison(nil)
	partitions := sink.NewPartitionCounter(c.target.Table)
	bounds := receipt.EmptyBounds(c.target.Table)
	count := func(b *batch.Batch) error {
		receipt.WidenBounds(bounds, b)
		partitions.Add(b)
		if c.unshelved != nil {
			if err := c.unshelved.Add(b); err != nil {
				return err
			}
		}
		if consume := c.ld.req.consume; consume != nil {
			return consume(b)
		}
		return nil
	}
	if err := c.eachBatch(ctx, count); err != nil {
		return nil, err
	}
	if duplicate, err := c.validate(ctx); duplicate != nil || err != nil {
		return duplicate, err
	}
	if partitions.Exceeded() {
		return nil, sink.TooManyPartitions(c.target.Table)
	}
	if err := c.compareKeys(ctx); err != nil {
		return nil, err
	}

	r := c.receipt()
	r.Rehearsal = true
	r.SetRanges([]schema.Segment{{Rows: c.totals.Rows, Bounds: bounds}}, c.target.Table)
	hold, err := c.judge(ctx, r)
	if err != nil {
		return nil, err
	}
	if hold != "" {
		r.State, r.HeldFor = receipt.StateHeld, hold
	}
	return r, c.rehearseCommit(r)
}

// rehearseCommit tries the commit on a catalog snapshot.
func (c *conversion) rehearseCommit(r *Receipt) error {
	cmd := c.command(r, placeholderSegments(c.target.Table, c.ld.id, c.totals.Rows))
	res, err := c.ld.snapshot().DryRun(cmd)
	if err != nil {
		return txn.Explain(err, c.ld.id)
	}
	if n := len(res.Delivery.Replaced); n > 0 {
		r.Replaced = &res.Delivery.Replaced[n-1]
	}
	return nil
}

// placeholderSegments stands in for rows that are never written.
func placeholderSegments(t *schema.Table, delivery schema.ID, rows int64) []schema.Segment {
	one := schema.Segment{ID: schema.NewID(), Table: t.ID, Delivery: delivery, Rows: rows}
	for _, p := range t.PartitionBy {
		one.Partition = append(one.Partition, schema.NullValue(p.ResultType(t.Columns[t.ColumnByID(p.Column)].Type)))
	}
	return []schema.Segment{one}
}
