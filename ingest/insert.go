package ingest

import (
	"context"
	"crypto/sha256"

	"github.com/assaydb/assay/ingest/infer"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/sink"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/raft/settings"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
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

// Statement identifies an SQL statement and its author.
type Statement struct {
	Text string
	By   string
	Key  string // optional idempotency key
}

// identity stands in for the content hash. It repeats only if the idempotency key does.
func (s *Statement) identity(id schema.ID) schema.Digest {
	if s.Key == "" {
		return sha256.Sum256(append([]byte("statement\x00"), id[:]...))
	}
	return sha256.Sum256([]byte("key\x00" + s.By + "\x00" + s.Key))
}

// newStatement starts a load for a statement's rows.
func (l *Loader) newStatement(table, source, period string) (*load, error) {
	ld, err := l.newLoad(Request{Table: table, Source: source, Period: period, Mode: ModeAppend})
	ld.options = stored.StatementOptions()
	if err == nil {
		ld.erased, err = l.erased.List(ld.snapshot())
	}
	return ld, err
}

// Insert commits the rows of a statement as a delivery, with the same guarantees as Load.
func (l *Loader) Insert(ctx context.Context, in *Insertion) (*Receipt, error) {
	var r *Receipt
	spec := statementJob(ctx, in.Table)
	spec.Claim.Table = 0
	err := l.cfg.Pieces.Do(ctx, spec, func(ctx context.Context) (err error) {
		r, err = l.insert(ctx, in)
		return err
	})
	return r, classify(ctx, err)
}

func (l *Loader) insert(ctx context.Context, in *Insertion) (*Receipt, error) {
	if r, err := l.Repeated(ctx, in.Table.Name, &in.Statement); r != nil || err != nil {
		return r, err
	}

	ld, err := l.newStatement(in.Table.Name, "", "")
	if err == nil {
		ld.inserts, ld.replaces = in.Table, in.Replaces
		err = l.authorize(ctx, ld)
	}
	if err != nil {
		return nil, err
	}

	ld.sha = in.identity(ld.id)
	target := &infer.Target{Table: in.Table, Version: in.Expect, Changed: in.Expect != in.Table.Version}
	rows, large, err := l.peekRows(ctx, in)
	if err != nil {
		return nil, err
	} else if large {
		return ld.insertInPieces(ctx, in, target, rows)
	}
	list := ld.followList(in.Table)
	sealed, r, err := ld.storeRows(ctx, target, list.Follow(rows), func(r *Receipt, _ *storage.Draft) error {
		r.Statement = l.insertNote(&in.Statement)
		return ld.checkInsertedEntries(ctx, list, in.Table, r)
	})
	if err != nil {
		return nil, err
	}
	warnOfExcluded(ctx, r.Excluded)
	return ld.propose(ctx, target, sealed, r, "")
}

// Repeated returns the receipt of the live delivery made by a statement with the same key, or nil.
func (l *Loader) Repeated(ctx context.Context, table string, s *Statement) (*Receipt, error) {
	t, ok := l.cfg.Catalog.Snapshot().Table(table)
	if s.Key == "" || !ok {
		return nil, nil
	}

	probe := s.identity(schema.ID{})
	d, ok := l.cfg.Catalog.Snapshot().Find(t.ID, catalog.Slot{}, probe, stored.StatementOptions())
	if !ok || d.Removed != 0 {
		return nil, nil
	}

	r, err := l.receipts().Duplicate(ctx, d, t.Name)
	if err == nil && r.Statement != nil && !s.madeNote(r.Statement) {
		return nil, errs.New(errs.Meaning, "idempotency-key-reused",
			"the key was used for another statement, which made delivery %s", d.ID).
			WithHint("use a new key for each statement")
	}
	return r, err
}

// storeRows writes, verifies, seals and replicates rows that need no conversion. complete finishes the receipt and may
// add side files.
func (ld *load) storeRows(
	ctx context.Context, target *infer.Target, rows storage.Stream, complete func(*Receipt, *storage.Draft) error,
) (*storage.Sealed, *Receipt, error) {
	cfg := &ld.loader.cfg
	draft, err := cfg.Store.Begin(ctx, ld.id, target.Table, ld.draftOptions())
	if err != nil {
		return nil, nil, err
	}
	defer draft.Abort() // does nothing once sealed

	totals := sink.NewTotals(target.Table)
	rows = ld.screen(target.Table).Stream(rows, &totals.Excluded)
	if err := supersede.Write(ctx, cfg.sort(), draft, target.Table, totals.Track(rows)); err != nil {
		return nil, nil, err
	}
	failpoint.Hit("statement/written")
	segments, err := totals.Verify(ctx, ld.id, draft)
	if err != nil {
		return nil, nil, err
	}

	r := receipt.New(ld.identity(), target, totals)
	r.AddSegments(segments, target.Table)
	if err := complete(r, draft); err != nil {
		return nil, nil, err
	}
	if err := draft.File(receipt.FileName, r.Encode); err != nil {
		return nil, nil, err
	}

	sealed, err := draft.Seal(ctx)
	if err != nil {
		return nil, nil, err
	}
	failpoint.Hit("statement/sealed")
	if err := ld.checkSealed(sealed); err != nil {
		return nil, nil, err
	}
	return sealed, r, ld.replicate(ctx, sealed)
}
