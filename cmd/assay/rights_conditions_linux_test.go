package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

// drawListCondition returns a random condition on labs that reads the table listed.
func drawListCondition(r *rand.Rand, depth int) string {
	const own = " FROM listed l WHERE l.patient = labs.patient)"
	if depth == 0 {
		return oneOf(r, "patient IN TABLE listed", "patient NOT IN TABLE listed", "EXISTS (SELECT 1"+own,
			"id < COALESCE((SELECT MIN(since)"+own+", 9)", "(SELECT COUNT(*)"+own+" < 1",
			"patient IN (SELECT MAX(patient) FROM listed)", "patient <> ALL (SELECT patient FROM listed)")
	}
	form := oneOf(r, "NOT (A)", "(A) AND id > 0", "(A) OR id = 0", "(A) AND (B)", "(A) OR (B)", "(A) <> TRUE", "(A) < 1",
		"(A) IS NOT TRUE", "IF((A), 0, 1) = 1")
	return strings.NewReplacer("(A)", "("+drawListCondition(r, depth-1)+")", "(B)", "("+drawListCondition(r, 0)+")").
		Replace(form)
}

// TestRightsUnderRandomConditions judges a list by what it does. If losing an entry shows a row, the list must be
// guarded like an opt-out list. If any change of it shows a row, the reader's history must begin there.
func TestRightsUnderRandomConditions(t *testing.T) {
	t.Parallel()
	w, rounds := newBareWalk(t, 0), testtier.Soaked(testtier.Size(t, 4, 20), 200)
	w.do("CREATE TABLE labs (id INT, patient TEXT) SUBJECT (patient)", "GRANT SELECT ON labs TO dana",
		"GRANT SELECT (id) ON labs TO dana",
		"INSERT INTO labs VALUES (0, 'P0'), (1, 'P1'), (2, 'P2'), (3, 'P3')", "CREATE TABLE listed (patient TEXT, since INT)")

	for range rounds {
		using := drawListCondition(w.r, w.r.IntN(3))
		w.do("DELETE FROM listed", "INSERT INTO listed VALUES ('P1', 0), ('P2', 0)",
			"CREATE OR REPLACE ROW POLICY p ON labs AS RESTRICTIVE USING ("+using+")")
		showsMore := func(change string) bool {
			const query = "SELECT id FROM labs"
			before, moment := fmt.Sprint(w.rows("dana", "", query)), time.Now().UTC().Format(time.RFC3339Nano)
			w.do(change)
			isNew := func(row modelRow) bool { return !strings.Contains(before, fmt.Sprint(row)) }
			if slices.ContainsFunc(w.rows("dana", moment, query), isNew) {
				t.Errorf("the past shows more than it did: after %s, under %s", change, using)
			}
			return slices.ContainsFunc(w.rows("dana", "", query), isNew)
		}

		hides := showsMore("DELETE FROM listed WHERE patient = 'P2'")
		showsMore("INSERT INTO listed VALUES ('P3', 0)")
		if hides && w.try("root", "TRUNCATE listed") {
			t.Errorf("a list that hides patients was emptied: under %s", using)
		}
		if hides && len(w.rows("sam", "", "SELECT * FROM assay.exposure WHERE grantee = 'dana' AND opt_outs = 'no'")) > 0 {
			t.Errorf("assay.exposure overlooks the list: under %s", using)
		}
	}
}
