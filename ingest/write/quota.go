package write

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Quota names the storage quotas that new rows count against. The catalog enforces them when it commits; the checks
// here refuse sooner, before the disk fills up.
type Quota struct {
	Database, Source string
	// MayBeDuplicate, if set, reports whether unfinished content of this size may repeat a stored delivery. A file that
	// is sent again needs no room, and its sender must learn that it has arrived. It may be called concurrently.
	MayBeDuplicate func(bytes int64) bool
}

// CheckQuota fails if unfinished content, of which so many bytes are written, does not fit.
func (w *Writer) CheckQuota(q *Quota, bytes int64) error {
	err := w.Snapshot().CheckQuotas(q.Database, q.Source, bytes, time.Now().UnixMicro())
	if err != nil && q.MayBeDuplicate != nil && q.MayBeDuplicate(bytes) {
		return nil
	}
	return err
}

// withinQuota returns a hook that fails the draft at the first segment that does not fit, and passes the other segments
// to next, which may be nil.
func (d *Draft) withinQuota(next segmentHook) segmentHook {
	q := d.spec.Quota
	if q == nil || !d.writer.Snapshot().HasQuota(q.Database, q.Source) {
		return next
	}

	var bytes atomic.Int64
	return func(ctx context.Context, c storage.Replica, body *storage.RawFile) error {
		if err := d.writer.CheckQuota(q, bytes.Add(c.Bytes)); err != nil || next == nil {
			return err
		}
		return next(ctx, c, body)
	}
}

// WaiveQuota exempts the draft from the check in Seal. It is for a file that turns out to replace its own lost files.
func (d *Draft) WaiveQuota() { d.spec.Quota = nil }

func (d *Draft) checkSealed(sealed *storage.Sealed) error {
	q := d.spec.Quota
	if q == nil {
		return nil
	}

	bytes := sealed.Bytes
	for _, f := range sealed.Files {
		bytes += f.Bytes
	}
	err := d.writer.CheckQuota(&Quota{Database: q.Database, Source: q.Source}, bytes) // it is no duplicate
	d.writer.DiscardOverQuota(err, sealed.Table, sealed.Delivery)
	return err
}

// DiscardOverQuota removes the files of a delivery if refusal comes from a quota. Repair would leave them for a day, in
// which repeated attempts could fill the disk.
func (w *Writer) DiscardOverQuota(refusal error, table uint32, delivery schema.ID) {
	if !IsOverQuota(refusal) || delivery.IsZero() || w.Snapshot().References(delivery) {
		return
	}
	if err := w.Store.RemoveDelivery(table, delivery); err != nil {
		w.Logger.Warn("could not remove a refused delivery; repair will", "delivery", delivery, "error", err)
	}
}

// IsOverQuota reports whether a storage quota has caused err.
func IsOverQuota(err error) bool {
	e := errs.As(err)
	return e != nil && e.Code == catalog.CodeOverQuota
}
