package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/rewrite"
	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
)

const (
	resultColumns  = "patient,test,value,unit\n"
	mappingColumns = "source,test,unit,first_period,last_period,code,standard_unit,factor,offset\n"
	addMapping     = "INSERT INTO labs_mapping VALUES "
)

func (s site) table(name string) *schema.Table {
	t, _ := s.node.Catalog().Snapshot().Table(name)
	return t
}

// standardize declares the columns of labs, and gives it labs_mapping and labs_standard.
func (s site) standardize(c measure.Columns) site {
	s.Helper()
	cat := s.node.Catalog()
	s.must(measure.Declare(s.ctx, cat, s.table("labs"), c))
	names := measure.Standard{}.WithDefaults(cat.Snapshot(), s.table("labs"))
	s.must(measure.Standardize(s.ctx, cat, s.table("labs"), names, ""))
	return s
}

var usualColumns = measure.Columns{Test: "test", Value: "value", Unit: "unit"}

// withResults adds two hospitals, of which the first changes its unit of glucose.
func (s site) withResults() site {
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value DECIMAL(9,1), unit TEXT)")
	s.deliver("labs", "H1", "2024-12", resultColumns+"P1,GLU,90,mg/dL\nP1,T,98.6,F\nP2,INR,1.1,\n")
	s.deliver("labs", "H1", "2025-01", resultColumns+"P1,GLU,6,mmol/L\n")
	s.deliver("labs", "H2", "2025-01", resultColumns+"P3,GLU,180,mg/dL\nP3,K,4,mmol/L\n")
	s.standardize(usualColumns)
	s.deliver("labs_mapping", "", "", mappingColumns+",GLU,mg/dL,,,glucose,mmol/L,0.05,\n"+
		"H1,GLU,mmol/L,2025-01,,glucose,mmol/L,,\n,T,F,,2024,temperature,C,0.555555556,-17.777777778\n,INR,,,,inr,,,\n")
	return s
}

const readStandard = "SELECT _source, test, code_std, ROUND(value_std, 1), unit_std FROM labs_standard"

func TestStandardView(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.deliver("labs", "H1", "2025-02", resultColumns+"P1,T,100,F\n")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,7,mmol/L\n")
	s.deliver("labs", "", "", resultColumns+"P4,GLU,20,mg/dL\n")
	s.expect(readStandard+" WHERE patient <> 'P4'", "H1,GLU,glucose,4.5,mmol/L | H1,GLU,glucose,6.0,mmol/L | "+
		"H1,INR,inr,1.1,NULL | H1,T,NULL,NULL,NULL | H1,T,temperature,37.0,C | H2,GLU,NULL,NULL,NULL | "+
		"H2,GLU,glucose,9.0,mmol/L | H2,K,NULL,NULL,NULL", "")
	s.expect("SELECT ROUND(value_std) FROM labs_standard WHERE patient = 'P4'", "1", "")

	view, _ := s.node.Catalog().Snapshot().View("labs_standard")
	s.expect(measure.Unmapped(s.table("labs"), view, usualColumns, measure.Scope{}).SQL,
		"GLU,mmol/L,1,1,H2,2025-02,2025-02 | K,mmol/L,1,1,H2,2025-01,2025-01 | T,F,1,1,H1,2025-02,2025-02", "")
}

func TestStandardViewFollowsItsTable(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	const glucose = "SELECT ROUND(SUM(value_std), 1) FROM labs_standard WHERE code_std = 'glucose'"
	s.expect(glucose, "19.5", "")

	s.sql("ALTER TABLE labs RENAME COLUMN value TO result", "ALTER TABLE labs ADD COLUMN code_std INT",
		"RENAME TABLE labs_mapping TO units")
	for _, name := range []string{"DECIMAL(12,3)", "DOUBLE"} {
		typ, _ := schema.ParseType(name)
		_, err := s.node.Rewriter().Retype(s.ctx, &rewrite.RetypeRequest{Table: "labs", Column: "result", Type: typ})
		s.must(err)
	}
	s.expect(glucose, "19.5", "")
	s.expect("SELECT * FROM labs_standard WHERE test = 'K'", "P3,K,4,mmol/L,NULL,NULL,NULL,NULL", "")

	// Another declaration outdates the cached answer.
	s.must(measure.Declare(s.ctx, s.node.Catalog(), s.table("labs"),
		measure.Columns{Test: "test", Value: "code_std", Unit: "unit"}))
	s.expect(glucose, "NULL", "")

	s.sql("ALTER TABLE labs DROP COLUMN unit", "ALTER TABLE labs ADD COLUMN unit TEXT")
	if c, ok := measure.Of(s.node.Catalog().Snapshot(), s.table("labs")); !ok || c.Unit != "" {
		t.Errorf("after dropping the unit: %+v, %t", c, ok)
	}
	s.sql("ALTER TABLE labs DROP COLUMN test")
	if c, ok := measure.Of(s.node.Catalog().Snapshot(), s.table("labs")); ok {
		t.Errorf("after dropping the test: %+v", c)
	}
}

func TestMappingsNeverOverlap(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	before := s.sql(readStandard).rows
	s.refuses(addMapping+"('H2', 'GLU', 'mg/dL', '2030', NULL, 'glucose', 'mmol/L', 1, 0)", "mapping-overlap")
	s.refuses("UPDATE labs_mapping SET unit = 'mg/dL', factor = 1 WHERE source = 'H1'", "mapping-overlap")
	s.refuses(addMapping+"(NULL, 'G2', 'g/L', NULL, NULL, 'glucose', 'g/L', 1, 0)", "bad-unit-mapping")
	_, err := s.node.Loader().Load(s.ctx, &ingest.Request{
		Table: "labs_mapping", Body: strings.NewReader(mappingColumns + ",T,F,2024-12,,temperature,C,1,\n"),
	})
	s.expectCode(err, "mapping-overlap")

	s.deliver("labs_mapping", "steward", "next", mappingColumns+",NA,,,,sodium,,,\n")
	replacement := s.deliver("labs_mapping", "steward", "next", mappingColumns+",CL,,,,chloride,,,\n")
	s.sql(addMapping + "(NULL, 'NA', NULL, NULL, NULL, 'sodium', NULL, NULL, NULL)")
	_, err = s.node.Loader().Revert(s.ctx, replacement.DeliveryID, txn.Choices{})
	s.expectCode(err, "mapping-overlap")
	s.expect(readStandard, before, "")

	// Rows that got in by a race, here while the table was no mapping table, double nothing and can be removed.
	s.must(measure.Unstandardize(s.ctx, s.node.Catalog(), s.table("labs")))
	s.sql("INSERT INTO labs_mapping SELECT * FROM labs_mapping WHERE test IN ('GLU', 'T')")
	s.expectCode(s.node.Loader().CheckMapping(s.ctx, s.table("labs_mapping")), "mapping-overlap")
	s.standardize(usualColumns).expect(readStandard, before, "")
	s.sql("DELETE FROM labs_mapping WHERE test = 'T'")
}

func TestStandardViewObeysRights(t *testing.T) {
	s := openQuietSite(t, nil).withResults().withUsers()
	const values = "SELECT ROUND(value_std, 1) FROM labs_standard WHERE test = 'GLU'"
	s.as("h1").refuses(values, "unknown-table")
	s.sql("GRANT SELECT ON labs_mapping TO hospital")
	s.as("h1").expect(values, "4.5 | 6.0", "")

	s.sql("CREATE ROW POLICY some ON labs AS RESTRICTIVE TO ana USING (patient = 'P3')")
	s.as("ana").expect(values, "9.0", "")
	s.sql("CREATE MASK ON labs (value) TO ana USING NULL")
	s.as("ana").expect(values, "NULL", "")
	s.sql("CREATE MASK ON labs_mapping (factor) TO ana USING NULL")
	s.as("ana").refuses(values, "access-denied")

	flagged := s.deliver("labs", "H2", "2025-02", resultColumns+"P3,GLU,7,mmol/L\n")
	if len(flagged.Comparison.Differences) == 0 {
		t.Errorf("a new unit was not found: %q", flagged.Warnings)
	}
	for _, reader := range []site{s.as("ana"), s.as("h1")} {
		_, err := s.node.Loader().Receipt(reader.ctx, flagged.DeliveryID)
		s.expectCode(err, "unknown-delivery")
	}

	s.sql("CREATE USER few", "GRANT SELECT (test, value) ON labs TO few", "GRANT SELECT ON labs_mapping TO few")
	if a, err := s.as("few").try(planner.Request{SQL: values}); err == nil {
		t.Errorf("converted values tell of a hidden unit: %+v", a)
	}
	if _, text := s.as("few").refusalOf("SELECT AVG(value) FROM labs"); strings.Contains(text, `"unit"`) {
		t.Errorf("a refusal names a hidden column: %s", text)
	}
	if a := s.as("few").sql("SELECT value FROM labs"); a.warnings != "" {
		t.Errorf("a warning names a hidden column: %s", a.warnings)
	}
}

func TestMixedUnitsWarning(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	s.sql("CREATE VIEW plain AS SELECT test AS t, value * 2 AS v, unit AS u FROM labs")
	for sql, warns := range map[string]bool{
		"SELECT AVG(value) FROM labs":                                                            true,
		"SELECT test, MAX(value) FROM labs GROUP BY test":                                        true,
		"SELECT MEDIAN(value) FROM labs WHERE test = 'GLU'":                                      true,
		"SELECT SUM(value) FROM labs WHERE unit IN ('F', 'mg/dL')":                               true,
		"SELECT SUM(value) FROM labs WHERE unit = 'F' OR test = 'K'":                             true,
		"SELECT SUM(value) FROM labs WHERE unit <> 'F'":                                          true,
		"SELECT unit, SUM(value) FROM labs GROUP BY unit WITH ROLLUP":                            true,
		"SELECT AVG(value) OVER (PARTITION BY test) FROM labs":                                   true,
		"SELECT t, AVG(v) FROM plain GROUP BY t":                                                 true,
		"SELECT AVG(m) FROM (SELECT AVG(value) AS m FROM labs GROUP BY unit) AS x":               true,
		"SELECT AVG(a.value) FROM labs a JOIN labs b USING (patient) GROUP BY b.unit":            true,
		"SELECT AVG(value_std) FROM labs_standard":                                               true,
		"SELECT code_std, AVG(value) FROM labs_standard GROUP BY 1":                              true,
		"SELECT value FROM labs":                                                                 true,
		"SELECT value, unit FROM labs":                                                           false,
		"SELECT test, COUNT(value), COUNT(DISTINCT value) FROM labs GROUP BY test":               false,
		"SELECT test, unit, AVG(value) FROM labs GROUP BY ALL":                                   false,
		"SELECT COALESCE(LOWER(unit), '-'), AVG(value) FROM labs GROUP BY 1":                     false,
		"SELECT AVG(value) FROM labs WHERE 'F' = unit AND test = 'T'":                            false,
		"SELECT AVG(value) FROM labs WHERE unit IN ('F')":                                        false,
		"SELECT AVG(value) FROM labs WHERE unit IS NULL":                                         false,
		"SELECT AVG(value) FILTER (WHERE unit = 'F') FROM labs":                                  false,
		"SELECT AVG(IF(unit = 'mg/dL', value / 18, value)) FROM labs":                            false,
		"SELECT test, COUNT(DISTINCT unit), AVG(value) FROM labs GROUP BY 1":                     false,
		"SELECT ARG_MAX(value, patient) FROM labs":                                               false,
		"SELECT unit, AVG(value) OVER (PARTITION BY unit) FROM labs":                             false,
		"SELECT u, AVG(v) FROM plain GROUP BY u":                                                 false,
		"SELECT b.unit, AVG(a.value) FROM labs a JOIN labs b ON a.unit = b.unit GROUP BY b.unit": false,
		"SELECT unit, (SELECT AVG(value) FROM labs b WHERE b.unit = a.unit) FROM labs a":         false,
		"SELECT code_std, _source, AVG(value_std) FROM labs_standard GROUP BY 1, 2":              false,
		"SELECT test, AVG(value_std) FROM labs_standard GROUP BY 1":                              false,
		"SELECT AVG(value_std) FROM labs_standard WHERE code_std = 'glucose'":                    false,
		measure.Distribution(s.table("labs"), usualColumns, measure.Scope{}).SQL:                 false,
	} {
		for range 2 { // the second answer is cached
			if got := s.doubtsOf(sql); strings.Contains(got, "mixed-units") != warns {
				t.Errorf("%s: warnings %q", sql, got)
			}
		}
	}
}

// withManyResults adds deliveries in which odd hospitals use another unit, and maps all tests but the first.
func (s site) withManyResults(create string, hospitals, months, tests, rows int) site {
	s.sql(create)
	random := rand.New(rand.NewPCG(1, 2))
	for slot := range hospitals * months {
		var csv strings.Builder
		for i := range rows {
			value := fmt.Sprint(random.IntN(2000) - 100)
			if i%50 == 0 {
				value = ""
			}
			fmt.Fprintf(&csv, "P%d,T%d,%s,u%d\n", random.IntN(rows), random.IntN(tests), value, slot/months%2)
		}
		s.deliver("labs", fmt.Sprint("H", slot/months), fmt.Sprintf("2025-%02d", slot%months+1),
			resultColumns+csv.String())
	}

	mapping := mappingColumns
	for i := 1; i < tests; i++ {
		mapping += fmt.Sprintf(",T%d,u0,,,C%d,u0,,\nH1,T%[1]d,u1,,2025-01,C%[2]d,u0,0.055506217,-17.777777778\n"+
			",T%[1]d,u1,2025-02,,C%[2]d,u0,88.4,\n", i, i/2)
	}
	s.standardize(usualColumns).deliver("labs_mapping", "", "", mapping)
	return s
}

func TestGroupingBelowTheMappingChangesNothing(t *testing.T) {
	const all = "COUNT(*), COUNT(value_std), SUM(value_std), AVG(value_std), MIN(value_std), MAX(value_std)"
	for _, typ := range []string{"DECIMAL(18,3)", "BIGINT", "DOUBLE"} {
		s := openQuietSite(t, nil).accepting().withManyResults(
			"CREATE TABLE labs (patient TEXT, test TEXT, value "+typ+", unit TEXT)", 2, 2, 6, 300)
		// The sum of these has more than 38 digits, but their mean has not.
		s.deliver("labs", "H9", "2025-01", resultColumns+strings.Repeat("P,big,999999999999999,u\n", 300))
		s.sql(addMapping + "(NULL, 'big', 'u', NULL, NULL, 'big', 'u', 999999, 1)")

		for _, sql := range []string{
			"SELECT code_std, " + all + " FROM labs_standard GROUP BY 1",
			"SELECT _source, _period, unit_std, " + all + " FROM labs_standard GROUP BY ALL",
			"SELECT code_std, " + all + " FROM labs_standard GROUP BY 1 WITH ROLLUP",
			"SELECT " + all + " FROM labs_standard WHERE code_std = 'C1' AND value > 5",
			"SELECT " + all + " FROM labs_standard WHERE code_std = 'none'",
			"SELECT code_std, ROUND(AVG(value_std) * 3, 14), COUNT(DISTINCT _source) FROM labs_standard GROUP BY 1",
			"SELECT MIN(7 - 2 * l.value * m.offset), AVG(m.offset - l.value), SUM(m.factor), COUNT(m.offset) " +
				"FROM (SELECT test, CAST(value AS DECIMAL(9)) AS value FROM labs WHERE test <> 'big') AS l " +
				"JOIN labs_mapping m USING (test)",
			"SELECT m.code, MIN(l.value * m.offset), MAX(m.offset - l.value), AVG(l.value * m.factor), SUM(m.factor) " +
				"FROM labs l LEFT JOIN labs_mapping m USING (test) GROUP BY 1",
		} {
			late, err := s.try(planner.Request{SQL: sql, Debug: planner.Debug{NoEager: true}})
			s.must(err)
			if early := s.sql(sql); early != late {
				t.Errorf("%s: %s\n got %v\nwant %v", typ, sql, early, late)
			}
			rewritten := strings.Contains(s.sql("EXPLAIN "+sql).rows, "by test")
			if typ != "DOUBLE" && !rewritten && !strings.Contains(sql, "CAST") {
				t.Errorf("%s: %s is not grouped below its joins", typ, sql)
			}
		}
	}
}

func TestMeanOfAnOverflowingSumBelowTheMapping(t *testing.T) {
	s := openQuietSite(t, nil)
	s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value DECIMAL(18,3), unit TEXT)")
	s.deliver("labs", "H1", "2025-01", resultColumns+strings.Repeat("P,big,999999999999999,u\n", 30_000))
	s.standardize(usualColumns).sql(addMapping + "(NULL, 'big', 'u', NULL, NULL, 'big', 'u', 9000000, 1)")

	s.expect("SELECT AVG(value_std) FROM labs_standard", "8999999999999991000001.0000000000000000", "")
	if a, err := s.try(planner.Request{SQL: "SELECT SUM(value_std) FROM labs_standard"}); err == nil {
		t.Errorf("a sum of 39 digits: %v", a)
	}
}

func TestStandardViewOnThreeNodes(t *testing.T) {
	sites := openThreeSites(t)
	sites[0].withManyResults("CREATE TABLE labs (patient TEXT, test TEXT, value INT, unit TEXT)", 2, 2, 6, 300)
	const sql = "SELECT code_std, COUNT(*), AVG(value_std), MAX(value_std) FROM labs_standard GROUP BY 1"
	want, err := sites[0].try(planner.Request{SQL: sql, Debug: planner.Debug{NoEager: true}})
	sites[0].must(err)

	s, index := sites[2], sites[0].node.Catalog().Snapshot().Index()
	got, err := s.try(planner.Request{SQL: sql, MinIndex: index, Debug: planner.Debug{Exchange: 1}})
	if err != nil || got != want {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	s.refuses(addMapping+"('H0', 'T1', 'u0', NULL, NULL, 'C0', 'u0', 2, 0)", "mapping-overlap")
}
