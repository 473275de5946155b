package node_test

import (
	"testing"

	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/storage/schema"
)

func TestRetypeLiftsNoOptOut(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	s.sql("CREATE TABLE stays (patient INT) SUBJECT NONE", "INSERT INTO stays VALUES (7), (8)",
		"CREATE TABLE optout (patient TEXT) SUBJECT NONE", "INSERT INTO optout VALUES ('007'), ('P9')",
		"CREATE ROW POLICY optout ON stays AS RESTRICTIVE TO ana USING (patient NOT IN TABLE optout)")
	s.as("ana").expect("SELECT patient FROM stays", "8", "")

	_, err := s.node.Rewriter().Retype(s.ctx,
		&rewrite.RetypeRequest{Table: "stays", Column: "patient", Type: schema.TypeVarchar})
	s.expectCode(err, "list-padded")

	const retype = "ALTER TABLE stays MODIFY patient TEXT"
	s.refuses(retype, "list-padded")
	s.sql("INSERT INTO optout VALUES ('7')", retype)
	s.as("ana").expect("SELECT patient FROM stays", "8", "")
}
