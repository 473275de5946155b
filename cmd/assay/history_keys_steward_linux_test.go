package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/receipt"
)

// The steps of TestHistoriesWithKeys in which files meet a steward's decisions.

// rankedFiles returns the lowest first.
func (h *keyedHistory) rankedFiles() []*labExport {
	return slices.SortedStableFunc(slices.Values(h.files), func(a, b *labExport) int { return a.month - b.month })
}

func (h *keyedHistory) liveFiles() []*labExport {
	return slices.DeleteFunc(h.rankedFiles(), func(e *labExport) bool { return !e.live })
}

// stands reports whether a line has a bearing on the table. A deletion outlasts its file.
func (e *labExport) stands(r *trueResult) bool { return e.live || r.deleted && !r.suppressed }

func (e *labExport) lastLines() map[string]*trueResult {
	last := map[string]*trueResult{}
	for i, r := range e.rows {
		last[r.key()] = &e.rows[i]
	}
	maps.DeleteFunc(last, func(_ string, r *trueResult) bool { return !e.stands(r) })
	return last
}

func (r *trueResult) suppress() {
	if !r.deleted && !r.withdrawn {
		r.deleted, r.suppressed = true, true
	}
}

// exchange changes the live files of one laboratory in the model. No deleted result may return by that.
func (h *keyedHistory) exchange(leaving []*labExport, arriving ...*labExport) {
	for _, e := range arriving {
		e.live = true
	}
	freeValues := map[string][]int{}
	for _, e := range leaving {
		for key, r := range e.lastLines() {
			if !r.deleted && !r.withdrawn {
				freeValues[key] = append(freeValues[key], r.value)
			}
		}
	}

	lab := slices.Concat(leaving, arriving)[0].lab
	deletedValues, below := map[string][]int{}, map[string][]*trueResult{}
	for _, e := range slices.DeleteFunc(h.rankedFiles(), func(e *labExport) bool { return e.lab != lab }) {
		lines := e.lastLines()
		e.live = e.live && !slices.Contains(leaving, e)
		for key, r := range lines {
			repeats := slices.Contains(deletedValues[key], r.value) && !slices.Contains(freeValues[key], r.value)
			if slices.Contains(arriving, e) && repeats {
				r.suppress()
			}
			for _, line := range e.rows {
				if line.key() == key && line.month == r.month && line.deleted && !line.withdrawn {
					deletedValues[key] = append(deletedValues[key], line.value)
				}
			}
			if e.live && !r.deleted {
				deletedValues[key] = nil
			}

			isRecorded := r.suppressed && slices.ContainsFunc(below[key], func(o *trueResult) bool { return o.deleted })
			if e.stands(r) {
				below[key] = append(below[key], r)
			} else if r.deleted && !isRecorded {
				for _, earlier := range below[key] {
					earlier.suppress()
				}
			}
		}
	}
}

// update changes results that the next exports repeat or amend, and is then undone.
func (h *keyedHistory) update() {
	lab := oneOf(h.rand, h.labs[1:]...)
	h.deliver(h.next(lab))
	out := h.must("POST /v1/sql?format=csv UPDATE labs SET value = value + 5000 WHERE _source = '" + lab.name + "'")
	updated := map[string]*trueResult{}
	for _, e := range h.rankedFiles() {
		for key, r := range e.lastLines() {
			if e.lab == lab {
				updated[key] = r
			}
		}
	}
	for _, r := range updated {
		if !r.deleted && !r.withdrawn {
			r.added = 5000
		}
	}

	h.deliver(h.next(lab))
	h.check()
	change, _, _ := strings.Cut(strings.Fields(out)[1], ",")
	h.must("POST /v1/changes/" + change + "/revert")
	for _, r := range updated {
		r.added = 0
	}
}

// straggler is a result that comes in small files of its own, beside those of its laboratory.
type straggler struct {
	*keyedHistory
	lab    *laboratory
	result trueResult
	sent   []*labExport
}

func (h *keyedHistory) straggler() *straggler {
	sample := fmt.Sprint("X", len(h.files))
	return &straggler{
		keyedHistory: h, lab: oneOf(h.rand, h.labs...), result: trueResult{sample: sample, test: "K", day: 1},
	}
}

// add sends the result for the next period, and approves the file if it must be held.
func (s *straggler) add(patient string, value int, isHeld bool, parameters string) (*labExport, receipt.Results) {
	s.result.patient, s.result.value = patient, value
	e := &labExport{lab: s.lab, month: len(s.sent), rows: []trueResult{s.result}}
	r := s.load(s.node(), e, "&mode=append"+parameters, e.csv()+strings.Repeat("\n", len(s.sent))) // no duplicate
	if isHeld != (r.State == "held") {
		s.t.Fatalf("the state is %q: %+v", r.State, r.Results)
	} else if isHeld {
		s.check()
		s.must("POST /v1/deliveries/" + e.id + "/approve")
	}
	s.files, s.sent = append(s.files, e), append(s.sent, e)
	return e, *r.Results
}

// revertAll goes from the latest file to the first.
func (s *straggler) revertAll() {
	for _, e := range slices.Backward(s.sent) {
		s.check()
		request := "POST /v1/deliveries/" + e.id + "/revert"
		if s.mayPassErased(e) {
			request += "?approve_reused=1"
		}
		s.must(request)
		e.live = false
	}
}

// mayPassErased reports whether the period was sent again with an erased patient. Nothing stored then tells whether
// the result was that patient's in between, so its earlier version returns only with approval.
func (s *straggler) mayPassErased(e *labExport) bool {
	isErased := func(r trueResult) bool { return slices.Contains(s.erased, r.patient) }
	return slices.ContainsFunc(s.liveFiles(), func(o *labExport) bool {
		return o.lab == e.lab && o.month == e.month && len(o.replaced) > 0 && slices.ContainsFunc(o.rows, isErased)
	})
}

func (h *keyedHistory) reuse() {
	s := h.straggler()
	s.add("Q1", 1, false, "")
	s.add(oneOf(h.rand, "", "", "Q1"), 2, false, "")
	s.add("Q2", 3, true, "")
	s.revertAll()
}

func (h *keyedHistory) reuseAndErase() {
	s := h.straggler()
	first, _ := s.add("Q1", 1, false, "")
	s.add("Q3", 2, true, "")
	eraseAndSettle(h.t, h.urls[0], "Q3")
	h.erased = append(h.erased, "Q3")
	first.rows[0].suppress()
	again, _ := s.add(oneOf(h.rand, "Q1", "Q2"), 3, false, "")
	if again.rows[0].patient == "Q1" { // the erased result under its earlier number, whose cells are no longer known
		again.rows[0].suppress()
	}
	s.revertAll()
}

func (h *keyedHistory) reinstate() {
	s := h.straggler()
	first, _ := s.add("Q1", 1, false, "")
	h.must("POST /v1/sql DELETE FROM labs WHERE sample = '" + s.result.sample + "'")
	first.rows[0].deleted = true
	repeat, _ := s.add("Q1", 1, false, "")
	repeat.rows[0].suppress()
	s.add("Q1", 1, false, "&force=1")
	s.revertAll()
}

func (h *keyedHistory) insert() {
	s := h.straggler()
	h.must("POST /v1/sql INSERT INTO labs (sample, test, value) VALUES ('" + s.result.sample + "', 'K', -1)")
	if _, results := s.add("Q1", 1, false, ""); results.AlsoInserted != 1 {
		h.t.Fatalf("%+v", results)
	}
	h.must("POST /v1/sql DELETE FROM labs WHERE value = -1")
	s.revertAll()
}
