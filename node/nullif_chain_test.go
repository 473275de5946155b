package node_test

import (
	"fmt"
	"testing"
)

// chainOfNullIf wraps value in 40 calls of NULLIF. Their second arguments are marker with 0 to 39 in place of %d.
func chainOfNullIf(value, marker string) string {
	for i := range 40 {
		value = fmt.Sprintf("NULLIF(%s, "+marker+")", value, i)
	}
	return value
}

// Hundreds of hospitals have many ways to write "missing", and analysts remove them one by one.
func TestLongChainsOfNullIf(t *testing.T) {
	s := openQuietSite(t, nil).withResults()
	values := chainOfNullIf("value", "%d")
	s.accepting().expect("SELECT value, "+values+" FROM labs WHERE patient = 'P3'", "180.0,180.0 | 4.0,NULL", "")
	s.warnsOf("mixed-units", map[string]bool{
		"SELECT AVG(" + values + ") FROM labs WHERE test = 'GLU'": true,
		"SELECT AVG(" + values + ") FROM labs WHERE test = 'T'":   false,

		"SELECT AVG(" + chainOfNullIf("IF(test <> 'K', NULL, value)", "%d") + ") FROM labs": false,
	})

	const ignoringCase = " COLLATE utf8mb4_general_ci"
	for patients, want := range map[string]string{
		chainOfNullIf("patient", "'P%d'"):                         "0",
		chainOfNullIf("patient", "'p%d'"):                         "6",
		chainOfNullIf("patient"+ignoringCase, "'p%d'"):            "0",
		chainOfNullIf("patient", "'p%d'"+ignoringCase):            "0",
		"NULLIF(NULLIF(patient, 'p1')" + ignoringCase + ", 'p2')": "5",

		// A collation belongs to the link that names it, and to the value that it was put on.
		"NULLIF(NULLIF(patient, 'p1'" + ignoringCase + "), 'p2')":                     "3",
		"NULLIF(NULLIF(NULLIF(patient, 'p1')" + ignoringCase + ", 'p2'), 'p3')":       "3",
		"NULLIF(NULLIF(patient" + ignoringCase + ", 'p1') COLLATE utf8mb4_bin, 'p2')": "3",
	} {
		s.expect("SELECT COUNT("+patients+") FROM labs", want, "")
	}

	s.sql("ALTER TABLE labs ADD COLUMN value__comparator TEXT")
	s.deliver("labs", "H2", "2025-02", resultColumns+"P4,GLU,>300,mg/dL\n")
	s.expect("SELECT AS_REPORTED("+values+") FROM labs WHERE patient = 'P4'", ">300", "")
}
