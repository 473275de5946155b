package report

import (
	"fmt"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/bytesize"
	"github.com/assaydb/assay/storage/plural"
)

// Platform describes the table of the track hospitals, once the node is idle after the loads.
type Platform struct {
	Hospitals    int   `json:"hospitals"`
	Months       int   `json:"months"`
	Analysts     int   `json:"analysts"`
	SentRows     int64 `json:"sent_rows"`
	LiveRows     int64 `json:"live_rows"`     // without those that were amended
	VisibleRows  int64 `json:"visible_rows"`  // also without those that opt-outs hide from an analyst
	BytesWritten int64 `json:"bytes_written"` // by the loads and their background work
	Files        int   `json:"files"`         // in the data directory
	MirrorBytes  int64 `json:"mirror_bytes"`

	// DuringLoads is Result.Queries with one more file of the last month before each run.
	DuringLoads      []Query   `json:"during_loads,omitempty"`
	ScoreDuringLoads *Score    `json:"score_during_loads,omitempty"`
	LastMonth        MonthCost `json:"last_month,omitzero"`
}

// MonthCost is what one month's files cost, each loaded by itself.
type MonthCost struct {
	Files      int     `json:"files"`
	Rows       int64   `json:"rows"`
	CPUSeconds float64 `json:"cpu_seconds"` // Assay's, with the background work

	// These are ClickHouse's CPU time for synced inserts and their merges, and the parts that were left.
	InsertCPUSeconds float64 `json:"clickhouse_cpu_seconds,omitempty"`
	Parts            int64   `json:"clickhouse_parts,omitempty"`
}

func (c MonthCost) String() string {
	perFile := func(seconds float64) float64 { return 1000 * seconds / float64(c.Files) }
	text := fmt.Sprintf("a file of the last month, %d rows on average: %.1f CPU ms with its background work",
		c.Rows/int64(c.Files), perFile(c.CPUSeconds))
	if c.InsertCPUSeconds == 0 || c.CPUSeconds == 0 {
		return text
	}
	return text + fmt.Sprintf("; ClickHouse's synced INSERT with its merges (%s into %s) %.1f; ratio %.2f",
		plural.Count(c.Files, "file"), plural.Count(c.Parts, "part"), perFile(c.InsertCPUSeconds),
		c.InsertCPUSeconds/c.CPUSeconds)
}

// rivalLines compares Assay with the rivals, beyond the score of Result.Queries.
func (r *Result) rivalLines() (lines []string) {
	p := r.Platform
	if p.ScoreDuringLoads != nil {
		lines = append(lines, "during the loads, "+p.ScoreDuringLoads.String())
	}
	for _, q := range p.DuringLoads {
		if q.State != StateOK {
			lines = append(lines, fmt.Sprintf("during the loads, %s %s: %s", q.Name, q.State, q.Detail))
		}
	}
	lines = slices.Concat(lines, plainRatioLine("after", r.Queries), plainRatioLine("during", p.DuringLoads))
	if p.LastMonth.Files > 0 {
		lines = append(lines, p.LastMonth.String())
	}
	return lines
}

// plainRatioLine sums up the ratios of CPU times as they were measured. Many of this track's questions take less than
// the noise floor, which would hide both gains and losses.
func plainRatioLine(when string, queries []Query) []string {
	var ratios []float64
	logs := 0.0
	for _, q := range queries {
		if q.CPURatio > 0 {
			ratio := q.leastRivalCPU() / q.Times[assay].CPUMinMS
			ratios, logs = append(ratios, ratio), logs+math.Log(ratio)
		}
	}
	if len(ratios) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("CPU time %s the loads, without the floor and the cap: geometric mean %.2f, worst %.2f",
		when, math.Exp(logs/float64(len(ratios))), slices.Min(ratios))}
}

// activityGroups collects the activities of one name and occasion, in the order in which the names first occur.
func (r *Result) activityGroups() (groups [][]Activity) {
	var names []string
	for _, a := range r.Activities {
		if !slices.Contains(names, a.Name) {
			names = append(names, a.Name)
		}
		at := slices.IndexFunc(groups, func(g []Activity) bool { return g[0].Name == a.Name && g[0].When == a.When })
		if at < 0 {
			at = len(groups)
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], a)
	}
	slices.SortStableFunc(groups, func(a, b []Activity) int {
		return slices.Index(names, a[0].Name) - slices.Index(names, b[0].Name)
	})
	return groups
}

func cpuSeconds(group []Activity) (all []float64) {
	for _, a := range group {
		all = append(all, a.CPUSeconds)
	}
	return all
}

func anyFailed(group []Activity) bool {
	return slices.ContainsFunc(group, func(a Activity) bool { return a.Failure != "" })
}

// platformRows summarizes each group of activities.
func (r *Result) platformRows() [][]string {
	rows := [][]string{{"activity", "when", "times", "median CPU s", "mean", "most", "mean written", "memory"}}
	for _, group := range r.activityGroups() {
		row := []string{group[0].Name, group[0].When, fmt.Sprint(len(group))}
		if anyFailed(group) {
			rows = append(rows, append(row, "failed", "-", "-", "-", "-"))
			continue
		}

		var total Activity
		for _, a := range group {
			total.CPUSeconds += a.CPUSeconds
			total.BytesWritten += a.BytesWritten
			total.PeakBytes = max(total.PeakBytes, a.PeakBytes)
		}
		cpu := cpuSeconds(group)
		for _, seconds := range []float64{Median(cpu), total.CPUSeconds / float64(len(group)), slices.Max(cpu)} {
			row = append(row, fmt.Sprintf("%.3f", seconds))
		}
		rows = append(rows, append(row, formatSize(total.BytesWritten/int64(len(group))), formatSize(total.PeakBytes)))
	}
	return rows
}

// platformLines compares activities with their baselines, and the bytes on disk with the live ones.
func (r *Result) platformLines() (lines []string) {
	p := r.Platform
	if p == nil {
		return nil
	}
	lines = r.rivalLines()
	for _, group := range r.activityGroups() {
		a := group[0]
		baseline := slices.DeleteFunc(slices.Clone(r.Activities), func(o Activity) bool {
			return o.Name != a.Name || o.When != a.Baseline || o.Test != a.Test
		})
		if base := Median(cpuSeconds(baseline)); base > 0 && !anyFailed(slices.Concat(group, baseline)) {
			lines = append(lines, fmt.Sprintf("%s, %s ÷ %s: %.2f",
				a.Name, a.When, a.Baseline, Median(cpuSeconds(group))/base))
		}
	}

	own := r.Engines[0]
	return append(lines,
		fmt.Sprintf("rows: %d sent in %s, %d live, %d visible to an analyst",
			p.SentRows, plural.Count(r.Data.Files, "file"), p.LiveRows, p.VisibleRows),
		fmt.Sprintf("disk: %s live, %s in all (%.1f times as much) in %s, and %s in the mirror",
			bytesize.Format(own.Bytes), bytesize.Format(own.DirBytes), float64(own.DirBytes)/float64(own.Bytes),
			plural.Count(p.Files, "file"), bytesize.Format(p.MirrorBytes)),
		fmt.Sprintf("written by the loads and their background work: %s for %s of CSV",
			bytesize.Format(p.BytesWritten), bytesize.Format(r.Data.CSVBytes)))
}
