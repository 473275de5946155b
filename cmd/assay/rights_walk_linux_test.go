package main

import (
	"cmp"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

var rightsBinary = flag.String("rights-binary", "", "another assay for TestRightsOutlastUpkeep, such as a release")

// patientWalk is the model of rights over time. Each cell says what it is: a row's id gives its person, born-7 is
// masked for all readers, and name-7 came under a new heading. So any answer can be judged, whatever table it is from.
type patientWalk struct {
	*restorable
	r         *rand.Rand
	protected bool // otherwise masks and policies do the work, with only the statements of release c01a61c

	people   []string // by row id, such as H1/P2
	optedOut map[string]bool
	erased   map[string]bool
	shown    map[string]bool // the kinds of cells that an explicit step has opened
	hashes   map[string]string

	study walkStudy

	moments []string        // for at=
	unseen  map[string]bool // ids of rows that had left labs when otto was last granted it
	serial  int
	trail   []string
}

var walkCohort = []string{"H1/P1", "H1/P2", "H2/P2", "H2/P3"}

// TestRightsOutlastUpkeep draws routine work. After each step no reader sees a cell that the rules hide, and
// assay.exposure explains what they do see.
func TestRightsOutlastUpkeep(t *testing.T) {
	seeds, steps := testtier.Soaked(4, 60), 40
	if testing.Short() {
		seeds, steps = testtier.Size(t, 1, 2), testtier.Size(t, 12, 20)
	}

	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newPatientWalk(t, seed)
			for range steps {
				w.step(t)
				if w.protected {
					w.stepOfStudy()
				}
				w.moments = append(w.moments, time.Now().UTC().Format(time.RFC3339Nano))
				if w.check(t); t.Failed() && *rightsBinary == "" { // a release goes on, to show all its leaks
					t.Fatal("after\n" + strings.Join(w.trail, "\n"))
				}
			}
		})
	}
}

const walkColumns = "(id INT, patient TEXT, born TEXT, note TEXT)"

func newPatientWalk(t *testing.T, seed int) *patientWalk {
	c := &restorable{
		tenants: &tenants{t: t, tokens: map[string]string{}},
		bin:     cmp.Or(*rightsBinary, binary(t)), mirror: "file://" + t.TempDir(), files: t.TempDir(),
	}
	c.serve(t, t.TempDir(), c.mirror)
	c.addUsers("ada DEFAULT ROLE analyst", "sam DEFAULT ROLE steward", "dana", "otto", "rita",
		"clerk DEFAULT ROLE hospital ATTRIBUTE source = 'H2'")
	w := &patientWalk{
		restorable: c, r: rand.New(rand.NewPCG(uint64(seed), 3)), protected: seed%2 == 1 && *rightsBinary == "",
		optedOut: map[string]bool{}, erased: map[string]bool{}, shown: map[string]bool{}, hashes: map[string]string{},
	}

	w.do("CREATE TABLE labs "+walkColumns+" SUBJECT (patient) PER SOURCE", `PUT /v1/tables/labs {"policy":{"columns":"add"}}`,
		"CREATE DATABASE s", "CREATE DATABASE lists", "CREATE ROLE study", "GRANT study TO dana", "GRANT ALL ON s.* TO study",
		"CREATE REFERENCE TABLE lists.cohort (source TEXT, patient TEXT) SUBJECT (patient) PER SOURCE (source)",
		"PUT /v1/tables/lists.cohort/load source,patient\n"+strings.ReplaceAll(strings.Join(walkCohort, "\n"), "/", ",")+"\n",
		"CREATE ROW POLICY cohort ON labs AS RESTRICTIVE TO study USING (patient IN TABLE lists.cohort)",
		"CREATE ROLE guest", "GRANT guest TO ada", "CREATE MASK ON labs (born) TO guest, study, otto USING NULL")
	if w.protected {
		w.do("ALTER TABLE labs SET PROTECTED")
	} else {
		w.do("CREATE REFERENCE TABLE "+w.list()+" (source TEXT, patient TEXT) SUBJECT (patient) PER SOURCE (source)",
			"CREATE ROW POLICY optout ON labs AS RESTRICTIVE USING (patient NOT IN TABLE "+w.list()+")",
			"CREATE MASK ON labs (patient) USING HASH('walk')")
	}
	w.grantReaders()
	w.load("labs")
	if w.protected {
		w.do("PUT /v1/sources/H1 {}", "PUT /v1/sources/H2 {}")
		w.study.ever = map[string]bool{}
		w.applyForStudy("H1", "H2")
		w.approveStudy()
		if len(w.rows("rita", "", "SELECT * FROM labs")) == 0 {
			t.Fatalf("the study reads nothing: %q", w.trail)
		}
	}
	w.do("assay backup create --wait")
	return w
}

func (w *patientWalk) list() string {
	return map[bool]string{true: "opt_outs", false: "lists.optout"}[w.protected]
}

var walkDelivery = regexp.MustCompile(`^\{"delivery_id":"([^"]+)"`)

// try takes steps until one is refused, which is as good as one that shows nothing.
func (w *patientWalk) try(user string, steps ...string) bool {
	for _, step := range steps {
		route, body := w.request(step)
		r := w.send(0, user, route, body)
		w.trail = append(w.trail, fmt.Sprintf("%s: %q %s", user, step, r.Code))
		if r.status >= 500 {
			w.t.Errorf("%s: %s", step, r.body)
		}
		if r.status/100 != 2 {
			return false
		}
		// The walk's tiny files often have a finding. What readers see matters only once they count.
		if id := walkDelivery.FindStringSubmatch(r.body); id != nil && r.status == 202 {
			w.try("root", "POST /v1/deliveries/"+id[1]+"/approve")
		}
	}
	return true
}

func (w *patientWalk) name(prefix string) string {
	w.serial++
	return fmt.Sprint(prefix, w.serial)
}

func (w *patientWalk) somebody() (source, patient string) {
	return oneOf(w.r, "H1", "H2"), fmt.Sprint("P", 1+w.r.IntN(5))
}

func (w *patientWalk) padded(patient string) string {
	return oneOf(w.r, "", "", " ") + patient + oneOf(w.r, "", "", " ")
}

func (w *patientWalk) file(heading string) (source, period, text string) {
	source, _ = w.somebody()
	text = "id,patient,born," + heading + "\n"
	for range 5 {
		_, patient := w.somebody()
		text += fmt.Sprintf("%d,%q,born-%[1]d,%[3]s-%[1]d\n", len(w.people), w.padded(patient), heading)
		w.people = append(w.people, source+"/"+patient)
	}
	return source, fmt.Sprintf("2025-%02d", 1+w.r.IntN(4)), text
}

func (w *patientWalk) load(table string) {
	source, period, text := w.file("note")
	w.try("root", fmt.Sprintf("PUT /v1/tables/%s/load?mode=replace&source=%s&period=%s %s", table, source, period, text))
}

func (w *patientWalk) grantReaders() {
	w.try("root", "GRANT SELECT (id, patient, born, note) ON labs TO study")
	w.try("root", "GRANT SELECT ON labs TO analyst", "GRANT SELECT (id, born, note) ON labs TO analyst")
}

func (w *patientWalk) step(t *testing.T) {
	source, patient := w.somebody()
	switch w.r.IntN(14) {
	case 0, 1:
		w.load("labs")
	case 2:
		w.dropIntoInbox(t)
	case 3:
		if w.try("root", fmt.Sprintf("INSERT INTO %s VALUES ('%s', '%s')", w.list(), source, w.padded(patient))) {
			w.optedOut[source+"/"+patient] = true
		}
	case 4: // slips with the list
		replace := "PUT /v1/tables/" + w.list() + "/load?mode=replace "
		w.try("root", oneOf(w.r, "TRUNCATE "+w.list(), replace+"source,patient\n", replace+"source\nH1\n",
			replace+"source,patient\nH1,P1,2025\nH1,P9\n"))
	case 5:
		w.trail = append(w.trail, "erase "+source+"/"+patient)
		w.run("erase", patient, "--source", source, "--yes")
		w.erased[source+"/"+patient] = true
	case 6, 7:
		w.changeTable()
	case 8:
		w.rebuildTable()
	case 9, 10:
		w.passOn()
	case 11:
		w.administer(source, patient)
	case 12:
		w.grantOtto()
	case 13:
		w.trail = append(w.trail, "restore, then back up")
		w.restore(t, w.mirror)
		w.do("assay backup create --wait")
		w.unseen = nil // its rows are the present again
	}
}

func (w *patientWalk) dropIntoInbox(t *testing.T) {
	source, period, text := w.file("name")
	name := source + "_" + period + ".csv"
	w.trail = append(w.trail, "into the inbox: "+text)

	// An inbox of its own looks at once, and cannot load the file during a later step.
	dir := w.name("in")
	noError(t, os.Mkdir(filepath.Join(w.files, dir), 0o700))
	noError(t, os.WriteFile(filepath.Join(w.files, dir, name), []byte(text), 0o600))
	w.do("PUT /v1/inboxes/in " +
		`{"location":"$FILES/` + dir + `","table":"labs","pattern":"{source}_{period}.csv","every":"1s","settle":"0s"}`)
	eventually(t, func() error {
		if state := w.ask("root", "GET /v1/inboxes/in/objects"); !inboxDecided.MatchString(state) {
			return errors.New(state)
		}
		return nil
	})
	w.do("DELETE /v1/inboxes/in")
}

var inboxDecided = regexp.MustCompile(`(?i)"state":"(loaded|done|dead)`)

func (w *patientWalk) changeTable() {
	column := w.name("c")
	steps := [][]string{
		{"UPDATE labs SET note = " + oneOf(w.r, "born", "patient", "CONCAT('x', born)", "'seen'")},
		{"DELETE FROM labs WHERE id % 3 = 0"},
		{"ALTER TABLE labs ADD COLUMN " + column + " TEXT", "ALTER TABLE labs DROP COLUMN " + column},
		{"ALTER TABLE labs RENAME COLUMN born TO " + column},
		{"ALTER TABLE labs MODIFY COLUMN id BIGINT"},
		{"TRUNCATE labs", "UNDO TABLE labs"},
		{"DROP TABLE labs", "UNDO TABLE labs"},
	}
	w.try("root", steps[w.r.IntN(len(steps))]...)
}

func (w *patientWalk) rebuildTable() {
	other, old := w.name("labs_"), w.name("labs_")
	switch w.r.IntN(6) {
	case 0:
		w.try("sam", "CREATE TABLE "+other+" LIKE labs")
		if !strings.Contains(w.ask("root", "DESCRIBE "+other), "unknown-table") {
			w.load(other)
		}
	case 1:
		w.try("sam", "CREATE OR REPLACE TABLE labs "+oneOf(w.r, walkColumns, "AS SELECT id, patient, born, note FROM labs"))
	case 2:
		w.try("sam", "DROP TABLE labs", "CREATE TABLE labs "+walkColumns)
	case 3:
		w.try("sam", "RENAME TABLE labs TO "+old, "CREATE TABLE labs "+walkColumns)
	case 4:
		w.try("sam", "CREATE TABLE "+other+" "+walkColumns, "RENAME TABLE labs TO "+old+", "+other+" TO labs")
	case 5:
		w.do("CREATE TABLE "+other+" LIKE labs", "DROP TABLE labs", "RENAME TABLE "+other+" TO labs")
	}
	w.load("labs")
	w.grantReaders()
}

// passOn has a member store or share what she sees. A steward does so too where the table is protected.
func (w *patientWalk) passOn() {
	user, database, query := "dana", "s.", " AS SELECT "+oneOf(w.r, "*", "id, patient", "id")+" FROM assay.labs"
	if w.protected && w.r.IntN(2) == 0 {
		user, database, query = "sam", "", " AS SELECT id FROM labs"
	}
	create, name := "CREATE TABLE ", w.name(database+"copy")
	if w.r.IntN(2) == 0 {
		create, name = "CREATE OR REPLACE SQL SECURITY DEFINER VIEW ", w.name(database+"view")
	}
	if w.try(user, create+name+query) {
		w.try("root", "GRANT SELECT ON "+name+" TO otto", create+name+query) // saving it lends it no rights
		w.try("root", "GRANT SELECT (id) ON "+name+" TO otto")
	}
}

func (w *patientWalk) administer(source, patient string) {
	switch w.r.IntN(3) {
	case 0:
		w.try("root", "GRANT guest TO ada VALID UNTIL '2020-01-01'")
	case 1: // this one and the next loosen the rules
		if w.try("root", fmt.Sprintf("DELETE FROM %s WHERE source = '%s' AND TRIM(patient) = '%s'", w.list(), source, patient)) {
			delete(w.optedOut, source+"/"+patient)
		}
	case 2:
		w.shown["name"] = w.try("root", "GRANT SELECT (name) ON labs TO study") || w.shown["name"]
	}
}

func (w *patientWalk) grantOtto() {
	w.try("root", "REVOKE SELECT ON labs FROM otto")
	if !w.try("root", "GRANT SELECT (id, patient) ON labs TO otto") {
		return
	}
	w.unseen = map[string]bool{}
	for id := range w.people {
		w.unseen[fmt.Sprint(id)] = true
	}
	for _, row := range w.rows("root", "", "SELECT id FROM labs") {
		delete(w.unseen, row["id"])
	}
}

// rows returns nil if the query is refused.
func (w *patientWalk) rows(user, at, query string) []modelRow {
	route := "POST /v1/sql?format=csv"
	if at != "" {
		route += "&at=" + at
	}
	r := w.send(0, user, route, query)
	if r.status >= 500 {
		w.t.Errorf("%s: %s", query, r.body)
	}
	records, _ := csv.NewReader(strings.NewReader(r.body)).ReadAll()
	if r.status != 200 {
		return nil
	}

	rows := []modelRow{}
	for _, record := range records[1:] {
		row := modelRow{}
		for i, name := range records[0] {
			row[name] = record[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func (w *patientWalk) check(t *testing.T) {
	exposed := w.rows("sam", "", "SELECT * FROM assay.exposure")
	present := w.rows("root", "", "SELECT id FROM labs")
	for _, user := range []string{"ada", "dana", "otto", "rita"} {
		for _, listed := range w.rows(user, "", "SELECT CONCAT(table_schema, '.', table_name) AS name "+
			"FROM information_schema.tables WHERE table_schema <> 'information_schema' "+
			"AND table_name NOT LIKE 'extract%deliveries%'") {
			object := strings.TrimPrefix(listed["name"], "assay.")
			now := w.rows(user, "", "SELECT * FROM "+object)
			for _, row := range append(w.rows(user, oneOf(w.r, w.moments...), "SELECT * FROM "+object), now...) {
				if leak := w.leakIn(user, object, row); leak != "" {
					t.Errorf("%s: %s reads %v in %s", leak, user, row, object)
				}
			}
			if len(now) > 0 && *rightsBinary == "" && !explains(exposed, user, object, now[0]) {
				t.Errorf("assay.exposure does not explain that %s reads %v in %s", user, now[0], object)
			}
			if object == "labs" && now != nil && *rightsBinary == "" {
				w.checkNothingMissing(t, user, present, now)
			}
		}
	}
}

func (w *patientWalk) personOf(row modelRow) string {
	id, _ := strconv.Atoi(row["id"])
	return w.people[id]
}

// leakIn says why a row must not be seen, or returns "".
func (w *patientWalk) leakIn(user, object string, row modelRow) string {
	who := w.personOf(row)
	switch ofStudy := user == "dana" || strings.HasPrefix(object, "s."); {
	case w.erased[who]:
		return "an erased patient"
	case w.optedOut[who] && (w.protected || !strings.Contains(object, "copy")):
		return "a patient who has opted out"
	case ofStudy && !slices.Contains(walkCohort, who):
		return "a patient outside the cohort"
	case user == "otto" && object == "labs" && w.unseen[row["id"]] && !w.wasRenamed():
		return "a row from before the grant"
	}

	for _, cell := range row {
		if kind := secretCell.FindString(cell); kind != "" && !w.shown[kind] {
			return "a hidden cell"
		}
	}
	if user == "rita" {
		return w.leakOfStudy(object, who, row)
	}
	if hash := row["patient"]; hash != "" {
		if cmp.Or(w.hashes[hash], who) != who || cmp.Or(w.hashes[who], hash) != hash {
			return "not one pseudonym for each patient"
		}
		w.hashes[hash], w.hashes[who] = who, hash
	}
	return ""
}

var secretCell = regexp.MustCompile(`born|name|P\d`)

// wasRenamed reports whether the name labs may once have meant another table, which otto was granted earlier.
func (w *patientWalk) wasRenamed() bool {
	return slices.ContainsFunc(w.trail, func(step string) bool { return strings.Contains(step, "RENAME TABLE") })
}

// checkNothingMissing keeps a node that hides everything from passing.
func (w *patientWalk) checkNothingMissing(t *testing.T, user string, present, seen []modelRow) {
	for _, row := range present {
		same := func(other modelRow) bool { return other["id"] == row["id"] }
		if w.leakIn(user, "labs", row) == "" && !slices.ContainsFunc(seen, same) {
			t.Errorf("%s misses row %s of %s", user, row["id"], w.personOf(row))
		}
	}
}

func explains(exposed []modelRow, user, object string, row modelRow) bool {
	// A study's database also lists the tables that the study offers, and each table with its virtual columns. Exposure
	// has them under their own names, with their stored columns.
	if table, ok := strings.CutSuffix(object, "__all"); ok {
		object, row = table, maps.Clone(row)
		for _, column := range []string{"_source", "_period", "_subject"} {
			delete(row, column)
		}
	}
	if offered, ok := strings.CutPrefix(object, "study_w."); ok && strings.HasPrefix(offered, "labs") {
		object = offered
	}
	return slices.ContainsFunc(exposed, func(way modelRow) bool {
		for column, cell := range row {
			if cell != "" && !strings.Contains(way["column_names"], column) {
				return false
			}
		}
		return way["grantee"] == user && way["object"] == object && (row["patient"] == "" || way["identifier"] == "pseudonym")
	})
}
