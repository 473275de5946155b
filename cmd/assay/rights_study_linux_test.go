package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// walkStudy is what the model knows of rita's study.
type walkStudy struct {
	applied  []string        // hospitals
	approved []string        // those in force; none once it has ended
	ever     map[string]bool // whose rows its tables may hold
	declined bool            // by H2
}

const walkStudyPath = "/v1/studies/w"

func (w *patientWalk) applyForStudy(hospitals ...string) {
	list, _ := json.Marshal(hospitals)
	w.try("sam", `PUT /v1/tables/labs/dictionary {"open":true}`)
	if w.try("rita", fmt.Sprintf(`PUT %s {"purpose":"walk","end":"2999-01-01","hospitals":%s,`+
		`"tables":[{"table":"labs","columns":["id"]}]}`, walkStudyPath, list)) {
		w.study.applied = hospitals
		if len(w.study.approved) > len(hospitals) { // it only narrows
			w.study.approved = hospitals
		}
	}
}

func (w *patientWalk) approveStudy() {
	var now struct{ Version int }
	_ = json.Unmarshal([]byte(w.send(0, "sam", "GET "+walkStudyPath, "").body), &now) // the approval fails then
	if w.try("sam", fmt.Sprintf(`POST %s/approve {"version":%d}`, walkStudyPath, now.Version)) {
		w.study.approved = w.study.applied
		for _, source := range w.study.applied {
			w.study.ever[source] = true
		}
	}
}

func (w *patientWalk) stepOfStudy() {
	switch w.r.IntN(10) {
	case 0, 1:
		w.applyForStudy(strings.Fields(oneOf(w.r, "H1", "H2", "H1 H2"))...)
	case 2, 3, 4:
		w.approveStudy()
	case 5:
		answer := oneOf(w.r, "declines", "consents")
		if w.try("clerk", "PUT "+walkStudyPath+`/answers/H2 {"answer":"`+answer+`"}`) {
			w.study.declined = answer == "declines"
		}
	case 6, 7:
		w.try("rita", "CREATE TABLE "+w.name("study_w.copy")+" AS SELECT "+oneOf(w.r, "*", "id")+" FROM labs")
	case 8:
		w.try("rita", "PUT "+walkStudyPath+"/extracts/"+w.name("x"))
	case 9:
		if w.try("rita", "POST "+walkStudyPath+"/end") {
			w.study.approved = nil
		}
	}
}

// leakOfStudy is the part of leakIn that concerns rita.
func (w *patientWalk) leakOfStudy(object, who string, row modelRow) string {
	source, _, _ := strings.Cut(who, "/")
	switch s := w.study; {
	case s.approved == nil:
		return "a row of a study that is not in force"
	case source == "H2" && s.declined:
		return "a hospital that has declined"
	case !s.ever[source] || !strings.HasPrefix(object, "study_w.") && !slices.Contains(s.approved, source):
		return "a hospital that was not approved"
	}
	if hash, key := row["patient"], "study "+who; len(hash) == 32 {
		if cmp.Or(w.hashes[hash], key) != key || cmp.Or(w.hashes[key], hash) != hash {
			return "not one pseudonym of its own for each patient"
		}
		w.hashes[hash], w.hashes[key] = key, hash
	}
	return ""
}
