package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/measure"
)

func TestMappingDivides(t *testing.T) {
	const addRow = "INSERT INTO labs_mapping (test, unit, code, standard_unit, factor, divisor, `offset`) VALUES "
	// A plan holds the mapping as a constant only if its columns have the usual types. Otherwise it joins the table.
	for divisorType, joins := range map[string]bool{"DECIMAL(18,9)": false, "DECIMAL(6,2)": true} {
		s := openQuietSite(t, nil)
		s.sql("CREATE TABLE labs (patient TEXT, test TEXT, value DECIMAL(9,2), unit TEXT, high DECIMAL(9,2))")
		s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT")
		s.deliver("labs", "H1", "2025-01", "patient,test,value,unit,high\nP1,BILI,34.2,umol/L,20.52\n"+
			"P2,BILI,<3.42,umol/L,\nP3,BILI,10,umol/L,\nP4,GLU,90,mg/dL,100\nP5,X,7,a,\nP6,K,4,mmol/L,\n")
		s.standardize(measure.Columns{Test: "test", Value: "value", Unit: "unit", RefHigh: "high"})
		s.sql(addMapping + "(NULL, 'GLU', 'mg/dL', NULL, NULL, 'glucose', 'mmol/L', 0.05, NULL)")
		const all = "SELECT *, value_best FROM labs_standard"
		before := s.sql(all)

		s.sql("ALTER TABLE labs_mapping ADD COLUMN divisor " + divisorType)
		if after := s.sql(all); after != before {
			t.Errorf("a column without divisors changes the view from\n%v to\n%v", before, after)
		}
		s.refuses(addRow+"('BILI', 'umol/L', 'bilirubin', 'mg/dL', NULL, 0, NULL)", "bad-unit-mapping")
		s.sql(addRow + "('BILI', 'umol/L', 'bilirubin', 'mg/dL', NULL, 17.1, NULL), ('X', 'a', 'x', 'b', 3, 7, -1)")

		s.expect("SELECT patient, value_std, value_best, ref_high_std FROM labs_standard WHERE patient <> 'P2'",
			"P1,2.00000000000,2.00000000000,1.20000000000 | P3,0.58479532164,0.58479532164,NULL | "+
				"P4,4.50000000000,4.50000000000,5.00000000000 | P5,2.00000000000,2.00000000000,NULL | "+
				"P6,NULL,4.00000000000,NULL", "")
		s.expect("SELECT patient FROM labs_standard WHERE code_std = 'bilirubin' AND value_std >= 2", "P1", "")
		s.accepting().expect("SELECT patient FROM labs_standard WHERE CERTAINLY_BELOW(value_std, 0.2)", "P2", "")
		s.accepting().expect("SELECT MAX(value_std) FROM labs_standard", "4.50000000000", "mixed-units")
		if plan := s.sql("EXPLAIN " + all).rows; strings.Contains(plan, "MAPPED DIVISOR") == joins {
			t.Errorf("with a divisor of type %s, the plan is %s", divisorType, plan)
		}

		s.refuses("ALTER TABLE labs_mapping DROP COLUMN divisor", "bad-unit-mapping")
		s.refuses("ALTER TABLE labs_mapping RENAME COLUMN divisor TO d", "bad-unit-mapping")
	}
}
