package main

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

var (
	historyBinary = flag.String("history-binary", "", "run TestHistories against this binary instead of this build")
	historySeed   = flag.Uint64("history-seed", 1, "the seed of its first history")
)

// TestHistories has sources with their own conventions and formats send months, corrections and mistakes, while a
// steward reverts, retypes and updates. After every step the table must equal a model, in any time zone.
func TestHistories(t *testing.T) {
	t.Parallel()
	p := serve(t, cmp.Or(*historyBinary, binary(t)), t.TempDir())
	first, count := *historySeed, uint64(testtier.Size(t, 1, max(4, testtier.Scaled(20))))
	soak := testtier.SoakTime()
	if soak > 0 {
		first = uint64(time.Now().Unix())
	}

	for seed, began := first, time.Now(); seed < first+count || time.Since(began) < soak; seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			h := &labHistory{
				sampleNode: &sampleNode{process: p, t: t}, rand: rand.New(rand.NewPCG(seed, 49)),
				table: fmt.Sprint("labs", seed), slots: map[string][]labRow{},
			}
			h.run(seed%20 == 0)
		})
	}
	for line := range strings.Lines(p.log()) {
		if t.Failed() && strings.Contains(line, "level=ERROR") {
			t.Log(line)
		}
	}
}

// labHistory is one table and its model.
type labHistory struct {
	*sampleNode
	rand    *rand.Rand
	table   string
	sources []*labSource
	slots   map[string][]labRow // by the parameters that name the slot
	rows    int                 // drawn so far
}

// labFile is a month of one source, as it is meant and as it is written.
type labFile struct {
	source *labSource
	slot   string
	rows   []labRow
	cells  []labCells
}

func (h *labHistory) run(huge bool) {
	for i, format := range []string{"csv", "csv", "xlsx", "ndjson", "parquet"} {
		h.sources = append(h.sources, drawSource(h.rand, fmt.Sprint("H", i), format))
	}
	h.deliver(h.draw(oneOf(h.rand, h.sources[:4]...), 30)) // Parquet would declare its texts to be text

	for range 24 {
		oneOf(h.rand, h.send, h.send, h.send, h.sendAndRevert, h.sendAndCorrect, h.sendUnreadable,
			h.update, h.delete, h.retype)()
	}
	size := 4000
	if huge {
		size = 250_000
	}
	h.deliver(h.draw(oneOf(h.rand, h.sources...), size))
	h.runJob("/v1/tables/" + h.table + "/compact")
	h.check()
	h.must("DELETE /v1/tables/" + h.table)
}

func (h *labHistory) draw(source *labSource, size int) *labFile {
	r, month, later := h.rand, 1+h.rand.IntN(6), len(h.slots) > 0
	f := &labFile{source: source, slot: fmt.Sprintf("source=%s&period=2025-%02d", source.name, month)}
	wordShare, places, hasRare := oneOf(r, 0, 10, 70), oneOf(r, 1, 2, 4), later && r.IntN(2) == 0
	for i := range size {
		h.rows++
		row := labRow{
			id: fmt.Sprintf("R%07d", h.rows), cells: fmt.Sprint(r.IntN(90) * oneOf(r, 1, 100_000)),
			value: fmt.Sprintf("%.*f", places, r.Float64()*oneOf(r, 9., 300_000.)),
			taken: time.Date(2025, time.Month(month), 28-i%28, 0, 0, 0, 0, time.UTC),
		}
		switch {
		case i < 3: // these prove the notation
		case r.IntN(100) < wordShare:
			row.value, row.word = "", oneOf(r, "negative", "2+", "pending", "sample too old")
		case r.IntN(100) < wordShare:
			row.comparator = oneOf(r, "<", ">=")
		case r.IntN(20) == 0:
			row.value = ""
		}
		if hasRare && r.IntN(3) == 0 {
			row.rare = fmt.Sprintf("%.1f", r.Float64()*20)
		}
		f.rows = append(f.rows, row)
	}

	if r.IntN(2) == 0 { // as if sorted by test, with the qualitative ones first
		slices.SortStableFunc(f.rows, func(a, b labRow) int { return cmp.Compare(b.word, a.word) })
	}
	for _, row := range f.rows {
		f.cells = append(f.cells, source.spell(r, row, later))
	}
	return f
}

func (h *labHistory) drawSmall() *labFile {
	return h.draw(oneOf(h.rand, h.sources...), 12+h.rand.IntN(40))
}

func (h *labHistory) upload(f *labFile, parameters string) exchange {
	h.t.Logf("send %d rows to %s&%s as %s", len(f.cells), f.slot, parameters, f.source.format)
	return h.ask("", fmt.Sprintf("PUT /v1/tables/%s/load?%s&tz=%s&%s %s",
		h.table, f.slot, f.source.zone, parameters, encodeLabFile(h.t, f.source.format, f.cells)))
}

// accept uploads a file of which exactly f.rows must be accepted, and returns the delivery.
func (h *labHistory) accept(f *labFile, parameters string) string {
	var receipt struct {
		ID        string `json:"delivery_id"`
		Accepted  int
		NeedsMode bool `json:"needs_mode"`
	}
	got := h.upload(f, parameters)
	if json.Unmarshal([]byte(got.Body), &receipt) != nil || receipt.Accepted != len(f.rows) {
		h.t.Fatalf("%d of %d rows were accepted: %d %.900s", receipt.Accepted, len(f.rows), got.Status, got.Body)
	}
	if receipt.NeedsMode { // each file has other results, and is meant to take the month's place
		h.must("POST /v1/deliveries/" + receipt.ID + "/approve?mode=replace")
	} else if got.Status == http.StatusAccepted { // the months differ in size at random
		h.must("POST /v1/deliveries/" + receipt.ID + "/approve")
	}
	return receipt.ID
}

func (h *labHistory) deliver(f *labFile) string {
	id := h.accept(f, "")
	h.slots[f.slot] = f.rows
	h.check()
	return id
}

func (h *labHistory) send() { h.deliver(h.drawSmall()) }

func (h *labHistory) sendAndRevert() {
	f := h.drawSmall()
	before := h.slots[f.slot]
	id := h.deliver(f)
	h.slots[f.slot] = before
	h.change("POST /v1/deliveries/" + id + "/revert")
}

// sendAndCorrect sends one cell that would change or break everybody's answers if the column adapted to it.
func (h *labHistory) sendAndCorrect() {
	f := h.draw(oneOf(h.rand, h.sources...), 50)
	at, source := h.rand.IntN(len(f.rows)), *f.source
	if source.format == "parquet" {
		source.format = "ndjson" // as its rejects come back
	}
	correction := &labFile{source: &source, slot: f.slot, rows: f.rows[at : at+1], cells: []labCells{f.cells[at]}}
	switch h.rand.IntN(3) {
	case 0:
		f.cells[at].Taken += " 08:30"
	case 1:
		f.cells[at].Value = new("0" + source.point + "300000000000000000004") // no double, so it is not rounded
	default:
		f.cells[at].Value = new(map[string]string{".": "7,41", ",": "7.41"}[source.point])
	}

	all := f.rows
	f.rows = slices.Delete(slices.Clone(all), at, at+1)
	h.accept(correction, "amends="+h.deliver(f))
	h.slots[f.slot] = all
	h.check()
}

func (h *labHistory) sendUnreadable() {
	f, column := h.drawSmall(), oneOf(h.rand, "taken", "value")
	for i, row := range f.rows {
		if column == "taken" {
			f.cells[i].Taken = row.taken.AddDate(-9, 0, 0).Format("02/01/06") // so that the period cannot tell
		} else {
			f.cells[i].Value = new(fmt.Sprint(i, " mg/dL"))
		}
	}
	if got := h.upload(f, ""); got.Status != http.StatusUnprocessableEntity || !strings.Contains(got.Body, column) {
		h.t.Fatalf("unreadable cells in %s: %d %.900s", column, got.Status, got.Body)
	}
	h.check()
}

func (h *labHistory) update() {
	digit := fmt.Sprint(h.rand.IntN(10))
	for _, rows := range h.slots {
		for i := range rows {
			if strings.HasSuffix(rows[i].id, digit) {
				rows[i].value, rows[i].comparator, rows[i].word = "41.5", "", ""
			}
		}
	}
	h.change(askCSV + "UPDATE " + h.table + " SET value = 41.5 WHERE id LIKE '%" + digit + "'")
}

func (h *labHistory) delete() {
	digits := fmt.Sprint(10 + h.rand.IntN(90))
	for slot, rows := range h.slots {
		h.slots[slot] = slices.DeleteFunc(rows, func(r labRow) bool { return strings.HasSuffix(r.id, digits) })
	}
	h.change(askCSV + "DELETE FROM " + h.table + " WHERE id LIKE '%" + digits + "'")
}

func (h *labHistory) retype() {
	h.change("POST /v1/tables/" + h.table + "/retype?" +
		oneOf(h.rand, "column=value&type=DECIMAL(24,6)", "column=value&type=DECIMAL(12,4)", "column=cells&type=INT"))
}

func (h *labHistory) change(request string) {
	h.t.Log(request)
	h.must(request)
	h.check()
}

func (h *labHistory) check() {
	query := "POST /v1/sql?format=csv&tz=" + oneOf(h.rand, "UTC", "America/Los_Angeles", "Pacific/Auckland") + " SELECT "
	h.must(query + "/* assay_accept=limits-as-values,words-as-null */ SUM(value * value) FROM " + h.table)
	records, err := csv.NewReader(strings.NewReader(h.must(query + "*, DATE(taken) AS day FROM " + h.table))).ReadAll()
	noError(h.t, err)

	var got, want []string
	for _, record := range records[1:] {
		cell := func(name string) string {
			if i := slices.Index(records[0], name); i >= 0 {
				return record[i]
			}
			return ""
		}
		day, _ := time.Parse(time.DateOnly, cell("day"))
		got = append(got, labRow{
			cell("id"), cell("value"), cell("value__comparator"), cell("value__text"), day, cell("cells"), cell("rare"),
		}.String())
	}

	highest, above := 0.0, 0
	for _, rows := range h.slots {
		for _, row := range rows {
			want = append(want, row.String())
			if rare, _ := strconv.ParseFloat(row.rare, 64); rare > 5 {
				highest = max(highest, rare)
				above++
			}
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	for i := range max(len(got), len(want)) {
		if i >= len(got) || i >= len(want) || got[i] != want[i] {
			h.t.Fatalf("the table has %q where the model has %q", got[i:min(i+1, len(got))], want[i:min(i+1, len(want))])
		}
	}

	if above > 0 { // the earlier segments of this column are still text
		got := h.must(query + "COUNT(*) AS n, CAST(MAX(rare) AS DECIMAL(9,1)) AS m FROM " + h.table + " WHERE rare > 5")
		if want := fmt.Sprintf("n,m\n%d,%.1f\n", above, highest); got != want {
			h.t.Fatalf("the rare test gives %q, want %q", got, want)
		}
	}
}
