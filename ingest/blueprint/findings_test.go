package blueprint_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/ingest/ingesttest"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/ingest/txn"
)

// hold is send for a file that must wait for a steward, unless no warning is expected.
func (p *platform) hold(file, query, warning string) {
	p.t.Helper()
	if r := p.send(file, query, warning); (r.State == receipt.StateHeld) != (warning != "") {
		p.t.Fatalf("%s: state %q with the warnings %q", query, r.State, r.Warnings)
	}
}

func TestSoundFilesAreNotHeld(t *testing.T) {
	visit := func(m int) []string {
		return []string{"status$", "status;visit", "final$", fmt.Sprint("final;", m*m*40)}
	}
	titled := func(m int, edits ...string) string { return "Results of the month\n\n" + month(m, edits...) }
	magnesium := month(2, "^00", "01", ";K;", ";MG;", "^.*;(NA|test);.*\n", "")
	withoutUnits := []string{";unit", "", ";mmol/L", ""}

	for name, months := range map[string][2]string{
		"a title":           {titled(1), titled(2)},
		"no units":          {month(1, withoutUnits...), month(2, withoutUnits...)},
		"a small l":         {month(1), month(2, "mmol/L", "mmol/l")},
		"a growing counter": {month(1, visit(1)...), month(2, visit(2)...)},
		"a further test":    {month(1), month(2) + magnesium},
	} {
		t.Run(name, func(t *testing.T) {
			p := setUp(t, months[0])
			p.hold(months[0], january, "")
			p.hold(months[1], february, "")
			p.hold(strings.ReplaceAll(months[1], "07:05", "08:05"), february+"&source=B", "")
		})
	}
}

func TestPatientsAmongTheUnitsAreHeld(t *testing.T) {
	p := setUp(t, month(1))
	r := ingesttest.Must(p.try(month(1, "patient;(.*);unit", "unit;$1;patient"), january))
	held, isHeld := p.Log.Snapshot().Held(r.DeliveryID)
	if !isHeld || r.Findings[0].Kind != finding.ExchangedIdentifiers {
		t.Fatalf("state %q, findings %q", r.State, r.Findings)
	}
	if told := fmt.Sprint(held.Segments, r.HeldFor, r.Warnings, r.Notes); strings.Contains(told, "5000300") {
		t.Errorf("a patient's number is in %s", told)
	}
}

func TestManyNewUnitsMakeAShortReceipt(t *testing.T) {
	file := func(m int, unit string) string {
		lines := month(m)
		for test := range 80 {
			lines += fmt.Sprintf("01%d%03d;500030000001;2025-%02[1]d-09 08:00;T%03[2]d;1,5;%s;;;final\n", m, test, unit)
		}
		return lines
	}
	p := setUp(t, month(1))
	p.hold(file(1, "g/L"), january, "")
	r := ingesttest.Must(p.try(file(2, "g/dL"), february))
	if len(r.Warnings) != 3 || !strings.Contains(r.Warnings[2], "77 more") || len(r.Comparison.Differences) != 80 {
		t.Errorf("%d differences, with the warnings %q", len(r.Comparison.Differences), r.Warnings)
	}
}

// irregularMonth returns a month in which patients come at random, and stay for some days with a level of their own.
// Rare tests come and go, and some are as skewed as CRP.
func irregularMonth(random *rand.Rand, m, patients int) string {
	var file strings.Builder
	file.WriteString(header)
	arrivals := max(int(float64(patients)+math.Sqrt(float64(patients))*random.NormFloat64()), 1)
	for patient := range arrivals {
		id, first, days := 100000+random.IntN(900000), random.IntN(28), 1+random.IntN(3)
		for test := range 30 {
			if random.Float64() > 2/float64(test+2) {
				continue
			}
			spread := []float64{0.03, 0.15, 0.4, 1.3}[test%4]
			level := float64(5+test) * math.Exp(spread*random.NormFloat64())
			for day := range days {
				value := fmt.Sprintf("%.2f", level*math.Exp(spread/4*random.NormFloat64()))
				fmt.Fprintf(&file, "%02d%03d%02d%d;%d;2025-%02[1]d-%02[6]d 07:05;T%[3]d;%[7]s;mg/L;;;final\n",
					m, patient, test, day, id, 1+(first+day)%28, strings.Replace(value, ".", ",", 1))
			}
		}
	}
	return file.String()
}

func TestAtMostOneSoundFileInFiftyIsHeld(t *testing.T) {
	p, random := setUp(t, month(1)), rand.New(rand.NewPCG(1, 1))
	sent, held := 0, 0
	for source, patients := range []int{2, 3, 4, 6, 8, 10, 15, 20, 30, 50} {
		for m := 1; m <= 12; m++ {
			query := fmt.Sprintf("source=H%d&period=2025-%02d", source, m)
			r := ingesttest.Must(p.try(irregularMonth(random, m, patients), query))
			if sent++; r.State == receipt.StateHeld {
				held++
				t.Logf("%s: %q", query, r.Findings)
				ingesttest.Must(p.Approve(t.Context(), r.DeliveryID, "steward", txn.Choices{}))
			}
		}
	}
	if t.Logf("%d of %d files were held", held, sent); 50*held > sent {
		t.Fail()
	}
}
