package erase

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/node/backup"
	"github.com/assaydb/assay/node/mirror"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/object"
)

// offsite is what the mirror still holds of one job's people. The zero value says that it has not been looked at.
type offsite struct {
	mirroredAt time.Time
	iceberg    bool // the view has caught up
	listed     bool // the fields below are known

	filesUntil   time.Time
	backupsUntil time.Time
	lasting      []string // backups that no schedule removes
}

func (o *offsite) addBackup(name string, expiry time.Time) {
	if expiry.IsZero() {
		o.lasting = append(o.lasting, name)
	}
	o.backupsUntil = later(o.backupsUntil, expiry)
}

// review brings the open reports up to date. A place is done only once that has been seen, never by the clock.
func (e *Eraser) review(ctx context.Context) (more bool, failed error) {
	snap := e.cfg.Catalog.Snapshot()
	jobs, err := erasure.Jobs(snap, 0)
	if err != nil {
		return false, err
	}

	for _, j := range jobs {
		if j.Closed || j.Number > erasure.Cleared(snap) {
			continue
		}
		if j.State == erasure.Done && e.awaitsOnlyAbsent(snap, j) {
			continue // the sweep of a node that returns starts the next review
		}
		o, err := e.lookOffsite(ctx, j)
		failed = cmp.Or(failed, err)
		err = e.update(ctx, j, func(j *erasure.Job) {
			j.MirroredAt, j.Places = o.mirroredAt, e.places(snap, j, o)
			j.State = erasure.Done
			if slices.ContainsFunc(j.Places, isOpen) {
				j.State = erasure.Waiting
			}
			j.Closed = j.State == erasure.Done && len(o.lasting) == 0 && !slices.ContainsFunc(e.members(snap),
				func(node string) bool { return sweptBy(snap, node).Cleared < j.Number })
		})
		failed = cmp.Or(failed, err)
		more = more || !j.Closed
	}
	return more, cmp.Or(failed, e.forgetCondemned(ctx, snap))
}

func isOpen(p erasure.Place) bool {
	return p.State == erasure.PlacePending || p.State == erasure.PlaceUntil
}

func (e *Eraser) lookOffsite(ctx context.Context, j *erasure.Job) (o offsite, _ error) {
	if e.cfg.Mirror == nil {
		return o, nil
	}
	status := e.cfg.Mirror.Status()
	o.iceberg = status.IcebergIndex >= j.Index || slices.ContainsFunc(j.Places, func(p erasure.Place) bool {
		return p.Name == icebergPlace && p.State == erasure.PlaceDone // a new leader's view starts at 0
	})
	if o.mirroredAt = j.MirroredAt; o.mirroredAt.IsZero() {
		if status.Index < j.Index {
			return o, nil
		}
		o.mirroredAt = time.Now().UTC()
	}

	backups, remnants, err := e.cfg.Backups.Sweep(ctx)
	if err != nil {
		return o, err
	}
	for _, b := range backups {
		if predates(b, j) {
			o.addBackup(b.Name, e.cfg.Backups.Expiry(b))
		}
	}
	for _, r := range remnants {
		if r.CatalogIndex < j.Index || r.Made.Before(j.ClearedAt) { // the time stands in for its unknown epoch
			o.addBackup(r.Name, r.Expiry)
		}
	}

	if !o.backupsUntil.IsZero() { // they keep files, so a listing would tell nothing new
		o.filesUntil = later(o.backupsUntil, o.mirroredAt.Add(mirror.DefaultGrace))
	} else if o.filesUntil, err = e.cfg.Mirror.OrphansUntil(ctx, o.mirroredAt); err != nil {
		return o, err
	}
	if dir, ok := e.cfg.Objects.(*object.Local); ok {
		until, err := dir.ClearTemp(o.mirroredAt)
		if err != nil {
			return o, err
		}
		o.filesUntil = later(o.filesUntil, until)
	}
	o.listed = true
	return o, nil
}

func predates(b backup.Backup, j *erasure.Job) bool {
	return b.Epoch < j.Epoch || b.Epoch == j.Epoch && b.CatalogIndex < j.Index
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// members returns the IDs of the nodes.
func (e *Eraser) members(snap *catalog.Snapshot) (ids []string) {
	if e.cfg.DownFor == nil {
		return []string{e.cfg.Node}
	}
	for _, m := range snap.Members() {
		ids = append(ids, m.ID)
	}
	return ids
}

// forgetCondemned drops the list of purged directories once every node has deleted them.
func (e *Eraser) forgetCondemned(ctx context.Context, snap *catalog.Snapshot) error {
	behind := func(node string) bool {
		return sweptBy(snap, node).Cleared < erasure.Requested(snap) && !e.isLongGone(snap, node)
	}
	if slices.ContainsFunc(e.members(snap), behind) {
		return nil
	}

	var records []catalog.Record
	for name := range snap.Records(catalog.CondemnedKind).Prefix("") {
		records = append(records, catalog.Record{Kind: catalog.CondemnedKind, Name: name})
	}
	for chunk := range slices.Chunk(records, entriesPerPurge) {
		if _, err := e.cfg.Catalog.Propose(ctx, &catalog.WriteRecords{Put: chunk}); err != nil {
			return err
		}
	}
	return nil
}

// goneAfter is how long a report waits for a query node. Those are switched off when nobody needs them.
const goneAfter = 10 * time.Minute

func (e *Eraser) isLongGone(snap *catalog.Snapshot, node string) bool {
	m, _ := snap.Member(node)
	return m.Role == catalog.RoleQuery && e.cfg.DownFor != nil && e.cfg.DownFor(node) > goneAfter
}

// awaitsOnlyAbsent reports whether nothing can change a report but nodes that are still gone.
func (e *Eraser) awaitsOnlyAbsent(snap *catalog.Snapshot, j *erasure.Job) (absent bool) {
	for _, p := range j.Places {
		node, isNode := strings.CutPrefix(p.Name, "node ")
		_, isMember := snap.Member(node)
		gone := isNode && p.State == erasure.BeyondReach
		if p.Name == keptBackupsPlace || gone && (!isMember || sweptBy(snap, node).Cleared >= j.Number) {
			return false
		}
		absent = absent || gone
	}
	return absent
}
