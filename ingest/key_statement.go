package ingest

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/supersede"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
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
	req.Staying = live
	for _, e := range task.Edits {
		i := slices.IndexFunc(live, func(d *catalog.Delivery) bool { return d.ID == e.Original })
		if i < 0 {
			return catalog.ErrSegmentsChanged(e.Original)
		}
		replaced, _ := e.Basis.Split(req.Snapshot.RowsOf(e.Original))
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

func hasShelves(snap *catalog.Snapshot, d *catalog.Delivery) bool {
	return (d.Shelves || d.Borrows) &&
		slices.ContainsFunc(snap.RowsOf(d.ID), func(s schema.Segment) bool { return s.IsShelved() })
}

// commitWithKeys commits a statement that may add or remove keys. Its versions have their rows, but no receipts yet.
// The earlier versions of a deleted result become a part of the statement, so that reverting it restores them too.
func (l *Loader) commitWithKeys(
	ctx context.Context, t *schema.Table, rows catalog.ChangeRows, versions []*version, started time.Time,
) (*catalog.Change, error) {
	for attempt := 1; ; attempt++ {
		outcomes, err := l.steps.keys.Map(ctx, "comparing keys", editPieces(t, versions))
		if err != nil {
			return nil, err
		}
		all, err := l.withDeletedKeys(versions, outcomes)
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

func editPieces(t *schema.Table, versions []*version) (all []pieces.Piece[keyTask]) {
	bySource := map[string][]keyEdit{}
	for _, v := range versions {
		bySource[v.of.Source] = append(bySource[v.of.Source], keyEdit{v.of.ID, v.ID, v.basis, v.Segments})
	}
	for _, source := range slices.Sorted(maps.Keys(bySource)) {
		edits := bySource[source]
		task := keyTask{Table: catalog.TableText{Def: t}, Source: source, Cause: supersede.Statement, Edits: edits}
		all = append(all, pieces.Piece[keyTask]{Input: task, Fresh: true, Near: edits[0].Original})
	}
	return all
}

// withDeletedKeys takes the moves out of the outcomes, and returns copies of the versions that include them.
func (l *Loader) withDeletedKeys(versions []*version, outcomes []keyOutcome) (all []*version, err error) {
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
				if v.of, err = l.find(m.Original); err != nil {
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

// checkUnchanged explains why a file cannot be reverted after a statement. With a key that comes as a surprise, since
// a DELETE also changes the deliveries that have earlier versions.
func (l *Loader) checkUnchanged(ctx context.Context, t *schema.Table, d *catalog.Delivery) error {
	if d.Removed == 0 || !t.HasKey() {
		return nil
	}
	snap := l.cfg.Catalog.Snapshot()
	for _, now := range snap.Slot(d.Table, d.Source, d.Period) {
		_, hidden := l.caller(ctx).Delivery(now.ID)
		if hidden == nil && now.SHA256 == d.SHA256 && now.LoadedAt == d.LoadedAt && snap.UndoesStatement(now) {
			return errs.New(errs.Conflict, "not-in-force", "a statement has changed the rows of delivery %s", d.ID).
				WithHint("send a corrected file, or undo that first with: assay delivery revert %s", now.ID)
		}
	}
	return nil
}
