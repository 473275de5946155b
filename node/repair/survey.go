package repair

import (
	"context"
	"time"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/schema"
)

// survey remembers what was compared.
type survey struct {
	epoch  uint64
	whole  time.Time               // when everything was compared last; zero: never
	newest map[uint32][2]schema.ID // by table: the newest delivery and the newest compaction
}

// compareAlways compares the catalog with what is here: what is new with each change, everything when the rule changes and now and then.
func (r *Repair) compareAlways(ctx context.Context) {
	tick := time.NewTicker(wholeEvery)
	defer tick.Stop()
	inventory, news := r.book.inventory.DrainHealed()
	for ctx.Err() == nil {
		for i := range inventory {
			r.book.look(&inventory[i]) // a reader fetched it, so the catalog wants it
		}
		r.compare()
		select {
		case <-r.poke:
		case <-news:
		case <-r.cfg.Gossip.Changed():
			r.again() // who has come may have what could not be fetched
			pause(ctx, hearGather)
		case <-tick.C:
			if err := r.cfg.Store.RefreshInventory(); err != nil {
				r.log.Warn("the segment folders could not be listed", "error", err)
			}
			r.compareWhole()
		case <-ctx.Done():
		}
		inventory, _ = r.book.inventory.DrainHealed()
	}
}

// compareWhole makes the next comparison one of everything.
func (r *Repair) compareWhole() {
	r.turn.Lock()
	defer r.turn.Unlock()
	r.survey.whole = time.Time{}
}

// compare notes what is lacking here, and what belongs elsewhere, as of the newest view.
func (r *Repair) compare() {
	r.turn.Lock()
	defer r.turn.Unlock()
	view := r.cfg.Catalog.Snapshot()
	s := &r.survey
	if r.followMembers(view) || s.epoch != view.Epoch() {
		s.whole = time.Time{}
	}
	mark, whole := r.rules.Load().now().mark, s.whole.IsZero()
	r.book.begin(whole)
	if whole {
		began := time.Now()
		s.newest, s.epoch = map[uint32][2]schema.ID{}, view.Epoch()
		for d := range view.AllDeliveries() {
			r.lookAt(view, d)
		}
		s.whole = began
	}
	for _, t := range view.Tables() {
		if !t.IsAttached() {
			r.lookAtNew(view, t.ID, whole)
		}
	}
	r.book.end(whole, mark, view.Index())
}

// lookAtNew looks at the deliveries and compactions that a table has got since the last time, and at those that wait for a decision.
func (r *Repair) lookAtNew(view *catalog.Snapshot, table uint32, known bool) {
	seen := r.survey.newest[table]
	newest := seen
	for kind, list := range []func(uint32) func(func(*catalog.Delivery) bool){
		func(t uint32) func(func(*catalog.Delivery) bool) { return view.Deliveries(t) },
		func(t uint32) func(func(*catalog.Delivery) bool) { return view.Compactions(t) },
	} {
		first := true
		for d := range list(table) {
			if first {
				newest[kind], first = d.ID, false
			}
			if known || d.ID == seen[kind] {
				break
			}
			r.lookAt(view, d)
		}
	}
	r.survey.newest[table] = newest
	for _, h := range view.HeldOf(table) {
		if !h.Rejected {
			r.lookAtFiles(&h.Delivery, h.Segments)
		}
	}
}

// lookAt looks at every file of a delivery.
func (r *Repair) lookAt(view *catalog.Snapshot, d *catalog.Delivery) {
	if d.Purged {
		return
	}
	for seg := range view.SegmentsOf(d.ID) {
		if seg.Location == "" {
			c := storage.SegmentReplica(seg)
			r.book.look(&c)
		}
	}
	r.lookAtFiles(d, nil)
}

func (r *Repair) lookAtFiles(d *catalog.Delivery, segments []schema.Segment) {
	for i := range segments {
		c := storage.SegmentReplica(&segments[i])
		c.Table, c.Delivery = d.Table, d.ID
		r.book.look(&c)
	}
	for _, f := range d.Files {
		c := storage.FileReplica(d.Table, d.ID, storage.FileRef(f))
		r.book.look(&c)
	}
}

// wanted reports whether the catalog still wants a file.
func wanted(view *catalog.Snapshot, c *storage.Replica) bool {
	d, ok := view.Delivery(c.Delivery)
	if !ok {
		h, held := view.Held(c.Delivery)
		return held && !h.Rejected
	}
	if d.Purged {
		return false
	}
	if c.Segment.IsZero() {
		for _, f := range d.Files {
			if f.Name == c.File {
				return true
			}
		}
		return false
	}
	for seg := range view.SegmentsOf(c.Delivery) {
		if seg.ID == c.Segment {
			return true
		}
	}
	return false
}
