package catalog

import "strings"

// DatabaseKind is the kind of the records that list the databases other than assay, by lower-case name.
const DatabaseKind = "database"

// HasDatabase reports whether a database other than assay exists.
func (s *Snapshot) HasDatabase(name string) bool {
	_, exists := s.Records(DatabaseKind).Get(strings.ToLower(name))
	return exists
}

// DatabaseOf returns the database of a new table with this name, or "" for assay, whose names may also contain dots.
func (s *Snapshot) DatabaseOf(table string) string { return s.state.databaseOf(table) }

func (s *state) databaseOf(table string) string {
	name, _, qualified := strings.Cut(strings.ToLower(table), ".")
	if _, exists := (Records{s, DatabaseKind}).Get(name); qualified && exists {
		return name
	}
	return ""
}
