package node_test

import (
	"fmt"
	"strings"
	"testing"
)

// withGroupsOfLimits has a group for each way in which limits can lie among the measurements.
func (s site) withGroupsOfLimits() site {
	s.sql("CREATE TABLE r (id INT, g TEXT, v INT, v__comparator TEXT)", `INSERT INTO r VALUES
		(1, 'apart', '<5'), (2, 'apart', 7), (3, 'apart', 9), (4, 'apart', 20), (5, 'apart', '>60'),
		(6, 'twice', '<5'), (7, 'twice', '<5'), (8, 'twice', 8), (9, 'twice', 9), (10, 'twice', 30),
		(11, 'mixed', '<5'), (12, 'mixed', 5), (13, 'mixed', 9),
		(14, 'inside', 3), (15, 'inside', '<50'), (16, 'inside', 20),
		(17, 'alone', '<5')`)
	return s
}

func TestOnlyLimitsThatChangeAFigureAreDoubted(t *testing.T) {
	s := openQuietSite(t, nil).withGroupsOfLimits()
	statements := map[string]bool{}
	for shape, doubtful := range map[string]string{
		"SELECT MAX(v) FROM r WHERE ?":                                                            "apart inside alone",
		"SELECT MEDIAN(v) FROM r WHERE ?":                                                         "inside alone",
		"SELECT m FROM (SELECT g, MEDIAN(v) AS m FROM r GROUP BY g) x WHERE ?":                    "inside alone",
		"SELECT g, MEDIAN(v) FROM r WHERE ? GROUP BY g HAVING COUNT(*) > 1":                       "inside",
		"SELECT n FROM (SELECT COUNT(*) AS n, AVG(v), SUM(v > 4) FROM r WHERE ?) x":               "",
		"SELECT id FROM (SELECT id, g, v > 4 AS high FROM r) x WHERE ?":                           "",
		"SELECT COUNT(DISTINCT v) FROM r WHERE ?":                                                 "mixed",
		"SELECT COUNT(*) FROM r WHERE ? GROUP BY v":                                               "mixed",
		"SELECT SUM(v * n) FROM (SELECT v, COUNT(*) AS n FROM r WHERE ? GROUP BY v) x":            "apart twice mixed inside alone",
		"SELECT n FROM (SELECT v, COUNT(*) AS n FROM r WHERE ? GROUP BY v) x WHERE v > 6":         "mixed inside",
		"SELECT ARG_MAX(id, v) FROM r WHERE ?":                                                    "inside",
		"SELECT ARG_MIN(id, v) FROM r WHERE ?":                                                    "twice mixed inside",
		"SELECT id FROM r WHERE ? ORDER BY v DESC LIMIT 1":                                        "inside",
		"SELECT id FROM r WHERE ? ORDER BY v LIMIT 1":                                             "twice inside",
		"SELECT id FROM r WHERE ? ORDER BY v LIMIT 2":                                             "inside",
		"SELECT id FROM r WHERE ? ORDER BY v LIMIT 1 OFFSET 1":                                    "twice inside",
		"SELECT n FROM (SELECT g, RANK() OVER (PARTITION BY g ORDER BY v) AS n FROM r) x WHERE ?": "twice mixed inside",
		"SELECT COUNT(*) OVER (ORDER BY v RANGE 3 PRECEDING) FROM r WHERE ?":                      "apart twice mixed inside alone",
	} {
		for _, group := range []string{"apart", "twice", "mixed", "inside", "alone"} {
			statements[strings.Replace(shape, "?", "g = '"+group+"'", 1)] = strings.Contains(doubtful, group)
		}
	}
	s.warnsOf("limits-as-values", statements)
}

// The rollups of version 0.6 store "word" for every word. Today's still do so for that word, which has no digit.
func TestWordsOfOldRollupsAreCheckedInTheRows(t *testing.T) {
	l := newSmallCountedLabs(openSite(t, map[string]string{"rollups": "always", "compact": "off"}))
	l.deliver("labs", "H0", "2025-06", mappedResults+"900001,P1,K,2025-06-01,word,mg/dL\n900002,P1,K,2025-06-01,4,mg/dL\n")
	l.count()
	l.warnsOf("words-as-null", map[string]bool{"SELECT COUNT(value) FROM labs WHERE test = 'K'": false})
}

func TestRoundsThatAggregateAreJudgedByTheirRows(t *testing.T) {
	s := openQuietSite(t, nil).withPotassium()
	const running = "WITH RECURSIVE e AS (SELECT 0 AS i, CAST(0 AS DOUBLE) AS z UNION ALL " +
		"SELECT i + 1, MAX(value) FROM e JOIN labs ON test = '%s' AND id >= i WHERE i < 105 GROUP BY i) SELECT MAX(z) FROM e"
	for _, code := range []string{"limits-as-values", "words-as-null"} {
		s.warnsOf(code, map[string]bool{
			fmt.Sprintf(running, "K"):    false,
			fmt.Sprintf(running, "HB"):   false,
			fmt.Sprintf(running, "CRP"):  code == "limits-as-values",
			fmt.Sprintf(running, "PROT"): code == "words-as-null",
		})
	}
}
