package rewrite

import (
	"context"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// commandFor begins the command that commits a delivery which no file has brought.
func commandFor(d *write.Delivery) *catalog.CommitDelivery {
	cmd := &catalog.CommitDelivery{Delivery: d.Receipt.Delivery(d.Table.ID), Segments: d.Sealed.Segments}
	cmd.Delivery.Options = stored.StatementOptions()
	cmd.Delivery.Screened = d.Screened
	write.DescribeFiles(&cmd.Delivery, d.Table, d.Sealed)
	return cmd
}

// commitDelivery commits d, and returns its receipt once the commit is durable.
func (rw *Rewriter) commitDelivery(
	ctx context.Context, d *write.Delivery, durability write.Durability, commit txn.Delivery,
) (*receipt.Receipt, error) {
	w, r := rw.writer, d.Receipt
	commit.Command.StartedAt = txn.StartedAt(ctx, w.Snapshot(), commit.Started)
	if err := w.Recheck(ctx, d.Table, commit.Command); err != nil {
		return nil, err
	}
	res, err := rw.cfg.Committer.Begin().CommitDelivery(ctx, commit)
	if err != nil {
		return nil, err
	}

	if res.Duplicate { // a statement with the same idempotency key has come first
		if err := w.EnsureReplicated(ctx, durability, res.Delivery); err != nil {
			return nil, err
		}
	}
	if err := w.AwaitCommit(ctx, durability, res.Delivery); err != nil {
		return nil, err
	}
	if res.Duplicate {
		return w.Receipts().Duplicate(ctx, res.Delivery, r.Table)
	}

	r.SetCommit(res.Delivery)
	w.LogDelivery(r, commit.Started)
	return r, nil
}

// EmptySlot replaces a slot's deliveries with one that has no rows, and returns its ID. Reverting them instead would
// restore their predecessors. successor is the period under which the slot's rows now stand.
func (rw *Rewriter) EmptySlot(
	ctx context.Context, t *schema.Table, slot catalog.Slot, successor string, durability write.Durability,
) (schema.ID, error) {
	if err := rw.writer.Caller(ctx).Load(t.Name, slot.Source, schema.ID{}); err != nil {
		return schema.ID{}, err
	}

	started := time.Now()
	spec := write.Spec{Table: t, ID: schema.NewID(), Source: slot.Source, Period: slot.Period, Durability: durability}
	d, err := rw.writer.WriteDelivery(ctx, spec, stored.NoRows, func(r *receipt.Receipt, _ *write.Draft) error {
		r.SHA256 = new(Statement).identity()
		r.Statement = receipt.NewNote(receipt.ReplacedPrefix+successor, "")
		return nil
	})
	if err != nil {
		return schema.ID{}, err
	}

	cmd := commandFor(d)
	cmd.Expect = t.Version
	cmd.Replace = true
	_, err = rw.commitDelivery(ctx, d, durability, txn.Delivery{Command: cmd, Started: started})
	return spec.ID, err
}
