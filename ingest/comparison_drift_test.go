package ingest_test

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/ingest/drift"
	"github.com/assaydb/assay/ingest/receipt"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/measure"
)

const resultHeader = "test,value,unit\n"

// resultLines returns n lines of a test, whose values lie within a fifth of the median.
func resultLines(test string, n int, median float64, unit string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "%s,%.2f,%s\n", test, median*(0.8+0.1*float64(i%5)), unit)
	}
	return b.String()
}

func (r *rig) declare(table string, c measure.Columns) {
	r.t.Helper()
	t, _ := r.log.Snapshot().Table(table)
	if err := measure.Declare(r.t.Context(), r.log, t, c); err != nil {
		r.t.Fatal(err)
	}
}

func newResultsRig(t testing.TB) *rig {
	r := newRig(t, 0)
	r.create("labs", []string{"test VARCHAR", "value DECIMAL(18,4)", "unit VARCHAR"}, nil, nil)
	r.declare("labs", measure.Columns{Test: "test", Value: "value", Unit: "unit"})
	return r
}

// wantFindings sends lines of results, and compares what the checks per test find.
func (r *rig) wantFindings(query, lines, want string) *ingest.Receipt {
	r.t.Helper()
	receipt := r.approved(r.mustSend("labs", resultHeader+lines, query))
	var found []string
	if c := receipt.Comparison; c != nil {
		for _, d := range c.Differences {
			if d.Test != "" {
				found = append(found, fmt.Sprintf("%s %s %s>%s since %s", d.Test, d.Check, d.Before, d.Now, d.Period))
			}
		}
	}
	if got := strings.Join(found, "; "); got != want {
		r.t.Errorf("%s: got %q, want %q", query, got, want)
	}
	return receipt
}

func TestChecksPerTest(t *testing.T) {
	r := newResultsRig(t)
	sodium := resultLines("NA", 30, 140, "mmol/L")
	r.wantFindings("source=A&period=2025-01", sodium+resultLines("GLU", 30, 99, "mg/dL")+
		resultLines("A1C", 30, 5.4, "%"), "")
	r.wantFindings("source=B&period=2025-02", resultLines("GLU", 30, 5.5, "mmol/L"), "")

	got := r.wantFindings("source=A&period=2025-02", sodium+resultLines("GLU", 1, 5.5, "mmol/L")+
		resultLines("K", 9, 4, ""),
		"GLU unit mg/dL>mmol/L since 2025-01")
	wantMention(t, got.Warnings, `test "GLU" has the unit "mmol/L", and had the unit "mg/dL" before`)

	// A1C was not measured last month, glucose returns to a unit that was approved, and potassium gains a label.
	r.wantFindings("source=A&period=2025-03",
		resultLines("NA", 30, 14, "mmol/L")+resultLines("A1C", 30, 35, "%")+resultLines("GLU", 30, 99, "mg/dL")+
			resultLines("K", 9, 4, "x"),
		"K unit >x since 2025-02; A1C median 5.4>35 since 2025-01; "+
			"NA median 140>14 since 2025-02")

	// A corrected file is not compared with the one that it replaces. A rare second unit is known from earlier on.
	r.wantFindings("source=A&period=2025-03", sodium+resultLines("GLU", 30, 5.5, "mmol/L")+
		resultLines("GLU", 2, 99, "mg/dL"), "")
	r.wantFindings("source=A&period=2025-03&mode=append", resultLines("NA", 30, 1400, "mmol/L"),
		"NA median 140>1400 since 2025-03")

	// A month that comes late is compared with its neighbor, even if that is later.
	r.wantFindings("source=B&period=2024-11", resultLines("GLU", 30, 99, "mg/dL"),
		"GLU unit mmol/L>mg/dL since 2025-02")
	r.wantFindings("source=B&period=2024-10", resultLines("GLU", 31, 99, "mg/dL"), "")
}

func TestChanceMovesNoMedian(t *testing.T) {
	r, random := newResultsRig(t), rand.New(rand.NewPCG(1, 1))
	for month := range 4 {
		var lines strings.Builder
		for test := range 100 {
			for range 20 + test { // as skewed as CRP
				fmt.Fprintf(&lines, "T%d,%.2f,mg/L\n", test, math.Exp(1+1.3*random.NormFloat64()))
			}
		}
		r.wantFindings(fmt.Sprint("source=A&period=2025-0", month+1), lines.String(), "")
	}
}

func TestFiveResultsTellAUnitFromChance(t *testing.T) {
	r, random := newResultsRig(t), rand.New(rand.NewPCG(1, 1))
	for month := range 6 {
		var lines strings.Builder
		for test := range 200 {
			for range 5 + test%2 {
				spread := 0.3 + float64(test)/200 // from that of glucose to that of CRP
				fmt.Fprintf(&lines, "T%d,%.2f,mg/L\n", test, math.Exp(1+spread*random.NormFloat64()))
			}
		}
		lines.WriteString(resultLines("A1C", 5, 5.4, "%") + resultLines("GLU", 5, 99, "mg/dL"))
		r.wantFindings(fmt.Sprint("source=A&period=2025-0", month+1), lines.String(), "")
	}
	r.wantFindings("source=A&period=2025-07", resultLines("A1C", 5, 36, "%")+resultLines("GLU", 5, 5.5, "mg/dL"),
		"A1C median 5.4>36 since 2025-06; GLU median 99>5.5 since 2025-06")
}

func TestChecksReadDeliveriesFromBeforeTheDeclaration(t *testing.T) {
	r := newRig(t, 0)
	r.mustSend("labs", resultHeader+resultLines("7", 30, 99, "1")+resultLines("8", 30, 4, "2"),
		"source=A&period=2025-01")
	r.declare("labs", measure.Columns{Test: "test", Value: "value", Unit: "unit"})
	r.wantFindings("source=A&period=2025-02&dry_run=1", resultLines("7", 30, 9.9, "1")+resultLines("8", 30, 4, "3"),
		"8 unit 2>3 since 2025-01; 7 median 99>9.9 since 2025-01")
}

func TestFindingsHoldADelivery(t *testing.T) {
	r := newResultsRig(t)
	first := r.wantFindings("source=A&period=2025-01&max_rejects=9", resultLines("GLU", 30, 99, "mg/dL")+"GLU,5,a,b\n",
		"")
	got := r.mustSend("labs", resultHeader+resultLines("GLU", 30, 5.5, "mg/dL"), "source=A&period=2025-02")
	if got.State != receipt.StateHeld || !strings.Contains(got.HeldFor, "a median of 5.5, and had 99") {
		t.Errorf("state %q, held for %q", got.State, got.HeldFor)
	}
	r.wantFindings("source=A&period=2025-03", resultLines("GLU", 31, 99, "mg/dL"), "") // what is held is not the past

	got = r.wantFindings("amends="+first.DeliveryID.String(), "GLU,5,mmol/L\n", "GLU unit mg/dL>mmol/L since 2025-01")
	if got.State != "" {
		t.Errorf("an amendment is %s", got.State)
	}
}

func TestChecksPerTestAreBounded(t *testing.T) {
	r := newResultsRig(t)
	alternating := strings.Repeat("GLU,5,u\nGLU,50,u\nGLU,50,u\nGLU,50,u\n", 5000)
	r.wantFindings("source=A&period=2025-01", resultLines("GLU", 30, 50, "u"), "")
	got := r.wantFindings("source=A&period=2025-02", alternating+numbered(0, drift.MaxSeries, "T%d,1,u"), "")
	wantMention(t, got.Warnings, "more than 4096 pairs of test and unit")
}

func TestIdentifiersAreNotNewCodes(t *testing.T) {
	r := newRig(t, 0)
	for month := range 4 {
		csv := "patient_id,kit_no,running,specimen\n"
		for i := range 60 {
			specimen := []string{"serum", "urine"}[i%2*(month/3)]
			csv += fmt.Sprintf("P%d-%d,K%d-%d,%d,%s\n", month, i/6, month, i/6, 1000*month+i, specimen)
		}
		got := r.mustSend("t", csv, fmt.Sprint("source=A&period=2025-0", month+1))
		r.putDocument(catalog.Document{Kind: catalog.ChecksKind, Body: `{"new_codes":true,"ranges":true}`})

		var columns []string
		for i := 0; got.Comparison != nil && i < len(got.Comparison.Differences); i++ {
			columns = append(columns, got.Comparison.Differences[i].Column)
		}
		if want := []string{"", "", "", "specimen"}[month]; strings.Join(columns, " ") != want {
			t.Errorf("month %d: %q", month+1, got.Warnings)
		}
	}
}

func TestRareCodesAndExtremeResultsAreNotUnusual(t *testing.T) {
	r := newResultsRig(t)
	usual := resultLines("GLU", 20, 100, "mg/dL") + resultLines("K", 20, 4, "mmol/L")
	for month, tc := range []struct{ more, want string }{
		{"TNT,5,ng/L\n", ""},
		{"K,4,mmol/L\n", ""},
		{"K,5,mmol/L\n", ""},
		{"TNT,3000,ng/L\n", ""},
		{"TNT,5,ng/L\nXYZ,1,U/L\n", `test tests "XYZ"`},
		{"K,999999,mmol/L\n", "value range 3.2000 to 999999.0000"},
	} {
		got := r.mustSend("labs", resultHeader+usual+tc.more, fmt.Sprint("source=A&period=2025-0", month+1))
		var found []string
		for i := 0; got.Comparison != nil && i < len(got.Comparison.Differences); i++ {
			d := got.Comparison.Differences[i]
			found = append(found, d.Column+" "+d.Check+" "+d.Now)
		}
		if strings.Join(found, "; ") != tc.want {
			t.Errorf("month %d: got %q, want %q", month+1, found, tc.want)
		}
	}
}

// BenchmarkChecksPerTest loads a month into two tables in turn, of which one has a declaration. It reports the
// ratio of their CPU times.
func BenchmarkChecksPerTest(b *testing.B) {
	data := must(io.ReadAll(newLabLines(32 << 20)))
	head := func(n int) string { return string(data[:1+bytes.LastIndexByte(data[:n], '\n')]) }
	var cpu [2]float64
	for b.Loop() {
		for declared := range cpu {
			r := newRig(b, 0)
			r.mustSend("labs", head(64<<10), "source=A&period=2024-12")
			if declared == 1 {
				r.declare("labs", measure.Columns{Test: "test_code", Value: "value", Unit: "unit"})
			}
			r.mustSend("labs", head(1<<20), "source=A&period=2025-01")
			runtime.GC()

			before := cpuSeconds()
			r.mustLoad("labs", "", slot("A", "2025-02"), func(q *ingest.Request) { q.Body = bytes.NewReader(data) })
			cpu[declared] += cpuSeconds() - before
		}
	}
	b.ReportMetric(cpu[1]/cpu[0], "checked/unchecked")
}
