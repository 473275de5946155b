package drive

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
)

// Table writes the result as human-readable text.
func (r *Result) Table(w io.Writer) error {
	fmt.Fprintf(w, "%s\n\n", r.heading())
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', tabwriter.AlignRight)
	for _, row := range r.grid() {
		fmt.Fprintln(t, strings.Join(row, "\t")+"\t")
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", strings.Join(r.notes(), "\n"))
	return err
}

func (r *Result) heading() string {
	how := fmt.Sprintf("%s, closed loop", plural.Count(r.Clients, "client"))
	if r.Loop == "open" {
		how = fmt.Sprintf("%g requests per second, open loop", r.Rate)
	}
	if r.Cold {
		how += ", cold"
	}
	return fmt.Sprintf("%s for %g s: %s", r.Mix, r.Seconds, how)
}

func (r *Result) grid() [][]string {
	rows := [][]string{
		{
			"query", "requests", "errors", "per second", "p50 ms", "p90 ms", "p99 ms", "p99.9 ms", "max ms",
			"scanned per second",
		},
	}
	for _, m := range append(slices.Clone(r.Questions), r.Total) {
		l := m.Latency
		rows = append(rows, []string{
			m.Name, fmt.Sprint(m.Requests), fmt.Sprint(m.Errors), formatNumber(m.PerSecond), formatNumber(l.P50),
			formatNumber(l.P90), formatNumber(l.P99), formatNumber(l.P999), formatNumber(l.Max),
			bytesize.Format(int64(m.BytesPerSecond)),
		})
	}
	return rows
}

func (r *Result) notes() []string {
	members := max(r.Members, 1)
	notes := []string{
		fmt.Sprintf("per node (%d in total): %s responses and %s scanned per second",
			members, formatNumber(r.Total.PerSecond/float64(members)),
			bytesize.Format(int64(r.Total.BytesPerSecond)/int64(members))),
	}
	for _, code := range slices.Sorted(maps.Keys(r.Errors)) {
		notes = append(notes, fmt.Sprintf("%s: %s", plural.Count(r.Errors[code], "time"), code))
	}

	if r.Loop == "closed" {
		notes = append(notes,
			"a closed loop backs off while the cluster is slow: use --rate to see how long users would wait")
	}
	return notes
}

// formatNumber prints about three significant digits.
func formatNumber(v float64) string {
	switch {
	case v == 0:
		return "0"
	case v < 10:
		return fmt.Sprintf("%.2f", v)
	case v < 100:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}
