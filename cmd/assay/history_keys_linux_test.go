package main

import (
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/storage/iceberg"
	"github.com/assaydb/assay/storage/testtier"
)

// TestHistoriesWithKeys has laboratories export their true results in every style, late and amended, while a steward
// reverts, changes, erases, retypes and compacts. After each step the table, its files in the mirror and the Iceberg view
// must equal a model that follows from the live files and the statements.
func TestHistoriesWithKeys(t *testing.T) {
	t.Parallel()
	count := uint64(testtier.Soaked(1, 30))
	for seed := *historySeed; seed < *historySeed+count; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			h := &keyedHistory{t: t, rand: rand.New(rand.NewPCG(seed, 73)), mirror: t.TempDir()}
			flags := []string{"--compact", "off", "--mirror", "file://" + h.mirror}
			if seed != *historySeed {
				notShort(t)
			}
			alone := testing.Short() || seed%3 != 1 // the first seed has three nodes and cold months
			if alone {
				h.urls = []string{serve(t, binary(t), t.TempDir(), flags...).url}
			} else {
				for _, m := range newFleet(t, 3, site{flags: flags}).members {
					h.urls = append(h.urls, m.url)
				}
			}
			cold := !testing.Short() && seed%3 != 0
			h.run([]string{"", "ORDER BY (value)", "PARTITION BY (month(taken))", ""}[seed%4], cold)
		})
	}
}

// keyedHistory is one table with a key, and its model.
type keyedHistory struct {
	t      *testing.T
	rand   *rand.Rand
	urls   []string
	mirror string
	labs   []*laboratory
	files  []*labExport // in the order of their loads
	erased []string
}

func (h *keyedHistory) run(layout string, cold bool) {
	h.must("POST /v1/sql CREATE TABLE labs (sample VARCHAR, test VARCHAR, value BIGINT, patient VARCHAR, taken DATE, " +
		"status VARCHAR, PRIMARY KEY (sample, test)) " + layout + " SUBJECT (patient) WITHDRAWN WHEN status = 'x'")
	publishInClear(h.t, h.urls[0], "labs")
	for i, style := range []string{"monthly", "overlapping", "rolling", "cumulative"} {
		lab := &laboratory{name: style, style: style, wide: (i+len(layout))%2 == 0}
		if h.labs = append(h.labs, lab); lab.wide {
			h.must("PUT /v1/tables/labs/mappings/" + style + ` {"tests":{"K":{},"CRP":{}}}`)
		}
		if lab.rolls() {
			h.must("PUT /v1/tables/labs/sources/" + style + ` {"options":{"exports":"` + style + `"}}`)
		}
	}
	if cold {
		h.must(`PUT /v1/tables/labs/lifecycle {"local_periods":1}`)
	}

	deliveries, corrections := testtier.Size(h.t, 1, max(3, testtier.Scaled(8))), testtier.Size(h.t, 1, 2)
	steps := slices.Concat(
		slices.Repeat([]func(){h.send, h.send, h.sendTwo, h.revert, h.replace}, deliveries),
		slices.Repeat([]func(){h.correct, h.compact, h.delete, h.deleteAndUndo, h.update}, corrections),
		[]func(){h.erase, h.erase, h.retype, h.dropAndAddKey, h.reuse, h.reuseAndErase, h.insert, h.reinstate})
	h.rand.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	for i, step := range append([]func(){h.sendTwo, h.sendTwo}, steps...) {
		step()
		if h.check(); cold && i == len(steps)/2 {
			pollUntil(h.t, "a month is cold", func() bool {
				return regexp.MustCompile(`"cold_bytes":[1-9]`).MatchString(h.must("GET /v1/tables/labs/lifecycle"))
			})
		}
	}
	if out := job(h.t, h.urls[0], "verify"); !strings.Contains(out, `"damaged":[]`) {
		h.t.Errorf("verify: %s", out)
	}
}

// node returns any node, once all have applied the steps so far.
func (h *keyedHistory) node() *sampleNode {
	var index uint64
	for _, base := range h.urls {
		index = max(index, clusterOf(h.t, base).Index)
	}
	for _, base := range h.urls {
		send(h.t, "POST", fmt.Sprint(base, "/v1/sql?min_index=", index), "SELECT 1")
	}
	return &sampleNode{t: h.t, process: &process{url: oneOf(h.rand, h.urls...)}}
}

func (h *keyedHistory) must(request string) string {
	h.t.Helper()
	h.t.Log(request)
	return h.node().must(request)
}

// model returns the latest version of each result by source and key, even if it is withdrawn or deleted.
func (h *keyedHistory) model() map[string]trueResult {
	latest := map[string]trueResult{}
	for _, e := range h.rankedFiles() {
		for key, line := range e.lastLines() {
			r, was := *line, latest[e.lab.name+"|"+key]
			overruled := was.added != 0 && was.value == r.value && !r.withdrawn
			if !overruled && !slices.Contains(h.erased, r.patient) {
				if !e.lab.rolls() {
					r.month = e.month
				}
				latest[e.lab.name+"|"+key] = r
			}
		}
	}
	return latest
}

// next returns one of a laboratory's next exports, which leaves others to come late.
func (h *keyedHistory) next(lab *laboratory) *labExport {
	for len(lab.unsent) < 3 {
		lab.workOneMonth(h.rand)
	}
	at := oneOf(h.rand, 0, 0, 1, 2)
	e := lab.unsent[at]
	lab.unsent = slices.Delete(lab.unsent, at, at+1)
	return e
}

func (h *keyedHistory) load(n *sampleNode, e *labExport, parameters, body string) (r ingest.Receipt) {
	request := fmt.Sprintf("PUT /v1/tables/labs/load?source=%s&period=%s%s", e.lab.name, month(e.month), parameters)
	if len(e.replaced) > 0 {
		request += "&mode=replace"
	}
	h.t.Log(request)
	got := n.ask("", request+" "+body)
	if got.Status > http.StatusAccepted || json.Unmarshal([]byte(got.Body), &r) != nil || r.Results == nil {
		h.t.Errorf("%d %s", got.Status, got.Body)
		r.Results = &receipt.Results{}
	}
	e.id, e.live = r.DeliveryID.String(), !r.Rehearsal
	if r.State == "held" && e.live && !isHeldForItsPatients(&r) { // as for a preliminary line beside the final one
		if got := n.ask("", "POST /v1/deliveries/"+e.id+"/approve"); got.Status != http.StatusOK {
			h.t.Errorf("approve: %d %s", got.Status, got.Body)
		}
		r.State = ""
	}
	return r
}

// deliver also checks the receipt, and that a dry run foretells it.
func (h *keyedHistory) deliver(e *labExport) {
	before, fresh := h.model(), map[string]bool{}
	for _, r := range e.rows {
		_, known := before[e.lab.name+"|"+r.key()]
		if !known && !r.withdrawn && !slices.Contains(h.erased, r.patient) {
			fresh[r.key()] = true
		}
	}
	tried := h.load(h.node(), e, "&dry_run=1", e.csv())
	r := h.load(h.node(), e, "", e.csv())
	h.files = append(h.files, e)
	h.exchange(e.replaced, e)

	n := r.Results.Counts
	sum := n.New + n.Unchanged + n.Amended + n.Withdrawn + n.Outdated + n.Repeated
	if n != tried.Results.Counts || sum != r.Accepted || int(n.New-n.Undeleted) != len(fresh) {
		h.t.Fatalf("%d accepted and %d new: %+v; the dry run said %+v", r.Accepted, len(fresh), n, tried.Results)
	}
}

func (h *keyedHistory) send() { h.deliver(h.next(oneOf(h.rand, h.labs...))) }

func (h *keyedHistory) sendTwo() {
	lab := oneOf(h.rand, h.labs...)
	var loads sync.WaitGroup
	for i := range 2 {
		e, n := h.next(lab), h.node()
		n.url, h.files = h.urls[i%len(h.urls)], append(h.files, e)
		loads.Go(func() { h.load(n, e, "", e.csv()) })
	}
	loads.Wait()
	h.exchange(nil, h.files[len(h.files)-2:]...)
}

// pick returns a live file, or nil.
func (h *keyedHistory) pick(alsoFinal bool) *labExport {
	files := slices.DeleteFunc(slices.Clone(h.files), func(e *labExport) bool {
		return !e.live || e.final && !alsoFinal
	})
	if len(files) == 0 {
		return nil
	}
	return oneOf(h.rand, files...)
}

func (h *keyedHistory) revert() {
	if e := h.pick(false); e != nil {
		h.must("POST /v1/deliveries/" + e.id + "/revert")
		h.exchange([]*labExport{e}, e.replaced...)
	}
}

// replace sends a period again, with fewer rows and another value.
func (h *keyedHistory) replace() {
	old := h.pick(true)
	if old == nil {
		return
	}
	e := &labExport{lab: old.lab, month: old.month}
	for i, r := range old.rows {
		if r.deleted, r.suppressed = false, false; i == len(old.rows)-1 || h.rand.IntN(3) > 0 {
			e.rows = append(e.rows, r)
		}
	}
	e.rows[0].value = 1000 + len(h.files)
	for _, o := range h.files {
		if o.live && o.lab == e.lab && o.month == e.month && !e.lab.rolls() {
			e.replaced = append(e.replaced, o)
		}
	}
	h.deliver(e)
}

// correct sends a row without its key, and mends it after another file has come.
func (h *keyedHistory) correct() {
	e := h.next(oneOf(h.rand, h.labs[:2]...))
	at := slices.IndexFunc(e.rows, func(r trueResult) bool { return !slices.Contains(h.erased, r.patient) })
	mended := &labExport{lab: e.lab, month: e.month, rows: []trueResult{e.rows[at]}, final: true}
	e.rows[at].sample, e.final = "", true
	if r := h.load(h.node(), e, "", e.csv()); r.Rejected != 1 {
		h.t.Fatalf("%d rows were rejected", r.Rejected)
	}
	e.rows, h.files = slices.Delete(e.rows, at, at+1), append(h.files, e)
	h.exchange(nil, e)

	h.deliver(h.next(e.lab))
	h.load(h.node(), mended, "&amends="+e.id, mended.csv())
	h.files = append(h.files, mended)
	h.exchange(nil, mended)
}

func (h *keyedHistory) delete() {
	rest, before := h.rand.IntN(6), h.model()
	h.must(fmt.Sprintf("POST /v1/sql DELETE FROM labs WHERE value %% 6 = %d", rest))
	for _, e := range h.files {
		for i, r := range e.rows {
			now, ok := before[e.lab.name+"|"+r.key()]
			if e.live && ok && !now.withdrawn && !now.deleted && now.value%6 == rest {
				e.rows[i].deleted = true
			}
		}
	}
}

func (h *keyedHistory) deleteAndUndo() {
	out := h.must("POST /v1/sql?format=csv " + oneOf(h.rand, "DELETE FROM labs", "UPDATE labs SET status = 'X'",
		"UPDATE labs SET sample = CONCAT(sample, 'b')") + " WHERE value % 2 = 0")
	left := h.must("POST /v1/sql?format=csv SELECT COUNT(*) FROM labs WHERE sample NOT LIKE '%b' AND value % 2 = 0")
	if strings.Fields(left)[1] != "0" {
		h.t.Fatal(left)
	}
	h.send()
	if change, _, _ := strings.Cut(strings.Fields(out)[1], ","); change != "" {
		h.must("POST /v1/changes/" + change + "/revert")
	}
}

func (h *keyedHistory) erase() {
	patient := oneOf(h.rand, oneOf(h.rand, append(h.liveFiles(), h.files[0])...).rows...).patient
	h.t.Log("erase", patient)
	eraseAndSettle(h.t, h.urls[0], patient)
	h.erased = append(h.erased, patient)
	drained(h.t, h.urls[0])
	if files := filesWith(h.t, patient, h.mirror+"/live", h.mirror+"/protected-iceberg"); len(files) > 0 {
		h.t.Fatalf("%s is in %v", patient, files)
	}
}

func (h *keyedHistory) compact() { h.node().runJob("/v1/tables/labs/compact") }

func (h *keyedHistory) retype() {
	h.must("POST /v1/tables/labs/retype?column=value&type=INT")
	for _, e := range h.files {
		e.final = true
	}
}

// dropAndAddKey settles all rows anew.
func (h *keyedHistory) dropAndAddKey() {
	h.must("POST /v1/sql ALTER TABLE labs UNSET WITHDRAWN")
	h.must("POST /v1/sql ALTER TABLE labs DROP PRIMARY KEY, ADD PRIMARY KEY (test, sample) WITHDRAWN WHEN status = 'X'")
}

func (h *keyedHistory) check() {
	t := h.t
	var want []string
	for key, r := range h.model() {
		if !r.withdrawn && !r.deleted {
			want = append(want, fmt.Sprintf("%s|%d|%s", key, r.value+r.added, month(r.month)))
		}
	}
	slices.Sort(want)
	compare := func(what string, got []string) {
		if slices.Sort(got); !slices.Equal(got, want) || t.Failed() {
			t.Fatalf("%s differs from the model (-want +got):\n%s", what, gocmp.Diff(want, got))
		}
	}

	base, columns := h.node().url, []string{"_source", "sample", "test", "value", "_period"}
	compare("the table", strings.Fields(
		queryCSV(t, base, "SELECT CONCAT_WS('|', "+strings.Join(columns, ",")+") AS r FROM labs"))[1:])
	checkQuery(t, base, "SELECT COUNT(*) AS n FROM labs", queryCSV(t, base, fmt.Sprint("SELECT ", len(want), " AS n")))
	if _, text := get(t, base+"/v1/tables/labs"); !strings.Contains(text, fmt.Sprintf(`"rows":%d,`, len(want))) {
		t.Fatalf("the model has %d rows: %s", len(want), text)
	}

	drained(t, base)
	view := loadThroughCatalog(t, base, "labs")
	var fields []iceberg.Field
	for _, name := range append(columns, "_delivery") {
		all := view.CurrentSchema().Fields
		fields = append(fields, all[slices.IndexFunc(all, func(f iceberg.Field) bool { return f.Name == name })])
	}
	fields, delivery := fields[:len(columns)], fields[len(columns)]

	var inView, inMirror []string
	open := func(uri string) (io.ReadCloser, error) { return os.Open(strings.TrimPrefix(uri, "file://")) }
	noError(t, view.CurrentSnapshot().Files(open, func(e iceberg.Entry) error {
		inView = append(inView, readByFieldID(t, strings.TrimPrefix(e.File.Path, "file://"), fields)...)
		return nil
	}))
	compare("the Iceberg view", inView)
	for _, f := range mirrorFiles(t, "file://"+h.mirror, "labs") {
		for _, row := range readByFieldID(t, strings.TrimPrefix(f.URL, "file://"), append(fields, delivery)) {
			if cut := strings.LastIndex(row, "|"); !strings.Contains(f.Condition, row[cut+1:]) {
				inMirror = append(inMirror, row[:cut])
			}
		}
	}
	compare("the mirror", inMirror)
}
