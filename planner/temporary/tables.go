package temporary

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// MaxTables bounds the temporary tables of one connection.
const MaxTables = 1000

// Table is one version of a temporary table. B is what its user records about the origin of the rows.
type Table[B any] struct {
	Def     *schema.Table // its ID is 0
	Rows    Rows
	Counter Counter
	Basis   B
}

// Counter is the state of AUTO_INCREMENT. It is zero in a table without.
type Counter struct {
	Column    uint32 // ID
	Last, Max int64
}

func (t *Table[B]) bytes() int64 { return 1024 + 256*int64(len(t.Def.Columns)) + t.Rows.bytes() }

// Tables are the temporary tables of one connection, by their case-insensitive names. A nil *Tables has none.
type Tables[B any] struct {
	pool    *Pool
	owner   string
	charged int64

	current map[string]*Table[B]
	undo    map[string]*Table[B] // as they were before the open transaction changed their rows
}

// NewTables returns an empty set, whose memory counts towards an owner's share. Clear gives it back.
func NewTables[B any](pool *Pool, owner string) *Tables[B] {
	return &Tables[B]{pool: pool, owner: owner, current: map[string]*Table[B]{}, undo: map[string]*Table[B]{}}
}

// Get returns a table, which must not be modified, or nil.
func (ts *Tables[B]) Get(name string) *Table[B] {
	if ts == nil {
		return nil
	}
	return ts.current[strings.ToLower(name)]
}

// Names lists the tables in order.
func (ts *Tables[B]) Names() []string {
	if ts == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(ts.current))
}

// Drop removes a table, if it exists. ROLLBACK does not bring it back.
func (ts *Tables[B]) Drop(name string) {
	delete(ts.current, strings.ToLower(name))
	delete(ts.undo, strings.ToLower(name))
	ts.settle()
}

// Rename gives a table a name that is free.
func (ts *Tables[B]) Rename(from, to, database string) {
	for _, versions := range []map[string]*Table[B]{ts.current, ts.undo} {
		if old, ok := versions[strings.ToLower(from)]; ok {
			t, def := *old, *old.Def
			def.Name, def.Database, t.Def = to, database, &def
			delete(versions, strings.ToLower(from))
			versions[strings.ToLower(to)] = &t
		}
	}
}

// Clear drops all tables.
func (ts *Tables[B]) Clear() {
	if ts != nil {
		clear(ts.current)
		clear(ts.undo)
		ts.settle()
	}
}

// HasChanges reports whether Rollback would undo anything.
func (ts *Tables[B]) HasChanges() bool { return ts != nil && len(ts.undo) > 0 }

// Commit keeps the changes of the open transaction.
func (ts *Tables[B]) Commit() {
	if ts.HasChanges() {
		clear(ts.undo)
		ts.settle()
	}
}

// Rollback undoes them.
func (ts *Tables[B]) Rollback() {
	if !ts.HasChanges() {
		return
	}
	for name, t := range ts.undo {
		t.Rows.detach()
		ts.current[name] = t
	}
	ts.Commit()
}

// settle sets the charge to what the tables hold. Edits have reserved at least that much.
func (ts *Tables[B]) settle() {
	var bytes int64
	for name, t := range ts.current {
		bytes += t.bytes()
		if old, ok := ts.undo[name]; ok {
			bytes += old.bytes() - t.Rows.sharedBytes(&old.Rows)
		}
	}
	if bytes < ts.charged && ts.pool.add(ts.owner, bytes-ts.charged) == nil {
		ts.charged = bytes
	}
}
