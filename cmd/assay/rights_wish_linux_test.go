package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

// wishWalk is the model of rights for patients whose numbers change, and who appear in each other's rows. A result
// keeps its id, so any answer can be judged by whose result that is today.
type wishWalk struct {
	*patientWalk
	keyed   bool
	merges  []wholeMove
	copies  map[string][]string // whose each result was when the table was made
	reports string              // of all erasures
}

// wholeMove has taken the last results of one number to another.
type wholeMove struct{ from, to string }

// TestRightsFollowThePatient draws loads, opt-outs, erasures, changed numbers, copies and pairs.
func TestRightsFollowThePatient(t *testing.T) {
	seeds := testtier.Soaked(2, 30)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := &wishWalk{patientWalk: newBareWalk(t, seed), keyed: seed%2 == 0, copies: map[string][]string{}}
			w.do("CREATE TABLE labs (id INT"+map[bool]string{true: " PRIMARY KEY"}[w.keyed]+", patient TEXT, note TEXT) "+
				"SUBJECT (patient) PER SOURCE PROTECTED", "CREATE DATABASE s", "GRANT ALL ON s.* TO dana", "GRANT SELECT ON labs TO dana",
				"GRANT SELECT (id, note) ON labs TO dana")
			w.loadResults()
			for range testtier.Size(t, 10, 30) {
				w.moments = append(w.moments, time.Now().UTC().Format(time.RFC3339Nano))
				w.stepOfWishes()
				w.checkWishes(t)
				if t.Failed() && *rightsBinary == "" {
					t.Fatal("after\n" + strings.Join(w.trail, "\n"))
				}
			}
		})
	}
}

// newBareWalk starts a node without tables.
func newBareWalk(t *testing.T, seed int, moreUsers ...string) *patientWalk {
	c := &restorable{
		tenants: &tenants{t: t, tokens: map[string]string{}},
		bin:     cmp.Or(*rightsBinary, binary(t)), mirror: "file://" + t.TempDir(), files: t.TempDir(),
	}
	c.serve(t, t.TempDir(), c.mirror)
	c.addUsers(append([]string{"sam DEFAULT ROLE steward", "dana"}, moreUsers...)...)
	return &patientWalk{
		restorable: c, r: rand.New(rand.NewPCG(uint64(seed), 7)), optedOut: map[string]bool{}, erased: map[string]bool{},
	}
}

func (w *wishWalk) sendResults(source string, ids []int, patientOf func(id int) string) (delivery string) {
	text := "id,patient,note\n"
	for _, id := range ids {
		text += fmt.Sprintf("%d,%s,n\n", id, patientOf(id))
	}
	route := "PUT /v1/tables/labs/load?mode=append&force=1&period=2025-01&source=" + source
	w.trail = append(w.trail, fmt.Sprintf("%s %q", route, text))
	var answer struct {
		ID string `json:"delivery_id"`
	}
	if err := json.Unmarshal([]byte(w.send(0, "sam", route, text).body), &answer); err != nil {
		w.t.Fatal(err)
	}
	return answer.ID
}

// number returns a patient of a source who was not erased.
func (w *wishWalk) number(source string) string {
	for {
		if who := fmt.Sprint(source, "/P", w.r.IntN(5+2*len(w.optedOut)+len(w.erased))); !w.erased[who] {
			return who
		}
	}
}

func (w *wishWalk) loadResults() {
	source := oneOf(w.r, "H1", "H2")
	var ids []int
	for range 8 {
		ids = append(ids, len(w.people))
		w.people = append(w.people, w.number(source))
	}
	w.sendResults(source, ids, func(id int) string { return w.people[id][len("H1/"):] })
}

func (w *wishWalk) resultsOf(who string) (ids []int) {
	for id, owner := range w.people {
		if owner == who {
			ids = append(ids, id)
		}
	}
	return ids
}

func (w *wishWalk) stepOfWishes() {
	who := oneOf(w.r, w.people...)
	source, patient, _ := strings.Cut(who, "/")
	switch n := w.r.IntN(12); {
	case n == 0 || w.erased[who]:
		w.loadResults()
	case n <= 2:
		w.optedOut[who] = w.try("sam", fmt.Sprintf("INSERT INTO opt_outs VALUES ('%s', '%s')", source, patient))
		w.adoptMergedNumbers()
	case n == 3:
		w.trail = append(w.trail, "erase "+who)
		w.run("erase", patient, "--source", source, "--yes")
		w.erased[who] = true
		w.reports = w.ask("root", "GET /v1/erasures")
	case n <= 5:
		const pairs = " FROM assay.labs a JOIN assay.labs b ON b.id = a.id + 1"
		name := w.name("s.copy")
		if !w.try("dana", "CREATE TABLE "+name+" AS SELECT "+oneOf(w.r, "id FROM assay.labs",
			"a.id, b.id AS control, a.patient, b.patient AS other"+pairs, "a.id, b.id AS control, a.patient"+pairs)) ||
			w.rows("dana", "", "SELECT * FROM "+name) == nil {
			w.t.Errorf("%s cannot be made and read", name)
		}
		w.copies[name] = slices.Clone(w.people)
	default:
		w.renumber(who, w.number(source))
	}
}

// adoptMergedNumbers learns which numbers an opt-out has listed with it. Each must have lost its last result,
// or have got the last result of a listed number.
func (w *wishWalk) adoptMergedNumbers() {
	var added []string
	for _, entry := range w.rows("sam", "", "SELECT CONCAT(source, '/', patient) AS who FROM opt_outs") {
		if who := entry["who"]; !w.optedOut[who] {
			w.optedOut[who] = true
			added = append(added, who)
		}
	}
	for _, who := range added {
		explains := func(m wholeMove) bool { return m.from == who || m.to == who && w.optedOut[m.from] }
		if !slices.ContainsFunc(w.merges, explains) {
			w.t.Errorf("%s is listed, and was never merged", who)
		}
	}
}

// renumber moves one or all results of a patient, with an UPDATE or an approved file.
func (w *wishWalk) renumber(from, to string) {
	if from == to {
		return
	}
	ids := w.resultsOf(from)
	isWhole := len(ids) == 1 || w.r.IntN(2) == 0
	if !isWhole {
		ids = ids[:1]
	}

	source, patient, _ := strings.Cut(to, "/")
	list := strings.ReplaceAll(strings.Trim(fmt.Sprint(ids), "[]"), " ", ", ")
	step := fmt.Sprintf("UPDATE labs SET patient = '%s' WHERE id IN (%s)", patient, list)
	if w.keyed && w.r.IntN(2) == 0 {
		step = "POST /v1/deliveries/" + w.sendResults(source, ids, func(int) string { return patient }) + "/approve"
	}
	done := w.try("sam", step)
	if mustAsk := !isWhole && w.optedOut[from] && !w.optedOut[to]; done == mustAsk {
		w.t.Errorf("a step that may be a mix-up (%t) is done (%t): %s", mustAsk, done, step)
	}
	if !done {
		if held, ok := strings.CutSuffix(step, "/approve"); ok {
			w.try("sam", held+"/revert")
		}
		return
	}

	for _, id := range ids {
		w.people[id] = to
	}
	if isWhole {
		w.merges = append(w.merges, wholeMove{from, to})
	}
	if isWhole && (w.optedOut[from] || w.optedOut[to]) {
		w.optedOut[from], w.optedOut[to] = true, true
	}
}

func (w *wishWalk) checkWishes(t *testing.T) {
	exposed := w.rows("sam", "", "SELECT * FROM assay.exposure WHERE opt_outs = 'yes'")
	for _, object := range append(slices.Sorted(maps.Keys(w.copies)), "labs") {
		rows := w.rows("dana", "", "SELECT * FROM "+object)
		w.checkHidden(t, object, rows)
		if explains(exposed, "dana", object, nil) != (rows != nil) {
			t.Errorf("assay.exposure is wrong about %s", object)
		}
	}
	w.checkHidden(t, "the past", w.rows("dana", oneOf(w.r, w.moments...), "SELECT id FROM labs"))

	shown := slices.DeleteFunc(slices.Clone(w.people), func(who string) bool { return w.optedOut[who] || w.erased[who] })
	if rows := w.rows("dana", "", "SELECT id FROM labs"); len(rows) < len(shown) {
		t.Errorf("labs shows %d of %d results", len(rows), len(shown))
	}
}

func (w *wishWalk) checkHidden(t *testing.T, object string, rows []modelRow) {
	isNamed := regexp.MustCompile(`another patient number[^"]* ` + object + `\b`).MatchString(w.reports)
	for _, row := range rows {
		for _, column := range []string{"id", "control"} {
			id, err := strconv.Atoi(row[column])
			if err != nil {
				continue
			}
			switch who := w.people[id]; {
			case w.erased[who] && isNamed && w.copies[object][id] != who: // the report has named the copy
			case w.erased[who]:
				t.Errorf("an erased patient: %s has %s %d of %s", object, column, id, who)
			case w.optedOut[who]:
				t.Errorf("a patient who has opted out: %s has %s %d of %s", object, column, id, who)
			}
		}
	}
}
