package node_test

import "testing"

func TestLimitsAs(t *testing.T) {
	l := openLaboratory(t)
	l.load("r", "id,v\n1,<0.5\n2,<=3\n3,>60\n4,>=7\n5,4.1\n6,\n")
	l.want("ok", "CREATE VIEW renamed AS SELECT id, v AS w FROM r")
	for method, want := range map[string]string{
		"limit": "0.5 | 3.0 | 60.0 | 7.0 | 4.1 | NULL",
		"HALF":  "0.25 | 1.50 | 60.00 | 7.00 | 4.10 | NULL",
		"zero":  "0.0 | 0.0 | 60.0 | 7.0 | 4.1 | NULL",
	} {
		l.want(want, "SELECT LIMITS_AS(v, '%s') FROM r ORDER BY id", method)
		l.want(want, "SELECT x FROM (SELECT id, LIMITS_AS(w, '%s') AS x FROM renamed) s ORDER BY id", method)
		l.want(want, "SELECT (SELECT LIMITS_AS(b.v, '%s') FROM r b WHERE b.id = a.id) FROM r a ORDER BY id", method)
	}
	l.want("1.0,0.25", "SELECT LIMITS_AS(id, 'half'), AS_REPORTED(LIMITS_AS(v, 'half')) FROM r WHERE id = 1")
	l.want("ok", "CREATE TABLE halves AS SELECT LIMITS_AS(v, 'half') AS v FROM r WHERE id = 1")
	l.want("0.25", "SELECT * FROM halves")

	for _, method := range []string{"'third'", "NULL", "2", "CONCAT(id)"} {
		l.want("error: the second argument of LIMITS_AS must be the constant 'limit', 'half' or 'zero' (a result of <5 "+
			"counts as 5 with 'limit', as 2.5 with 'half', and as 0 with 'zero')", "SELECT LIMITS_AS(v, %s) FROM r", method)
	}
}

func TestLimitsAsSettlesOnlyTheLimits(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	for code, test := range map[string]string{"limits-as-values": "", "words-as-null": "PROT", "mixed-units": "GLU"} {
		statements := map[string]bool{}
		for _, of := range []string{"CRP", "HB", "PROT", "GLU"} {
			for _, value := range []string{"LIMITS_AS(value, 'limit')", "LIMITS_AS(value, 'half')"} {
				rows := " FROM labs WHERE test = '" + of + "'"
				statements["SELECT AVG("+value+")"+rows] = of == test
				statements["SELECT AVG(v) FROM (SELECT "+value+" AS v"+rows+") x"] = of == test
			}
		}
		s.warnsOf(code, statements)
	}
	s.warnsOf("limits-as-values", map[string]bool{
		"SELECT AVG(LIMITS_AS(value, 'half')), AVG(value) FROM labs WHERE test = 'CRP'":   true,
		"SELECT AVG(LIMITS_AS(value, 'half')) FROM labs WHERE test = 'CRP' AND value > 4": true,
		"SELECT COUNT(*) FROM labs WHERE test = 'CRP' AND LIMITS_AS(value, 'zero') > 4":   false,
	})
}

func TestLimitsAsReadsRollups(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	l.expectLines("SELECT test, unit, AVG(LIMITS_AS(value, 'half')) FROM labs GROUP BY 1, 2", "4 read")
}
