package catalog

import (
	"math"
	"slices"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

func (c *PutTable) apply(s *state) (Result, error) {
	old, exists := s.tables.byName(c.Table.Name, s.index)
	if exists && !onlyClears(old.def, &c.Table) {
		if err := old.def.CheckNotAttached("its definition follows from them and cannot be changed"); err != nil {
			return Result{}, err
		}
		if err := CheckNotSummary(old.def); err != nil {
			return Result{}, err
		}
	}
	if c.Table.IsAttached() && (!exists || !onlyClears(old.def, &c.Table)) {
		return Result{}, errs.New(errs.Invalid, "bad-attachment", "table %q cannot be attached without its files",
			c.Table.Name)
	}

	def, err := s.define(&c.Table, c.Expect)
	if err != nil {
		return Result{}, err
	}
	if err := c.Settings.check(s, def.ID, def.ID); err != nil {
		return Result{}, err
	}

	s.installTable(def, s.advance(c.At))
	c.Settings.store(s)
	if c.Expect == 0 {
		s.noteTime(c.At)
	}
	return Result{Table: def}, nil
}

// onlyClears reports whether a definition differs from the present one in Cleared alone. That says nothing about the
// files, so an attached table takes it too.
func onlyClears(old, next *schema.Table) bool {
	rest := next.Traits
	rest.Cleared = old.Cleared
	return next.Cleared != old.Cleared && rest == old.Traits && next.Attached == old.Attached &&
		slices.Equal(next.Columns, old.Columns) && slices.Equal(next.PartitionBy, old.PartitionBy)
}

// define completes a definition, as a new table if expect is 0 and otherwise as the next version of the named table.
func (s *state) define(t *schema.Table, expect uint32) (*schema.Table, error) {
	def := *t
	def.Columns = slices.Clone(t.Columns)
	old, exists := s.tables.byName(t.Name, s.index)
	switch {
	case expect == 0 && exists:
		return nil, errs.New(errs.Conflict, "table-exists", "%s %q already exists, at version %d",
			old.def.Noun(), old.def.Name, old.def.Version)
	case expect != 0 && !exists:
		return nil, errUnknownTable(t.Name)
	case expect != 0 && old.def.Version != expect:
		return nil, errTableChanged(old.def, expect)
	case exists && old.def.IsView() != t.IsView():
		return nil, errs.New(errs.Conflict, "table-exists", "%q already exists and is a %s",
			old.def.Name, old.def.Noun()).WithHint("use another name, or drop it first")
	case exists && old.def.IsAttached() != t.IsAttached():
		return nil, errs.New(errs.Conflict, "attached-table",
			"table %q already exists: a table is either attached to external files or loaded, not both", old.def.Name).
			WithHint("use another name, or drop the table first")
	case expect == 0:
		if err := s.defineNew(&def); err != nil {
			return nil, err
		}
	default:
		if err := s.defineNext(&def, old.def); err != nil {
			return nil, err
		}
	}
	return &def, def.Validate()
}

func (s *state) defineNew(def *schema.Table) error {
	if def.ID == 0 {
		def.ID = s.nextTable
	}
	if _, taken := s.tables.byID(def.ID, s.index); taken || def.ID == math.MaxUint32 {
		return errs.New(errs.Conflict, errcode.TableIDTaken,
			"table %q cannot have id %d: it is taken", def.Name, def.ID).
			WithHint("try again with the next free id, %d", s.nextTable)
	}
	if err := s.placeInDatabase(def); err != nil {
		return err
	}
	def.Version = 1
	def.NextColumn = max(def.NextColumn, 1)
	return assignColumnIDs(def, nil)
}

func (s *state) defineNext(def, old *schema.Table) error {
	def.ID, def.Name, def.Version, def.NextColumn = old.ID, old.Name, old.Version+1, old.NextColumn
	def.Database = old.Database
	if err := assignColumnIDs(def, old); err != nil {
		return err
	}
	if s.isEmpty(old.ID) || mayRepartition(def) {
		return nil
	}
	if !slices.Equal(def.PartitionBy, old.PartitionBy) {
		return errs.New(errs.Conflict, "partition-change", "table %q holds data: its partition columns cannot change",
			old.Name).
			WithHint("create a new table with the partitions you want and load into it")
	}

	for _, p := range old.PartitionBy {
		i, j := def.ColumnByID(p.Column), old.ColumnByID(p.Column)
		if i < 0 || def.Columns[i].Type != old.Columns[j].Type {
			return errs.New(errs.Conflict, "partition-change",
				"table %q is partitioned by %q and holds data: that column cannot be changed or dropped",
				old.Name, old.Columns[j].Name)
		}
	}
	return nil
}

// isEmpty reports whether the table has no entries, not even tombstones.
func (s *state) isEmpty(table uint32) bool {
	empty := true
	btree.Ascend(&s.entries, entryKey{table: table}, func(k entryKey, _ entry) bool {
		empty = k.table != table
		return false
	})
	return empty
}

// assignColumnIDs validates the existing column IDs and assigns the missing ones. The ID of a dropped column is never
// reused, because old files still contain it.
func assignColumnIDs(def, old *schema.Table) error {
	next, seen := def.NextColumn, make(map[uint32]bool, len(def.Columns))
	for i := range def.Columns {
		c := &def.Columns[i]
		if c.ID == 0 {
			continue
		}
		if seen[c.ID] || c.ID >= schema.VirtualSourceID ||
			old != nil && c.ID < old.NextColumn && old.ColumnByID(c.ID) < 0 {
			return errs.New(errs.Meaning, "bad-column-id",
				"column %q of table %q cannot have id %d: another column uses or used it", c.Name, def.Name, c.ID)
		}
		seen[c.ID] = true
		next = max(next, c.ID+1)
	}

	for i := range def.Columns {
		if c := &def.Columns[i]; c.ID == 0 {
			c.ID = next
			next++
		}
	}
	def.NextColumn = next
	return nil
}

// installTable makes def the table's definition as of the current command.
func (s *state) installTable(def *schema.Table, at int64) {
	if old, ok := s.tables.byName(def.Name, s.index-1); ok {
		old.removed, old.removedAt = s.index, at
		s.tables.upsert(old)
		s.noteLateSubject(old.def, def)
	}
	s.tables.upsert(tableEntry{def: def, added: s.index})
	s.nextTable = max(s.nextTable, def.ID+1)
}

// apply marks only the table. Its deliveries are retired implicitly, so the cost does not depend on their number.
func (c *DropTable) apply(s *state) (Result, error) {
	e, ok := s.tables.byName(c.Name, s.index)
	if !ok {
		return Result{}, errUnknownTable(c.Name)
	}
	if c.Expect != 0 && e.def.Version != c.Expect {
		return Result{}, errTableChanged(e.def, c.Expect)
	}

	s.advance(c.At)
	s.dropTable(e)
	return Result{}, nil
}

// dropTable retires a table as of the current command.
func (s *state) dropTable(e tableEntry) {
	e.removed, e.removedAt = s.index, s.clock
	e.dropped = true
	s.tables.upsert(e)
	btree.Delete(&s.totals, uintKey(e.def.ID))
	s.documents.dropTable(e.def.ID)
}

func errUnknownTable(name string) error {
	return errs.New(errs.NotFound, "unknown-table", "there is no table %q", name)
}

func errTableChanged(t *schema.Table, expect uint32) error {
	return errs.New(errs.Conflict, errcode.TableChanged, "table %q is at version %d, but the change expects version %d",
		t.Name, t.Version, expect).
		WithHint("read the table again and repeat the change")
}
