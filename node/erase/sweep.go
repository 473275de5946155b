package erase

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/ingest/inbox"
	"github.com/assaydb/assay/ingest/job"
	"github.com/assaydb/assay/ingest/upload"
	"github.com/assaydb/assay/node/covering"
	"github.com/assaydb/assay/node/upkeep"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/loop"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
)

// Local has the parts of a node that keep copies outside the catalog's files.
type Local struct {
	Engine  *planner.Engine
	Upkeep  *upkeep.Upkeep
	Jobs    *job.Registry
	Uploads *upload.Store
	Inboxes *inbox.Inboxes
	Indexer *covering.Indexer
}

// sweptKind is the kind of the records, one for each node, that hold a swept.
const sweptKind = catalog.ErasureSweptKind

// swept says how far a node has cleared its disk.
type swept struct {
	Cleared     int      `json:"cleared"` // see erasure.Cleared
	Orphans     leftover `json:"orphans,omitzero"`
	Uploads     leftover `json:"uploads,omitzero"`
	Quarantined int      `json:"quarantined,omitempty"`
}

// leftover describes files that cannot be searched, and that expire by themselves.
type leftover struct {
	Oldest time.Time `json:"oldest"` // an erasure that ended before this is not concerned
	Until  time.Time `json:"until"`
}

func (l *leftover) add(created, expires time.Time) {
	if l.Oldest.IsZero() || created.Before(l.Oldest) {
		l.Oldest = created.UTC()
	}
	l.Until = later(l.Until, expires.UTC())
}

// untilFor returns until when the files concern a job, or zero.
func (l *leftover) untilFor(j *erasure.Job) time.Time {
	if l.Oldest.After(j.ClearedAt) {
		return time.Time{}
	}
	return l.Until
}

func sweptBy(snap *catalog.Snapshot, node string) (s swept) {
	body, _ := snap.Records(sweptKind).Get(node)
	if storedjson.Decode(body, &s, "a sweep") != nil {
		return swept{} // erasures wait until the node has swept again, which replaces the record
	}
	return s
}

// OnErased registers a function that drops results which were stored before the latest erasure. It calls it at once,
// since the node may have been swept already.
func (e *Eraser) OnErased(forget func()) {
	e.mu.Lock()
	e.forget = append(e.forget, forget)
	e.mu.Unlock()
	forget()
}

func (*Eraser) sweepTrigger(snap *catalog.Snapshot) trigger {
	return trigger{uint64(erasure.Cleared(snap)), snap.Records(catalog.CondemnedKind).Version()}
}

// sweep clears this node. It goes on while a report is open, since a query or a repair that was under way may fetch a
// purged file once more.
func (e *Eraser) sweep(ctx context.Context) (more bool, _ error) {
	snap := e.cfg.Catalog.Snapshot()
	e.awaitQueries(ctx)
	if err := e.removeCondemned(snap); err != nil {
		return false, err
	}

	before, now := sweptBy(snap, e.cfg.Node), swept{Cleared: erasure.Cleared(snap)}
	jobs, err := erasure.Jobs(snap, 0)
	if err != nil || now.Cleared == 0 || len(jobs) < now.Cleared {
		return false, err
	}
	if before.Cleared < now.Cleared {
		if err := e.forgetCopies(snap, before.Cleared+1, now.Cleared); err != nil {
			return false, err
		}
	}
	if err := e.forgetHiddenRows(snap, now.Cleared, before.Cleared < now.Cleared); err != nil {
		return false, err
	}
	if err := e.sweepDisk(ctx, &now, jobs[now.Cleared-1].ClearedAt); err != nil {
		return false, err
	}

	failpoint.Hit("erase/swept")
	record := erasure.JSONRecord(sweptKind, e.cfg.Node, now)
	if stored, _ := snap.Records(sweptKind).Get(e.cfg.Node); stored != record.Body {
		_, err = e.cfg.Catalog.Propose(ctx, &catalog.WriteRecords{Put: []catalog.Record{record}})
	}
	isOpen := func(j *erasure.Job) bool { return !j.Closed && j.State != erasure.Done }
	return slices.ContainsFunc(jobs, isOpen) || !e.staleBefore.IsZero(), err
}

// queryWait is how long running queries can keep purged files on a disk.
const queryWait = time.Minute

func (e *Eraser) awaitQueries(ctx context.Context) {
	began := time.Now()
	for time.Since(began) < queryWait && e.cfg.Local.Engine.RunsSince(began) {
		if !loop.Sleep(ctx, tickInterval) {
			return
		}
	}
}

// forgetHiddenRows clears the saved marks of opt-outs after an erasure. A query that began earlier, here or on another
// node, may still save marks of the earlier list, so it clears them once more when such queries have ended.
func (e *Eraser) forgetHiddenRows(snap *catalog.Snapshot, cleared int, isNew bool) error {
	if isNew {
		e.staleBefore = time.Now()
	}
	if e.staleBefore.IsZero() {
		return nil
	}

	isBehind := func(node string) bool {
		return node != e.cfg.Node && sweptBy(snap, node).Cleared < cleared && !e.isLongGone(snap, node)
	}
	mayReturn := slices.ContainsFunc(e.members(snap), isBehind) || e.cfg.Local.Engine.RunsSince(e.staleBefore)
	if mayReturn && !isNew {
		return nil
	}
	err := e.cfg.Store.ForgetHiddenRows()
	if err == nil && !mayReturn {
		e.staleBefore = time.Time{}
	}
	return err
}

func (e *Eraser) removeCondemned(snap *catalog.Snapshot) error {
	for name, body := range snap.Records(catalog.CondemnedKind).Prefix("") {
		entry, file, isFile := strings.Cut(name, "/")
		id, err := schema.ParseID(entry)
		if err != nil {
			return err
		}
		table, err := strconv.ParseUint(body, 10, 32)
		if err != nil {
			return err
		}
		if isFile {
			err = e.cfg.Store.RemoveParts(uint32(table), id, nil, []string{file})
		} else {
			err = e.cfg.Store.RemoveDelivery(uint32(table), id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (e *Eraser) forgetCopies(snap *catalog.Snapshot, first, last int) error {
	e.cfg.Local.Engine.ForgetResults()
	e.cfg.Pieces.ForgetOutcomes()
	e.mu.Lock()
	registered := e.forget
	e.mu.Unlock()
	for _, forget := range registered {
		forget()
	}

	if err := e.cfg.Local.Indexer.ForgetErased(); err != nil {
		return err
	}

	list, err := erasure.ListOf(snap, first, last)
	if err != nil {
		return err
	}
	scrub := func(text string) string { return list.Scrub(text, nil) }
	if err := e.cfg.Local.Jobs.Redact(upload.JobKind, scrub); err != nil {
		return err
	}
	return e.cfg.Local.Inboxes.Redact(scrub)
}

// sweepDisk deletes what has expired, and notes in s what dates from before an erasure and has not.
func (e *Eraser) sweepDisk(ctx context.Context, s *swept, clearedAt time.Time) error {
	patching := e.cfg.Catalog.Snapshot().IsPatching()
	if _, err := e.cfg.Local.Upkeep.Sweep(ctx); err != nil {
		return err
	}
	if patching || e.cfg.Catalog.Snapshot().IsPatching() { // the sweep has spared what entries do not list
		s.Orphans.add(time.Unix(0, 0), time.Now().Truncate(time.Hour).Add(time.Hour))
	}
	snap := e.cfg.Catalog.Snapshot()
	orphans, err := e.cfg.Store.Orphans(func(id schema.ID) bool {
		if d, ok := snap.Delivery(id); ok {
			return d.HasFiles()
		}
		_, held := snap.Held(id)
		return held
	}, time.Now().Add(upkeep.OrphanAge))
	if err != nil {
		return err
	}

	for _, o := range orphans {
		t, known := snap.LastDefinition(o.Table)
		created := time.UnixMicro(o.Delivery.UnixMicro())
		if _, purged := snap.Delivery(o.Delivery); purged {
			if err := e.cfg.Store.RemoveDelivery(o.Table, o.Delivery); err != nil {
				return err
			}
		} else if (!known || t.HasSubject()) && created.Before(clearedAt) {
			s.Orphans.add(created, o.Sealed.Add(upkeep.OrphanAge))
		}
	}

	e.cfg.Local.Uploads.Sweep(time.Now())
	for _, u := range e.cfg.Local.Uploads.List() {
		if u.Delivery == nil && u.Created.Before(clearedAt) {
			s.Uploads.add(u.Created, u.Expires)
		}
	}
	quarantined, err := e.cfg.Store.Quarantined()
	s.Quarantined = len(quarantined)
	return err
}
