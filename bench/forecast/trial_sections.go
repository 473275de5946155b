package forecast

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/assaydb/assay/bench/report"
)

func secondsOf(s Spent) float64  { return s.Seconds }
func cpuOf(s Spent) float64      { return s.CPUSeconds }
func requestsOf(s Spent) float64 { return s.Requests }
func bytesOf(s Spent) float64    { return s.Bytes }

func runsWhere(runs []Comparison, keep func(Comparison) bool) []Comparison {
	return slices.DeleteFunc(slices.Clone(runs), func(c Comparison) bool { return !keep(c) })
}

// waitsForStore reports whether one core could have done the work of all processes in half of the run's time.
func (c Comparison) waitsForStore() bool {
	return c.Measured.CPUSeconds+c.Measured.StoreSeconds < c.Measured.Seconds/2
}

// ratios are measured figures over their forecasts, in ascending order.
type ratios []float64

func ratiosOf(runs []Comparison, figure func(Spent) float64) (all ratios) {
	for _, c := range runs {
		if is, should := figure(c.Measured), figure(c.Forecast); is > 0 || should > 0 {
			all = append(all, is/should)
		}
	}
	slices.Sort(all)
	return all
}

// hits counts those within a factor of 2.
func (r ratios) hits() (n int) {
	for _, ratio := range r {
		if ratio >= 0.5 && ratio <= 2 {
			n++
		}
	}
	return n
}

func (r ratios) span() string {
	if len(r) == 0 {
		return "-"
	}
	least, most := number(r[0]), number(r[len(r)-1])
	if least == most {
		return least
	}
	return least + " to " + most
}

// misses names the questions of which any cold run is off by more than a factor of 2 in time or requests.
func (t *Trial) misses() (names []string, asked int) {
	for _, q := range allQuestions() {
		runs := runsWhere(t.Cold, func(c Comparison) bool { return c.Name == q.name })
		if len(runs) > 0 {
			asked++
		}
		both := append(ratiosOf(runs, secondsOf), ratiosOf(runs, requestsOf)...)
		failed := slices.ContainsFunc(runs, func(c Comparison) bool { return c.Measured.Failure != "" })
		if failed || both.hits() < len(both) {
			names = append(names, q.name)
		}
	}
	return names, asked
}

func (t *Trial) verdict() string {
	misses, asked := t.misses()
	return fmt.Sprintf("In the trial, %d of %d cold questions were within a factor of 2 of their forecast in "+
		"both time and requests, in every run.", asked-len(misses), asked)
}

func (r *Result) trialSections() []section {
	if r.Trial == nil {
		return nil
	}
	return []section{r.Trial.errorSection(), r.Trial.questionSection(), r.Trial.workSection()}
}

func (t *Trial) errorSection() section {
	s := section{name: "trial-queries", rows: [][]string{
		{"measured / forecast", "runs", "within a factor of 2", "median", "range"},
	}}
	add := func(name string, runs []Comparison, figure func(Spent) float64) {
		if all := ratiosOf(runs, figure); len(all) > 0 {
			s.rows = append(s.rows, []string{
				name, strconv.Itoa(len(all)), strconv.Itoa(all.hits()), number(report.Median(all)), all.span(),
			})
		}
	}

	for _, nodes := range clusterSizes() {
		runs := runsWhere(t.Cold, func(c Comparison) bool { return max(c.Nodes, storageNodes) == nodes })
		add(fmt.Sprint(nodes, " nodes: requests"), runs, requestsOf)
		add(fmt.Sprint(nodes, " nodes: bytes"), runs, bytesOf)
		add(fmt.Sprint(nodes, " nodes: time"), runs, secondsOf)
	}
	add("time, where latency decides", runsWhere(t.Cold, Comparison.waitsForStore), secondsOf)
	add("time, with a throttled store", t.Throttled, secondsOf)
	add("on disk: CPU time", t.Local, cpuOf)

	unprobed := runsWhere(t.Cold, func(c Comparison) bool { return c.Unprobed != Spent{} })
	for i := range unprobed {
		unprobed[i].Forecast = unprobed[i].Unprobed
	}
	add("LabBench without probes: requests", unprobed, requestsOf)
	add("LabBench without probes: bytes", unprobed, bytesOf)
	add("LabBench without probes: time", unprobed, secondsOf)

	if len(t.Probes) > 0 {
		describe := func(table string) string {
			size := t.Checked.Tables[table]
			return fmt.Sprintf("%s segments of %s rows", count(size.Segments), count(size.Rows/size.Segments))
		}
		s.notes = []string{fmt.Sprintf("The recommended table has %s, and LabBench's has %s on average.",
			describe(recommendedTable), describe(labBenchTable))}
	}
	return s
}

func (t *Trial) questionSection() section {
	s := section{name: "trial-questions", rows: [][]string{
		{"question", "probe: requests", "rounds", "MB", "measured / forecast: requests", "bytes", "time"},
	}}
	probes := t.probes()
	for _, q := range allQuestions() {
		p := probes[q.name]
		runs := runsWhere(t.Cold, func(c Comparison) bool { return c.Name == q.name })
		if len(runs) == 0 {
			continue
		}
		for _, c := range runs {
			if c.Measured.Failure != "" {
				s.notes = append(s.notes,
					fmt.Sprintf("%s failed on %d nodes: %s.", c.Name, c.Nodes, c.Measured.Failure))
			}
		}
		s.rows = append(s.rows, []string{
			q.name, number(p.requests), number(p.rounds), number(p.bytes / 1e6),
			ratiosOf(runs, requestsOf).span(), ratiosOf(runs, bytesOf).span(), ratiosOf(runs, secondsOf).span(),
		})
	}
	return s
}

func (t *Trial) workSection() section {
	work := section{name: "trial-work", rows: [][]string{
		{"work", "CPU time", "forecast", "busiest node", "requests", "forecast", "MB", "forecast"},
	}}
	for _, w := range t.Work {
		is, should := w.Measured, w.Forecast
		cpu := duration(should.CPUSeconds)
		if should.CPUSeconds == 0 || math.Abs(should.CPUSeconds-is.CPUSeconds) < 1e-6 { // the model takes it from here
			cpu = "-"
		}
		work.rows = append(work.rows, []string{
			w.Name, duration(is.CPUSeconds), cpu, fmt.Sprintf("%.0f %%", 100*is.Busiest),
			count(is.Requests), count(should.Requests), number(is.Bytes / 1e6), number(should.Bytes / 1e6),
		})
	}
	work.notes = []string{fmt.Sprintf("%s rows in %d segments on %d nodes.", count(float64(t.Rows)), t.Segments,
		storageNodes)}
	return work
}
