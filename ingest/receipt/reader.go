package receipt

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/access/permit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment"
)

// Store reads the files of deliveries; *storage.Store implements it.
type Store interface {
	stored.Scanner
	OpenFile(ctx context.Context, table uint32, delivery schema.ID, ref storage.FileRef) (io.ReadCloser, error)
	Stats(ctx context.Context, seg *schema.Segment) (*segment.StatsFile, error)
}

// Reader reads the side files of deliveries. Only the methods that take a caller check rights. It is
// safe for concurrent use.
type Reader struct {
	Store Store
	// Snapshot returns the newest catalog, or the catalog as a transaction sees it.
	Snapshot func() *catalog.Snapshot
	// WithoutLiterals returns an SQL statement without its literals and comments.
	WithoutLiterals func(sql string) string
}

// Read reads a delivery's receipt file and completes it from the catalog.
func (rd Reader) Read(ctx context.Context, d *catalog.Delivery) (*Receipt, error) {
	r, err := rd.Decode(ctx, d)
	if err != nil {
		return nil, err
	}

	snap := rd.Snapshot()
	r.HideLiterals(rd.WithoutLiterals)
	r.SetCommit(snap.BeforeMoves(d))
	r.FollowSegments(snap, d)
	r.addAmendments(snap, d)
	return r, nil
}

// addAmendments adds the delivery's live corrections to its receipt.
func (r *Receipt) addAmendments(snap *catalog.Snapshot, d *catalog.Delivery) {
	r.Amended = snap.Amended(d)
	r.AmendedBy = nil
	for _, a := range snap.Amendments(d.ID) {
		r.AmendedBy = append(r.AmendedBy, a.ID)
	}
}

// ReadOrSummary is Read for work that can proceed if the receipt file is lost for good.
func (rd Reader) ReadOrSummary(ctx context.Context, d *catalog.Delivery) (*Receipt, error) {
	r, err := rd.Read(ctx, d)
	if loss.Confirmed(err) {
		return rd.Summary(d), nil
	}
	return r, err
}

// ForCaller returns the redacted receipt of a delivery in any state, if the caller may see it.
func (rd Reader) ForCaller(ctx context.Context, caller permit.Caller, delivery schema.ID) (*Receipt, error) {
	if err := caller.Receipt(delivery); err != nil {
		return nil, err
	}

	d, h, err := stored.Lookup(rd.Snapshot(), delivery)
	if err != nil {
		return nil, err
	}

	r, err := rd.Read(ctx, d)
	if err != nil && rd.isRejected(d) { // nothing repairs or mirrors the receipt of a rejected delivery
		r = rd.Summary(d)
		err = nil
	}
	if err == nil {
		r.Redact(caller)
	}
	if h == nil || err != nil {
		return r, err
	}

	r.State, r.HeldFor = StateHeld, h.Reason
	r.NeedsMode = h.IsUndecided() && !h.Rejected
	if h.Rejected {
		r.State = StateRejected
	}
	return r, nil
}

// Decode returns a receipt as it is stored.
func (rd Reader) Decode(ctx context.Context, d *catalog.Delivery) (*Receipt, error) {
	text, err := rd.readText(ctx, d)
	if err != nil {
		return nil, fmt.Errorf("read the receipt of delivery %s: %w", d.ID, err)
	}
	r, err := decodeReceipt(text)
	if err != nil {
		return nil, errs.New(errs.Corrupt, "bad-receipt", "the receipt of delivery %s cannot be read: %w", d.ID, err)
	}
	if d.Moved { // such a version has a copy of its original's file
		r.DeliveryID = d.ID
	}
	return r, nil
}

// Summary returns the part of a receipt that the catalog records.
func (rd Reader) Summary(d *catalog.Delivery) *Receipt {
	r := &Receipt{
		DeliveryID: d.ID, Source: d.Source, Period: d.Period, SHA256: d.SHA256, BytesIn: d.BytesIn,
		RecordsIn: d.RecordsIn, Accepted: d.Accepted, Rejected: d.Rejected, Deleted: d.Deleted, Excluded: d.Excluded,
		Blank: d.Blank, Header: d.Header, Preamble: d.Ledger.Preamble, Trailer: d.Ledger.Trailer,
		Ledger:   ByteLedger{d.Ledger.Text, d.Ledger.Accepted, d.Ledger.Rejected, d.Ledger.Skipped},
		LoadedAt: time.UnixMicro(d.LoadedAt).UTC(), Columns: []Column{}, Segments: []Segment{},
		Warnings: []string{"the original receipt is unavailable; these counts come from the catalog"},
	}
	if t, ok := rd.Snapshot().TableByID(d.Table); ok {
		r.Table = t.Name
	}
	r.SetCommit(d)
	return r
}

// Duplicate returns the receipt of a live delivery as the answer to a request that repeats it.
func (rd Reader) Duplicate(ctx context.Context, d *catalog.Delivery, table string) (*Receipt, error) {
	r, err := rd.ReadOrSummary(ctx, d)
	if err != nil {
		return nil, err
	}
	r.Table = table
	r.Duplicate = true
	r.Fixed, r.Readers = nil, "" // this load creates nothing
	r.warnOfDeletedRows()
	return r, nil
}

// warnOfDeletedRows tells the sender of a duplicate that some of its rows are no longer there.
func (r *Receipt) warnOfDeletedRows() {
	if r.Deleted == 0 || r.Statement != nil {
		return
	}
	var advice string
	if r.AllDeleted() && r.Amends == nil {
		advice = "; to load it anew, send it with force=1 and mode=append"
	}
	r.Warn("this file was loaded before, and %d of its %s %s deleted since; sending it again does not restore "+
		"deleted rows%s", r.Deleted, plural.Count(r.Deleted+r.Accepted, "row"), plural.Pick(r.Deleted, "was", "were"),
		advice)
}

// OpenFile opens a side file. The error is of kind NotFound if the delivery has no such file, and Gone if its files
// were removed on purpose.
func (rd Reader) OpenFile(ctx context.Context, d *catalog.Delivery, name string) (io.ReadCloser, error) {
	if d.Purged && d.Removed > rd.Snapshot().Horizon() {
		return nil, errs.New(errs.Gone, "purged", "an erasure has removed the files of delivery %s", d.ID).
			WithHint("use the delivery that is now live for its source and period")
	}
	if d.Purged {
		return nil, errs.New(errs.Gone, "purged", "delivery %s is past retention: its files are gone", d.ID)
	}
	if f, ok := d.File(name); ok {
		r, err := rd.Store.OpenFile(ctx, d.Table, d.ID, storage.FileRef(f))
		if err != nil && rd.isRejected(d) {
			return nil, errs.New(errs.Gone, "purged", "delivery %s was rejected: its files are gone", d.ID)
		}
		return r, err
	}
	if loss.IsEmptied(rd.Snapshot(), d) {
		return nil, errEmptied(d)
	}
	return nil, errs.New(errs.NotFound, "no-file", "delivery %s has no file %s", d.ID, name)
}

func (rd Reader) isRejected(d *catalog.Delivery) bool {
	h, ok := rd.Snapshot().Held(d.ID)
	return ok && h.Rejected
}

// errEmptied reports a side file of an emptied delivery as lost; see loss.Confirmed.
func errEmptied(d *catalog.Delivery) error {
	return errs.New(errs.NotFound, "segment-lost", "a restore emptied delivery %s: %w", d.ID, fs.ErrNotExist).
		WithHint("send its file again, or replace its slot")
}

// OpenRejects opens a delivery's rejected records, of which there may be none. The caller must close the reader.
func (rd Reader) OpenRejects(ctx context.Context, d *catalog.Delivery) (*reject.Reader, error) {
	f, err := rd.OpenFile(ctx, d, reject.FileName)
	if errs.Is(err, errs.NotFound) && d.Rejected == 0 {
		return reject.Empty(), nil
	}
	if err != nil {
		return nil, err
	}
	return reject.NewReader(f)
}

// EachReject calls visit for every rejected record of a delivery, in file order.
func (rd Reader) EachReject(ctx context.Context, d *catalog.Delivery, visit func(*reject.Record) error) error {
	rejects, err := rd.OpenRejects(ctx, d)
	if err != nil {
		return err
	}
	defer rejects.Close()
	return rejects.Each(visit)
}

// WithRejects calls read with a delivery's rejected records, unless it has none or has lost them for good.
func (rd Reader) WithRejects(ctx context.Context, d *catalog.Delivery, read func(*reject.Reader) error) error {
	if _, ok := d.File(reject.FileName); !ok {
		return nil
	}
	rejects, err := rd.OpenRejects(ctx, d)
	if loss.Confirmed(err) {
		return nil
	} else if err != nil {
		return err
	}
	defer rejects.Close()
	return read(rejects)
}

// CopyFile copies a side file of a delivery into the draft of its next version.
func (rd Reader) CopyFile(ctx context.Context, old *catalog.Delivery, name string, draft *storage.Draft) error {
	from, err := rd.OpenFile(ctx, old, name)
	if err != nil {
		return err
	}
	defer from.Close()
	return draft.File(name, func(out io.Writer) error {
		_, err := object.CopyStream(out, from)
		return err
	})
}

// AfterMoves returns the version that stands for a delivery some of whose results were superseded, if the caller may
// know of it, or else id. So the ID on a receipt keeps working.
func (rd Reader) AfterMoves(caller permit.Caller, id schema.ID) schema.ID {
	if next := rd.Snapshot().AfterMoves(id); next != id {
		if _, err := caller.Delivery(next); err == nil {
			return next
		}
	}
	return id
}
