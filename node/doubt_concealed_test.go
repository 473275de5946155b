package node_test

import (
	"strings"
	"testing"
)

// GLU has two units. K and NA have the same, and HB has another.
func TestFiguresOverHiddenUnitsAreJudgedByWholeTests(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium().withUsers()
	s.deliver("labs", "H2", "2025-01", "id,patient,test,value,unit\n200,P1,NA,140,mmol/l\n")
	s.sql("CREATE USER few", "GRANT SELECT (id, patient, test, value) ON labs TO few",
		"CREATE USER masked", "GRANT SELECT ON labs TO masked", "CREATE MASK ON labs (unit) TO masked USING NULL",
		"CREATE USER cy", "CREATE SQL SECURITY DEFINER VIEW tests AS SELECT id, patient, test, value FROM labs",
		"CREATE SQL SECURITY DEFINER VIEW nested AS SELECT * FROM tests",
		"GRANT SELECT ON tests TO cy", "GRANT SELECT ON nested TO cy")

	for _, reader := range [][2]string{{"few", "labs"}, {"masked", "labs"}, {"cy", "tests"}, {"cy", "nested"}} {
		for shape, isRefused := range map[string]bool{
			"SELECT AVG(value) FROM $ WHERE test = 'GLU'":                                 true,
			"SELECT AVG(value) FROM $ WHERE id = 107":                                     true, // whatever rows of GLU
			"SELECT AVG(value) FROM $ WHERE test IN ('K', 'HB')":                          true,
			"SELECT test, MAX(value) FROM $ WHERE test IN ('K', 'GLU') GROUP BY 1":        true,
			"SELECT COUNT(*) FROM $ WHERE test = 'GLU' AND value > 50":                    true,
			"SELECT id FROM $ WHERE test = 'GLU' ORDER BY value LIMIT 1":                  true,
			"SELECT a.value - b.value FROM $ a JOIN $ b USING (test) WHERE test = 'GLU'":  true,
			"SELECT a.value - b.value FROM $ a, $ b WHERE a.test = 'K' AND b.test = 'HB'": true,
			"SELECT FLOOR(value), COUNT(*) FROM $ WHERE test = 'GLU' GROUP BY 1":          true,

			"SELECT value FROM $ WHERE test = 'GLU'":                                            false,
			"SELECT COUNT(value) FROM $ WHERE test = 'GLU'":                                     false,
			"SELECT AVG(value) FROM $ WHERE test = 'K'":                                         false,
			"SELECT AVG(value) FROM $ WHERE id < 50":                                            false,
			"SELECT AVG(value) FROM $ WHERE test IN ('K', 'NA')":                                false,
			"SELECT test, AVG(value) FROM $ WHERE test IN ('K', 'HB') GROUP BY 1":               false,
			"SELECT AVG(IF(test = 'K', value, NULL)), AVG(IF(test = 'HB', value, NULL)) FROM $": false,
			"SELECT a.value / b.value FROM $ a, $ b WHERE a.test = 'K' AND b.test = 'HB'":       false,
		} {
			sql := "/* assay_accept=" + notAboutUnits + " */ " + strings.ReplaceAll(shape, "$", reader[1])
			if !isRefused {
				s.as(reader[0]).refusesJust(map[string]bool{sql: false})
				continue
			}
			doubts, text := s.as(reader[0]).refusalOf(sql)
			tellsOfRows := strings.Contains(text, "mg/dL") || strings.Contains(text, " has 1") || doubts.Corrected != ""
			if tellsOfRows || strings.Contains(text, `"unit"`) {
				t.Errorf("%s tells too much: %s", sql, text)
			}
		}
	}

	// The rows that a policy hides refuse nothing.
	s.sql("CREATE ROW POLICY one ON labs TO few USING (id <> 108)")
	s.as("few").expect("SELECT AVG(value) FROM labs WHERE test = 'GLU'", "5.00000", "")
}

func TestViewWithoutItsTestIsJudgedAsAWhole(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium().withUsers()
	s.sql("CREATE USER cy")
	for name, query := range map[string]string{
		"potassium": "SELECT id, value FROM labs WHERE test = 'K'",
		"glucose":   "SELECT id, value FROM labs WHERE test = 'GLU'",
		"one_unit":  "SELECT id, value FROM labs WHERE test = 'GLU' AND unit = 'mg/dL'",
		"with_unit": "SELECT id, value, unit FROM labs WHERE test = 'GLU'",
		"means":     "SELECT id, AVG(value) AS value FROM labs WHERE test = 'GLU' GROUP BY id",
	} {
		s.sql("CREATE SQL SECURITY DEFINER VIEW "+name+" AS "+query, "GRANT SELECT ON "+name+" TO cy")
	}
	s.as("cy").refusesJust(map[string]bool{
		"SELECT AVG(value) FROM glucose":                    true,
		"SELECT AVG(value) FROM glucose WHERE id = 107":     true,
		"SELECT AVG(value) FROM with_unit":                  true,
		"SELECT AVG(value) FROM means":                      true,
		"SELECT value FROM glucose":                         false,
		"SELECT AVG(value) FROM potassium":                  false,
		"SELECT AVG(value) FROM one_unit":                   false,
		"SELECT AVG(value) FROM with_unit WHERE id = 107":   false,
		"SELECT unit, AVG(value) FROM with_unit GROUP BY 1": false,
	})
	s.as("cy").accepting().expect("SELECT AVG(value) FROM glucose", "47.50000", "mixed-units")
}
