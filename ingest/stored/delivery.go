package stored

import (
	"crypto/sha256"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Lookup finds a delivery in any state. h is non-nil if the delivery awaits approval or was rejected.
func Lookup(snap *catalog.Snapshot, delivery schema.ID) (d *catalog.Delivery, h *catalog.Held, err error) {
	if d, ok := snap.Delivery(delivery); ok && !d.Compaction {
		return d, nil, nil
	}
	if h, ok := snap.Held(delivery); ok {
		return &h.Delivery, h, nil
	}
	return nil, nil, errs.New(errs.NotFound, "unknown-delivery", "there is no delivery %s", delivery)
}

// Find is Lookup for a caller that treats held deliveries like any other.
func Find(snap *catalog.Snapshot, delivery schema.ID) (*catalog.Delivery, error) {
	d, _, err := Lookup(snap, delivery)
	return d, err
}

// StatementOptions returns the catalog.Delivery.Options of rows that SQL has produced, which have no load options.
func StatementOptions() schema.Digest { return sha256.Sum256([]byte("rows of a statement")) }

// IsInserted reports whether a delivery holds the rows of a statement, not of a file.
func IsInserted(d *catalog.Delivery) bool { return d.Options == StatementOptions() }

// IsFile reports whether a delivery holds records that a load has read from a file.
func IsFile(d *catalog.Delivery) bool {
	return !IsInserted(d) && d.RecordsIn > 0 && !d.KeepsDeletions()
}

// EmptyPeriodDigest returns the catalog.Delivery.SHA256 of a declaration that a source has nothing to send.
func EmptyPeriodDigest(source, period string) schema.Digest {
	return sha256.Sum256([]byte("nothing to send\x00" + source + "\x00" + period))
}

// DeclaresEmptyPeriod reports whether a delivery is such a declaration.
func DeclaresEmptyPeriod(d *catalog.Delivery) bool {
	return IsInserted(d) && d.SHA256 == EmptyPeriodDigest(d.Source, d.Period)
}

// AcceptedRows adds up the accepted rows of deliveries.
func AcceptedRows(deliveries []*catalog.Delivery) (rows int64) {
	for _, d := range deliveries {
		rows += d.Accepted
	}
	return rows
}

// Segments returns the segments that hold a delivery's rows. Unlike catalog.Snapshot.RowsOf, it knows held deliveries.
func Segments(snap *catalog.Snapshot, id schema.ID) []schema.Segment {
	if _, committed := snap.Delivery(id); committed {
		return snap.RowsOf(id)
	}
	h, held := snap.Held(id)
	if !held {
		return nil
	}
	for i := range h.Segments {
		seg, d := &h.Segments[i], &h.Delivery
		seg.Table, seg.Delivery = d.Table, d.ID
		seg.Parts = []schema.Part{{Delivery: d.ID, Source: d.Source, Period: d.Period, Rows: seg.Rows, Live: true}}
	}
	return h.Segments
}

// LiveSegments returns the segments of a live delivery, without tombstones. It stops once they hold enough rows.
func LiveSegments(snap *catalog.Snapshot, d *catalog.Delivery, enough int64) (segments []schema.Segment) {
	if now, ok := snap.Delivery(d.ID); !ok || now.Removed != 0 {
		return nil
	}
	for _, s := range schema.WithoutTombstones(snap.RowsOf(d.ID)) {
		enough -= s.LiveRows()
		segments = append(segments, s)
		if enough <= 0 {
			break
		}
	}
	return segments
}

// AllParts returns the parts under which a scan reads every row of a segment's file, live or not, with the delivery
// IDs that the file itself stores.
func AllParts(parts []schema.Part) (all []schema.Part) {
	for _, p := range parts {
		all = append(all, schema.Part{
			Delivery: p.StoredID(), Source: p.Source, Period: p.Period, Rows: p.Rows, Live: true,
		})
	}
	return all
}
