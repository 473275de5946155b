package node_test

import (
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
)

// These statements commit through the writer, and not through the statement's catalog.
func TestIfMatchGuardsStatementsThatWriteRows(t *testing.T) {
	s := openQuietSite(t, nil).withWishes("")
	s.deliver("labs", "H1", "2025-02", wishColumns+"R1,P9,6\n")
	s.sql("CREATE MATERIALIZED VIEW m AS SELECT COUNT(*) AS n FROM labs")
	for name, sql := range map[string]string{
		"m":    "CREATE OR REPLACE MATERIALIZED VIEW m AS SELECT COUNT(*) AS other FROM labs",
		"labs": "ALTER TABLE labs ADD PRIMARY KEY (id) APPROVE REUSED",
	} {
		tag, _ := s.node.Catalog().Snapshot().ETag(catalog.Address{Name: name})
		_, err := s.try(planner.Request{SQL: sql, IfMatch: tag})
		s.must(err)
		_, err = s.try(planner.Request{SQL: sql, IfMatch: tag})
		s.expectCode(err, "definition-changed")
	}
}
