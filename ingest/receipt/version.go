package receipt

import (
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// Inherit turns r, which describes rewritten rows, into the receipt of the delivery's next version. The facts about the
// original upload come from was, and c is added to its changes.
func (r *Receipt) Inherit(was *Receipt, c Change) {
	now := *was
	now.DeliveryID = r.DeliveryID
	now.Accepted = r.Accepted
	now.Segments = r.Segments
	for i := range r.Columns {
		for j := range was.Columns {
			if was.Columns[j].Name == r.Columns[i].Name {
				r.Columns[i].Form = was.Columns[j].Form
				r.Columns[i].Evidence = was.Columns[j].ProofOfPoint()
			}
		}
	}

	now.Columns = r.Columns
	now.Duplicate = false
	now.Comparison = nil
	now.Deleted += c.Gone
	now.Changes = append(now.Changes[:len(now.Changes):len(now.Changes)], c)
	*r = now
}

// KeepCodes takes from an earlier receipt the codes that Measure could not list, for the next period's comparison.
func (r *Receipt) KeepCodes(was *Receipt) {
	for i := range r.Columns {
		for _, c := range was.Columns {
			if now := &r.Columns[i]; c.Name == now.Name && c.Type == now.Type && now.Codes == nil {
				now.Codes = c.Codes
			}
		}
	}
}

// FollowSegments takes the counts and the segments from the catalog, if d's segments can have changed after its receipt
// was written: d shares segments, a key has moved its rows, or an erasure has patched it.
func (r *Receipt) FollowSegments(snap *catalog.Snapshot, d *catalog.Delivery) {
	if !d.Borrows && !d.Moved && d.Patched == 0 {
		return
	}
	r.Accepted, r.Deleted = d.Accepted, d.Deleted
	r.Excluded = d.Excluded
	r.Segments = []Segment{}
	for _, s := range schema.WithoutTombstones(stored.Segments(snap, d.ID)) {
		r.Segments = append(r.Segments, Segment{ID: s.ID, Rows: s.LiveRows(), Bytes: s.Bytes, SHA256: s.SHA256})
	}
}
