package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

// The mapping in a plan converts as the joins of the view do, while it changes. Codes are also local tests here.
func TestLookupsAgreeWithTheViewsJoins(t *testing.T) {
	const added = "code_std, unit_std, value_std, code_std__likely, code_best, unit_best, AS_REPORTED(value_best)"
	for seed, types := range [][2]string{{"TEXT", "DECIMAL(9,1)"}, {"INT", "DOUBLE"}, {"TEXT", "BIGINT"}} {
		random := rand.New(rand.NewPCG(uint64(seed), 77))
		one := func(list ...string) string { return list[random.IntN(len(list))] }
		s := openQuietSite(t, nil)
		s.sql(fmt.Sprintf("CREATE TABLE labs (patient TEXT, test %s, value %s, value__comparator TEXT, unit TEXT)",
			types[0], types[1]))
		for _, slot := range [][2]string{{"H1", "2024-12"}, {"H1", "2025-01"}, {"H2", "2025-02"}, {"", ""}} {
			csv := resultColumns
			for i := range 3 + random.IntN(2)*900 {
				csv += fmt.Sprintf("P%d,%s,%s,%s\n",
					i, one("", "1", "2", "3", "4", "5", "6"), one("", "7", "<3", "120"), one("", "g", "mg"))
			}
			s.deliver("labs", slot[0], slot[1], csv)
		}
		s = s.standardize(usualColumns).accepting()

		for round := range testtier.Size(t, 2, 5) {
			for _, sql := range []string{
				"SELECT _period, patient, " + added + " FROM labs_standard",
				"SELECT patient, " + added + " FROM labs_standard WHERE code_std = " + one("'3'", "'4'", "'5'"),
				"SELECT patient, " + added + " FROM labs_standard WHERE code_best IN ('4', '6', NULL) AND value_best > 3",
				"SELECT patient, " + added + " FROM labs_standard WHERE code_best = '1' OR '5' = code_best",
				"SELECT patient FROM labs_standard WHERE code_std NOT IN ('3') OR code_std IS NULL AND unit_best = 'g'",
				"SELECT code_best, unit_best, COUNT(*), AVG(value_std), MAX(value_best) FROM labs_standard GROUP BY ALL",
				"SELECT COUNT(*), COUNT(b.code_std) FROM labs_standard a LEFT JOIN labs_standard b " +
					"ON a.patient = b.patient AND b.code_std = '4' WHERE a.code_std = '3'",
			} {
				want, err := s.try(planner.Request{SQL: sql, Cache: "bypass", Debug: planner.Debug{NoLookups: true}})
				s.must(err)
				for _, sql := range []string{sql, "SET STATEMENT assay_disable = 'kernels' FOR " + sql} {
					if got, err := s.try(planner.Request{SQL: sql}); err != nil || fmt.Sprint(got) != fmt.Sprint(want) {
						t.Fatalf("%v, round %d: %s: %v\n got %.900v\nwant %.900v", types, round, sql, err, got, want)
					}
				}
			}
			for range testtier.Size(t, 15, 6) { // those that overlap are refused
				_, _ = s.try(planner.Request{SQL: addMapping + "(" + strings.Join([]string{
					one("NULL", "''", "'H1'", "'H2'"), one("'1'", "'2'", "'3'", "'4'"), one("NULL", "'g'", "'mg'"),
					one("NULL", "NULL", "'2025-01'"), one("NULL", "''", "'2024'", "'2025-01'"),
					one("'3', 'g'", "'4', NULL", "'5', 'mg'"), one("NULL", "0.001", "88.4"), one("NULL", "NULL", "-1.5"),
				}, ", ") + ")"})
			}
		}

		s.expect("SELECT COUNT(*) > 5 FROM labs_mapping", "true", "")
		plan, err := s.try(planner.Request{SQL: "EXPLAIN SELECT value_std FROM labs_standard WHERE code_std = '5'"})
		if text := fmt.Sprint(plan); err != nil || strings.Contains(text, "join") || !strings.Contains(text, " IN (") {
			t.Errorf("%v: the code does not reach the scan: %v %s", types, err, text)
		}
	}
}

func TestStandardViewDoublesNoResultUnderACollation(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT COLLATE utf8mb4_general_ci, value INT, unit TEXT)")
	s.deliver("labs", "H1", "2025-01", resultColumns+"P1,Urea,1,g\nP2,UREA,20,mg\nP3,K,4,g\n")
	s.standardize(usualColumns)
	s.sql(addMapping + "(NULL, 'Urea', 'g', NULL, NULL, 'urea', 'mg', 1000, NULL)")
	s.expect("SELECT COUNT(*) FROM labs_standard", "3", "")
	s.expect("SELECT SUM(value_best) = 1020 FROM labs_standard WHERE HEX(code_best) = HEX('urea')", "true", "")
}
