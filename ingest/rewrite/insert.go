package rewrite

import (
	"context"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Insertion is the output of a statement, to be stored as one delivery.
type Insertion struct {
	Table    *schema.Table  // the rows' schema, with IDs assigned; a version after Expect is committed with them
	Expect   uint32         // required table version; 0 creates the table
	Replaces *settings.Move // from the table that the new one replaces, or nil
	Rows     func(context.Context) (*batch.Batch, error)
	Query    *pieces.Query // instead of Rows
	Statement
}

// Insert commits the rows of a statement as a delivery, with the guarantees of a load. The receipt is nil if there was
// nothing to commit.
func (rw *Rewriter) Insert(ctx context.Context, in *Insertion) (*receipt.Receipt, error) {
	var r *receipt.Receipt
	spec := txn.JobOfStatement(ctx, in.Table)
	spec.Claim.Table = 0 // it replaces no segment, so the table's compaction may go on
	err := rw.cfg.Pieces.Do(ctx, spec, func(ctx context.Context) (err error) {
		r, err = rw.insert(ctx, in)
		return err
	})
	if err == nil && r != nil {
		if note := rw.ListMergedNumbers(ctx, r.DeliveryID); note != "" {
			expr.WarningsOf(ctx).Add(expr.Warning{Code: "opt-out-carried", Message: note})
		}
	}
	return r, write.Classify(ctx, err)
}

func (rw *Rewriter) insert(ctx context.Context, in *Insertion) (*receipt.Receipt, error) {
	if r, err := rw.Repeated(ctx, in.Table.Name, &in.Statement); r != nil || err != nil {
		return r, err
	}
	started := time.Now()
	durability, err := rw.writer.Durability(write.AckDefault)
	if err != nil {
		return nil, err
	}
	if err := rw.authorizeInsert(ctx, in); err != nil {
		return nil, err
	}

	d, err := rw.writeInsertion(ctx, in, durability)
	if d == nil || err != nil {
		return nil, err
	}
	if err := rw.authorizeInsert(ctx, in); err != nil { // a right may have been revoked meanwhile
		return nil, err
	}

	cmd := commandFor(d)
	cmd.Expect = in.Expect
	cmd.Delivery.Append = true
	cmd.Delivery.Reinstates = in.Table.HasKey() // an inserted row counts even if its key was deleted before
	if in.Expect != in.Table.Version {
		cmd.Table = in.Table
	}
	return rw.commitDelivery(ctx, d, durability, txn.Delivery{Command: cmd, Started: started, Replaces: in.Replaces})
}

func (rw *Rewriter) authorizeInsert(ctx context.Context, in *Insertion) error {
	caller := rw.writer.Caller(ctx)
	if in.Replaces != nil {
		if err := caller.Define(in.Replaces.From.Name); err != nil {
			return err
		}
	}
	return caller.Insert(in.Table)
}

// writeInsertion writes a small insertion on this node, and a large one in pieces.
func (rw *Rewriter) writeInsertion(
	ctx context.Context, in *Insertion, durability write.Durability,
) (*write.Delivery, error) {
	t := in.Table
	spec := write.Spec{Table: t, ID: schema.NewID(), Durability: durability, Quota: &write.Quota{Database: t.Database}}
	rows, large, err := rw.peekRows(ctx, in)
	if err != nil {
		return nil, err
	}
	if large {
		return rw.insertInPieces(ctx, in, spec, rows)
	}

	list := rw.followList(t)
	d, err := rw.writer.WriteDelivery(ctx, spec, list.Follow(rows), func(r *receipt.Receipt, _ *write.Draft) error {
		r.SHA256 = in.identity()
		r.Statement = rw.insertNote(&in.Statement)
		return rw.checkInsertedEntries(ctx, list, t, r)
	})
	if err != nil {
		return nil, err
	}
	warnOfExcluded(ctx, d.Receipt.Excluded)
	return d, nil
}

// warnOfExcluded tells the author of a statement that not all of its rows were stored.
func warnOfExcluded(ctx context.Context, rows int64) {
	if rows > 0 {
		text := receipt.DescribeExcluded(rows, "row")
		expr.WarningsOf(ctx).Add(expr.Warning{Code: "erased-rows-excluded", Message: text})
	}
}
