package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/storage/testtier"
)

// The results of an order share their time, so texts that a window only passes on decide their ties. Codes, early
// limits and the order of reading must give the rows of a plain sort.
func TestWindowTiesByTexts(t *testing.T) {
	r := rand.New(rand.NewPCG(12, 29))
	one := func(list ...string) string { return list[r.IntN(len(list))] }
	table := conformance.Table{Name: "t", Columns: []string{"patient TEXT", "hour INT", "test TEXT", "flag TEXT", "x INT"}}
	for order := range 16_000 {
		patient := fmt.Sprint("p-", r.IntN(3000))
		for range 1 + r.IntN(5) {
			test := one("Sodium", "Sodium in urine", "Albumin", "zinc", "Ätiocholanolon", "")
			row := fmt.Sprintf("%s,%d,%s,%s,%d", patient, order/40, test, one("H", "L", "HH", ""), r.IntN(1000))
			table.Rows = append(table.Rows, row)
		}
	}
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}

	codes := wayNamed("texts as dictionary codes")
	before := codes.Hits()
	for range testtier.Size(t, 3, 16) {
		over := " OVER (" + one("", "PARTITION BY patient", "PARTITION BY patient, flag", "PARTITION BY flag") +
			" ORDER BY hour" + one("", " DESC") + ")"
		sql := "SELECT patient, test, flag, COUNT(*), SUM(n * x) FROM (SELECT *, " + one(
			"ROW_NUMBER()"+over+" n FROM t) q WHERE n = 1", "ROW_NUMBER()"+over+" n FROM t) q WHERE n = 1",
			"RANK()"+over+" n FROM t) q WHERE n = 1", "ROW_NUMBER()"+over+" n FROM t) q", "LAG(x)"+over+" n FROM t) q",
		) + " GROUP BY 1, 2, 3 ORDER BY 1, 2, 3"
		got := askRows(t, a, sql)
		want := askRows(t, a, "SET STATEMENT assay_disable = 'window_parts, partition_limit, top_n' FOR "+sql)
		if !slices.Equal(got, want) {
			t.Errorf("%s\n  got  %.200q\n  want %.200q", sql, got, want)
		}
	}
	if codes.Hits() == before {
		t.Error("no text stayed encoded")
	}
}
