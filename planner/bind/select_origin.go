package bind

import "github.com/assaydb/assay/storage/expr"

// Origin says which column a result column shows. It is zero for a computed one.
type Origin struct {
	Alias           string // of the table in FROM
	Database, Table string // empty for a derived table
	Column          string
}

// recordOrigins runs while the select list still refers to the columns of FROM.
func (s *selectBinder) recordOrigins() error {
	if s.outermost != s.query {
		return nil
	}

	s.origins = make([]Origin, len(s.items))
	for i, it := range s.items {
		column, ok := it.expr.(*expr.Column)
		if _, written := s.names.positions[it.expr]; !ok || !written || column.Index >= len(s.scope.cols) {
			continue
		}
		c := s.scope.cols[column.Index]
		s.origins[i] = Origin{Alias: c.table, Database: c.database, Table: c.source, Column: c.name}
	}
	return nil
}
