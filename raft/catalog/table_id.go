package catalog

import "github.com/assaydb/assay/storage/schema"

// NextTableID returns an ID above all that were ever assigned. A new table may have any ID that is not taken.
func (s *Snapshot) NextTableID() uint32 { return s.state.nextTable }

// TableIDTaken reports whether a table or view has the ID, even a dropped one.
func (s *Snapshot) TableIDTaken(id uint32) bool {
	_, taken := s.state.tables.byID(id, s.index)
	return taken
}

// LastDefinition returns the latest definition of a table or view, even of a dropped one.
func (s *Snapshot) LastDefinition(id uint32) (*schema.Table, bool) {
	e, ok := s.state.tables.byID(id, s.index)
	return e.def, ok
}
