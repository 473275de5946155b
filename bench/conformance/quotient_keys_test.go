package conformance_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
)

// A key that is linear in a column is grouped by that column. Multiplying it by a column of ones prevents that.
func TestLinearQuotientKeysFormTheSameGroups(t *testing.T) {
	r := rand.New(rand.NewPCG(24, 7))
	table := conformance.Table{Name: "t", Columns: []string{"n BIGINT", "d DECIMAL(9,2)", "one TINYINT"}}
	table.Rows = []string{"9223372036854775807,9999999.99,1", "-9223372036854775807,-9999999.99,1", ",,1"}
	for range 2000 {
		table.Rows = append(table.Rows, fmt.Sprintf("%d,%d.%02d,1", r.IntN(9)-4, r.IntN(3), r.IntN(9)))
	}
	a := node(t, t.TempDir(), "2")
	if err := a.Create(t.Context(), table); err != nil {
		t.Fatal(err)
	}

	one := func(list ...string) string { return list[r.IntN(len(list))] }
	for range 300 {
		key := one("n", "d", "n % 3", "(d - 1)") + " / " + one("3", "-7", "0.5", "0", "1000000", "NULL")
		for range r.IntN(3) {
			step := one("-(#)", "(#) + c", "c - (#)", "(#) * c", "c * (#)", "(#) / c", "(#) % c", "ABS(#)")
			key = strings.NewReplacer("#", key, "c", one("0", "2", "0.25", "-3")).Replace(step)
		}
		sql := "SELECT k, c, k * 21 FROM (SELECT %[1]s AS k, COUNT(*) AS c FROM t GROUP BY " +
			one("%[1]s", "ROLLUP(%[1]s)") + ") q ORDER BY 1, 2"
		got, want := askRows(t, a, fmt.Sprintf(sql, key)), askRows(t, a, fmt.Sprintf(sql, "("+key+") * one"))
		if !slices.Equal(got, want) {
			t.Fatalf("%s:\ngot  %q\nwant %q", key, got, want)
		}
	}
}

func TestOverflowOfAQuotientShowsTheFormula(t *testing.T) {
	table := conformance.Table{Name: "a", Columns: []string{"n DECIMAL(34,0)"}, Rows: []string{strings.Repeat("9", 34)}}
	_, err := newPlans(t, table).one.Query(t.Context(), "SELECT n / 7 * 70 FROM a")
	if err == nil || !strings.Contains(err.Error(), "out of range in ((n / 7) * 70)") {
		t.Errorf("got %v", err)
	}
}
