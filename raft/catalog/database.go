package catalog

import (
	"strings"

	"github.com/assaydb/assay/raft/btree"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/storedjson"
	"github.com/assaydb/assay/storage/wire"
)

// A table of assay has its own name in the catalog, which may contain dots. Any other has the name "database.table".
// The two never collide: a database cannot be created while a name in assay begins with its name and a dot.

// DatabaseKind is the kind of the records that list the databases other than assay, by lower-case name.
const DatabaseKind = "database"

// Database is the body of such a record. It tells a database from a dropped one of the same name.
type Database struct {
	After     uint64 `json:"after"`      // the last catalog index that its creator saw
	CreatedAt int64  `json:"created_at"` // Unix microseconds
}

// DatabaseKey returns a database's name as in schema.Traits: in lower case, and "" for assay.
func DatabaseKey(name string) string {
	if name = strings.ToLower(name); name != schema.DefaultDatabase {
		return name
	}
	return ""
}

// TableName returns the name that a table of a database has in the catalog.
func TableName(database, table string) string {
	if key := DatabaseKey(database); key != "" {
		return key + "." + table
	}
	return table
}

// Database looks up a database other than assay.
func (s *Snapshot) Database(name string) (d Database, exists bool, err error) {
	body, exists := s.Records(DatabaseKind).Get(strings.ToLower(name))
	err = storedjson.Decode(body, &d, "database %q", name)
	return d, exists, err
}

// HasDatabase reports whether a database other than assay exists.
func (s *Snapshot) HasDatabase(name string) bool {
	_, exists := s.Records(DatabaseKind).Get(strings.ToLower(name))
	return exists
}

// DatabaseOf returns the database of a new table with this name, or "" for assay, whose names may also contain dots.
func (s *Snapshot) DatabaseOf(table string) string {
	if name, _, qualified := strings.Cut(strings.ToLower(table), "."); qualified && s.HasDatabase(name) {
		return name
	}
	return ""
}

// NamesUnknownDatabase reports whether the name of a new table begins with a mistyped or dropped database. In a cluster
// that never had a database, a dot is just a part of the name.
func (s *Snapshot) NamesUnknownDatabase(table string) bool {
	return strings.Contains(table, ".") && s.Records(DatabaseKind).Version() != 0 && s.DatabaseOf(table) == ""
}

// TrimDefaultDatabase turns assay.labs into labs, unless the dot may be a part of the name.
func (s *Snapshot) TrimDefaultDatabase(table string) string {
	database, local, _ := strings.Cut(table, ".")
	if !strings.EqualFold(database, schema.DefaultDatabase) || local == "" || s.DatabaseOf(local) != "" {
		return table
	}
	_, literal := s.Table(table)
	if _, exists := s.Table(local); !literal && (exists || s.NamesUnknownDatabase(table)) {
		return local
	}
	return table
}

// DefinitionsIn lists the tables and views whose names begin with the name of a database other than assay.
func (s *Snapshot) DefinitionsIn(database string) (all []*schema.Table) {
	prefix := TableName(database, "")
	btree.Ascend(&s.state.tables.versions, tableKey{name: prefix}, func(k tableKey, e tableEntry) bool {
		within := strings.HasPrefix(k.name, prefix)
		if within && e.live(s.index) {
			all = append(all, e.def)
		}
		return within
	})
	return all
}

// InDroppedDatabase reports whether the database of a table or view is gone, even if another now has its name.
func (s *Snapshot) InDroppedDatabase(table uint32) bool {
	e, ok := s.state.tables.byID(table, s.state.index)
	if !ok || !e.dropped || e.def.Database == "" {
		return false
	}
	d, exists, err := s.Database(e.def.Database)
	mayBeAnother := err != nil || e.removed <= d.After
	return !exists || mayBeAnother
}

// placeInDatabase sets the database of a new table from its name.
func (s *state) placeInDatabase(def *schema.Table) error {
	// The proposer was authorized for the database that it names, which may have been dropped since.
	database := s.head().DatabaseOf(def.Name)
	if def.Database != "" && def.Database != database {
		return ErrUnknownDatabase(def.Database)
	}
	if database == "" {
		return nil
	}

	def.Database = database
	def.Name = TableName(database, def.LocalName())
	if def.LocalName() == "*" {
		return errs.New(errs.Meaning, "bad-name", "%q stands for all tables of a database", def.Name)
	}
	return schema.ValidateName("table", def.LocalName())
}

// checkNewDatabase refuses a database whose tables could be confused with one of assay.
func (s *state) checkNewDatabase(name string) error {
	for _, t := range s.head().DefinitionsIn(name) {
		if t.Database == "" {
			return errs.New(errs.Conflict, "database-name-taken", "database %q cannot be created while assay has a "+
				"%s named %q", name, t.Noun(), t.Name).WithHint("choose another name for the database")
		}
	}
	return nil
}

// DropDatabase atomically writes records and drops the tables and views of each database whose record they delete.
type DropDatabase struct {
	Records WriteRecords
	At      int64 // proposer's clock, Unix microseconds
}

// DropsDatabase reports whether the record may only be written by a DropDatabase.
func (r Record) DropsDatabase() bool { return r.Kind == DatabaseKind && r.Body == "" }

// RecordsWritten returns the part of a command that writes records.
func RecordsWritten(c Command) (*WriteRecords, bool) {
	switch c := c.(type) {
	case *DropDatabase:
		return &c.Records, true
	case *Undo:
		return &c.Records, true
	case *RenameTables:
		return &c.Records, true
	}
	write, ok := c.(*WriteRecords)
	return write, ok
}

func (*DropDatabase) kind() commandKind { return kindDropDatabase }

func (c *DropDatabase) wire(w *wire.Codec) {
	c.Records.wire(w)
	wire.Varint(w, &c.At)
}

func (c *DropDatabase) apply(s *state) (Result, error) {
	var contents []*schema.Table
	for _, r := range c.Records.Put {
		if r.DropsDatabase() && s.head().HasDatabase(r.Name) {
			contents = append(contents, s.head().DefinitionsIn(r.Name)...)
		}
	}
	before := s.index
	if _, err := c.Records.apply(s); err != nil || s.index == before {
		return Result{}, err
	}

	s.clock = max(s.clock, c.At)
	for _, t := range contents {
		e, _ := s.tables.byID(t.ID, s.index)
		s.dropTable(e)
	}
	return Result{}, nil
}

// ErrUnknownDatabase reports a database that does not exist, or that the caller may not see.
func ErrUnknownDatabase(name string) *errs.Error {
	e := errs.New(errs.NotFound, "unknown-database", "there is no database %q", name)
	e.MySQL = 1049
	return e
}
