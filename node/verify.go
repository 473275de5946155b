package node

import (
	"context"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/node/upkeep"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/loss"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// Damage names one file or object that does not match its checksum.
type Damage struct {
	Segment *schema.ID `json:"segment,omitempty"`
	File    string     `json:"file,omitempty"`   // a side file, as delivery/name
	Object  string     `json:"object,omitempty"` // a key in the mirror
	Ledger  *schema.ID `json:"ledger,omitempty"` // a delivery whose row counts do not add up
	Problem string     `json:"problem"`
}

// VerifyResult is the outcome of Verify or Repair.
type VerifyResult struct {
	Segments int64    `json:"segments"`
	Files    int64    `json:"files"`
	Ledgers  int64    `json:"ledgers"` // deliveries audited against their receipt and rejects
	Damaged  []Damage `json:"damaged"` // the first maxDamaged
	Repaired int64    `json:"repaired"`
	Unlisted int64    `json:"unlisted,omitempty"` // damaged files beyond maxDamaged
	upkeep.SweepResult

	Lost []loss.Delivery `json:"lost,omitempty"` // deliveries to send again
}

const maxDamaged = 100

// Verify checks the checksums of every segment, side file and mirror object. It rewrites damaged mirror objects but
// changes no local file.
func (n *Node) Verify(ctx context.Context, report func(done, total int64)) (any, error) {
	return n.verify(ctx, report, false)
}

// Repair verifies, restores damaged and missing files from the mirror, and removes orphaned and expired files.
func (n *Node) Repair(ctx context.Context, report func(done, total int64)) (any, error) {
	v, err := n.verify(ctx, report, true)
	if err != nil {
		return v, err
	}
	v.SweepResult, err = n.upkeep.Sweep(ctx)
	return v, err
}

// verify also covers superseded files, since a revert may need them.
func (n *Node) verify(ctx context.Context, report func(done, total int64), repair bool) (*VerifyResult, error) {
	c := &verifier{n: n, out: &VerifyResult{Damaged: []Damage{}}, repair: repair, report: report}
	snap := n.catalog.Snapshot()
	c.surveyLosses(ctx, snap)
	segments := c.localSegments(snap.AllSegments())
	for range segments {
		c.total++
	}

	for d := range snap.AllDeliveries() {
		c.total += int64(len(d.Files))
	}

	err := n.store.Verify(ctx, segments, func(seg *schema.Segment, err error) {
		c.out.Segments++
		if err != nil && !n.shouldStore(seg) {
			err = nil // purged or gone cold since the snapshot
		}
		if err != nil && n.mirror != nil { // without one, the check would replace the local file
			c.suspects[seg.ID] = true
		}
		c.recordResult(Damage{Segment: &seg.ID}, err, func() error { return n.store.Report(ctx, seg, err) })
	})
	for d := range snap.AllDeliveries() {
		if err != nil {
			return c.out, err
		}
		c.verifyDelivery(ctx, d)
		err = ctx.Err()
	}

	if err != nil {
		return c.out, err
	}
	return c.out, c.verifyMirror(ctx)
}

// verifyMirror reads the mirror, has it healed, and lists what is still lost afterwards.
func (c *verifier) verifyMirror(ctx context.Context) error {
	n := c.n
	var damaged []string
	if n.mirror != nil {
		err := n.mirror.Verify(ctx, func(key string, err error) {
			damaged = append(damaged, key)
			c.recordDamage(Damage{Object: key}, err)
		})
		if err != nil {
			return err
		}
	}

	// The leader's listing serves all nodes.
	view, leads := n.catalog.Snapshot(), n.catalog.IsLeader()
	for _, key := range damaged {
		c.suspects[segmentIn(key)] = true
	}
	var suspects []*schema.Segment
	for s := range view.AllSegments() {
		if s.Location == "" && (c.suspects[s.ID] || loss.IsRecorded(view, s.ID)) {
			suspects = append(suspects, s)
		}
	}
	if !leads && len(suspects)+len(damaged) == 0 {
		return nil
	}
	found, err := n.examine(ctx, mirror.Inquiry{List: leads, Verified: leads}, suspects)
	if err != nil && len(c.out.Damaged)+len(c.out.Lost) > 0 && ctx.Err() == nil { // the findings matter more
		n.log.Warn("what is damaged cannot be healed now", "error", err)
		return nil
	} else if err != nil {
		return err
	}

	for _, key := range damaged {
		if c.repair && found.Behind == 0 && !slices.Contains(found.Lost, segmentIn(key)) {
			c.out.Repaired++
		}
	}
	if view = n.catalog.Snapshot(); len(c.out.Lost) > 0 {
		c.out.Lost = loss.Describe(view, n.losses.scan(ctx, view))
	}
	c.out.Lost = loss.Merge(c.out.Lost, loss.DescribeSegments(view, loss.Recorded(view)))
	return nil
}

// segmentIn returns the segment that an object's key names, or zero.
func segmentIn(key string) schema.ID {
	id, _ := schema.ParseID(strings.TrimSuffix(path.Base(key), ".parquet"))
	return id
}

// surveyLosses lists the deliveries with lost files. Absent files that no query needs, such as those of deliveries that
// were healed or withdrawn since, are not reported as damage: nothing could repair them.
func (c *verifier) surveyLosses(ctx context.Context, snap *catalog.Snapshot) {
	lost := c.n.losses.scan(ctx, snap)
	c.out.Lost = loss.Describe(snap, lost)

	needed := map[schema.ID]bool{}
	for _, d := range c.out.Lost {
		needed[d.ID] = true
		for _, merged := range snap.CompactionsOf(d.ID) {
			needed[merged.ID] = true
		}
	}

	c.writtenOff, c.suspects = map[schema.ID]bool{}, map[schema.ID]bool{}
	for _, f := range lost {
		c.writtenOff[f.Key()] = !needed[f.Delivery]
		c.suspects[f.Key()] = needed[f.Delivery]
	}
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
	return ok && !d.Purged && slices.Contains(d.Files, f)
}

// verifier is the state of one verification.
type verifier struct {
	n           *Node
	out         *VerifyResult
	repair      bool
	done, total int64
	writtenOff  map[schema.ID]bool // keys of lost files that no query needs
	suspects    map[schema.ID]bool // segments of which a copy is missing or damaged
	report      func(done, total int64)
}

func (c *verifier) verifyDelivery(ctx context.Context, d *catalog.Delivery) {
	if d.Purged {
		return
	}

	intact := true
	for _, f := range d.Files {
		ref := storage.FileRef(f)
		if !c.expects(storage.FileReplica(d.Table, d.ID, ref)) {
			intact = false
			c.done++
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

	if intact && len(d.Files) > 0 && !d.Compaction { // a compaction has no upload to audit
		c.out.Ledgers++
		if err := c.n.loader.Audit(ctx, d); err != nil && c.n.shouldStoreFile(d.ID, d.Files[0]) {
			c.recordDamage(Damage{Ledger: &d.ID}, err)
		}
	}
}

// recordResult records the outcome for one file and, in repair mode, heals it.
func (c *verifier) recordResult(what Damage, err error, heal func() error) {
	c.done++
	c.report(c.done, c.total)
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
