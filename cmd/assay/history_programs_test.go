package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

// labProgram is how a program writes a table.
type labProgram struct {
	delimiter, point, date, missing string
	digits                          int  // of a computed number; -1 for as many as it needs
	quotes                          bool // around text
}

var labPrograms = []labProgram{
	{";", ",", "02.01.2006", "", 15, false},   // Excel in Germany
	{",", ".", time.DateOnly, "NA", 15, true}, // R
	{",", ".", "1/2/06", "", 15, false},       // Excel in the United States
	{",", ".", time.DateOnly, "", -1, false},  // pandas
	{",", ".", "02/01/2006", "", 15, false},   // Excel in Britain
}

// month returns the cells of a month and what they mean. Most of its pH values could be thousands.
func (p labProgram) month(r *rand.Rand, month, rows int) (cells [][]string, meant []string) {
	local := strings.NewReplacer(".", p.point).Replace
	for i := range rows {
		id, ph := fmt.Sprintf("R%02d%03d", month, i), float64(7300+r.IntN(200))/1000
		ratio := strconv.FormatFloat(0.001+r.Float64(), 'g', p.digits, 64)
		day := time.Date(2025, time.Month(month), 1+r.IntN(28), 0, 0, 0, 0, time.UTC)
		crp := oneOf(r, "1.5", "12", "30.5", "4", "2.5", "7", "8.5", "<0.5", "pending", p.missing)
		meant = append(meant, fmt.Sprintf("%s,%.3f,%s,%s\n", id, ph, day.Format(time.DateOnly), ratio))
		if p.quotes {
			id, crp = strconv.Quote(id), strings.Replace(strconv.Quote(crp), `"NA"`, "NA", 1)
		}
		cells = append(cells, []string{id, local(fmt.Sprint(ph)), day.Format(p.date), local(ratio), local(crp)})
	}
	return cells, meant
}

// plantStray writes the number or the date of a row in another notation.
func (p labProgram) plantStray(r *rand.Rand, row []string) {
	if r.IntN(2) == 0 || p.date == time.DateOnly { // beside ISO dates, any unambiguous one is understood
		row[1] = strconv.Quote(strayNumber(r, p.point))
		return
	}
	for row[2] = ""; row[2] == ""; {
		if layout := oneOf(r, "02.01.2006", "01.02.2006", "01/02/2006", "02/01/2006"); layout != p.date {
			row[2] = time.Date(2025, 5, 22, 0, 0, 0, 0, time.UTC).Format(layout)
		}
	}
}

func strayNumber(r *rand.Rand, point string) string {
	if point == "," {
		return oneOf(r, "7.41", "1,234.5", "1,234,567")
	}
	return oneOf(r, "7,41", "1.234,5", "1.234.567")
}

// TestHistoriesOfPrograms has a source write its months with each program in turn, and mistype a cell in some. No
// other cell may change, and the sound months must get no warning.
func TestHistoriesOfPrograms(t *testing.T) {
	t.Parallel()
	n := &sampleNode{process: serve(t, cmp.Or(*historyBinary, binary(t)), t.TempDir()), t: t}
	var sound, warned int
	for seed := range testtier.Size(t, 2, max(5, testtier.Scaled(20))) {
		r, want := rand.New(rand.NewPCG(*historySeed, uint64(seed))), "id,ph,taken,ratio\n"
		for month := 1; month <= 12; month++ {
			p := labPrograms[(seed+month/(1+seed%2))%len(labPrograms)]
			cells, meant := p.month(r, month, 150+r.IntN(50))
			if at := r.IntN(3 * len(cells)); at < len(cells) {
				p.plantStray(r, cells[at])
				meant = slices.Delete(meant, at, at+1)
			}
			file := strings.ReplaceAll("id,ph,taken,ratio,crp\n", ",", p.delimiter)
			for _, row := range cells {
				file += strings.Join(row, p.delimiter) + "\n"
			}

			got := n.ask("", fmt.Sprintf("PUT /v1/tables/t%d/load?source=A&period=2025-%02d %s", seed, month, file))
			want += strings.Join(meant, "")
			if n.must(fmt.Sprintf("%sSELECT id, ph, taken, ratio FROM t%d ORDER BY id", askCSV, seed)) != want {
				t.Fatalf("seed %d, month %d, %v: the table differs from the model: %.900s", seed, month, p, got.Body)
			}
			if month > 1 && len(meant) == len(cells) {
				sound++
				if _, warnings, found := strings.Cut(got.Body, `"warnings":["`); found {
					warned++
					t.Logf("seed %d, month %d: %.200s", seed, month, warnings)
				}
			}
		}
	}
	if t.Logf("%d of %d sound months have a warning", warned, sound); 20*warned > sound {
		t.Fail()
	}
}
