package main

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

// copyWalk is the model of rights for stored queries of any shape. Result n has the value 1<<n, and every total is a
// BIT_OR or picks a cell, so each stored cell says exactly from which results it stems.
type copyWalk struct {
	*patientWalk
	copies   []*walkCopy
	declined bool // by H2
}

// walkCopy is a table with the columns k, v and w. Only v and w have planted values.
type walkCopy struct {
	name, reader string
	relation
	rows    []modelRow // as they were stored
	at      string     // a moment at which it had those rows
	dropped bool

	optedOut map[string]bool // when it was made
}

// relation is a query that the grammar has drawn.
type relation struct {
	sql      string
	single   bool // its rows come straight from single results
	mayClose bool // a row has two such patients, and selects the identifier of neither
	joins    bool // a row has several parts, each of which may be one patient's
	blurred  bool // it reads a copy of such rows, which does not say which cell is whose
	rereads  bool // it reads a copy, whose rows keep their patients even if it drops their cells
}

const copyResults = 40

// TestRightsReachEveryCopy draws copies from a grammar of queries, and by UPDATE. After each wish, no reader gets a
// value of that patient by any name or time, and every row without one is still there. Nor does a reader get it within
// a total that was made after the opt-out.
func TestRightsReachEveryCopy(t *testing.T) {
	seeds, rounds := testtier.Soaked(testtier.Size(t, 1, 4), 40), testtier.Size(t, 3, 4)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newCopyWalk(t, seed)
			for round := range rounds {
				for range testtier.Size(t, 8, 14) {
					w.makeCopy()
				}
				w.wish(seed + round)
				for _, c := range w.copies {
					w.checkCopy(t, c)
				}
				if t.Failed() && *rightsBinary == "" { // a release goes on, to show all its leaks
					t.FailNow()
				}
			}
		})
	}
}

func newCopyWalk(t *testing.T, seed int) *copyWalk {
	w := &copyWalk{patientWalk: newBareWalk(t, seed, "ada", "clerk DEFAULT ROLE hospital ATTRIBUTE source = 'H2'")}
	w.do("CREATE TABLE labs (id INT PRIMARY KEY, patient TEXT, day INT, value BIGINT) SUBJECT (patient) PER SOURCE PROTECTED",
		"PUT /v1/sources/H1 {}", "PUT /v1/sources/H2 {}", `PUT /v1/tables/labs/dictionary {"open":true}`)

	files := map[string]string{}
	for id := range copyResults {
		source, patient := oneOf(w.r, "H1", "H2"), fmt.Sprint("P", w.r.IntN(4))
		w.people = append(w.people, source+"/"+patient)
		files[source] += fmt.Sprintf("%d,%s,%d,%d\n", id, patient, w.r.IntN(25), int64(1)<<id)
	}
	for source, lines := range files {
		w.do("PUT /v1/tables/labs/load?force=1&period=2025-01&source=" + source + " id,patient,day,value\n" + lines)
	}

	const study = `{"purpose":"copies","end":"2999-01-01","tables":[{"table":"labs","columns":["id","day","value"]}]}`
	if !w.try("dana", "PUT "+walkStudyPath+" "+study) || !w.try("sam", "POST "+walkStudyPath+`/approve {"version":1}`) {
		t.Fatal(w.trail)
	}
	return w
}

// draw returns a query with the columns k, v and w.
func (w *copyWalk) draw(depth int, reader string) relation {
	if depth == 0 {
		return w.drawLeaf(reader)
	}
	a, b := w.draw(depth-1, reader), w.draw(w.r.IntN(depth), reader)
	one := relation{rereads: a.rereads, joins: a.joins, blurred: a.blurred}
	two := relation{rereads: a.rereads || b.rereads, joins: true, blurred: a.blurred || b.blurred}
	shape := w.r.IntN(11)
	if two.blurred { // a total of those rows has all their patients, which its cells would not show
		shape = 4
	}
	switch shape {
	case 0:
		one.sql = fmt.Sprintf("SELECT DISTINCT k, v, w FROM (%s) a", a.sql)
	case 1, 2:
		key := fmt.Sprint("k DIV ", oneOf(w.r, 1, 1, 2, 5, 100))
		one.sql = fmt.Sprintf("SELECT %s AS k, BIT_OR(v) AS v, BIT_OR(w) AS w FROM (%s) a GROUP BY %s",
			key, a.sql, oneOf(w.r, key, key, "ROLLUP("+key+")"))
	case 3:
		operator := oneOf(w.r, "UNION", "UNION ALL", "INTERSECT", "EXCEPT")
		two.sql = fmt.Sprintf("SELECT * FROM (%s) a %s SELECT * FROM (%s) b", a.sql, operator, b.sql)
		if operator == "UNION ALL" {
			two.single, two.mayClose = a.single || b.single, a.mayClose || b.mayClose
		}
		return two
	case 4, 5:
		two.sql = fmt.Sprintf("SELECT a.k, a.v, b.v AS w FROM (%s) a %s JOIN (%s) b ON b.k = a.k + %d",
			a.sql, oneOf(w.r, "", "LEFT", "FULL"), b.sql, w.r.IntN(2))
		two.single, two.mayClose = a.single || b.single, a.mayClose || b.mayClose || a.single && b.single
		return two
	case 6:
		call := oneOf(w.r, "LAG(v) OVER (ORDER BY k, v)", "FIRST_VALUE(v) OVER (PARTITION BY k DIV 4 ORDER BY v)",
			"BIT_OR(v) OVER (ORDER BY k, v ROWS BETWEEN 2 PRECEDING AND 1 PRECEDING)", "BIT_OR(v) OVER (PARTITION BY k)")
		one.sql = fmt.Sprintf("SELECT k, v, %s AS w FROM (%s) a", call, a.sql)
		one.joins = true
		one.single, one.mayClose = a.single, a.mayClose || a.single && !strings.HasPrefix(call, "BIT_OR")
	case 7:
		two.sql = fmt.Sprintf("SELECT k, v, (SELECT BIT_OR(b.v) FROM (%s) b WHERE b.k = a.k + 1) AS w FROM (%s) a",
			b.sql, a.sql)
		two.single, two.mayClose = a.single, a.mayClose
		return two
	case 8, 9:
		// A group of one patient is that patient's, so v must never be empty where the group is not.
		key := fmt.Sprint("k DIV ", oneOf(w.r, 2, 5, 10, 100))
		one.sql = fmt.Sprintf("SELECT %s AS k, %s AS v, %s AS w FROM (%s) a GROUP BY %s", key,
			oneOf(w.r, "BIT_OR(v)", w.drawPick()), oneOf(w.r, w.drawPick(), w.drawFilter()), a.sql,
			oneOf(w.r, key, key, "ROLLUP("+key+")"))
		one.joins = true
	case 10:
		call := oneOf(w.r, w.drawPick(), w.drawFilter()) + " OVER (PARTITION BY k DIV 8)"
		if w.r.IntN(3) == 0 {
			call = oneOf(w.r, "MAX(v)", "ARG_MIN(v, k % 3)", w.drawFilter()) + " OVER (ORDER BY k, v ROWS 3 PRECEDING)"
		}
		one.sql = fmt.Sprintf("SELECT k, v, %s AS w FROM (%s) a", call, a.sql)
		one.joins, one.single, one.mayClose = true, a.single, a.mayClose
	}
	return one
}

// drawPick returns an aggregate that picks one cell of v.
func (w *copyWalk) drawPick() string {
	return oneOf(w.r, "MIN(v)", "MAX(v)", "ANY_VALUE(v)", "ARG_MAX(v, k % 3)", "ARG_MIN(v, k)", "MODE(v)",
		"PERCENTILE_DISC(v, 0.7)")
}

// drawFilter returns an aggregate that only some rows feed.
func (w *copyWalk) drawFilter() string {
	return fmt.Sprintf(oneOf(w.r, "BIT_OR(v) FILTER (WHERE %s)", "BIT_OR(CASE WHEN %s THEN v END)",
		"BIT_OR(IF(%s, v, 0))", "MAX(IF(%s, v, NULL))"), oneOf(w.r, "k % 5 = 1", "k % 7 < 2"))
}

func (w *copyWalk) drawLeaf(reader string) relation {
	if len(w.copies) > 0 && w.r.IntN(5) == 0 {
		if c := oneOf(w.r, w.copies...); c.reader == reader && !c.mayClose && !c.dropped {
			return relation{sql: "SELECT k, v, w FROM " + c.name, rereads: true, joins: c.joins, blurred: c.joins}
		}
	}
	return relation{single: true, sql: fmt.Sprintf("SELECT %s AS k, value AS v, 0 AS w FROM labs WHERE %s",
		oneOf(w.r, "id", "day"), oneOf(w.r, "TRUE", "id % 2 = 0", "id < 25", "_source = 'H1'"))}
}

// makeCopy has a member store a query in the study, or a steward store one for a reader.
func (w *copyWalk) makeCopy() {
	maker, c := "dana", &walkCopy{name: w.name("study_w.copy"), reader: "dana"}
	if w.r.IntN(3) == 0 {
		maker, c = "sam", &walkCopy{name: w.name("copy"), reader: "ada"}
	}
	c.relation = w.draw(1+w.r.IntN(3), c.reader)

	const columns = " (k BIGINT, v BIGINT, w BIGINT)"
	steps := []string{"CREATE TABLE " + c.name + " AS " + c.sql}
	switch n := w.r.IntN(6); {
	case n == 0:
		steps = []string{"CREATE TABLE " + c.name + columns, "INSERT INTO " + c.name + " " + c.sql}
	case n <= 2 && maker == "dana" || n == 1:
		steps = []string{"CREATE TABLE " + c.name + columns, "INSERT INTO " + c.name + " (k) SELECT * FROM GENERATE_SERIES(0, 30)"}
		for _, column := range []string{"v", "w"} {
			from := w.draw(w.r.IntN(2), c.reader)
			for from.blurred {
				from = w.draw(0, c.reader)
			}
			update := fmt.Sprintf("UPDATE %s t SET %s = (SELECT %s(a.v) FROM (%s) a WHERE a.k = t.k) WHERE %s",
				c.name, column, oneOf(w.r, "BIT_OR", "BIT_OR", "MAX"), from.sql, oneOf(w.r, "TRUE", "k % 3 > 0"))
			// A steward, and anybody in release 0.5, is asked for this consent, which says nothing of opt-outs.
			if maker == "sam" || *rightsBinary != "" {
				update = "SET STATEMENT assay_reveal_hidden = 1 FOR " + update
			}
			steps = append(steps, update)
			c.relation = relation{rereads: c.rereads || from.rereads, joins: true}
		}
	}
	c.sql = strings.Join(steps, ";\n")
	if !w.try(maker, steps...) {
		w.t.Fatalf("%s", w.trail[len(w.trail)-1])
	}
	if c.reader != maker {
		w.do("GRANT SELECT (k, v, w) ON " + c.name + " TO " + c.reader)
	}
	c.optedOut = maps.Clone(w.optedOut)
	c.rows = w.rows("root", "", "SELECT * FROM "+c.name)
	c.at = time.Now().UTC().Format(time.RFC3339Nano)
	w.copies = append(w.copies, c)

	if maker == "dana" && w.r.IntN(4) == 0 {
		c.dropped = w.try(maker, oneOf(w.r, "DROP TABLE "+c.name, "CREATE OR REPLACE TABLE "+c.name+columns))
	}
}

func (w *copyWalk) wish(turn int) {
	who := oneOf(w.r, w.people...)
	source, patient, _ := strings.Cut(who, "/")
	switch turn % 4 {
	case 0, 3:
		w.do(fmt.Sprintf("INSERT INTO opt_outs VALUES ('%s', '%s')", source, patient))
		w.optedOut[who] = true
	case 1:
		w.run("erase", patient, "--source", source, "--yes")
		w.erased[who] = true
	case 2:
		w.declined = w.try("clerk", "PUT "+walkStudyPath+`/answers/H2 {"answer":"declines"}`)
	}
}

// patientsBehind returns those whose results a cell has.
func (w *copyWalk) patientsBehind(cell string) []string {
	bits, _ := strconv.ParseUint(cell, 10, 64) // NULL has none
	behind := map[string]bool{}
	for id, who := range w.people {
		if bits&(1<<id) != 0 {
			behind[who] = true
		}
	}
	return slices.Collect(maps.Keys(behind))
}

// solePatients returns the patients who alone stand behind a cell of a row.
func (w *copyWalk) solePatients(row modelRow) (patients []string) {
	for _, column := range []string{"v", "w"} {
		if behind := w.patientsBehind(row[column]); len(behind) == 1 {
			patients = append(patients, behind[0])
		}
	}
	return patients
}

func (w *copyWalk) checkCopy(t *testing.T, c *walkCopy) {
	isErased := func(who string) bool { return w.erased[who] }
	isHidden := func(who string) bool {
		return w.optedOut[who] || w.erased[who] || w.declined && c.reader == "dana" && strings.HasPrefix(who, "H2/")
	}
	moments := []string{c.at, ""}
	if c.dropped {
		moments = moments[:1]
	}

	for _, at := range moments {
		shown := w.rows(c.reader, at, "SELECT * FROM "+c.name)
		if shown == nil && !c.mayClose && (at == "" || c.dropped) {
			t.Errorf("a copy is closed, although every row can be followed:\n%s", c.sql)
		}
		for _, row := range shown {
			if slices.ContainsFunc(w.solePatients(row), isHidden) {
				t.Errorf("a reader gets a planted value at %q: %v of %v in\n%s", at, row, w.solePatients(row), c.sql)
				break
			}
			behind := slices.Concat(w.patientsBehind(row["v"]), w.patientsBehind(row["w"]))
			if !c.rereads && slices.ContainsFunc(behind, func(who string) bool { return c.optedOut[who] }) {
				t.Errorf("a total has a patient who had opted out: %v of %v in\n%s", row, behind, c.sql)
				break
			}
		}
		if shown != nil && !c.rereads {
			w.checkOthersStay(t, c, shown, isHidden)
		}
		if c.mayClose {
			continue
		}

		stored := w.rows("root", at, "SELECT * FROM "+c.name)
		if slices.ContainsFunc(stored, func(row modelRow) bool { return slices.ContainsFunc(w.solePatients(row), isErased) }) {
			t.Errorf("an erased patient's value is still stored at %q in\n%s", at, c.sql)
		}
		if !c.rereads {
			w.checkOthersStay(t, c, stored, isErased)
		}
	}
}

// checkOthersStay looks for the rows that are totals, or belong to other patients.
func (w *copyWalk) checkOthersStay(t *testing.T, c *walkCopy, rows []modelRow, isGone func(string) bool) {
	for _, row := range c.rows {
		isThere := slices.ContainsFunc(rows, func(other modelRow) bool { return maps.Equal(row, other) })
		if !isThere && !slices.ContainsFunc(w.solePatients(row), isGone) {
			t.Errorf("a row of nobody who has a wish is gone: %v of %v in\n%s", row, w.solePatients(row), c.sql)
			return
		}
	}
}
