package storagetest

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// LabResult is one line of a laboratory's export.
type LabResult struct {
	Number, Patient, Test int
	Second                int // of the month
	Hundredths            int
}

// LabMonth returns a month of results in the order of time, with ascending numbers. Each sample has one of 100 panels
// of six tests. The first panel has almost a third of the samples, and the last ones a three-hundredth each.
func LabMonth(rows int) []LabResult {
	const panels, panelTests, monthSeconds = 100, 6, 30 * 86_400
	rng := rand.New(rand.NewPCG(1, 2))
	results := make([]LabResult, 0, rows+panelTests)
	for second := 0; len(results) < rows; {
		second += int(rng.ExpFloat64() * monthSeconds * panelTests / float64(rows))
		patient := rng.IntN(rows/3 + 1)
		u := rng.Float64()
		panel := int(u * u * u * u * panels)
		for k := range panelTests {
			test := panel*panelTests + k
			middle := 100 + test*7919%9000
			value := max(0, middle+int(rng.NormFloat64()*float64(middle)/5))
			results = append(results, LabResult{len(results), patient, test, second, value})
		}
	}
	return results[:rows]
}

// TestCode names a test. Common and rare tests are mixed in the order of these codes.
func (r LabResult) TestCode() string { return fmt.Sprintf("T%03d", r.code()) }

func (r LabResult) code() int { return r.Test * 101 % 600 }

// LabTable returns results as a table that was set up from a sample has them, in their order or by test and time.
func LabTable(results []LabResult, sorted bool) (*schema.Table, *batch.Batch) {
	t := &schema.Table{ID: 8, Name: "labs", Version: 1, NextColumn: 6, Codec: schema.CodecZstd}
	t.Columns = []schema.Column{
		{ID: 1, Name: "result", Type: schema.TypeVarchar},
		{ID: 2, Name: "patient", Type: schema.TypeVarchar},
		{ID: 3, Name: "test", Type: schema.TypeVarchar},
		{ID: 4, Name: "taken", Type: schema.TypeTimestamp},
		{ID: 5, Name: "value", Type: schema.DecimalType(18, 4)},
	}
	t.Subject.Column = 2
	if sorted {
		t.SortBy = []uint32{3, 4}
		results = slices.Clone(results)
		slices.SortFunc(results, func(a, b LabResult) int { return cmp.Or(a.code()-b.code(), a.Number-b.Number) })
	}

	var columns []*batch.Builder
	for _, c := range t.Columns {
		columns = append(columns, batch.NewBuilder(c.Type, len(results)))
	}
	const january2025 = 1_735_689_600
	for _, r := range results {
		columns[0].Text(fmt.Sprintf("R%010d", 48_000_000+r.Number))
		columns[1].Text(fmt.Sprintf("P%08d", r.Patient))
		columns[2].Text(r.TestCode())
		columns[3].Int64(int64(january2025+r.Second) * 1e6)
		columns[4].Int64(int64(r.Hundredths) * 100)
	}

	b := &batch.Batch{Len: len(results)}
	for _, c := range columns {
		b.Cols = append(b.Cols, c.Finish())
	}
	return t, b
}
