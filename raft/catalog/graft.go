package catalog

import (
	"io"
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Graft says what a restored catalog takes from a later state of its cluster; package node/graft decides that. The
// steps run in this order. No two tables may end up with one name.
type Graft struct {
	Kinds     []string        // of records: those of the later state replace all others
	Put       []Record        // an empty body deletes
	Drop      []uint32        // tables and views
	Tables    []uint32        // tables and views that it takes whole, with their rows and documents
	Define    []*schema.Table // each becomes the next version of the table with its ID, or a new and empty table
	Documents []Document      // an empty body deletes
	Level     Level           // that the result has at least
}

// Graft changes a catalog that is not replicated yet. If anything is taken, its index passes that of the later state,
// because entries and records are stamped with indexes. Its epoch is at least that of the later state in any case.
func (m *Machine) Graft(later *Snapshot, g Graft) error {
	s, from := m.state, later.state
	s.epoch = max(s.epoch, from.epoch)
	s.nextTable = max(s.nextTable, from.nextTable) // a rule for a later table must not meet another with its ID
	g.Kinds = slices.DeleteFunc(slices.Clone(g.Kinds), func(kind string) bool {
		return later.Records(kind).Version()+s.head().Records(kind).Version() == 0
	})
	if len(g.Kinds)+len(g.Put)+len(g.Drop)+len(g.Tables)+len(g.Define)+len(g.Documents) == 0 {
		m.publish()
		return nil
	}

	s.index = max(s.index, from.index)
	s.advance(from.clock)
	s.nextSeq = max(s.nextSeq, from.nextSeq)
	if g.Level >= LevelFailClosed && g.Level > s.storedLevel() {
		btree.Set(&s.documents.bodies, identityKey("level"), strconv.Itoa(int(g.Level)))
	}
	s.graftRecords(later, g)
	if err := s.graftTables(later, g); err != nil {
		return err
	}
	for _, d := range g.Documents {
		s.documents.write(d.key(), d.Body)
	}

	m.publish()
	if len(g.Tables) == 0 {
		return nil
	}
	return m.rebuildIndexes()
}

func (s *state) graftRecords(later *Snapshot, g Graft) {
	bodies, version := &s.documents.bodies, strconv.FormatUint(s.index, 10)
	for _, kind := range g.Kinds {
		first := recordKey(kind, "")
		btree.DeleteWhile(bodies, first, func(k documentKey) bool { return k.table == 0 && k.kind == first.kind })
		for name, body := range later.Records(kind).Prefix("") {
			btree.Set(bodies, recordKey(kind, name), body)
		}
		btree.Set(bodies, recordVersionKey(kind), version)
	}

	for _, r := range g.Put {
		s.documents.write(recordKey(r.Kind, r.Name), r.Body)
		btree.Set(bodies, recordVersionKey(r.Kind), version)
	}
}

func (s *state) graftTables(later *Snapshot, g Graft) error {
	for _, id := range g.Drop {
		e, _ := s.tables.byID(id, s.index)
		s.dropTable(e)
	}
	for _, id := range g.Tables {
		s.eraseTable(id)
		s.copyTable(later.state, id)
	}
	for _, def := range g.Define {
		if err := def.Validate(); err != nil {
			return err
		}
		s.redefine(*def)
	}

	names := map[string]bool{}
	for k, e := range btree.All(&s.tables.versions) {
		if e.live(s.index) && names[k.name] {
			return errs.New(errs.Conflict, "table-exists", "%q already exists", e.def.Name)
		}
		names[k.name] = names[k.name] || e.live(s.index)
	}
	return nil
}

// redefine is installTable for a table whose name may change, or that the same graft has just copied.
func (s *state) redefine(def schema.Table) {
	switch old, ok := s.tables.byID(def.ID, s.index); {
	case ok && old.added == s.index:
		s.tables.remove(&old)
	case ok:
		def.Version = old.def.Version + 1
		old.removed, old.removedAt = s.index, s.clock
		s.tables.upsert(old)
		s.noteLateSubject(old.def, &def)
	}
	s.tables.upsert(tableEntry{def: &def, added: s.index})
}

// copyTable adds a table as a later state has it. It maintains only what Save writes.
func (s *state) copyTable(from *state, id uint32) {
	t, _ := from.tables.byID(id, from.index)
	s.tables.upsert(tableEntry{def: t.def, added: s.index})

	for k, p := range btree.All(&from.partitions) {
		if k.table != id {
			continue
		}
		number := s.touchPartition(id, k.values)
		btree.Ascend(&from.compacted, groupKey{partition: p.number}, func(g groupKey, mark compactionMark) bool {
			if g.partition == p.number {
				btree.Set(&s.compacted, groupKey{number, g.seq}, mark)
			}
			return g.partition == p.number
		})
	}

	btree.Ascend(&from.entries, entryKey{table: id}, func(k entryKey, e entry) bool {
		if k.table == id {
			_, d := from.mustGet(k)
			record, _ := packEntry(d, nil, s.options.intern(d.Options)) // each catalog numbers the options itself
			_, groups := splitBlob(e.blob)
			e.blob = record + e.blob[groups:]
			btree.Set(&s.entries, k, e)
		}
		return k.table == id
	})
	copyWhere(&s.purgeQueue, &from.purgeQueue, func(k purgeKey) bool { return k.table == id })
	copyWhere(&s.intervals, &from.intervals, func(k intervalKey) bool { return k.table == id })
	copyWhere(&s.documents.bodies, &from.documents.bodies, func(k documentKey) bool { return k.table == id })
}

// eraseTable removes a table and its history from what Save writes.
func (s *state) eraseTable(id uint32) {
	for e, ok := s.tables.byID(id, s.index); ok; e, ok = s.tables.byID(id, s.index) {
		s.tables.remove(&e)
	}

	numbers := map[uint32]bool{}
	for k, p := range btree.All(&s.partitions) {
		numbers[p.number] = k.table == id
	}
	deleteWhere(&s.compacted, func(k groupKey) bool { return numbers[k.partition] })
	deleteWhere(&s.partitions, func(k partitionKey) bool { return k.table == id })
	deleteWhere(&s.purgeQueue, func(k purgeKey) bool { return k.table == id })
	deleteWhere(&s.intervals, func(k intervalKey) bool { return k.table == id })
	btree.DeleteWhile(&s.entries, entryKey{table: id}, func(k entryKey) bool { return k.table == id })
	s.documents.dropTable(id)
}

func copyWhere[K btree.Ordered[K], V any](to, from *btree.Tree[K, V], wanted func(K) bool) {
	for k, v := range btree.All(from) {
		if wanted(k) {
			btree.Set(to, k, v)
		}
	}
}

func deleteWhere[K btree.Ordered[K], V any](t *btree.Tree[K, V], unwanted func(K) bool) {
	var keys []K
	for k := range btree.All(t) {
		if unwanted(k) {
			keys = append(keys, k)
		}
	}
	for _, k := range keys {
		btree.Delete(t, k)
	}
}

// rebuildIndexes derives the secondary indexes anew, and validates the state, by saving and loading it.
func (m *Machine) rebuildIndexes() error {
	r, w := io.Pipe()
	defer r.Close() //nolint:errcheck // never fails
	saved := m.Snapshot()
	go func() { w.CloseWithError(saved.Save(w)) }()
	return m.Load(r)
}
