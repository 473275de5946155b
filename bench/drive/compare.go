package drive

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"text/tabwriter"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/assaydb/assay/bench/report"
)

// Comparison holds the differences between two runs.
type Comparison struct {
	Before, After string   `json:"-"`
	Warnings      []string `json:"warnings,omitempty"` // settings that differ between the runs
	Changes       []Change `json:"changes"`
}

// Change compares one query across two runs. Ratios are after divided by before.
type Change struct {
	Name        string  `json:"name"`
	Before      Summary `json:"before"`
	After       Summary `json:"after"`
	P50         float64 `json:"p50_ratio"`
	P99         float64 `json:"p99_ratio"`
	Throughput  float64 `json:"throughput_ratio"`
	Significant bool    `json:"distinguished"` // the medians differ significantly
}

// Compare compares the queries common to both runs. The last Change is the total.
func Compare(before, after *Result) (*Comparison, error) {
	c := &Comparison{Before: before.heading(), After: after.heading()}
	for what, differ := range map[string]bool{
		"the loops differ":         before.Loop != after.Loop,
		"the rates differ":         before.Rate != after.Rate,
		"the client counts differ": before.Clients != after.Clients,
		"the mixes differ":         before.Mix != after.Mix,
		"one run was cold":         before.Cold != after.Cold,
		"the node counts differ":   before.Members != after.Members,
	} {
		if differ {
			c.Warnings = append(c.Warnings, what)
		}
	}

	old := map[string]*Summary{}
	for i := range before.Questions {
		old[before.Questions[i].Name] = &before.Questions[i]
	}

	for i := range after.Questions {
		if b := old[after.Questions[i].Name]; b != nil {
			c.Changes = append(c.Changes, change(b, &after.Questions[i]))
		}
	}

	if len(c.Changes) == 0 {
		return nil, errors.New("the two runs have no query in common")
	}
	c.Changes = append(c.Changes, change(&before.Total, &after.Total))
	return c, nil
}

func change(before, after *Summary) Change {
	c := Change{Name: after.Name, Before: *before, After: *after}
	ratio := func(a, b float64) float64 {
		if b == 0 {
			return 0
		}
		return a / b
	}
	c.P50, c.P99 = ratio(after.Latency.P50, before.Latency.P50), ratio(after.Latency.P99, before.Latency.P99)
	c.Throughput = ratio(after.PerSecond, before.PerSecond)
	c.Significant = mediansDiffer(before, after)
	return c
}

// mediansDiffer reports whether the medians' 95% confidence intervals are disjoint. The intervals are binomial and
// assume no particular distribution.
func mediansDiffer(a, b *Summary) bool {
	lowA, highA := a.medianInterval()
	lowB, highB := b.medianInterval()
	return highA < lowB || highB < lowA
}

func (m *Summary) medianInterval() (low, high float64) {
	h, err := hdrhistogram.Decode([]byte(m.Histogram))
	if err != nil || h.TotalCount() == 0 {
		return 0, math.Inf(1)
	}
	margin := 98 / math.Sqrt(float64(h.TotalCount()))
	return float64(h.ValueAtQuantile(max(50-margin, 0))), float64(h.ValueAtQuantile(min(50+margin, 100)))
}

// Write writes a comparison as JSON.
func (c *Comparison) Write(w io.Writer) error { return report.WriteJSON(w, c) }

// Table writes the comparison as human-readable text.
func (c *Comparison) Table(w io.Writer) error {
	fmt.Fprintf(w, "before: %s\nafter:  %s\n", c.Before, c.After)
	for _, warning := range c.Warnings {
		fmt.Fprintf(w, "settings differ: %s\n", warning)
	}
	fmt.Fprintln(w)
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', tabwriter.AlignRight)
	for _, row := range c.grid() {
		fmt.Fprintln(t, strings.Join(row, "\t")+"\t")
	}
	return t.Flush()
}

func (c *Comparison) grid() [][]string {
	rows := [][]string{
		{
			"query", "p50 before", "after", "ratio", "p99 before", "after", "ratio", "per second before", "after",
			"ratio", "p50 differs",
		},
	}
	for _, x := range c.Changes {
		differs := "no"
		if x.Significant {
			differs = "yes"
		}
		b, a := x.Before, x.After
		rows = append(rows, []string{
			x.Name, formatNumber(b.Latency.P50), formatNumber(a.Latency.P50), formatNumber(x.P50),
			formatNumber(b.Latency.P99), formatNumber(a.Latency.P99), formatNumber(x.P99),
			formatNumber(b.PerSecond), formatNumber(a.PerSecond), formatNumber(x.Throughput), differs,
		})
	}
	return rows
}
