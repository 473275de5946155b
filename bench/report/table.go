package report

import (
	"fmt"
	"io"
	"math"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
)

// Table writes the result as human-readable text.
func (r *Result) Table(w io.Writer) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n%s\n\n", r.heading(), r.About)
	t := tabwriter.NewWriter(&b, 0, 8, 2, ' ', tabwriter.AlignRight)
	writeRows(t, r.engineRows())
	fmt.Fprintln(t)
	if len(r.Queries) > 0 {
		writeRows(t, r.queryRows("query", r.Queries))
	}
	if p := r.Platform; p != nil {
		if len(p.DuringLoads) > 0 {
			fmt.Fprintln(t)
			writeRows(t, r.queryRows("during the loads", p.DuringLoads))
			fmt.Fprintln(t)
		}
		writeRows(t, r.platformRows())
	} else if len(r.Activities) > 0 {
		fmt.Fprintln(t)
		writeRows(t, r.activityRows())
	}
	if len(r.Questions) > 0 {
		fmt.Fprintln(t)
		writeRows(t, r.questionRows())
	}
	if err := t.Flush(); err != nil {
		return err
	}

	for _, n := range r.summaryLines() {
		fmt.Fprintln(&b, n)
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// Grid writes rows in left-aligned columns.
func Grid(w io.Writer, rows [][]string) error {
	t := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	for _, row := range rows {
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	return t.Flush()
}

func writeRows(t *tabwriter.Writer, rows [][]string) {
	for _, row := range rows {
		fmt.Fprintln(t, strings.Join(row, "\t")+"\t")
	}
}

func (r *Result) heading() string {
	if p := r.Platform; p != nil {
		return fmt.Sprintf("%s: %d rows, %d hospitals, %s, %s, %s", r.Track, r.Data.Rows, p.Hospitals,
			plural.Count(p.Months, "month"), plural.Count(p.Analysts, "analyst"), plural.Count(r.Threads, "thread"))
	}
	return fmt.Sprintf("%s: %d rows, %s, %s of each engine in turn", r.Track, r.Data.Rows,
		plural.Count(r.Threads, "thread"), plural.Count(r.Runs, "hot run"))
}

// engineRows tabulates each engine's startup, load, disk and memory figures.
func (r *Result) engineRows() [][]string {
	rows := [][]string{
		{
			"engine", "version", "start ms", "load s", "of which compaction", "load CPU s", "load peak", "on disk",
			"idle", "peak",
		},
	}
	for _, e := range r.Engines {
		if e.Missing != "" {
			rows = append(rows, []string{e.Name, e.Missing, "", "", "", "", "", "", "", ""})
			continue
		}

		load := Load{}
		if e.Load != nil {
			load = *e.Load
		}

		rows = append(rows, []string{
			e.Name, e.Version, formatNumber(e.StartMS), formatNumber(load.Seconds), formatNumber(load.SettleSeconds),
			formatNumber(load.CPUSeconds), formatSize(load.PeakBytes),
			formatSize(e.Bytes), formatSize(e.IdleBytes), formatSize(e.PeakBytes),
		})
	}
	return rows
}

// queryRows is the table of the queries: best hot, CPU and cold times of each engine, and the ratios.
func (r *Result) queryRows(title string, queries []Query) [][]string {
	head := []string{title}
	for _, e := range r.activeEngines() {
		head = append(head, e+" ms", "CPU ms", "cold ms")
	}

	rows := [][]string{append(head, "ratio", "CPU ratio")}
	for _, q := range queries {
		row := []string{q.Name}
		for _, e := range r.activeEngines() {
			row = append(row, timeCells(q.Times[e])...)
		}
		if q.State != StateOK {
			rows = append(rows, append(row, q.State, ""))
			continue
		}
		rows = append(rows, append(row, formatNumber(q.Ratio), formatNumber(q.CPURatio)))
	}
	return rows
}

func timeCells(t *Time) []string {
	if t == nil || len(t.HotMS) == 0 {
		return []string{"-", "-", "-"}
	}
	return []string{formatNumber(t.MinMS), formatNumber(t.CPUMinMS), formatNumber(t.ColdMS)}
}

func (r *Result) activeEngines() []string {
	var names []string
	for _, e := range r.Engines {
		if e.Missing == "" {
			names = append(names, e.Name)
		}
	}
	return names
}

// summaryLines returns the text printed below the tables.
func (r *Result) summaryLines() []string {
	var lines []string
	if r.Score != nil {
		lines = append(lines, r.Score.String())
	}
	if cold := r.coldRatios(); len(cold) > 0 {
		lines = append(lines,
			fmt.Sprintf("cold runs: geometric mean %.2f, worst %.2f", Geomean(cold), slices.Min(cold)))
	}
	for _, q := range r.Queries {
		if q.State != StateOK {
			lines = append(lines, fmt.Sprintf("%s %s: %s", q.Name, q.State, q.Detail))
		}
	}
	lines = slices.Concat(lines, r.gainLines(), r.platformLines())
	for _, run := range r.Readers {
		lines = append(lines, fmt.Sprintf("%d readers %s, for %.1f s: %.1f answers a second, median %.0f ms, "+
			"slowest hundredth %.0f ms, %s", run.Clients, run.Setting, run.Seconds, run.PerSecond, run.MedianMS,
			run.P99MS, plural.Count(run.Errors, "error")))
	}
	return append(append(lines, r.footprintLines()...), append([]string{"cold: " + r.Cold}, r.Notes...)...)
}

// gainLines names the query in which each optimization earns most.
func (r *Result) gainLines() (lines []string) {
	best := map[string]Query{}
	for _, q := range r.Queries {
		for name, gain := range q.Gains {
			if gain > best[name].Gains[name] {
				best[name] = q
			}
		}
	}
	for name, q := range best {
		lines = append(lines, fmt.Sprintf("largest gain from %s: %.2f in %s", name, q.Gains[name], q.Name))
	}
	slices.Sort(lines)
	return lines
}

// footprintLines compares the engines' disk and memory use.
func (r *Result) footprintLines() []string {
	var lines []string
	for _, metric := range []struct {
		what string
		get  func(*Engine) int64
		also int64
	}{
		{"on disk", func(e *Engine) int64 { return e.Bytes }, r.Data.ZstdParquetBytes},
		{"peak memory", func(e *Engine) int64 { return e.PeakBytes }, 0},
	} {
		own, least, name := int64(0), int64(math.MaxInt64), ""
		for i := range r.Engines {
			e := &r.Engines[i]
			if n := metric.get(e); e.Name == assay {
				own = n
			} else if n > 0 && n < least {
				least, name = n, e.Name
			}
		}

		if metric.also > 0 && metric.also < least {
			least, name = metric.also, "DuckDB's zstd Parquet"
		}
		if own > 0 && name != "" {
			lines = append(lines, fmt.Sprintf("%s: assay %s, best alternative %s (%s), ratio %.2f",
				metric.what, formatSize(own), formatSize(least), name, float64(own)/float64(least)))
		}
	}
	return lines
}

// formatNumber prints about three significant digits, or a dash for 0.
func formatNumber(v float64) string {
	switch {
	case v == 0:
		return "-"
	case v < 10:
		return fmt.Sprintf("%.2f", v)
	case v < 100:
		return fmt.Sprintf("%.1f", v)
	}
	return fmt.Sprintf("%.0f", v)
}

func formatSize(bytes int64) string {
	if bytes == 0 {
		return "-"
	}
	return bytesize.Format(bytes)
}
