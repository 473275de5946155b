package main

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/testtier"
)

// TestHistoriesOfAdvice sets a table up from a sample, and has hospitals with their own headings accept every guess
// of a question. The table must then equal a model. A planted fault must be held, and a sound month must not.
func TestHistoriesOfAdvice(t *testing.T) {
	t.Parallel()
	p := serve(t, cmp.Or(*historyBinary, binary(t)), t.TempDir())
	first, count := *historySeed, uint64(testtier.Size(t, 1, max(3, testtier.Scaled(8))))
	soak := testtier.SoakTime()
	if soak > 0 {
		first = uint64(time.Now().Unix())
	}

	var sound, planted, asked tally
	for seed, began := first, time.Now(); seed < first+count || time.Since(began) < soak; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			h := &adviceHistory{
				sampleNode: &sampleNode{process: p, t: t}, rand: rand.New(rand.NewPCG(seed, 88)),
				table: fmt.Sprint("advised", seed), sound: &sound, planted: &planted, asked: &asked,
			}
			h.run()
		})
	}
	t.Logf("sound months that passed: %v; faults found: %v; hospitals that were asked: %v", sound, planted, asked)
	if 100*sound.hits < 95*sound.of {
		t.Errorf("only %v of the sound months passed", sound)
	}
}

type tally struct{ hits, of int }

func (t *tally) add(hit bool) {
	t.of++
	if hit {
		t.hits++
	}
}

func (t tally) String() string {
	return fmt.Sprintf("%d of %d (%.1f %%)", t.hits, t.of, 100*float64(t.hits)/float64(t.of))
}

// loadOutcome has the members of a receipt, or of a refusal.
type loadOutcome struct {
	ID                  string `json:"delivery_id"`
	State, Detail, Hint string
	Warnings            []string
	Rejected            int
	Question            *receipt.Question
}

func (n *sampleNode) loadText(table, parameters, file string) (o loadOutcome) {
	got := n.ask("", "PUT /v1/tables/"+table+"/load?"+parameters+" "+file)
	noError(n.t, json.Unmarshal([]byte(got.Body), &o))
	return o
}

// approveIfHeld reports whether a file, which must have been loaded whole, was held.
func (n *sampleNode) approveIfHeld(o loadOutcome) bool {
	if o.ID == "" || o.Rejected > 0 {
		n.t.Fatalf("a sound file got %+v", o)
	}
	if o.State == "held" {
		n.must("POST /v1/deliveries/" + o.ID + "/approve")
	}
	return o.State == "held"
}

// setUpFrom accepts the proposal for a sample as it is.
func (n *sampleNode) setUpFrom(table, sample string) {
	path := filepath.Join(n.t.TempDir(), "sample.csv")
	noError(n.t, os.WriteFile(path, []byte(sample), 0o600))
	cmd := exec.Command(cmp.Or(*historyBinary, binary(n.t)), "table", "create", table, "--from", path)
	cmd.Env = append(os.Environ(), "ASSAY_URL="+n.url, "XDG_CONFIG_HOME="+n.t.TempDir())
	if out, err := cmd.CombinedOutput(); err != nil {
		n.t.Fatalf("%v: %s", err, out)
	}
}

type adviceHistory struct {
	*sampleNode
	rand    *rand.Rand
	table   string
	columns []string // of the table, by part
	model   []string

	sound, planted, asked *tally
}

func (h *adviceHistory) run() {
	known := conventions[:len(conventions)-2] // a steward would have to name the patient in the others
	for i, headings := range [][]string{known, conventions, conventions, conventions} {
		e := drawExporter(h.rand, fmt.Sprint("H", i), headings)
		for month := 1; month <= 6; month++ {
			results := e.drawMonth(h.rand, month)
			e.reversed = h.rand.IntN(3) == 0
			if h.columns == nil {
				h.columns = e.headings
				h.setUpFrom(h.table, e.write(results))
			}
			if month > 1 {
				h.plantFault(e, month, results)
			}
			h.deliver(e, month, results)
		}
		h.check()
	}
	h.must("DELETE /v1/tables/" + h.table)
}

func (e *exporter) slot(month int) string {
	return fmt.Sprintf("source=%s&period=2025-%02d", e.name, month)
}

func (h *adviceHistory) deliver(e *exporter, month int, results []resultParts) {
	file := e.write(results)
	o := h.loadText(h.table, e.slot(month), file)
	if month == 1 && e.name != "H0" {
		if h.asked.add(o.Question != nil); o.Question != nil {
			h.t.Log(o.Question.Doubts)
			o = h.answer(e, o)
		}
	}
	if o.Question != nil {
		h.t.Fatalf("%s is asked again: %q", e.slot(month), o.Question.Doubts)
	}

	held := h.approveIfHeld(o)
	if held {
		h.t.Logf("%s is held: %q", e.slot(month), o.Warnings)
	}
	if month > 1 {
		h.sound.add(!held)
	}
	for _, r := range results {
		if r[partStatus] == "final" {
			h.model = append(h.model, e.name+","+strings.Join(r[:partStatus], ",")+","+r[partSign])
		}
	}
}

// answer takes the guesses of a question unchecked, and names only the columns that would be left out.
func (h *adviceHistory) answer(e *exporter, kept loadOutcome) (o loadOutcome) {
	var pairs []string
	answers := append(slices.Clone(h.columns[:partClock]), h.columns[partTime], h.columns[partValue], "")
	for _, heading := range kept.Question.Headings {
		if part := slices.Index(e.headings, heading.Heading); part >= 0 && heading.Column == "" {
			pairs = append(pairs, heading.Heading+":"+answers[part])
		}
	}
	got := h.ask("", "POST /v1/deliveries/"+kept.ID+"/answer?columns="+url.QueryEscape(strings.Join(pairs, "|")))
	noError(h.t, json.Unmarshal([]byte(got.Body), &o))
	return o
}

func (h *adviceHistory) plantFault(e *exporter, month int, results []resultParts) {
	var name string
	faulty := slices.Clone(results)
	for slices.Equal(faulty, results) { // not every hospital has zeros to lose
		name = oneOf(h.rand, slices.Sorted(maps.Keys(plantedFaults))...)
		for i := range faulty {
			plantedFaults[name](&faulty[i], i)
		}
	}
	faulty = slices.DeleteFunc(faulty, func(r resultParts) bool { return r == resultParts{} })

	o := h.loadText(h.table, e.slot(month), e.write(faulty))
	h.planted.add(o.ID == "" || o.State == "held")
	if o.ID != "" && o.State != "held" {
		h.t.Errorf("%s counts despite the fault %q", e.slot(month), name)
		h.must("POST /v1/deliveries/" + o.ID + "/revert")
	}
}

func (h *adviceHistory) check() {
	text := h.must(askCSV + "SELECT _source, * FROM " + h.table)
	if strings.Contains(text, "Zz") {
		h.t.Fatal("the table has surnames")
	}
	records, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	noError(h.t, err)

	var got []string
	for _, record := range records[1:] {
		cells := []string{record[0]}
		for part, column := range append(slices.Clone(h.columns[:partStatus]), h.columns[partValue]+"__comparator") {
			cell := record[slices.Index(records[0], column)]
			if x, err := strconv.ParseFloat(cell, 64); err == nil && part >= partValue {
				cell = fmt.Sprint(x)
			}
			cells = append(cells, cell)
		}
		got = append(got, strings.Join(cells, ","))
	}
	slices.Sort(got)
	slices.Sort(h.model)
	for i := range max(len(got), len(h.model)) {
		if i >= len(got) || i >= len(h.model) || got[i] != h.model[i] {
			h.t.Fatalf("the table has %q where the model has %q",
				got[i:min(i+1, len(got))], h.model[i:min(i+1, len(h.model))])
		}
	}
}
