package ingest

import (
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// AllDeleted reports whether statements have deleted every row of the delivery.
func (r *Receipt) AllDeleted() bool { return r.Deleted > 0 && r.Accepted == 0 }

func allDeleted(d *catalog.Delivery) bool { return d.Deleted > 0 && d.Accepted == 0 }

// warnOfDeletedRows tells the sender of a duplicate that some of its rows are no longer there.
func (r *Receipt) warnOfDeletedRows() {
	if r.Deleted == 0 || r.Statement != nil {
		return
	}
	var advice string
	if r.AllDeleted() && r.Amends == nil {
		advice = "; to load it anew, send it with force=1 and mode=append"
	}
	r.warn("this file was loaded before, and %d of its %s %s deleted since; sending it again does not restore "+
		"deleted rows%s", r.Deleted, plural.Count(r.Deleted+r.Accepted, "row"), plural.Pick(r.Deleted, "was", "were"),
		advice)
}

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
