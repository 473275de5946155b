package catalog

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// EraseRetained takes erased people out of what a Step has removed, so that an Undo brings everybody else back. Each
// rewrite takes the place of its original, which is purged. Like PurgeErased, it moves the table's horizon.
type EraseRetained struct {
	Change   Change // of EraseKind
	Rewrites []Rewrite
	// Entries and Texts are those of PurgeErased, for a dropped table that is to keep its other entries.
	Entries []schema.ID
	Texts   []Redaction
}

func (*EraseRetained) kind() commandKind { return kindEraseRetained }

func (c *EraseRetained) wire(w *wire.Codec) {
	c.Change.wire(w)
	wireRewrites(w, &c.Rewrites, c.Change.Table)
	wireIDs(w, &c.Entries)
	wireRedactions(w, &c.Texts)
}

func (c *EraseRetained) apply(s *state) (Result, error) {
	table := c.Change.Table
	t, ok := s.tables.byID(table, s.index)
	if !ok {
		return Result{}, nil
	}
	if err := c.check(s, t); err != nil {
		return Result{}, err
	}

	s.advance(c.Change.At)
	for _, change := range s.head().Changes(table) {
		if i := slices.IndexFunc(c.Texts, func(r Redaction) bool { return r.Of == change.ID }); i >= 0 {
			change.Statement = c.Texts[i].Text
			s.documents.storeChange(&change)
		}
	}
	if change := c.Change; len(c.Rewrites) > 0 {
		change.Index, change.Deliveries = s.index, int64(len(c.Rewrites))
		s.documents.storeChange(&change)
	}

	p := &purgeOp{state: s}
	p.erase(table, func() {
		for i := range c.Rewrites {
			p.replaceRetained(t, &c.Rewrites[i], c.Change.ID)
		}
		for _, id := range c.Entries {
			p.purgeRetained(t, id, 0)
		}
		for _, id := range c.Entries {
			p.dropSpentCompaction(t, id)
		}
	})
	if t.dropped {
		btree.Delete(&s.totals, uintKey(table))
	}
	return p.res, nil
}

func (c *EraseRetained) check(s *state, t tableEntry) error {
	changed := errs.New(errs.Conflict, "rows-changed", "the history of table %q has changed", t.def.Name)
	if len(c.Entries) > 0 && !t.dropped {
		return changed
	}

	seen := map[schema.ID]bool{}
	for _, r := range c.Rewrites {
		old, ok := s.head().Delivery(r.Original)
		if !ok || old.Table != t.def.ID || !s.head().IsRetained(old) || seen[r.Original] {
			return changed
		}
		rows, err := checkSegments(r.ID, r.Segments, t.def)
		if err != nil {
			return err
		}
		isNew := !r.ID.IsZero() && !s.isDelivery(r.ID) && !seen[r.ID]
		if !isNew || r.Deleted < 0 || rows != old.Accepted-r.Deleted {
			return errs.New(errs.Invalid, "rows-not-conserved", "%s is no rewrite of delivery %s", r.ID, r.Original)
		}
		seen[r.Original], seen[r.ID] = true, true
	}
	return nil
}

// replaceRetained gives a rewrite the live interval of its original, and its place in the purge queue.
func (p *purgeOp) replaceRetained(t tableEntry, r *Rewrite, change schema.ID) {
	s := p.state
	oldKey, old, d, _ := s.find(r.Original)
	d.ID, d.Table, d.Changed = r.ID, oldKey.table, change
	d.Accepted, d.Deleted = d.Accepted-r.Deleted, d.Deleted+r.Deleted
	d.ColumnBytes, d.Files, d.Replaced = r.ColumnBytes, r.Files, []schema.ID{r.Original}
	s.addDelivery(d, r.Segments, t.def)

	k, e, d, _ := s.find(r.ID)
	s.updateTotals(k, &e, d, -1)
	e.added, e.removed = old.added, old.removed
	s.replaceEntry(k, e, d)
	s.indexSlot(k, d, e.removed == 0)
	if at, queued := btree.Get(&s.purgeQueue, purgeKey{old.removed, oldKey}); queued {
		btree.Set(&s.purgeQueue, purgeKey{e.removed, k}, at)
	}
	p.purgeRetained(t, r.Original, k.seq)
}

// purgeRetained is purgeEarly for an entry that may have been retired only by the drop of its table.
func (p *purgeOp) purgeRetained(t tableEntry, id schema.ID, successor uint32) {
	s := p.state
	if k, e, d, ok := s.find(id); ok && k.table == t.def.ID && !e.compaction {
		if e.removed == 0 {
			e.removed = t.removed
			btree.Set(&s.purgeQueue, purgeKey{e.removed, k}, t.removedAt)
		}
		e.successor = cmp.Or(successor, e.successor)
		s.replaceEntry(k, e, d)
		s.indexSlot(k, d, false)
		s.touchRows(k, e.blob)
	}
	p.purgeEarly(t.def.ID, id)
}

// dropSpentCompaction removes merged segments all of whose deliveries are purged. Nothing compacts a dropped table.
func (p *purgeOp) dropSpentCompaction(t tableEntry, id schema.ID) {
	s := p.state
	k, e, d, ok := s.find(id)
	if !ok || k.table != t.def.ID || !e.compaction {
		return
	}
	for seg := range s.head().SegmentsOf(id) {
		for _, part := range seg.Parts {
			if _, owner, _, ok := s.find(part.Delivery); ok && !owner.purged {
				return
			}
		}
	}
	p.recordPurged(k.table, d, t.removed)
	s.touchPartitions(k.table, e.blob)
	s.dropGroups(k, e.blob)
	s.dropEntry(k, &e, d)
}

// IsCompacted reports whether a compaction has replaced a segment, whether or not its rows are live.
func (s *Snapshot) IsCompacted(seg *schema.Segment) bool {
	k, _ := btree.Get(&s.state.ids, idKey(seg.Delivery))
	_, compacted := s.resolver().compactedAt(k, packed.PartitionKey(seg.Partition))
	return compacted
}
