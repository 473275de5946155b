package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/assaydb/assay/storage/ways"
)

// Report summarizes a hunt.
type Report struct {
	Seed            uint64
	Tables, Queries int
	Rows, MaxRows   int // of the fact tables
	Empty           int // empty results, which prove little
	Elapsed         time.Duration
	Differences     []string       // paths of the cases
	Exemptions      map[string]int // comparisons skipped or retried, by reason
	Conditions      map[string]int // tables by layout, queries by variant
	hits            map[*ways.Counter]int64
}

func newReport(seed uint64) *Report {
	r := &Report{
		Seed: seed, Exemptions: map[string]int{}, Conditions: map[string]int{}, hits: map[*ways.Counter]int64{},
	}
	for _, c := range ways.All() {
		r.hits[c] = -c.Hits()
	}
	return r
}

func (r *Report) finish(elapsed time.Duration) {
	r.Elapsed = elapsed
	for c := range r.hits {
		r.hits[c] += c.Hits()
	}
}

func (r *Report) countIf(holds bool, condition string) {
	if holds {
		r.Conditions[condition]++
	}
}

func (r *Report) addTable(t *Table) {
	r.Rows, r.MaxRows = r.Rows+t.rows(), max(r.MaxRows, t.rows())
	r.countIf(len(t.Deliveries) > 1, "tables in several deliveries")
	r.countIf(t.Layout.PartitionBy != "", "tables partitioned")
	r.countIf(t.Layout.OrderBy != "", "tables sorted")
	r.countIf(t.Layout.Compact, "tables compacted")
	r.countIf(t.Layout.Replace, "tables with a replaced delivery")
	r.countIf(t.Layout.Parquet != "", "tables attached")
}

func (r *Report) addQuery(variant Variant, v verdict) {
	r.Queries++
	if v.empty {
		r.Empty++
	}
	if v.exemption != "" {
		r.Exemptions[v.exemption]++
	}

	r.countIf(variant.Threads != defaultVariant().Threads, "variants with another thread count")
	r.countIf(variant.Nodes > 1, "variants on three nodes")
	r.countIf(variant.MemoryBytes > 0, "variants with low memory")
	for name := range variant.Debug {
		r.Conditions["variants with "+name]++
	}
}

// Unreached lists the fast path events that never occurred.
func (r *Report) Unreached() (out []string) {
	for _, c := range ways.All() {
		if r.hits[c] == 0 {
			out = append(out, eventName(c))
		}
	}
	return out
}

func eventName(c *ways.Counter) string { return c.Way + ", " + c.Event }

// String formats the report as text, with the summary last.
func (r *Report) String() string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	way := ""
	for _, c := range ways.All() {
		lead := ", "
		if c.Way != way {
			way, lead = c.Way, "\n"+c.Way+"\t"
		}
		fmt.Fprintf(w, "%s%s %d", lead, c.Event, r.hits[c])
	}
	fmt.Fprint(w, "\n\n")
	for _, counts := range []map[string]int{r.Conditions, r.Exemptions} {
		for _, name := range slices.Sorted(maps.Keys(counts)) {
			fmt.Fprintf(w, "%s\t%d\n", name, counts[name])
		}
		fmt.Fprintln(w)
	}

	for _, event := range r.Unreached() {
		fmt.Fprintf(w, "not reached\t%s\n", event)
	}
	fmt.Fprintf(w, "seeds\t%d to %d\n", r.Seed, r.Seed+uint64(max(r.Tables, 1))-1)
	fmt.Fprintf(w, "fact tables\t%d, with %d rows in total and %d in the largest\n", r.Tables, r.Rows, r.MaxRows)
	fmt.Fprintf(w, "queries\t%d, %d with an empty result\n", r.Queries, r.Empty)
	fmt.Fprintf(w, "fast path events\t%d of %d reached\n", len(r.hits)-len(r.Unreached()), len(r.hits))
	fmt.Fprintf(w, "time\t%s\ndifferences\t%d\n", r.Elapsed.Round(time.Second), len(r.Differences))
	for _, path := range r.Differences {
		fmt.Fprintf(w, "\t%s\n", path)
	}
	_ = w.Flush() // a strings.Builder does not fail
	return text.String()
}
