package workload_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/workload"
)

// A missing, extra or misplaced column would be loaded as its neighbor.
func TestTablesMatchData(t *testing.T) {
	for _, c := range []struct {
		suite  workload.Suite
		header string
	}{
		{workload.Labs(), datagen.Header},
		{workload.Wide(), datagen.EventHeader},
		{workload.Cardinality(), datagen.SampleHeader},
	} {
		table := c.suite.Tables[0]
		var names []string
		for _, column := range table.Columns {
			names = append(names, column.Name)
		}

		if got := strings.Join(names, ",") + "\n"; got != c.header {
			t.Errorf("%s: columns\n%s, the data has\n%s", table.Name, got, c.header)
		}

		for _, key := range table.OrderBy {
			if !strings.Contains(","+strings.Join(names, ",")+",", ","+key+",") {
				t.Errorf("%s is ordered by %s, which it does not have", table.Name, key)
			}
		}
	}
}

// TestRetailTablesMatchData does the same for the sets of several tables.
func TestRetailTablesMatchData(t *testing.T) {
	for _, c := range []struct {
		suite workload.Suite
		plan  func(scale float64, seed uint64) (*datagen.Retail, error)
	}{{workload.TPCH(1), datagen.NewTPCH}, {workload.SSB(), datagen.NewSSB}} {
		set, err := c.plan(0.001, 1)
		if err != nil {
			t.Fatal(err)
		}

		names, headers := set.Tables()
		if len(names) != len(c.suite.Tables) {
			t.Errorf("%d tables, the data has %d", len(c.suite.Tables), len(names))
		}

		for _, table := range c.suite.Tables {
			var columns []string
			for _, column := range table.Columns {
				columns = append(columns, column.Name)
			}
			if i := slices.Index(names, table.Name); i < 0 || headers[i] != strings.Join(columns, ",")+"\n" {
				t.Errorf("%s: columns %v are not those of the data: %v", table.Name, columns, headers)
			}
		}
	}
}

// Every query needs a unique name and SQL for every engine.
func TestSuitesAreComplete(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range []workload.Suite{
		workload.Labs(), workload.Wide(), workload.Cardinality(), workload.TPCH(1), workload.SSB(),
	} {
		for _, q := range s.Queries {
			if seen[q.Name] {
				t.Errorf("%s appears twice", q.Name)
			}
			seen[q.Name] = true
			for _, engine := range []string{workload.Assay, workload.DuckDB, workload.ClickHouse} {
				if !asks(q.For(engine), s.Tables) {
					t.Errorf("%s for %s asks none of the tables: %q", q.Name, engine, q.For(engine))
				}
			}
		}
	}

	if len(seen) != 24+28+12+22+13 {
		t.Errorf("%d queries", len(seen))
	}
}

func asks(text string, of []workload.Table) bool {
	return slices.ContainsFunc(of, func(t workload.Table) bool { return strings.Contains(text, " FROM "+t.Name) })
}

// A variant whose name matches no query would never run.
func TestNoOrphanVariants(t *testing.T) {
	files, err := filepath.Glob("*.*.sql")
	if err != nil || len(files) != 9 {
		t.Fatalf("%d files of rivals' wordings, error %v", len(files), err)
	}

	for _, file := range files {
		base, _, _ := strings.Cut(file, ".")
		own, err := os.ReadFile(base + ".sql")
		if err != nil {
			t.Fatal(err)
		}

		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for line := range strings.Lines(string(text)) {
			if name, ok := strings.CutPrefix(line, "-- "); ok && len(name) == 4 &&
				!strings.Contains(string(own), line) {
				t.Errorf("%s: %s is not in %s.sql", file, strings.TrimSpace(name), base)
			}
		}
	}
}

func TestClickHouseColumns(t *testing.T) {
	got := workload.Labs().Tables[0].ClickHouseColumns()
	for _, want := range []string{
		`"hospital_id" LowCardinality(String)`, `"patient_id" String`, `"collected_at" DateTime('UTC')`,
		`"value" Decimal(12,3)`,
		`"abnormal_flag" LowCardinality(Nullable(String))`, `"comment" Nullable(String)`, `"age" Int32`,
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%s is not in %s", want, got)
		}
	}
}
