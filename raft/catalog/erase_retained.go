package catalog

import (
	"slices"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/raft/catalog/packed"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// EraseRetained is PurgeErased for a dropped table that is to keep its other entries, so that an Undo brings them back.
type EraseRetained struct {
	Table   uint32
	Entries []schema.ID
	Texts   []Redaction
	At      int64 // proposer's clock, Unix microseconds
}

func (*EraseRetained) kind() commandKind { return kindEraseRetained }

func (c *EraseRetained) wire(w *wire.Codec) {
	wire.Uvarint(w, &c.Table)
	wire.Varint(w, &c.At)
	wireIDs(w, &c.Entries)
	wireRedactions(w, &c.Texts)
}

func (c *EraseRetained) apply(s *state) (Result, error) {
	table := c.Table
	t, ok := s.tables.byID(table, s.index)
	if !ok {
		return Result{}, nil
	}
	if !t.dropped {
		return Result{}, errs.New(errs.Conflict, errcode.RowsChanged, "the history of table %q has changed", t.def.Name)
	}

	s.advance(c.At)
	for _, change := range s.head().Changes(table) {
		if i := slices.IndexFunc(c.Texts, func(r Redaction) bool { return r.Of == change.ID }); i >= 0 {
			change.Statement = c.Texts[i].Text
			s.documents.storeChange(&change)
		}
	}

	p := &purgeOp{state: s}
	p.erase(table, func() {
		for _, id := range c.Entries {
			p.purgeRetained(t, id)
		}
		for _, id := range c.Entries {
			p.dropSpentCompaction(t, id)
		}
	})

	return p.res, nil
}

// purgeRetained is purgeEarly for an entry that may have been retired only by the drop of its table.
func (p *purgeOp) purgeRetained(t tableEntry, id schema.ID) {
	s := p.state
	if k, e, d, ok := s.find(id); ok && k.table == t.def.ID && !e.compaction {
		if e.removed == 0 {
			e.removed = t.removed
			btree.Set(&s.purgeQueue, purgeKey{e.removed, k}, t.removedAt)
		}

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
