package ingest_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/reject"
	"github.com/assaydb/assay/storage/testtier"
)

// textResult is a row of createResults. All cells are text, so that every format can hold a wrong one.
type textResult struct {
	ID        string  `json:"result_id" parquet:"result_id"`
	Patient   string  `json:"patient"   parquet:"patient"`
	Test      string  `json:"test"      parquet:"test,dict"`
	Collected string  `json:"collected" parquet:"collected"`
	Value     *string `json:"value"     parquet:"value,optional,dict"`
	Unit      string  `json:"unit"      parquet:"unit,dict"`
	Flag      *string `json:"flag"      parquet:"flag,optional"`
	Status    string  `json:"status"    parquet:"status,dict"`
}

// randomResults returns a month in which some rows amend or withdraw earlier ones, and some have a wrong cell.
func randomResults(r *rand.Rand, month, n int) []textResult {
	rows := make([]textResult, n)
	for i := range rows {
		id, status := month*n+i, "F"
		if month > 1 && r.IntN(10) == 0 {
			id, status = id-n, []string{"C", "C", "X"}[r.IntN(3)]
		}
		rows[i] = textResult{
			ID: fmt.Sprint("R", id), Patient: fmt.Sprint("P", id*7%501), Test: fmt.Sprint("T", id%37), Unit: "µmol/L",
			Collected: fmt.Sprintf("2010-%02d-%02d 08:%02d:00", id/n, 1+id%28, id%60), Status: status,
		}
		switch kind := r.IntN(200); {
		case kind == 0:
			rows[i].Value = new("a few")
		case kind == 1:
			rows[i].Collected = "2010-01-41 08:00:00"
		case kind < 20:
			rows[i].Flag = new("H")
		default:
			rows[i].Value = new(fmt.Sprintf("%d.%d5", r.IntN(90), r.IntN(10)))
		}
	}
	return rows
}

func (r textResult) cells() []string {
	text := func(p *string) string {
		if p == nil {
			return ""
		}
		return *p
	}
	return []string{r.ID, r.Patient, r.Test, r.Collected, text(r.Value), r.Unit, text(r.Flag), r.Status}
}

// inEveryFormat returns a file of the rows by the name of its format.
func inEveryFormat(t *testing.T, rows []textResult) map[string]string {
	var csv, lines strings.Builder
	sheet := []string{strings.ReplaceAll(strings.TrimSpace(resultsHeader), ",", "|")}
	for _, row := range rows {
		fmt.Fprintln(&csv, strings.Join(row.cells(), ","))
		must(0, json.NewEncoder(&lines).Encode(row))
		sheet = append(sheet, strings.Join(row.cells(), "|"))
	}
	return map[string]string{
		"csv": resultsHeader + csv.String(), "jsonl": lines.String(), "parquet": parquetFile(t, rows, 1500),
		"xlsx": packRows(strings.Join(sheet, " / ")),
	}
}

// anyFormat returns what a load must report whatever its format was.
func (r *rig) anyFormat(got *ingest.Receipt) (facts []string) {
	for line := range strings.Lines(r.rejects(got.DeliveryID, reject.NDJSON)) {
		var record reject.Record
		must(0, json.Unmarshal([]byte(line), &record))
		facts = append(facts, fmt.Sprint(record.Line-got.Header, record.Column, record.Reason))
	}
	for _, c := range got.Columns {
		c.Evidence = nil // for a notation, which a workbook does not need
		facts = append(facts, string(must(json.Marshal(c))))
	}
	counts := []any{got.RecordsIn, got.Accepted, got.Rejected, got.Results, got.Outside, got.State}
	return append(facts, string(must(json.Marshal(counts))))
}

func TestSameRowsGiveTheSameLoadInEveryFormat(t *testing.T) {
	memories := map[string]func(*ingest.Config){
		"in memory": func(c *ingest.Config) { c.SharedBytes = 256 << 20 },
		"spilled":   func(c *ingest.Config) { c.MemoryBytes = 64 << 10 },
	}
	for seed := range uint64(testtier.Size(t, 2, 8)) {
		random, keyed := rand.New(rand.NewPCG(seed, 126)), seed%2 == 0
		n := 1 + random.IntN(testtier.Size(t, 3000, 20_000))
		months := []map[string]string{
			inEveryFormat(t, randomResults(random, 1, n)), inEveryFormat(t, randomResults(random, 2, n)),
		}
		load := func(format, memory string) (facts []string) {
			r := newRig(t, 0)
			r.with(memories[memory])
			r.createResults(keyed, "test", "collected")
			for i, files := range months {
				got := r.approved(r.mustLoad("labs", files[format], inMonth("A", i+1), lenient))
				facts = append(facts, r.anyFormat(got)...)
			}
			return append(append(facts, r.sorted("labs")...), "the end")
		}

		want := load("csv", "spilled")
		if len(want) < n {
			t.Fatalf("seed %d: %d facts about twice %d rows", seed, len(want), n)
		}
		for format := range months[0] {
			for memory := range memories {
				for i, got := range load(format, memory) {
					if got != want[i] {
						t.Fatalf("seed %d, %s %s: got\n%s\nwant\n%s", seed, format, memory, got, want[i])
					}
				}
			}
		}
	}
}

// Loads that find the shared memory taken go to the disk, so sixteen need no more of it than one.
func TestSixteenLoadsShareTheirMemory(t *testing.T) {
	testtier.Integration(t, "measures memory")
	const loads, shared, each = 16, 48 << 20, 16 << 20
	file := monthOfResults(1, 60_000)
	r := newRig(t, 0)
	r.with(func(c *ingest.Config) { c.MemoryBytes, c.SharedBytes = 1<<20, shared })
	r.createResults(true, "test", "collected")

	peak := livePeak(func() {
		var group sync.WaitGroup
		for i := range loads {
			group.Go(func() {
				if _, err := r.load("labs", file, inMonth(fmt.Sprint("H", i), 1)); err != nil {
					t.Error(err)
				}
			})
		}
		group.Wait()
	})
	if t.Logf("%d MiB", peak>>20); peak > shared+loads*each {
		t.Errorf("%d MiB were in use", peak>>20)
	}
}
