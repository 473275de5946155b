package covering

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// view is a table's index as one snapshot sees it. It is immutable.
//
// A file holds whole deliveries. Their rows never change, wherever compaction moves them, so only three things concern
// a view: a delivery becomes live, is retired, or is patched by an erasure. The catalog lists each of these by its
// index, so the next view costs what has changed, however many deliveries the table has.
type view struct {
	physical.CoveringIndex

	snap   *catalog.Snapshot
	table  *schema.Table
	layout string
	files  []*file // in the order of Files
	places map[schema.ID]place
}

// place locates a delivery in a view.
type place struct{ file, part int32 }

// newView returns a view without files. It reads the records of all the table's deliveries.
func newView(snap *catalog.Snapshot, t *schema.Table) *view {
	v := &view{snap: snap, table: t, layout: layoutOf(t)}
	v.Test, v.Others = t.SortBy[0], map[schema.ID]int64{}
	for d := range snap.Deliveries(t.ID) {
		if d.LiveAt(snap.Index()) && d.Rows > 0 {
			v.Others[d.ID] = d.Rows
		}
	}
	return v.withFiles(nil, nil)
}

// withFiles returns the view without the files that isRemoved accepts, and with those added ones that fit it.
func (v *view) withFiles(isRemoved func(*file) bool, added []*file) *view {
	next := *v
	next.files, next.Files, next.Others = nil, nil, maps.Clone(v.Others)
	places := make(map[schema.ID]place, len(v.places))
	next.places, next.Holds = places, func(id schema.ID) bool {
		_, holds := places[id]
		return holds
	}

	for i, f := range v.files {
		if isRemoved == nil || !isRemoved(f) {
			next.appendFile(f, v.Files[i].Segment)
			continue
		}
		for _, p := range v.Files[i].Parts {
			if p.Live {
				next.Others[p.Delivery] = p.Rows
			}
		}
	}
	for _, f := range added {
		if seg, fits := next.resolve(f); fits {
			next.appendFile(f, seg)
			for _, p := range f.Parts {
				delete(next.Others, p.Delivery)
			}
		}
	}
	return &next
}

func (v *view) appendFile(f *file, seg *schema.Segment) {
	for i, p := range f.Parts {
		v.places[p.Delivery] = place{int32(len(v.files)), int32(i)}
	}
	v.files = append(v.files, f)
	v.Files = append(v.Files, physical.IndexFile{Segment: seg, ColumnBytes: f.ColumnBytes})
}

// resolve finds out which parts of a new file are live. It returns false if the file is outdated or repeats another.
func (v *view) resolve(f *file) (_ *schema.Segment, fits bool) {
	if f.Layout != v.layout || f.Epoch != v.snap.Epoch() || f.Index > v.snap.Index() {
		return nil, false
	}
	seg := f.segment()
	for i := range seg.Parts {
		p := &seg.Parts[i]
		d, known := v.snap.Delivery(p.Delivery)
		if !known || d.Table != f.Table || d.Purged || isPatchedAfter(d, f.Index) || v.Holds(d.ID) {
			return nil, false
		}
		p.Live = d.LiveAt(v.snap.Index())
	}
	seg.Summarize()
	return seg, true
}

func isPatchedAfter(d *catalog.Delivery, index uint64) bool {
	return max(d.Patched, d.ErasedAt) > index
}

// at returns the view for another snapshot, earlier or later, or nil if the index cannot serve that one.
func (v *view) at(snap *catalog.Snapshot) *view {
	id := v.table.ID
	t, exists := snap.TableByID(id)
	if !exists || snap.Epoch() != v.snap.Epoch() || t.Version != v.table.Version && layoutOf(t) != v.layout {
		return nil
	}
	earlier, later := v.snap, snap
	if snap.Index() < v.snap.Index() {
		earlier, later = snap, v.snap
	}
	patched, wasPatched := snap.PatchedAt(id), v.snap.PatchedAt(id)
	switch {
	case patched < wasPatched: // a file may lack rows that this snapshot still has
		return nil
	case patched == wasPatched && later.TableChanged(id) <= earlier.Index():
		return v
	}

	next := *v
	next.snap, next.table, next.Files, next.Others = snap, t, slices.Clone(v.Files), maps.Clone(v.Others)
	for changed := range later.ChangedAfter(id, earlier.Index()) {
		next.follow(changed.ID, v)
	}
	for _, f := range next.Files {
		f.Summarize()
	}

	out := &next
	if patched > wasPatched {
		out = next.withoutPatched(wasPatched)
	}
	if out.rows() != snap.Totals(id).Rows { // the table was changed in a way that lists no deliveries
		return nil
	}
	return out
}

// follow records whether a delivery is live. It copies a file's parts before it changes those that an old view shares.
func (v *view) follow(id schema.ID, old *view) {
	d, known := v.snap.Delivery(id)
	isLive := known && d.LiveAt(v.snap.Index())
	at, isHeld := v.places[id]
	switch {
	case isHeld:
		f := &v.Files[at.file]
		if f.Segment == old.Files[at.file].Segment {
			f.Segment = new(*f.Segment)
			f.Parts = slices.Clone(f.Parts)
		}
		f.Parts[at.part].Live = isLive
	case isLive && d.Rows > 0:
		v.Others[id] = d.Rows
	default:
		delete(v.Others, id)
	}
}

// withoutPatched drops each file with a delivery that has been patched since the file was written.
func (v *view) withoutPatched(after uint64) *view {
	var patched []schema.ID
	outdated := map[*file]bool{}
	for d := range v.snap.PatchedAfter(v.table.ID, after) {
		if d.Compaction {
			continue
		}
		patched = append(patched, d.ID)
		if at, isHeld := v.places[d.ID]; isHeld && isPatchedAfter(d, v.files[at.file].Index) {
			outdated[v.files[at.file]] = true
		}
	}

	next := v.withFiles(func(f *file) bool { return outdated[f] }, nil)
	for _, id := range patched {
		if !next.Holds(id) {
			next.follow(id, v) // it has fewer rows
		}
	}
	return next
}

// rows counts the live rows within the files and outside them.
func (v *view) rows() (rows int64) {
	for _, f := range v.Files {
		rows += f.LiveRows()
	}
	for _, n := range v.Others {
		rows += n
	}
	return rows
}

func (v *view) bytes() (total int64) {
	for _, f := range v.files {
		total += f.Bytes
	}
	return total
}
