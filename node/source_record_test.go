package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
)

func TestSourceRecordOutlastsItsFiles(t *testing.T) {
	const table = "t (v DECIMAL(9,3), taken TIMESTAMP)"
	for _, emptying := range []string{"TRUNCATE TABLE t", "DELETE FROM t", "CREATE OR REPLACE TABLE " + table} {
		s := openQuietSite(t, nil)
		s.sql("CREATE TABLE " + table)
		first := &ingest.Request{Table: "t", Source: "A"}
		first.Body = strings.NewReader("v;taken\n1.234,5;2025-01-05 12:00\n")
		first.Options.TimeZone = "Asia/Tokyo"
		_, err := s.node.Loader().Load(s.ctx, first)
		s.must(err)
		s.sql(emptying)

		s.deliver("t", "A", "2025-01", "v;taken\n2.345;2025-01-06 12:00\n")
		s.expect("SELECT v, HOUR(taken) FROM t", "2345.000,3", "")
	}
}
