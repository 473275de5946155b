package mirror

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/object"
	"github.com/assaydb/assay/storage/schema"
)

// plan is the difference between the catalog and the inventory.
type plan struct {
	view        *catalog.Snapshot
	mover       *mover
	deleter     *deleter
	keepsLive   bool             // see Mirror.keepsLive
	uploads     []schema.Segment // of which the store has no complete copy
	files       []fileStep
	orphans     []schema.Segment             // to be moved out of live/
	moves       []storage.Replica            // with a copy under another key, for the mover
	expired     map[schema.ID][]packedObject // orphans past the grace period, by segment or fileID
	owners      map[schema.ID]schema.ID      // the deliveries of those side files
	damaged     []*schema.Segment            // files with no intact copy; guarded by mu
	unreachable []schema.ID                  // deliveries with files on unreachable members; guarded by mu
	failed      map[schema.ID]error          // by delivery, or the zero ID for orphans; guarded by mu
	mu          sync.Mutex
	bytes       int64
}

// size returns the number of steps that the pass runs itself.
func (p *plan) size() int { return len(p.uploads) + len(p.files) + len(p.orphans) }

// fail records that a delivery is not done. A real error outweighs errInProgress.
func (p *plan) fail(delivery schema.ID, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if old := p.failed[delivery]; old == nil || errors.Is(old, errInProgress) {
		p.failed[delivery] = err
	}
}

// fileStep uploads a side file.
type fileStep struct {
	delivery *catalog.Delivery
	file     catalog.File
}

// makePlan compares the given deliveries with the inventory.
func (m *Mirror) makePlan(view *catalog.Snapshot, deliveries []*catalog.Delivery) *plan {
	p := &plan{
		view:      view,
		mover:     &m.mover,
		deleter:   &m.deleter,
		keepsLive: m.keepsLive.Load(),
		expired:   map[schema.ID][]packedObject{},
		failed:    map[schema.ID]error{},
		owners:    map[schema.ID]schema.ID{},
	}
	for _, d := range deliveries {
		p.addDelivery(m.inventory, d)
	}
	return p
}

func (p *plan) addDelivery(inv *inventory, d *catalog.Delivery) {
	if !d.HasFiles() {
		return // its remaining objects are orphans
	}

	for s := range p.view.SegmentsOf(d.ID) {
		if s.Location == "" { // attached files are managed externally
			p.addSegment(inv, s)
		}
	}

	p.addSideFiles(inv, d)

	if !p.reclaim(d.ID, fileKey(d.ID, sumsFile)) {
		return
	}
	if sums := sumsOf(p.view, d); len(sums) > 0 && !inv.hasSums(d, sums) {
		p.files = append(p.files, fileStep{d, catalog.File{Name: sumsFile}})
	}
}

// addHeld plans the uploads of a delivery that awaits approval. Its checksums follow once it is live.
func (p *plan) addHeld(inv *inventory, h *catalog.Held) {
	for _, s := range h.Segments {
		s.Table, s.Delivery = h.Delivery.Table, h.Delivery.ID
		p.addSegment(inv, &s)
	}
	p.addSideFiles(inv, &h.Delivery)
}

func (p *plan) addSideFiles(inv *inventory, d *catalog.Delivery) {
	for _, f := range d.Files {
		if p.reclaim(d.ID, fileKey(d.ID, f.Name)) && !inv.hasFile(d.ID, f.Name, f.Bytes) {
			p.files = append(p.files, fileStep{d, f})
			p.bytes += f.Bytes
		}
	}
}

// reclaim keeps the deleter away from an object of a delivery. If it is too late, the delivery waits for a later pass.
func (p *plan) reclaim(delivery schema.ID, key string) bool {
	inTime := p.deleter.reclaim(key)
	if !inTime {
		p.fail(delivery, errInProgress)
	}
	return inTime
}

// addSegment plans the upload of a segment that the store lacks, and the removal of its copies under other keys.
func (p *plan) addSegment(inv *inventory, s *schema.Segment) {
	copies := inv.allCopies(s.ID)
	reclaimed := true
	for _, i := range copies {
		reclaimed = p.reclaim(s.Delivery, i.Key) && reclaimed
	}
	if !reclaimed {
		return
	}

	if slices.ContainsFunc(copies, func(i object.Info) bool { return i.Bytes == s.Bytes }) {
		p.addMove(s, copies)
	} else if p.mover.reclaim(s.ID) {
		p.uploads = append(p.uploads, *s)
		p.bytes += s.Bytes
	} else {
		p.fail(s.Delivery, errInProgress)
	}

	// An erasure can purge a live segment at any time. Its grace period must then run from about that time, and not
	// from its upload, since a query, a backup or a restore may be about to read it.
	if p.isLive(s) {
		inv.renew(keyOf(s))
	}
}

func (p *plan) isLive(s *schema.Segment) bool {
	_, tableExists := p.view.TableByID(s.Table)
	return tableExists && s.Removed == 0
}

// addMove notes a segment that has a copy under another key than its own, unless that copy has to stay for now.
func (p *plan) addMove(s *schema.Segment, copies []object.Info) {
	staysInLive := p.keepsLive && p.isLive(s) && !s.HasRetiredRows()
	isIntact := slices.ContainsFunc(copies, func(i object.Info) bool { return i.Bytes == s.Bytes })
	isMisplaced := func(i object.Info) bool {
		switch {
		case isInLive(i.Key):
			return !staysInLive
		case strings.HasPrefix(i.Key, damagedPrefix):
			return isIntact
		}
		return i.Key != keyOf(s)
	}
	if slices.ContainsFunc(copies, isMisplaced) {
		p.moves = append(p.moves, storage.SegmentReplica(s))
	}
}

// addMovesOfUploads looks at the uploaded segments again. A member of release 0.6 uploads to staging/, and a healed
// segment leaves its damaged object behind.
func (p *plan) addMovesOfUploads(inv *inventory) {
	for i := range p.uploads {
		if s := &p.uploads[i]; p.failed[s.Delivery] == nil {
			p.addMove(s, inv.allCopies(s.ID))
		}
	}
}

// addOrphans plans the removal of objects unknown to the catalog, left by expired deliveries or uncommitted loads. They
// get a grace period, because they may belong to a load in progress. Other engines may still read live/, so an orphan
// leaves that tree at once.
func (p *plan) addOrphans(inv *inventory, known map[schema.ID]bool, now time.Time, grace time.Duration) {
	inv.mu.Lock()
	defer inv.mu.Unlock()
	for id := range inv.segments.first {
		if known[id] {
			continue
		}
		if !p.mover.reclaim(id) {
			p.fail(schema.ID{}, errInProgress)
			continue
		}
		for o := range inv.segments.of(id) {
			inLive := isInLive(o.text.Value())
			if inLive && !isRemainder(id) {
				p.orphans = append(p.orphans, schema.Segment{ID: id, Bytes: o.bytes})
				delete(p.expired, id) // until it has moved
				break
			}
			if inLive || now.Sub(o.modified()) > grace {
				p.expired[id] = append(p.expired[id], o)
			}
		}
	}

	for id := range inv.files.first {
		if now.Sub(inv.files.lastModified(id)) <= grace {
			continue
		}
		d, _ := p.view.Delivery(id)
		for o := range inv.files.of(id) {
			if name := o.text.Value(); isOrphanFile(d, name) && !known[fileID(id, name)] {
				p.expired[fileID(id, name)] = []packedObject{o}
				p.owners[fileID(id, name)] = id
			}
		}
	}
}

// unneededOrphans returns the keys of expired orphans and when they were written, except those retained by
// Config.Needed. If Needed fails, all are retained.
func (m *Mirror) unneededOrphans(ctx context.Context, p *plan) map[string]time.Time {
	var err error
	defer func() { m.cfg.Failures.ReportItem(ctx, loop.MirrorUpkeep, "expired files", err) }()
	if len(p.expired) == 0 {
		return nil
	}

	needed, err := m.needed(ctx, maps.Keys(p.expired), p.owners)
	if err != nil {
		m.log.Warn("files past retention stay in the mirror, since it is not known whether a backup needs them",
			"error", err)
		return nil
	}

	unneeded := map[string]time.Time{}
	for id, objects := range p.expired {
		if needed[id] {
			continue
		}
		for _, o := range objects {
			unneeded[o.key(cmp.Or(p.owners[id], id))] = o.modified()
		}
	}
	return unneeded
}
