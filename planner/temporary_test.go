package planner_test

import (
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// The larger list has more rows than a fragment could carry to another node.
func TestTemporaryTableJoinsOnAllNodes(t *testing.T) {
	for _, loopback := range []bool{false, true}[testtier.Size(t, 1, 0):] {
		n, connection := newNode(t, loopback), &planner.Connection{}
		disconnect := n.engine.Connect(connection)
		run := func(sql string) string {
			t.Helper()
			req := &planner.Request{SQL: sql, Connection: connection, Debug: planner.Debug{Exchange: 1}}
			rows, _, err := texts(t.Context(), n.engine, req)
			if err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
			return joined(rows)
		}
		run("CREATE TABLE kept (id BIGINT)")
		for _, id := range []string{"1", "2", "3", "4", "-5", "-6"} {
			n.load(t, "kept", "H"+id, "2025-01", [][]string{{id}})
		}

		const numbers = "WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 32) "
		run("CREATE TEMPORARY TABLE small AS " + numbers + "SELECT a.i * 33 + b.i AS id FROM n a, n b")
		run("CREATE TEMPORARY TABLE large AS SELECT a.id * 1089 + b.id AS id FROM small a, small b")
		for sql, want := range map[string]string{
			"SELECT SUM(id) FROM kept JOIN small USING (id)":                          "10",
			"SELECT SUM(id) FROM kept WHERE id NOT IN (SELECT id FROM small)":         "-11",
			"SELECT COUNT(DISTINCT small.id) FROM small LEFT JOIN kept USING (id)":    "1089",
			"SELECT SUM(id) FROM kept JOIN large USING (id)":                          "10",
			"SELECT SUM(id) FROM kept WHERE id NOT IN (SELECT id FROM large)":         "-11",
			"SELECT COUNT(*) FROM (SELECT id FROM kept UNION SELECT id FROM small) u": "1091",
		} {
			if got := run(sql); got != joined([][]string{{want}}) {
				t.Errorf("%s: got %q, want %s", sql, got, want)
			}
		}

		if disconnect(); n.engine.TemporaryBytes() != 0 {
			t.Errorf("%d bytes are left after the disconnect", n.engine.TemporaryBytes())
		}
	}
}
