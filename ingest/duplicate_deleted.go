package ingest

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/schema"
)

func allDeleted(d *catalog.Delivery) bool { return d.Deleted > 0 && d.Accepted == 0 }

// skipDeleted moves the load's identity past the deliveries of its content that have no row left, if the file has been
// loaded anew since, or if this load is forced to append it. Each new load gets the next identity of a fixed sequence,
// so that repeating it finds a duplicate again.
func (ld *load) skipDeleted(snap *catalog.Snapshot, t *schema.Table) {
	req := ld.req
	anew := req.Force && !req.replaces() && req.Amends.IsZero()
	for {
		d, ok := snap.Find(t.ID, req.slot(), ld.sha, ld.options)
		if !ok || d.Removed != 0 || !allDeleted(d) || loss.IsEmptied(snap, d) {
			return
		}

		next := deriveDigest(ld.options, "anew")
		if successor, ok := snap.Find(t.ID, req.slot(), ld.sha, next); !anew && (!ok || successor.Removed != 0) {
			return
		}
		ld.options = next
	}
}
