package node_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/measure"
)

// queriesForTests are those of a picker, its names, the dictionary, the list of tests and the unmapped tests.
func (s site) queriesForTests(columns measure.Columns) []string {
	view, _ := s.node.Catalog().Snapshot().View("labs_standard")
	return []string{
		"SELECT code_best, COUNT(*) FROM labs_standard WHERE TRUE GROUP BY 1",
		"SELECT code_best, label, COUNT(*) FROM labs_standard WHERE label <> '' GROUP BY 1, 2",
		"SELECT COALESCE(code_best, ''), label, COALESCE(unit_best, ''), MIN(_period), MAX(_period) " +
			"FROM labs_standard GROUP BY 1, 2, 3",
		measure.Tests(s.table("labs"), columns, measure.Scope{}).SQL,
		measure.Unmapped(s.table("labs"), view, columns, measure.Scope{}).SQL,
	}
}

// The names and units are so many that statistics alone would expect a million groups.
func TestTestsAreFoundFromTheirRuns(t *testing.T) {
	const tests, rowsPerTest, units = 1500, 24, 400
	s, read := openWatchedSite(t, "a")
	s = s.withUsers()
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, label TEXT, unit TEXT, value INT) ORDER BY (test) " +
		"SUBJECT (patient) PER SOURCE PROTECTED")
	columns := measure.Columns{Test: "test", Name: "label", Unit: "unit", Value: "value"}
	s.standardize(columns)
	s.sql("GRANT SELECT ON labs TO ana")
	s.deliver("labs_mapping", "", "", mappingColumns+",T1,u1,,,glucose,mmol/L,0.05,\n")

	const header = "patient,test,label,unit,value\n"
	csv := []byte(header + "P0,RARE,rare,u1,1\n")
	for row := range tests * rowsPerTest {
		test := row % tests
		unit := fmt.Sprint("u", test%units)
		if test%7 == 0 {
			unit = ""
		}
		csv = fmt.Appendf(csv, "P%d,T%d,test %[2]d,%s,1\n", row%101, test, unit)
	}
	s.deliver("labs", "H0", "2025-01", string(csv))
	s.deliver("labs", "H1", "2025-01", string(csv))
	s.sql("INSERT INTO opt_outs (patient) VALUES ('P0')")

	for _, sql := range s.queriesForTests(columns) {
		read.rows.Store(0)
		got := s.as("ana").sql(sql)
		if rows := read.rows.Load(); rows > 3*tests {
			t.Errorf("the scans return %d rows for the %d tests of two hospitals in %s", rows, tests, sql)
		}
		if strings.Contains(got.rows, "RARE") {
			t.Errorf("a test of only hidden rows is shown by %s", sql)
		}

		want, err := s.as("ana").try(planner.Request{
			SQL: sql, Cache: "bypass", Debug: planner.Debug{NoPreAggregation: true},
		})
		s.must(err)
		if got != want {
			t.Errorf("%s\n got %.300s\nwant %.300s", sql, got.rows, want.rows)
		}
	}

	s.deliver("labs", "H1", "2025-02", header+"P1,NEW,new,u1,1\n")
	for _, sql := range s.queriesForTests(columns) {
		read.take()
		got := s.as("ana").sql(sql)
		if sources := read.take(); sources != "H1" || !strings.Contains(got.rows, "NEW") {
			t.Errorf("after a delivery of H1, %s reads %q and returns %.100s", sql, sources, got.rows)
		}
	}
}
