package ingest

import (
	"cmp"
	"context"
	"encoding/base64"
	"io"

	"github.com/assaydb/assay/ingest/lifecycle"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Rejects returns a delivery's rejected records. The caller must close the reader. Without rejects the output is empty,
// except for the CSV header.
func (l *Loader) Rejects(ctx context.Context, delivery schema.ID, format reject.Format) (io.ReadCloser, error) {
	export := func(r *reject.Reader, w io.Writer) error { return r.Export(w, format) }
	return l.writer.Receipts().StreamRejects(ctx, l.writer.Caller(ctx), delivery, export)
}

// Resend returns a delivery's open rejects in the sender's dialect, to be corrected and loaded with Request.Amends.
func (l *Loader) Resend(ctx context.Context, delivery schema.ID, wording reject.Wording) (io.ReadCloser, error) {
	all := func(*reject.Record) bool { return true }
	return l.writer.Receipts().Resend(ctx, l.writer.Caller(ctx), delivery, wording, all)
}

// EachReject calls fn for every rejected record of a delivery, in file order. Invalid UTF-8 is passed as Base64.
func (l *Loader) EachReject(ctx context.Context, d *catalog.Delivery, fn func(RejectRecord) error) error {
	if lifecycle.IsRetired(l.cfg.Catalog.Snapshot(), d) {
		return nil
	}
	return l.writer.Receipts().EachReject(ctx, d, func(r *reject.Record) error {
		return fn(RejectRecord{
			Line: r.Line, ByteOffset: r.ByteOffset, Column: r.Column, Reason: r.Reason,
			Raw:      cmp.Or(r.Raw, base64.StdEncoding.EncodeToString(r.RawBase64)),
			RawBytes: max(r.RawBytes, int64(len(r.Raw)+len(r.RawBase64))),
		})
	})
}

// RejectRecord is a row of assay.rejects. The type is unnamed so that the planner can use it without this package.
type RejectRecord = struct {
	Line, ByteOffset    int64
	Column, Reason, Raw string
	RawBytes            int64
}
