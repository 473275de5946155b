package datagen_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/datagen"
)

func TestLongTailHasTheSameRowsWithAnyNumberOfHospitals(t *testing.T) {
	const results, months = 600_000, 3
	for hospitals, leastSpread := range map[int]int64{4: 1, 400: 30} {
		l := datagen.NewLongTail(results, datagen.TailShape{Hospitals: hospitals, Months: months}, 1)
		sources, total := map[string]bool{}, int64(0)
		batches := l.Early()
		for month := range months {
			batches = append(batches, l.Month(month))
		}
		for _, batch := range batches {
			for _, d := range batch {
				sources[d.Source()] = true
				total += l.NewResults(d)
			}
		}
		if len(sources) != hospitals || total < results*98/100 || total > results*102/100 {
			t.Errorf("%d hospitals: %d sources send %d results", hospitals, len(sources), total)
		}

		month := l.Month(0)
		largest, smallest := l.NewResults(month[0]), l.NewResults(month[len(month)-1])
		if largest < leastSpread*smallest {
			t.Errorf("%d hospitals: files have %d to %d results", hospitals, smallest, largest)
		}
		for i, year := range l.Late() {
			early, late := l.Early()[i][0], year[0]
			if sources[late.Source()] || l.MonthlyResults(early.Hospital) != l.MonthlyResults(late.Hospital) {
				t.Errorf("%s is not a new hospital of the size of %s", late.Source(), early.Source())
			}
		}
	}
}

// The files of five years are applied here as a keyed table would: the last row of each result counts.
func TestVisibleRowsAreTheLatestWithoutOptOuts(t *testing.T) {
	shape := datagen.TailShape{Hospitals: 2, Months: 60, EqualSizes: true, NoYardsticks: true}
	l := datagen.NewLongTail(2*60*200, shape, 1)
	rowsOf := func(file *bytes.Buffer) []string { return strings.Split(strings.TrimSpace(file.String()), "\n")[1:] }
	optOuts := rowsOf(bytes.NewBuffer(l.OptOuts()))

	latest, results := map[string]string{}, int64(0)
	var all []datagen.Delivery
	for month := range l.Months {
		for _, d := range l.Month(month) {
			all, results = append(all, d), results+l.NewResults(d)
			var file bytes.Buffer
			if err := l.WriteDelivery(&file, d); err != nil {
				t.Fatal(err)
			}
			for _, row := range rowsOf(&file) {
				cells := strings.Split(row, ",")
				keyed := fmt.Sprintf("%s,%s,%[1]s/%[3]s", d.Source(), d.Period(), row)
				if slices.Contains(optOuts, d.Source()+","+cells[0]) {
					keyed = ""
				}
				latest[d.Source()+cells[1]] = keyed
			}
		}
	}
	if len(all) != 120 || int64(len(latest)) != results || l.MonthlyResults(all[1].Hospital) != 200 || l.Early() != nil {
		t.Fatalf("%d files have %d keys for %d results", len(all), len(latest), results)
	}

	if last := all[len(all)-1]; last.Period() != "2025-12" || !last.Start().Equal(datagen.LastMonth(l.Months)) {
		t.Errorf("the last month is %s", last.Period())
	}

	var file bytes.Buffer
	if err := l.WriteVisible(&file, all); err != nil {
		t.Fatal(err)
	}
	want := slices.DeleteFunc(slices.Sorted(maps.Values(latest)), func(row string) bool { return row == "" })
	if got := slices.Sorted(slices.Values(rowsOf(&file))); !slices.Equal(got, want) || len(want) == len(latest) {
		t.Errorf("%d rows are visible, want %d of %d", len(got), len(want), len(latest))
	}
}

func TestAnalystsChooseDifferentTestsThatExist(t *testing.T) {
	labs := datagen.Laboratories{Results: 12 * 100_000, Sources: 1, Seed: 1}
	var file bytes.Buffer
	if err := labs.WriteDelivery(&file, datagen.Delivery{}); err != nil {
		t.Fatal(err)
	}
	counts, total := map[[2]string]int64{}, int64(0)
	for _, line := range strings.Split(strings.TrimSpace(file.String()), "\n")[1:] {
		cells := strings.Split(line, ",")
		counts[[2]string{cells[7], cells[10]}]++
		total++
	}
	if want := labs.NewResults(datagen.Delivery{}); total != want {
		t.Errorf("the file has %d results, want %d", total, want)
	}

	codes := map[string]bool{}
	for _, test := range datagen.TestsOfAnalysts() {
		codes[test.Code] = true
		least, most := total/5000, total/1000
		if test.Common {
			least, most = total/20, total/12
		}
		if n := counts[[2]string{test.Code, test.Unit}]; n < least || n > most {
			t.Errorf("%+v has %d of %d results", test, n, total)
		}
	}
	if len(codes) != 32 {
		t.Errorf("%d different tests", len(codes))
	}
}

func TestTinyHospitalsAmendAHundredth(t *testing.T) {
	t.Parallel()
	shape := datagen.TailShape{Hospitals: 400, Months: 2, EqualSizes: true, NoYardsticks: true}
	tail := datagen.NewLongTail(400*2*40, shape, 1)

	var lines, fresh int64
	for _, d := range tail.Month(1) {
		var file bytes.Buffer
		if err := tail.WriteDelivery(&file, d); err != nil {
			t.Fatal(err)
		}
		lines += int64(bytes.Count(file.Bytes(), []byte("\n"))) - 1
		fresh += tail.NewResults(d)
	}
	if amended := lines - fresh; amended < fresh/200 || amended > fresh/50 {
		t.Errorf("%d new results come with %d amended ones", fresh, amended)
	}
}
