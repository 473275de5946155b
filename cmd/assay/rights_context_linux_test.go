package main

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/storage/testtier"
)

// studyWalk is the model of rights for a user in two studies, who gains and loses other roles and saves objects.
type studyWalk struct {
	*patientWalk
	slots   []walkSlot // by row id
	studies []*modelStudy
	objects []modelObject
}

// walkPeriod has its first and last month, counted from January 2025.
type walkPeriod struct {
	name        string
	first, last int
}

var walkPeriods = []walkPeriod{
	{"2025", 1, 12},
	{"2025-02", 2, 2},
	{"2025-Q2", 4, 6},
	{"2025-08", 8, 8},
	{"2025-Q4", 10, 12},
	{"2026-Q1", 13, 15},
	{"2026-03", 15, 15},
	{"2026-11", 23, 23},
}

type walkSlot struct {
	source string
	period walkPeriod
}

type modelStudy struct {
	name, source   string
	from, to       walkPeriod
	hasNote, ended bool
}

func (s *modelStudy) has(slot walkSlot) bool {
	return !s.ended && slot.source == s.source && s.from.first <= slot.period.first && slot.period.last <= s.to.last
}

// modelObject is what rita has saved in a study, and an administrator has granted to otto.
type modelObject struct {
	name, read string
	study      *modelStudy
	isLive     bool // it shows today's rows, and so all of them
}

// TestWorkStaysInItsStudy draws such histories. No object ever shows what its study does not have at that moment.
func TestWorkStaysInItsStudy(t *testing.T) {
	seeds := testtier.Soaked(testtier.Size(t, 1, 3), 40)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newStudyWalk(t, seed)
			steps := testtier.Size(t, 12, 30)
			for step := range steps {
				w.step(step > steps/2)
				if w.check(t); t.Failed() && *rightsBinary == "" {
					t.Fatal("after\n" + strings.Join(w.trail, "\n"))
				}
			}
		})
	}
}

func newStudyWalk(t *testing.T, seed int) *studyWalk {
	c := &restorable{
		tenants: &tenants{t: t, tokens: map[string]string{}},
		bin:     cmp.Or(*rightsBinary, binary(t)), mirror: "file://" + t.TempDir(), files: t.TempDir(),
	}
	c.serve(t, t.TempDir(), c.mirror)
	c.addUsers("sam DEFAULT ROLE steward", "otto", "rita ATTRIBUTE source = 'H1'")
	w := &studyWalk{patientWalk: &patientWalk{restorable: c, r: rand.New(rand.NewPCG(uint64(seed), 4))}}
	w.do("CREATE TABLE labs (id INT, patient TEXT, note TEXT) SUBJECT (patient) PER SOURCE PROTECTED",
		"GRANT SELECT ON labs TO analyst", "GRANT SELECT (id, note) ON labs TO analyst",
		`PUT /v1/tables/labs/dictionary {"open":true}`)

	for i, source := range []string{"H1", "H2"} {
		for _, period := range walkPeriods {
			w.do(fmt.Sprintf("PUT /v1/tables/labs/load?source=%s&period=%s&force=1&mode=replace id,patient,note\n%d,P%[3]d,n%[3]d\n",
				source, period.name, len(w.slots)))
			w.slots = append(w.slots, walkSlot{source, period})
		}
		s := &modelStudy{
			name: fmt.Sprint("s", i), source: source, hasNote: true,
			from: oneOf(w.r, walkPeriods[:4]...), to: oneOf(w.r, walkPeriods[4:]...),
		}
		w.put(s)
		w.do("POST /v1/studies/" + s.name + `/approve {"version":1}`)
		w.studies = append(w.studies, s)
	}
	w.save(w.studies[0], "") // with no other role, she reads through her oldest study
	return w
}

func (w *studyWalk) put(s *modelStudy) {
	columns := map[bool]string{true: `"id","note"`, false: `"id"`}[s.hasNote]
	w.try("rita", fmt.Sprintf(`PUT /v1/studies/%s {"purpose":"walk","end":"2999-01-01","hospitals":[%q],"from":%q,"to":%q,`+
		`"tables":[{"table":"labs","columns":[%s]}]}`, s.name, s.source, s.from.name, s.to.name, columns))
}

func (w *studyWalk) step(mayEnd bool) {
	s := oneOf(w.r, w.studies...)
	switch kind := w.r.IntN(10); {
	case kind < 2:
		w.try("root", fmt.Sprintf(oneOf(w.r, "GRANT %s TO rita", "REVOKE %s FROM rita"),
			oneOf(w.r, "analyst", "hospital", "steward")))
	case kind < 4:
		w.try("rita", fmt.Sprintf(oneOf(w.r, "INSERT INTO %s (id, patient) SELECT id, patient FROM labs",
			"REFRESH MATERIALIZED VIEW %s"), oneOf(w.r, w.objects...).name))
	case s.ended:
	case kind < 8:
		w.save(s, s.name)
	case kind == 8 && w.r.IntN(2) == 0:
		s.hasNote = false
		w.put(s)
	case kind == 8:
		s.from = walkPeriods[4]
		w.put(s)
	case mayEnd:
		s.ended = w.try("rita", "POST /v1/studies/"+s.name+"/end")
	}
}

// save makes one object of each kind for a study, with a choice in the header Assay-Study.
func (w *studyWalk) save(s *modelStudy, chosen string) {
	const query = "SELECT id, patient FROM labs"
	for _, kind := range []string{"ENDPOINT", "TABLE", "MATERIALIZED VIEW", "SQL SECURITY DEFINER VIEW"} {
		if chosen != "" && w.r.IntN(2) == 0 {
			continue
		}
		o := modelObject{name: w.name("study_" + s.name + ".o"), study: s, isLive: strings.HasPrefix(kind, "SQL")}
		o.read = "SELECT * FROM " + o.name
		create, grant := "CREATE "+kind+" "+o.name+" AS SELECT * FROM labs", "GRANT SELECT ON "+o.name+" TO otto"
		if o.isLive {
			create = "CREATE " + kind + " " + o.name + " AS " + query
		}
		if kind == "ENDPOINT" {
			o.name, o.isLive = w.name("e"), true
			o.read = "GET /v1/q/" + o.name + ".csv"
			create = "PUT /v1/endpoints/" + o.name + ` {"run_as":"owner","sql":"` + query + `"}`
			grant = "GRANT EXECUTE ON ENDPOINT " + o.name + " TO otto"
		}

		route, body := w.request(create)
		w.trail = append(w.trail, fmt.Sprintf("rita in %q: %s", chosen, create))
		if r := w.send(0, "rita", route, body, "Assay-Study", chosen); r.status/100 != 2 {
			w.t.Errorf("a member cannot save: %s: %s", create, r.body)
			continue
		}
		w.do(grant)
		w.objects = append(w.objects, o)
	}
}

func (w *studyWalk) check(t *testing.T) {
	exposed := w.rows("sam", "", "SELECT * FROM assay.exposure WHERE grantee = 'otto'")
	for _, o := range w.objects {
		r := w.judge(t, "otto", o)
		isListed := slices.ContainsFunc(exposed, func(way modelRow) bool {
			return way["object"] == o.name && way["identifier"] == "pseudonym"
		})
		if isListed != (r.status == 200) {
			t.Errorf("assay.exposure is wrong: %s is listed: %t, and gives %s", o.name, isListed, r.body)
		}
	}
	for _, s := range w.studies {
		read := "POST /v1/sql?format=csv&database=study_" + s.name + " SELECT * FROM assay.labs"
		w.judge(t, "rita", modelObject{name: "labs in " + s.name, read: read, study: s, isLive: true})
	}
}

// judge reads an object, whose columns are id, patient and perhaps note.
func (w *studyWalk) judge(t *testing.T, user string, o modelObject) costReply {
	route, body := w.request(o.read)
	r := w.send(0, user, route, body)
	var lines []string
	if r.status == 200 {
		lines = strings.Fields(r.body)[1:]
	}

	seen := map[int]bool{}
	for _, line := range lines {
		cells := strings.Split(line, ",")
		id, _ := strconv.Atoi(cells[0])
		seen[id] = true
		switch slot := w.slots[id]; {
		case strings.HasPrefix(cells[1], "P"):
			t.Errorf("an identifier in clear: %s in %s", line, o.name)
		case o.study.ended:
			t.Errorf("a row after the end: %s in %s", line, o.name)
		case slot.source != o.study.source:
			t.Errorf("another hospital: %s in %s", line, o.name)
		case !o.study.has(slot):
			t.Errorf("another period: %s in %s", slot.period.name, o.name)
		case len(cells) > 2 && !o.study.hasNote:
			t.Errorf("a struck column: %s in %s", line, o.name)
		}
	}
	for id, slot := range w.slots {
		if o.isLive && o.study.has(slot) && !seen[id] {
			t.Errorf("a missing row: %v in %s, which gives %s", slot, o.name, r.body)
		}
	}
	return r
}

func TestAuditNamesTheStudy(t *testing.T) {
	w := newStudyWalk(t, 0)
	for range 2 { // the second answer comes from the cache
		w.try("rita", "POST /v1/sql?database=study_s1 SELECT MAX(id) FROM labs")
	}
	w.try("otto", w.objects[0].read)
	eventually(t, func() error {
		reads := w.ask("root", "SELECT table_reads FROM assay.audit WHERE outcome = 'ok' AND table_reads IS NOT NULL")
		// In the first study, a table and a materialized view were made, and the endpoint was called.
		if strings.Count(reads, "study_s1") != 2 || strings.Count(reads, `""study"":""study_s0""`) < 3 {
			return errors.New(reads)
		}
		return nil
	})
}
