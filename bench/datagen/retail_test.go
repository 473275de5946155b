package datagen_test

import (
	"context"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/datagen"
)

// retail writes a set with some workers and reads its tables.
func retail(t *testing.T, set *datagen.Retail, workers int) (tables map[string][][]string, sum string) {
	t.Helper()
	dir, hash := t.TempDir(), sha256.New()
	if err := set.WriteFiles(context.Background(), dir, workers, nil); err != nil {
		t.Fatal(err)
	}

	tables = map[string][][]string{}
	names, _ := set.Tables()
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name+".csv"))
		if err != nil {
			t.Fatal(err)
		}
		hash.Write(text)
		rows, err := csv.NewReader(strings.NewReader(string(text))).ReadAll()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		tables[name] = rows[1:]
	}
	return tables, hex.EncodeToString(hash.Sum(nil))
}

// TestRetailGolden pins the bytes as TestGolden does those of LabBench.
func TestRetailGolden(t *testing.T) {
	for _, c := range []struct {
		name string
		plan func(scale float64, seed uint64) (*datagen.Retail, error)
		want string
	}{
		{"tpch", datagen.NewTPCH, "91c7f14150e74d34dc9e69c8d6e041bb90c37689c6feb0bcf6fbfaa5402a7c40"},
		{"ssb", datagen.NewSSB, "ceaf25dfc0517452676c6aea3886070d92ce8f40386dbd23272afba46a3d5262"},
	} {
		set, err := c.plan(0.01, 1)
		if err != nil {
			t.Fatal(err)
		}
		for _, workers := range []int{1, 5} {
			if _, sum := retail(t, set, workers); sum != c.want {
				t.Errorf("%s with %d workers: sha256 %s, want %s", c.name, workers, sum, c.want)
			}
		}
	}
}

// TestTPCHIsLifelike looks at sizes, keys that meet, and what share of rows some of the queries' conditions leave.
func TestTPCHIsLifelike(t *testing.T) {
	set, err := datagen.NewTPCH(0.02, 7)
	if err != nil {
		t.Fatal(err)
	}

	tables, _ := retail(t, set, 0)
	for name, rows := range map[string]int{
		"region": 5, "nation": 25, "supplier": 200, "customer": 3_000, "part": 4_000, "partsupp": 16_000,
		"orders": 30_000, "lineitem": int(set.Lines()),
	} {
		if len(tables[name]) != rows {
			t.Errorf("%s has %d rows, not %d", name, len(tables[name]), rows)
		}
	}

	near := func(what string, got, want float64) {
		if math.Abs(got-want) > want*0.15 {
			t.Errorf("%s: %.4f, about %.4f is lifelike", what, got, want)
		}
	}
	share := func(table string, keep func(row []string) bool) float64 {
		n := 0
		for _, row := range tables[table] {
			if keep(row) {
				n++
			}
		}
		return float64(n) / float64(len(tables[table]))
	}
	near("lines of an order", float64(len(tables["lineitem"]))/30_000, 4)
	near("shipped in 1994", share("lineitem", func(r []string) bool { return strings.HasPrefix(r[10], "1994") }), 0.152)
	near("received late", share("lineitem", func(r []string) bool { return r[12] > r[11] }), 0.632)
	near("orders that are closed", share("orders", func(r []string) bool { return r[2] == "F" }), 0.487)
	near("green parts", share("part", func(r []string) bool { return strings.Contains(r[1], "green") }), 0.054)
	offered := map[string]bool{}
	for _, r := range tables["partsupp"] {
		offered[r[0]+" "+r[1]] = true
	}

	if len(offered) != 16_000 {
		t.Errorf("%d pairs of part and supplier", len(offered))
	}

	totals := map[string]float64{}
	for _, r := range tables["lineitem"] {
		if !offered[r[1]+" "+r[2]] {
			t.Fatalf("line %v is of a supplier who has no such part", r)
		}
		price, _ := strconv.ParseFloat(r[5], 64)
		discount, _ := strconv.ParseFloat(r[6], 64)
		tax, _ := strconv.ParseFloat(r[7], 64)
		totals[r[0]] += price * (1 - discount) * (1 + tax)
	}

	for _, r := range tables["orders"] {
		if total, _ := strconv.ParseFloat(r[3], 64); math.Abs(total-totals[r[0]]) > 0.05 {
			t.Fatalf("order %s has the total %s, its lines %.2f", r[0], r[3], totals[r[0]])
		}
		if customer, _ := strconv.Atoi(r[1]); customer%3 == 0 {
			t.Fatalf("customer %d orders", customer)
		}
	}
}

func TestRetailScaleIsChecked(t *testing.T) {
	for _, scale := range []float64{0, -1, math.NaN(), math.Inf(1), datagen.RetailScaleMax + 1} {
		if _, err := datagen.NewTPCH(scale, 1); err == nil {
			t.Errorf("a scale of %g is no error", scale)
		}
	}
}
