package catalog

import (
	"io"
	"maps"
	"slices"
	"strconv"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Graft says what a restored catalog takes from a later state of its cluster.
type Graft struct {
	Kinds  []string // of records: those of the later state replace all others
	Put    []Record // stored after that
	Tables []uint32 // tables and views that it takes whole
	Rules  bool     // it also takes the owner and privacy of every table, and the format level if anything differs

	AnyLevel []string // the Kinds whose differences need no format level
}

// Graft changes a catalog that is not replicated yet. If anything is taken, its index passes that of the later state,
// because entries and records are stamped with indexes. Its epoch is at least that of the later state in any case.
func (m *Machine) Graft(later *Snapshot, g Graft) error {
	s, from := m.state, later.state
	s.epoch = max(s.epoch, from.epoch)
	differs := len(g.Put)+len(g.Tables) > 0
	for _, kind := range g.Kinds {
		differs = differs || later.Records(kind).Version()+s.head().Records(kind).Version() > 0
	}
	if !differs {
		m.publish()
		return nil
	}

	s.index = max(s.index, from.index)
	s.advance(from.clock)
	s.nextSeq = max(s.nextSeq, from.nextSeq)
	s.nextTable = max(s.nextTable, from.nextTable) // a rule for a later table must not meet another with its ID
	newRules := len(g.Put)+len(g.Tables) > 0 || slices.ContainsFunc(g.Kinds, func(kind string) bool {
		return !slices.Contains(g.AnyLevel, kind) && !sameRecords(s.head().Records(kind), later.Records(kind))
	})
	s.graftRecords(later, g)
	if g.Rules {
		newRules = s.graftTraits(later) || newRules
		if level := from.storedLevel(); newRules && level > s.storedLevel() {
			btree.Set(&s.documents.bodies, identityKey("level"), strconv.Itoa(int(level)))
		}
	}
	for _, id := range g.Tables {
		if err := s.graftTable(later, id); err != nil {
			return err
		}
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
		if later.Records(kind).Version()+s.head().Records(kind).Version() == 0 {
			continue
		}
		first := recordKey(kind, "")
		btree.DeleteWhile(bodies, first, func(k documentKey) bool { return k.table == 0 && k.kind == first.kind })
		for name, body := range later.Records(kind).Prefix("") {
			btree.Set(bodies, recordKey(kind, name), body)
		}
		btree.Set(bodies, recordVersionKey(kind), version)
	}

	for _, r := range g.Put {
		btree.Set(bodies, recordKey(r.Kind, r.Name), r.Body)
		btree.Set(bodies, recordVersionKey(r.Kind), version)
	}
}

func sameRecords(a, b Records) bool {
	return maps.Equal(maps.Collect(a.Prefix("")), maps.Collect(b.Prefix("")))
}

func (s *state) graftTraits(later *Snapshot) (changed bool) {
	for _, old := range s.head().Tables() {
		now, ok := later.TableByID(old.ID)
		if !ok || !later.wasNamed(now, old.Name) {
			continue
		}
		next := *old
		next.Version++
		next.Owner, next.Private, next.Reference = now.Owner, now.Private, now.Reference
		if next.Traits != old.Traits {
			s.installTable(&next, s.clock)
			changed = true
		}
	}
	return changed
}

// wasNamed reports whether a table has or had a name.
func (s *Snapshot) wasNamed(t *schema.Table, name string) bool {
	named := func(def *schema.Table) bool { return def.Name == name }
	return named(t) || slices.ContainsFunc(s.FormerDefinitions(t.ID), named)
}

// graftTable replaces a table by its later state. It maintains only what Save writes.
func (s *state) graftTable(later *Snapshot, id uint32) error {
	from := later.state
	t, ok := from.tables.byID(id, from.index)
	if own, known := s.tables.byID(id, s.index); !ok || known && !later.wasNamed(t.def, own.def.Name) {
		return errs.New(errs.Conflict, "table-id-taken", "table %d is another one in the later state", id)
	}

	s.eraseTable(id)
	if !t.live(from.index) {
		return nil
	}
	if namesake, ok := s.tables.byName(t.def.Name, s.index); ok {
		s.dropTable(namesake)
	}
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
	return nil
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
