package rewrite

import (
	"context"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/keys"
	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// commitWithKeys commits a statement on a table with a key, together with its tombstones. The versions have their rows,
// but no receipts yet. The superseded rows of a deleted result are moved as a part of the statement, so that reverting
// the statement restores them too.
func (rw *Rewriter) commitWithKeys(
	ctx context.Context, a *Alteration, rows catalog.ChangeRows, versions []*version, moves *renumber.Recorder,
	started time.Time,
) (*catalog.Change, error) {
	t := a.Table
	statement := &keys.Statement{Table: t, Updates: a.Kind == "update", Sets: a.Sets}
	statement.SetsKeys = statement.Updates && a.ChangesKeys
	for _, v := range versions {
		edit := keys.Edit{Original: v.of.ID, Of: v.of, Into: v.ID, Basis: v.basis, New: v.Segments, Changed: v.Changed}
		statement.Edits = append(statement.Edits, edit)
	}

	for attempt := 1; ; attempt++ {
		outcomes, err := rw.cfg.Committer.Keys().CompareStatement(ctx, statement)
		if err != nil {
			return nil, err
		}
		all, err := rw.withTombstones(versions, outcomes)
		if err != nil {
			return nil, err
		}
		cmd, err := rw.completeChange(ctx, a, rows, all, moves)
		if err != nil {
			return nil, err
		}

		tx := rw.beginChange(a)
		tx.SetCompared(t, started, outcomes...)
		c, err := rw.commitVersions(ctx, tx, cmd, t, started)
		if attempt == maxAttempts || !keys.AwaitNextAttempt(ctx, err, attempt) {
			return c, err
		}
	}
}

// withTombstones takes the moves out of the outcomes, and returns copies of the versions that include them. The
// versions themselves stay as they are, for a further attempt.
func (rw *Rewriter) withTombstones(versions []*version, outcomes []keys.Outcome) (all []*version, err error) {
	byOriginal := map[schema.ID]*version{}
	for _, v := range versions {
		all = append(all, new(*v))
		byOriginal[v.of.ID] = all[len(all)-1]
	}

	for i := range outcomes {
		for _, m := range outcomes[i].Moved {
			v := byOriginal[m.Original]
			if v == nil { // the statement has hit no row of this delivery, which has an earlier version of a result
				change := versions[0].spec.Change
				change.Gone = 0
				v = &version{spec: versionSpec{Delivery: m.Original, Change: change}}
				v.basis.Patched = m.Basis.Patched
				if v.of, err = stored.Find(rw.writer.Snapshot(), m.Original); err != nil {
					return nil, err
				}
				all = append(all, v)
			}
			v.basis.Segments = slices.Concat(v.basis.Segments, m.Basis.Segments)
			v.basis.Partitions = slices.Concat(v.basis.Partitions, m.Basis.Partitions)
			v.spec.Change.Gone += m.Deleted
			v.Add(m.Output)
		}
		outcomes[i].Moved = nil
	}
	return all, nil
}
