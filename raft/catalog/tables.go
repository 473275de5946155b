package catalog

import (
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/schema"
)

// tableSet has every retained version of every table and view definition.
type tableSet struct {
	versions btree.Tree[tableKey, tableEntry]
	ids      btree.Tree[tableIDKey, tableKey]
}

// tableEntry is one version of a definition with its live interval.
type tableEntry struct {
	def       *schema.Table
	added     uint64
	removed   uint64 // 0 for the current version
	removedAt int64  // Unix microseconds
	dropped   bool   // ended by DropTable, not by a newer version
}

func (e *tableEntry) live(index uint64) bool {
	return e.added <= index && (e.removed == 0 || e.removed > index)
}

func (e *tableEntry) key() tableKey { return tableKey{strings.ToLower(e.def.Name), e.added} }

func (t *tableSet) upsert(e tableEntry) {
	k := e.key()
	btree.Set(&t.versions, k, e)
	btree.Set(&t.ids, tableIDKey{e.def.ID, e.added}, k)
}

func (t *tableSet) remove(e *tableEntry) {
	btree.Delete(&t.versions, e.key())
	btree.Delete(&t.ids, tableIDKey{e.def.ID, e.added})
}

// byName returns the version of the named table that is live at index.
func (t *tableSet) byName(name string, index uint64) (e tableEntry, ok bool) {
	name = strings.ToLower(name)
	btree.Descend(&t.versions, tableKey{name, index}, func(k tableKey, v tableEntry) bool {
		e, ok = v, k.name == name && v.live(index)
		return false
	})
	return e, ok
}

// byID returns the table's latest version at index, even if the table was dropped.
func (t *tableSet) byID(id uint32, index uint64) (e tableEntry, ok bool) {
	btree.Descend(&t.ids, tableIDKey{id, index}, func(k tableIDKey, name tableKey) bool {
		if k.id == id {
			e, ok = btree.Get(&t.versions, name)
		}
		return false
	})
	return e, ok
}

func (s *state) tableIsLive(table uint32) bool {
	t, ok := s.tables.byID(table, s.index)
	return ok && t.live(s.index)
}
