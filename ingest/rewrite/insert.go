package rewrite

import (
	"context"
	"reflect"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/ingest/write"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errcode"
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
	Listed   bool          // the statement lists the rows, so they have an order like the lines of a file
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
		for _, w := range rw.FollowOptOuts(ctx, r.DeliveryID) {
			expr.WarningsOf(ctx).Add(w)
		}
	}
	return r, write.Classify(ctx, err)
}

func (rw *Rewriter) insert(ctx context.Context, in *Insertion) (*receipt.Receipt, error) {
	if r, err := rw.Repeated(ctx, in.Table.Name, &in.Statement); r != nil || err != nil {
		return r, err
	}
	started := time.Now()
	durability, err := rw.writer.ReceiptDurability(write.AckDefault, in.Table.Name)
	if !in.Listed { // a query can be run again, and an analyst's work must not stop while the store is down
		durability, err = rw.writer.Durability(write.AckDefault)
	}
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
	commit := txn.Delivery{Command: cmd, Started: started, Replaces: in.Replaces}
	for {
		r, err := rw.commitDelivery(ctx, d, durability, commit)
		if in.Expect == 0 || !errcode.Is(err, errcode.TableChanged) || !followOrigin(rw.writer.Snapshot(), in, cmd) {
			return r, err
		}
	}
}

// followOrigin lets an insertion follow others that have only added to the origin of its table, as when each of several
// copies another hospital's rows. It reports false if the table has changed in any other way, or not at all.
func followOrigin(snap *catalog.Snapshot, in *Insertion, cmd *catalog.CommitDelivery) bool {
	today, exists := snap.TableByID(in.Table.ID)
	if !exists || today.Version <= cmd.Expect {
		return false
	}
	isLikeToday := func(t *schema.Table) bool {
		a, b := *t, *today
		a.Version, a.Traits, b.Traits = b.Version, a.WithoutLists(), b.WithoutLists()
		return reflect.DeepEqual(a, b)
	}
	wasPlannedOn := func(t *schema.Table) bool { return t.Version == in.Expect && isLikeToday(t) }
	if !isLikeToday(in.Table) && !slices.ContainsFunc(snap.Definitions(today.ID), wasPlannedOn) {
		return false
	}

	next := *in.Table
	next.Version = today.Version + 1
	next.AddLists(today.Provenance)
	cmd.Expect, cmd.Table = today.Version, &next
	if isLikeToday(&next) && next.Hospitals == today.Hospitals && next.Originals == today.Originals {
		cmd.Table = nil
	}
	return true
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

	if in.Listed {
		rows = sink.Numbered(t, rows)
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
