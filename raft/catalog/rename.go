package catalog

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/wire"
)

// RenameTables atomically gives tables and views other names within their databases, and writes the records that name
// them. The names change all at once, so two tables can exchange theirs. IDs, deliveries and documents stay.
type RenameTables struct {
	Renames []Rename
	Records WriteRecords
	At      int64 // proposer's clock, Unix microseconds
}

// Rename is the new name of one table or view.
type Rename struct {
	Table  uint32
	Expect uint32 // its version
	Name   string // as in the catalog
}

func (*RenameTables) kind() commandKind { return kindRenameTables }

func (c *RenameTables) wire(w *wire.Codec) {
	wire.List(w, &c.Renames, 3, wire.NoLimit, func(r *Rename) {
		wire.Uvarint(w, &r.Table)
		wire.Uvarint(w, &r.Expect)
		w.OwnedString(&r.Name)
	})
	c.Records.wire(w)
	wire.Varint(w, &c.At)
}

func (c *RenameTables) apply(s *state) (Result, error) {
	if len(c.Renames) == 0 {
		return Result{}, errs.New(errs.Invalid, "bad-rename", "there is nothing to rename")
	}
	olds, defs := make([]tableEntry, len(c.Renames)), make([]*schema.Table, len(c.Renames))
	for i := range c.Renames {
		var err error
		if olds[i], defs[i], err = c.define(s, i); err != nil {
			return Result{}, err
		}
	}

	before := s.index
	if _, err := c.Records.apply(s); err != nil {
		return Result{}, err
	}
	s.index = before // the records share this command's index, if any of them changed
	at := s.advance(c.At)
	for i, old := range olds {
		old.removed, old.removedAt = s.index, at
		s.tables.upsert(old)
		s.tables.upsert(tableEntry{def: defs[i], added: s.index})
	}
	return Result{}, nil
}

// define checks the i-th rename, and returns the table's entry and its next definition.
func (c *RenameTables) define(s *state, i int) (tableEntry, *schema.Table, error) {
	r := c.Renames[i]
	old, err := s.liveTable(r.Table, r.Expect)
	if err != nil {
		return old, nil, err
	}

	repeats := func(o Rename) bool { return o.Table == r.Table || strings.EqualFold(o.Name, r.Name) }
	holder, taken := s.tables.byName(r.Name, s.index)
	vacated := taken && slices.ContainsFunc(c.Renames, func(o Rename) bool { return o.Table == holder.def.ID })
	if taken && !vacated || slices.ContainsFunc(c.Renames[:i], repeats) {
		return old, nil, errs.New(errs.Conflict, "table-exists", "%q already exists", r.Name)
	}
	if s.head().DatabaseOf(r.Name) != old.def.Database {
		return old, nil, errs.New(errs.Meaning, "other-database", "%s %q cannot move to another database",
			old.def.Noun(), old.def.Name).WithHint("copy it with CREATE TABLE ... AS SELECT")
	}

	def := *old.def
	def.Name = r.Name
	def.Version++
	if err := s.placeInDatabase(&def); err != nil {
		return old, nil, err
	}
	return old, &def, def.Validate()
}

// liveTable finds a table or view that holds its own definition and rows, at the expected version.
func (s *state) liveTable(id, expect uint32) (tableEntry, error) {
	e, ok := s.tables.byID(id, s.index)
	switch {
	case !ok || !e.live(s.index):
		return e, errs.New(errs.NotFound, "unknown-table", "table %d does not exist or was dropped", id)
	case e.def.Version != expect:
		return e, errTableChanged(e.def, expect)
	case e.def.IsAttached():
		return e, e.def.CheckNotAttached("it can only be dropped and attached again")
	}
	return e, CheckNotSummary(e.def)
}

// FormerDefinitions returns the last definition under each earlier name of a table, newest first, within retention.
func (s *Snapshot) FormerDefinitions(id uint32) (list []*schema.Table) {
	var later string
	btree.Descend(&s.state.tables.ids, tableIDKey{id, s.index}, func(k tableIDKey, name tableKey) bool {
		if k.id != id {
			return false
		}
		if e, ok := btree.Get(&s.state.tables.versions, name); ok {
			if later != "" && e.def.Name != later {
				list = append(list, e.def)
			}
			later = e.def.Name
		}
		return true
	})
	return list
}
