package main

import (
	"fmt"
	"math/rand/v2"
)

// trueResult is one version of a result, as a laboratory knows it.
type trueResult struct {
	sample, test, patient string
	month, day, value     int
	withdrawn             bool

	// In the model.
	deleted    bool
	suppressed bool // it is deleted only as a repeat or an earlier version of such a row
	added      int  // to its value, by an UPDATE
}

func (r trueResult) key() string { return r.sample + "|" + r.test }

// laboratory keeps its true results, and exports them in one style.
type laboratory struct {
	name    string
	style   string // monthly, overlapping, rolling or cumulative
	wide    bool
	results []trueResult
	months  int
	unsent  []*labExport
}

// labExport is one file, and in the model its delivery.
type labExport struct {
	lab   *laboratory
	month int
	rows  []trueResult

	id       string
	replaced []*labExport
	live     bool
	final    bool // a revert would not just withdraw it
}

func (l *laboratory) rolls() bool { return l.style == "rolling" || l.style == "cumulative" }

func labPatient(n int) string { return fmt.Sprint("P73910462", n) }

// workOneMonth measures new samples, amends and withdraws old results, and exports.
func (l *laboratory) workOneMonth(r *rand.Rand) {
	month, amended := l.months, map[int]bool{}
	for range min(len(l.results), 4) {
		at := r.IntN(len(l.results))
		l.results[at].value, l.results[at].withdrawn = r.IntN(1000), r.IntN(3) == 0
		amended[at] = true
	}
	for sample := range 6 { // all laboratories use the same numbers
		result := trueResult{sample: fmt.Sprintf("S%02d%d", month, sample), month: month, day: 1 + r.IntN(28)}
		result.patient = labPatient(10 + r.IntN(30))
		for _, result.test = range []string{"K", "CRP"}[:1+r.IntN(2)] {
			result.value = r.IntN(1000)
			l.results = append(l.results, result)
		}
	}

	e := &labExport{lab: l, month: month}
	for i, result := range l.results {
		age := month - result.month
		covered := map[string]bool{"overlapping": age == 1 && result.day > 14, "rolling": age < 3, "cumulative": true}
		if age > 0 && !amended[i] && !covered[l.style] {
			continue
		}
		if r.IntN(12) == 0 { // a preliminary line
			e.rows = append(e.rows, result)
			e.rows[len(e.rows)-1].value++
			if l.rolls() && r.IntN(2) == 0 { // under the date of the export
				e.rows[len(e.rows)-1].month = month
			}
		}
		e.rows = append(e.rows, result)
	}
	l.months, l.unsent = month+1, append(l.unsent, e)
}

func (e *labExport) csv() string {
	text := "sample,patient,taken,status,test,value\n"
	if e.lab.wide {
		text = "sample,patient,taken,status,K,CRP\n"
	}

	var open string // the start of the last line, if it has room for CRP
	for _, r := range e.rows {
		status := map[bool]string{false: "F", true: "X"}[r.withdrawn]
		start := fmt.Sprintf("%s,%s,%s-%02d,%s", r.sample, r.patient, month(r.month), r.day, status)
		switch {
		case !e.lab.wide:
			text += fmt.Sprintf("%s,%s,%d\n", start, r.test, r.value)
		case r.test == "K":
			text, open = text+fmt.Sprintf("%s,%d,\n", start, r.value), start
		case start == open:
			text, open = fmt.Sprintf("%s%d\n", text[:len(text)-1], r.value), ""
		default:
			text, open = text+fmt.Sprintf("%s,,%d\n", start, r.value), ""
		}
	}
	return text
}
