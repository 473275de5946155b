package node

import (
	"context"
	"iter"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// diskTask checks the files of some entries on one node.
type diskTask struct {
	Entries []schema.ID `json:"entries"`
	Repair  bool        `json:"repair"`
}

// verified is the result of a piece.
type verified struct {
	VerifyResult
	Suspects []schema.ID `json:"suspects,omitempty"` // segments of which a copy is missing or damaged
}

// surveyLosses lists the deliveries with lost files. With sweep, it first removes orphaned and expired files.
func (n *Node) surveyLosses(ctx context.Context, sweep bool) (out verified, err error) {
	if sweep {
		out.SweepResult, err = n.upkeep.Sweep(ctx)
	}
	snap := n.catalog.Snapshot()
	lost := n.losses.scan(ctx, snap)
	out.Lost = loss.Describe(snap, lost)
	unneeded := writtenOff(snap, lost)
	for _, f := range lost {
		if !unneeded[f.Key()] {
			out.Suspects = append(out.Suspects, f.Key())
		}
	}
	return out, err
}

// writtenOff returns the keys of the lost files that no query needs, such as those of deliveries that were healed or
// withdrawn since. They are not reported as damage: nothing could repair them.
func writtenOff(snap *catalog.Snapshot, lost []storage.Replica) map[schema.ID]bool {
	needed, keys := map[schema.ID]bool{}, map[schema.ID]bool{}
	for _, d := range loss.Describe(snap, lost) {
		needed[d.ID] = true
		for _, host := range snap.HostsOf(d.ID) {
			needed[host.ID] = true
		}
	}
	for _, f := range lost {
		keys[f.Key()] = !needed[f.Delivery]
	}
	return keys
}

// verifyDisk also covers superseded files, since a revert may need them.
func (n *Node) verifyDisk(ctx context.Context, task diskTask) (out verified, _ error) {
	snap, c := n.catalog.Snapshot(), &verifier{n: n, out: &out.VerifyResult, repair: task.Repair}
	if lost := n.losses.scanned.Load(); lost != nil {
		c.writtenOff = writtenOff(snap, *lost)
	}

	for _, id := range task.Entries {
		err := n.store.Verify(ctx, c.localSegments(snap.SegmentsOf(id)), func(seg *schema.Segment, err error) {
			out.Segments++
			if err != nil && !n.shouldStore(seg) {
				err = nil // purged or gone cold since the snapshot
			}
			if err != nil && n.mirror != nil { // without one, the check would replace the local file
				out.Suspects = append(out.Suspects, seg.ID)
			}
			c.recordResult(Damage{Segment: &seg.ID}, err, func() error { return n.store.Report(ctx, seg, err) })
		})
		if err != nil {
			return out, err
		}
		if d, ok := snap.Delivery(id); ok {
			c.verifyDelivery(ctx, d)
		}
	}
	return out, ctx.Err()
}

// expects reports whether a file should be on this node's disk. A replica that has yet to arrive is not damage;
// node/repair handles it.
func (c *verifier) expects(f storage.Replica) bool {
	if c.n.replicas != nil {
		return c.n.inventory.Has(f.Key())
	}
	cold := !f.Segment.IsZero() && c.n.catalog.Snapshot().IsCold(f.Delivery, f.Segment)
	return !c.writtenOff[f.Key()] && !cold
}

func (c *verifier) localSegments(all iter.Seq[*schema.Segment]) iter.Seq[*schema.Segment] {
	return func(yield func(*schema.Segment) bool) {
		for seg := range all {
			if (seg.Location != "" || c.expects(storage.SegmentReplica(seg))) && !yield(seg) {
				return
			}
		}
	}
}

// shouldStore reports whether the current catalog still has a segment, and wants it on a disk.
func (n *Node) shouldStore(seg *schema.Segment) bool {
	for now := range n.catalog.Snapshot().SegmentsOf(seg.Delivery) {
		if now.ID == seg.ID {
			return !n.catalog.Snapshot().IsCold(seg.Delivery, seg.ID)
		}
	}
	return false
}

// shouldStoreFile is the counterpart of shouldStore for a side file.
func (n *Node) shouldStoreFile(delivery schema.ID, f catalog.File) bool {
	d, ok := n.catalog.Snapshot().Delivery(delivery)
	return ok && d.HasFiles() && slices.Contains(d.Files, f)
}

// verifier is the state of one verification.
type verifier struct {
	n          *Node
	out        *VerifyResult
	repair     bool
	writtenOff map[schema.ID]bool // keys of lost files that no query needs
}

func (c *verifier) verifyDelivery(ctx context.Context, d *catalog.Delivery) {
	if !d.HasFiles() {
		return
	}

	intact := true
	for _, f := range d.Files {
		ref := storage.FileRef(f)
		if !c.expects(storage.FileReplica(d.Table, d.ID, ref)) {
			intact = false

			continue
		}
		c.out.Files++
		err := c.n.store.VerifyFile(d.Table, d.ID, ref)
		intact = intact && err == nil
		if err != nil && !c.n.shouldStoreFile(d.ID, f) {
			err = nil
		}
		c.recordResult(Damage{File: d.ID.String() + "/" + f.Name}, err,
			func() error { return c.n.store.EnsureFile(ctx, d.Table, d.ID, ref) })
	}

	if intact && len(d.Files) > 0 && !d.Compaction && !d.Purged { // a compaction has no upload to audit
		c.out.Ledgers++
		if err := c.n.loader.Audit(ctx, d); err != nil && c.n.isUnchanged(d) {
			c.recordDamage(Damage{Ledger: &d.ID}, err)
		}
	}
}

// recordResult records the outcome for one file and, in repair mode, heals it.
func (c *verifier) recordResult(what Damage, err error, heal func() error) {
	if err == nil {
		return
	}
	c.recordDamage(what, err)
	if c.repair && heal() == nil {
		c.out.Repaired++
	}
}

func (c *verifier) recordDamage(what Damage, err error) {
	what.Problem = err.Error()
	if len(c.out.Damaged) < maxDamaged {
		c.out.Damaged = append(c.out.Damaged, what)
	} else {
		c.out.Unlisted++
	}
	c.n.log.Warn("damaged", "error", err)
}

// isUnchanged reports whether a delivery has been neither purged nor patched since its record was read.
func (n *Node) isUnchanged(d *catalog.Delivery) bool {
	now, ok := n.catalog.Snapshot().Delivery(d.ID)
	return ok && !now.Purged && now.Patched == d.Patched
}
