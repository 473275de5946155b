package catalog

import (
	"errors"
	"fmt"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// KeyedTable returns the table whose keys must be compared before a command is committed, or nil. Such a command
// changes the table's key or its live deliveries, and must be proposed within a Supersede.
//
// Retention and erasure need no comparison, since they bring no earlier version of a result back. For an UPDATE or
// DELETE it would come too late; see CheckKeysCompared.
func (s *Snapshot) KeyedTable(cmd Command) *schema.Table {
	id := s.ChangedTable(cmd)
	switch c := cmd.(type) {
	case *Supersede:
		return nil
	case *PutTable:
		if old, ok := s.Table(c.Table.Name); ok && (old.Key != c.Table.Key || ChangesKeyColumns(old, &c.Table)) {
			return old
		}
	case *ReplaceTable:
		return s.KeyedTable(&c.Commit)
	case *CommitDelivery:
		if c.Table.HasKey() {
			return c.Table
		}
	case *ChangeSegments:
		if c.Retype == nil {
			return nil
		}
	case *Undo:
		id = c.Table
	case *PutDocument:
		if c.Document.Kind == StaleKeysKind {
			t, _ := s.TableByID(c.Document.Table)
			return t
		}
	}

	t, ok := s.TableByID(id)
	if !ok {
		return nil
	}
	// A table that has lost its key may still have deliveries with shelved rows, which count again if they return.
	_, onlyAdds := cmd.(*CommitDelivery)
	if t.HasKey() || !onlyAdds && s.HadKey(t.ID) {
		return t
	}
	return nil
}

// ChangesKeyColumns reports whether a new definition of a table changes which rows have equal keys.
func ChangesKeyColumns(old, next *schema.Table) bool {
	recollated := func(id uint32) bool {
		at := next.ColumnByID(id)
		return at >= 0 && next.Columns[at].Collation != old.Columns[old.ColumnByID(id)].Collation
	}
	return old.Key.Columns != next.Key.Columns || slices.ContainsFunc(old.Key.ColumnIDs(), recollated)
}

// ChangedTable returns the table whose deliveries a command adds, rewrites, approves or reverts, or 0.
func (s *Snapshot) ChangedTable(cmd Command) uint32 {
	switch c := cmd.(type) {
	case *CommitDelivery:
		return c.Delivery.Table
	case *Supersede:
		return c.Moves.Rows.Change.Table
	case *ReloadDelivery:
		return c.Rows.Change.Table
	case *ChangeRows:
		return c.Change.Table
	case *ChangeSegments:
		return c.Rows.Change.Table
	case *RetypeColumn:
		return c.Table.ID
	case *DecideDelivery:
		if h, ok := s.Held(c.Delivery); ok && c.Approve {
			return h.Delivery.Table
		}
	case *RevertDelivery:
		if d, ok := s.Delivery(c.Delivery); ok {
			return d.Table
		}
		if change, ok := s.Change(c.Delivery); ok {
			return change.Table
		}
	}
	return 0
}

// ErrKeysNotCompared is wrapped by the refusal of CheckKeysCompared.
var ErrKeysNotCompared = errors.New("its keys were not compared")

// CheckKeysCompared refuses a command that belongs within a Supersede. It is for proposers: the machine applies such a
// command, and marks its sources with StaleKeysKind.
func (s *Snapshot) CheckKeysCompared(cmd Command) error {
	t := s.KeyedTable(cmd)

	// An UPDATE or DELETE has to compare its keys itself. One that has read an earlier definition is refused for that.
	if c, isChange := cmd.(*ChangeSegments); isChange && t == nil {
		if now, ok := s.TableByID(c.Rows.Change.Table); ok && now.HasKey() && now.Version == c.Rows.Expect {
			t = now
		}
	}
	if t == nil {
		return nil
	}
	return fmt.Errorf("BUG: a %T would change table %q, and %w", cmd, t.Name, ErrKeysNotCompared)
}
