package planner_test

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/ways"
)

func TestEverySwitchIsNamedAndDocumented(t *testing.T) {
	for _, options := range []any{planner.Debug{}, operator.Debug{}, scan.Options{}} {
		for field := range reflect.TypeOf(options).Fields() {
			if strings.HasPrefix(field.Name, "No") && field.Tag.Get("disable") == "" {
				t.Errorf("%T.%s has no name for assay_disable", options, field.Name)
			}
		}
	}

	page, err := os.ReadFile("../docs/sql.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range planner.Optimizations() {
		if !strings.Contains(string(page), "`"+name+"`") {
			t.Errorf("docs/sql.md does not list %s", name)
		}
	}
}

// TestDisable follows a switch of the planner into the plan, and those of operators and scans through the wire form.
func TestDisable(t *testing.T) {
	n := newNode(t, true)
	loadResults(t, n)
	c := &conversation{T: t, engine: n.engine}
	hits := func(way string) (n int64) {
		for _, counter := range ways.All() {
			if counter.Way == way {
				n += counter.Hits()
			}
		}
		return n
	}

	const first = "SELECT COUNT(*) FROM (SELECT ROW_NUMBER() OVER (PARTITION BY _source ORDER BY _period) AS n " +
		"FROM results) q WHERE n = 1"
	for _, test := range []struct{ name, way, sql string }{
		{"partition_limit", "window: leaderboard of all partitions", first},
		{"dictionaries", "group keys: dictionary codes", "SELECT code, MAX(age) FROM results GROUP BY 1 ORDER BY 1"},
		{"kernels", "expression: wide decimals in 64 bits", "SELECT SUM(value * age * 1.5 + 1) FROM results"},
	} {
		start := hits(test.way)
		want, on := c.must(test.sql), hits(test.way)
		c.must("SET assay_disable = 'preaggregation," + test.name + "'")
		if got, off := c.must(test.sql), hits(test.way); got != want || on == start || off != on {
			t.Errorf("%s: got %q, want %q; used %d times when on, %d when off", test.name, got, want, on-start, off-on)
		}
		c.must("SET assay_disable = DEFAULT")
	}

	const explain = "EXPLAIN SELECT COUNT(*) FROM results"
	if plan := c.must("SET STATEMENT assay_disable = 'metadata' FOR " + explain); plan == c.must(explain) {
		t.Errorf("the plan still answers from statistics:\n%s", plan)
	}
	c.must("SET assay_disable = 'Eager, top_n,eager'")
	if got := strings.TrimSpace(c.must("SELECT @@assay_disable")); got != "eager,top_n" {
		t.Errorf("assay_disable is %q", got)
	}
	_, err := c.ask("SET assay_disable = 'eagre'")
	want(t, err, errs.Meaning, "bad-variable")
}
