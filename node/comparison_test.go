package node_test

import (
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
)

func (s site) withLimits() site {
	s.sql("CREATE TABLE r (id INT, note TEXT, v INT, v__comparator TEXT)",
		"INSERT INTO r VALUES (1, 'a', '<5'), (2, 'b', 5), (3, 'c', 30), (4, 'd', 60), (5, 'e', '>60')")
	return s
}

// expectSound checks the rows of statements that have no warning about limits.
func (s site) expectSound(statements map[string]string) {
	s.Helper()
	for sql, want := range statements {
		if got := s.sql(sql); got.rows != want || strings.Contains(got.warnings, "limits-as-values") {
			s.Errorf("%s\n got %q, %q\nwant %q", sql, got.rows, got.warnings, want)
		}
	}
}

func TestBinsReadTheSign(t *testing.T) {
	s := openQuietSite(t, nil).withLimits()
	const bins = " (VALUES (1, -1e9, 5), (2, 5, 60)) b (bin, low, high) "
	s.expectSound(map[string]string{
		"SELECT id, CASE WHEN v < 5 THEN 0 WHEN v > 60 THEN 99 ELSE v END FROM r": "1,0 | 2,5 | 3,30 | 4,60 | 5,99",
		"SELECT id, WIDTH_BUCKET(v, 5, 60, 11) FROM r":                            "1,0 | 2,1 | 3,6 | 4,12 | 5,12",
		"SELECT id, WIDTH_BUCKET(v, 0, 60, 12) FROM r":                            "1,1 | 2,2 | 3,7 | 4,13 | 5,13",
		"SELECT id, INTERVAL(v, 5, 60) FROM r":                                    "1,0 | 2,1 | 3,1 | 4,2 | 5,2",
		"SELECT id, CASE v WHEN 5 THEN 1 WHEN 60 THEN 2 ELSE 0 END FROM r":        "1,0 | 2,1 | 3,0 | 4,2 | 5,0",
		"SELECT id, AS_REPORTED(IF(v > 60, v, NULL)) FROM r WHERE id > 3":         "4,NULL | 5,>60",

		"SELECT id FROM r WHERE v IN (SELECT 5 UNION ALL SELECT 60)":              "2 | 4",
		"SELECT id FROM r WHERE v > ALL (SELECT 5 UNION ALL SELECT 60)":           "5",
		"SELECT id FROM r QUALIFY v > LAG(v) OVER (ORDER BY id)":                  "2 | 3 | 4 | 5",
		"SELECT id FROM r JOIN" + bins + "ON v >= low AND v < high WHERE bin = 2": "2 | 3",
	})
	s.warnsOf("limits-as-values", map[string]bool{
		"SELECT WIDTH_BUCKET(v, 0, 60, 20) FROM r":                  true,
		"SELECT WIDTH_BUCKET(v, 5, 60.5, 12) FROM r":                true,
		"SELECT INTERVAL(v, 5, 60.5) FROM r":                        true,
		"SELECT AS_REPORTED(IF(v > 3, v, NULL)) FROM r":             true,
		"SELECT id FROM r WHERE SQRT(v) > 2":                        true,
		"SELECT id FROM r WHERE v NOT IN (SELECT 5)":                true,
		"SELECT id FROM r WHERE v NOT IN (SELECT 30)":               false,
		"SELECT AVG(v) FROM r WHERE v > 60":                         true,
		"SELECT AVG(v) FROM r WHERE v BETWEEN 5 AND 60":             false,
		"SELECT id FROM r JOIN" + bins + "ON v >= low AND v < high": false,
	})
}

func TestWritesReadTheSign(t *testing.T) {
	s := openQuietSite(t, nil).withLimits()
	s.sql("CREATE TABLE bare (v INT)")
	if _, err := s.try(planner.Request{SQL: "INSERT INTO bare SELECT v FROM r WHERE v > 60"}); err == nil {
		t.Error("a limit was stored without its sign")
	}

	s.sql("UPDATE r SET note = 'high' WHERE v > 60", "UPDATE r SET v = IF(v < 5, 0, v)", "DELETE FROM r WHERE v = 60",
		"CREATE TABLE high AS SELECT id, v FROM r WHERE v > 60")
	s.expectSound(map[string]string{
		"SELECT note, AS_REPORTED(v) FROM r":  "a,0 | b,5 | c,30 | high,>60",
		"SELECT id, AS_REPORTED(v) FROM high": "5,>60",
	})
}

func TestRulesCompareBareNumbers(t *testing.T) {
	s := openQuietSite(t, nil).withLimits().withUsers()
	s.sql("CREATE TABLE listed (id INT)", "INSERT INTO listed VALUES (3)",
		"CREATE SQL SECURITY DEFINER VIEW extreme AS SELECT id FROM r WHERE v < 5 OR v > 60",
		"GRANT SELECT ON extreme TO ana")
	s.as("ana").expectSound(map[string]string{"SELECT id FROM extreme": "1 | 5"}) // a view is a query, and no rule

	// The rule of one role also says in which rows the other role's reader gets the note.
	s.sql("CREATE ROLE notes", "GRANT SELECT ON r TO notes", "CREATE ROLE wide", "GRANT SELECT (id, v) ON r TO wide",
		"CREATE ROW POLICY every ON r TO wide USING (TRUE)",
		"CREATE USER one", "GRANT notes TO one", "CREATE USER two", "GRANT notes, wide TO two")
	for _, listed := range []string{"id = 3", "id IN (SELECT id FROM listed)"} {
		s.sql("CREATE ROW POLICY rule ON r TO notes USING (v < 5 OR v > 60 OR " + listed + ")")
		s.as("one").expectSound(map[string]string{"SELECT id FROM r": "3", "SELECT id FROM r WHERE v >= 5": "3"})
		s.as("two").expectSound(map[string]string{
			"SELECT id, note FROM r":              "1,NULL | 2,NULL | 3,c | 4,NULL | 5,NULL",
			"SELECT id, note FROM r WHERE v > 60": "5,NULL",
		})
		s.sql("DROP ROW POLICY rule ON r")
	}
}

func TestRollupsReadTheSign(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.count()
	const number, sign = "LIMITS_AS(value, 'limit')", "value__comparator <=> "
	for condition, meaning := range map[string]string{
		"value > 10":   number + " > 10 OR " + number + " = 10 AND " + sign + "'>'",
		"value >= 10":  number + " >= 10 AND NOT (" + number + " = 10 AND " + sign + "'<')",
		"value > high": number + " > high OR " + number + " = high AND " + sign + "'>'",
	} {
		sql := "SELECT COUNT(*) FROM labs WHERE " + condition
		l.expectLines(sql, "4 read")
		want := l.accepting().sql("SELECT COUNT(id) FROM labs WHERE " + meaning).rows
		got, err := l.try(planner.Request{SQL: sql, Accept: "limits-as-values,mixed-units"})
		if err != nil || got.rows != want {
			t.Errorf("%s: got %s, %v, want %s", sql, got.rows, err, want)
		}
	}
}

func TestSignsCanBeAppended(t *testing.T) {
	s := openQuietSite(t, nil).withLimits()
	for sql, want := range map[string][2]string{
		"SELECT v * 2 AS w, id FROM r WHERE id IN (1, 2)": {"10,1 | 10,2", "10,1,< | 10,2,NULL"},
		"SELECT ARG_MAX(v, id) AS last FROM r":            {"60", "60,>"},
		"SELECT v FROM r ORDER BY id LIMIT 1":             {"5", "5,<"},
		"SELECT v, v__comparator FROM r WHERE id = 1":     {"5,<", "5,<"},
		"SELECT v, id AS v FROM r WHERE id = 1":           {"5,1", "5,1"},
		"SELECT DISTINCT v FROM r WHERE id IN (1, 2)":     {"5", "5"},
	} {
		for i, suffix := range []string{"", "__sign"} { // the second must not get the first one's cached answer
			if got, err := s.try(planner.Request{SQL: sql, SignSuffix: suffix}); err != nil || got.rows != want[i] {
				t.Errorf("%s with %q: got %s, %v, want %s", sql, suffix, got.rows, err, want[i])
			}
		}
	}
}
