package report

import (
	"fmt"
	"math"
	"slices"

	"github.com/assaydb/assay/storage/plural"
)

const (
	// noiseFloorMS is the time below which engines tie, because transport and clock overhead dominate.
	noiseFloorMS = 3
	// maxRatio caps one query's contribution to the mean.
	maxRatio = 10

	assay = "assay"
)

// Score summarizes the queries on which the engines agree.
type Score struct {
	Queries int     `json:"queries"` // queries scored
	Geomean float64 `json:"geomean"` // ratios are capped at maxRatio
	Worst   float64 `json:"worst"`   // the smallest ratio
	WorstIn string  `json:"worst_query"`
	// CPU is the geometric mean of the CPU time ratios, which are less sensitive to background load.
	CPU      float64 `json:"cpu_geomean"`
	CPUWorst float64 `json:"cpu_worst"`
	CPUIn    string  `json:"cpu_worst_query"`
}

// Ratio returns Assay's speedup over a rival. Times below 3 ms count as 3 ms.
func Ratio(rivalMS, assayMS float64) float64 {
	return max(rivalMS, noiseFloorMS) / max(assayMS, noiseFloorMS)
}

// Geomean returns the geometric mean of ratios, each capped at 10, or 0 if there are none.
func Geomean(ratios []float64) float64 {
	if len(ratios) == 0 {
		return 0
	}
	sum := 0.0
	for _, r := range ratios {
		sum += math.Log(min(r, maxRatio))
	}
	return math.Exp(sum / float64(len(ratios)))
}

// Median returns the median of times, or 0 if there are none.
func Median(times []float64) float64 {
	if len(times) == 0 {
		return 0
	}
	s := slices.Sorted(slices.Values(times))
	n := len(s)
	return (s[(n-1)/2] + s[n/2]) / 2
}

// ComputeScore sets each query's ratios and the overall score. Score is nil unless both Assay and a rival ran.
func (r *Result) ComputeScore() {
	r.Score = scoreOf(r.Queries)
	if p := r.Platform; p != nil {
		p.ScoreDuringLoads = scoreOf(p.DuringLoads)
	}
}

func scoreOf(queries []Query) *Score {
	var wall, cpu []float64
	score := &Score{Worst: math.Inf(1), CPUWorst: math.Inf(1)}
	for i := range queries {
		q := &queries[i]
		q.computeRatios()
		if q.Ratio > 0 {
			wall = append(wall, q.Ratio)
			if q.Ratio < score.Worst {
				score.Worst, score.WorstIn = q.Ratio, q.Name
			}
		}
		if q.CPURatio > 0 {
			cpu = append(cpu, q.CPURatio)
			if q.CPURatio < score.CPUWorst {
				score.CPUWorst, score.CPUIn = q.CPURatio, q.Name
			}
		}
	}

	if len(wall) == 0 {
		return nil
	}
	if len(cpu) == 0 {
		score.CPUWorst = 0
	}
	score.Queries, score.Geomean, score.CPU = len(wall), Geomean(wall), Geomean(cpu)
	return score
}

func (q *Query) computeRatios() {
	q.Ratio, q.CPURatio, q.Fastest = 0, 0, ""
	own := q.Times[assay]
	if q.State != StateOK || own == nil || len(own.HotMS) == 0 {
		return
	}

	wall := math.Inf(1)
	for name, t := range q.Times {
		if name == assay || len(t.HotMS) == 0 {
			continue
		}
		if t.MinMS < wall || t.MinMS == wall && name < q.Fastest {
			wall, q.Fastest = t.MinMS, name
		}
	}

	if !math.IsInf(wall, 1) {
		q.Ratio = Ratio(wall, own.MinMS)
	}
	if cpu := q.leastRivalCPU(); cpu > 0 && own.CPUMinMS > 0 {
		q.CPURatio = Ratio(cpu, own.CPUMinMS)
	}
}

// leastRivalCPU returns the least CPU time of any rival in milliseconds, or 0 if it is unknown.
func (q *Query) leastRivalCPU() (least float64) {
	for name, t := range q.Times {
		if name != assay && t.CPUMinMS > 0 && (least == 0 || t.CPUMinMS < least) {
			least = t.CPUMinMS
		}
	}
	return least
}

func (s *Score) String() string {
	return fmt.Sprintf("%s: geometric mean %.2f times as fast as the fastest rival of each (CPU time %.2f); "+
		"worst %.2f in %s (CPU %.2f in %s)",
		plural.Count(s.Queries, "query"), s.Geomean, s.CPU, s.Worst, s.WorstIn, s.CPUWorst, s.CPUIn)
}

// Add records one hot run of an engine and updates the ratios.
func (q *Query) Add(engine string, wallMS, cpuMS float64) {
	if q.Times == nil {
		q.Times = map[string]*Time{}
	}
	if q.Times[engine] == nil {
		q.Times[engine] = &Time{}
	}
	q.Times[engine].Add(wallMS, cpuMS, 0)
	q.computeRatios()
}

// Add records one hot run.
func (t *Time) Add(wallMS, cpuMS, serverMS float64) {
	t.HotMS, t.CPUMS = append(t.HotMS, wallMS), append(t.CPUMS, cpuMS)
	t.MinMS, t.MedianMS = slices.Min(t.HotMS), Median(t.HotMS)
	t.CPUMinMS, t.CPUMedianMS = slices.Min(t.CPUMS), Median(t.CPUMS)
	if t.ServerMinMS == 0 || serverMS < t.ServerMinMS {
		t.ServerMinMS = serverMS
	}
}

// coldRatios returns Assay's speedup over the fastest rival for each query that was run cold.
func (r *Result) coldRatios() (ratios []float64) {
	for _, q := range r.Queries {
		var rivals []float64
		for name, t := range q.Times {
			if name != assay && t.ColdMS > 0 {
				rivals = append(rivals, t.ColdMS)
			}
		}
		if own := q.Times[assay]; own != nil && own.ColdMS > 0 && len(rivals) > 0 {
			ratios = append(ratios, Ratio(slices.Min(rivals), own.ColdMS))
		}
	}
	return ratios
}
