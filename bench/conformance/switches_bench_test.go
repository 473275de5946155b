package conformance_test

import (
	"os"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/drive"
	"github.com/assaydb/assay/planner"
)

// BenchmarkSwitches times each query of switches.sql with and without the optimization that it is named after.
// ASSAY_BENCH_ROWS sets the row count.
func BenchmarkSwitches(b *testing.B) {
	text, err := os.ReadFile("../switches.sql")
	if err != nil {
		b.Fatal(err)
	}
	queries, err := drive.ParseMix(string(text))
	if err != nil {
		b.Fatal(err)
	}
	a, err := conformance.StartAssay(b.Context(), b.TempDir(), map[string]string{"compact": "off", "threads": "2"})
	if err != nil {
		b.Fatal(err)
	}
	defer a.Close()

	labs(b, a, datagen.Spec{Rows: int64(setting(b, "ASSAY_BENCH_ROWS", 4_000_000)), Seed: 1, Hospitals: 4, Months: 2})
	for _, q := range queries {
		off := planner.Request{SQL: "SET STATEMENT assay_disable = '" + q.Name + "' FOR " + q.SQL}
		b.Run(q.Name, func(b *testing.B) { compareSwitch(b, a, q.SQL, off) })
	}
}
