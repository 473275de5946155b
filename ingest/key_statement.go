package ingest

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/schema"
)

// keyEdit is the version that an UPDATE or DELETE has written of one delivery.
type keyEdit struct {
	Original schema.ID           `json:"original"`
	Into     schema.ID           `json:"into"`
	Basis    catalog.Basis       `json:"basis"`
	New      catalog.SegmentList `json:"new"`
}

func (task *keyTask) addEdits(req *supersede.Request, live []*catalog.Delivery) error {
	snap := req.Snapshot
	req.Staying, req.Updates = live, task.Updates
	if task.SetsKeys {
		req.Foreign = rowsOfAll(snap, foreignTo(task.Source, snap.LiveDeliveries(req.Table.ID)))
	}

	for _, e := range task.Edits {
		replaced, shared := e.Basis.Split(snap.RowsOf(e.Original))
		isEdited := func(rows supersede.Rows) bool { return rows.Delivery.ID == e.Original }
		if i := slices.IndexFunc(req.Foreign, isEdited); i >= 0 {
			req.Foreign[i].Segments = append(shared, e.New...)
			continue
		}

		i := slices.IndexFunc(live, func(d *catalog.Delivery) bool { return d.ID == e.Original })
		if i < 0 {
			return catalog.ErrSegmentsChanged(e.Original)
		}
		req.Leaving = append(req.Leaving, supersede.Rows{Delivery: live[i], Segments: replaced})
		req.Arriving = append(req.Arriving, supersede.Rows{Delivery: live[i], Segments: e.New})
	}
	return nil
}

// currentSegments returns those segments of a delivery that a statement reads.
func currentSegments(snap *catalog.Snapshot, d *catalog.Delivery) map[schema.ID]bool {
	current := map[schema.ID]bool{}
	for _, s := range snap.RowsOf(d.ID) {
		current[s.ID] = !s.IsShelved()
	}
	return current
}

// commitWithKeys commits a statement together with its tombstones. Its versions have their rows, but no receipts yet.
// The earlier versions of a deleted result become a part of the statement, so that reverting it restores them too.
func (l *Loader) commitWithKeys(
	ctx context.Context, a *Alteration, rows catalog.ChangeRows, versions []*version, started time.Time,
) (*catalog.Change, error) {
	t := a.Table
	for attempt := 1; ; attempt++ {
		outcomes, err := l.steps.keys.Map(ctx, "comparing keys", editPieces(a, versions))
		if err != nil {
			return nil, err
		}
		all, err := l.withTombstones(versions, outcomes)
		if err != nil {
			return nil, err
		}
		cmd, err := l.completeChange(ctx, t, rows, all)
		if err != nil {
			return nil, err
		}

		c, err := l.proposeSegments(ctx, l.supersession(ctx, t, started, outcomes, cmd), t, started)
		if attempt == maxAttempts || !awaitNextAttempt(ctx, err, attempt) {
			return c, err
		}
	}
}

func editPieces(a *Alteration, versions []*version) (all []pieces.Piece[keyTask]) {
	near := map[string]schema.ID{}
	for _, v := range versions {
		near[v.of.Source] = v.of.ID
	}
	for _, source := range slices.Sorted(maps.Keys(near)) {
		task := keyTask{Table: catalog.TableText{Def: a.Table}, Source: source, Cause: supersede.Statement}
		task.Updates = a.Kind == "update"
		task.SetsKeys = task.Updates && a.ChangesKeys
		for _, v := range versions {
			if v.of.Source == source || task.SetsKeys && isForeign(v.of, source) {
				task.Edits = append(task.Edits, keyEdit{v.of.ID, v.ID, v.basis, v.Segments})
			}
		}
		all = append(all, pieces.Piece[keyTask]{Input: task, Fresh: true, Near: near[source]})
	}
	return all
}

// withTombstones takes the moves out of the outcomes, and returns copies of the versions that include them.
func (l *Loader) withTombstones(versions []*version, outcomes []keyOutcome) (all []*version, err error) {
	byOriginal := map[schema.ID]*version{}
	for _, v := range versions {
		all = append(all, new(*v))
		byOriginal[v.of.ID] = all[len(all)-1]
	}

	for i := range outcomes {
		for _, m := range outcomes[i].Moved {
			v := byOriginal[m.Original]
			if v == nil {
				v = &version{inParts: true, rewrite: rewrite{Delivery: m.Original, Change: versions[0].rewrite.Change}}
				v.basis.Patched, v.rewrite.Change.Gone = m.Basis.Patched, 0
				if v.of, err = stored.Find(l.cfg.Catalog.Snapshot(), m.Original); err != nil {
					return nil, err
				}
				all = append(all, v)
			}
			v.basis.Segments = slices.Concat(v.basis.Segments, m.Basis.Segments)
			v.basis.Partitions = slices.Concat(v.basis.Partitions, m.Basis.Partitions)
			v.rewrite.Change.Gone += m.Deleted
			v.add(m.written)
		}
		outcomes[i].Moved = nil
	}
	return all, nil
}
