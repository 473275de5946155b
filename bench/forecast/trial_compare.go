package forecast

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strconv"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/scale"
)

// forecast applies the models of large clusters to the trial's, with the service times of the result.
func (t *trialRun) forecast(ctx context.Context, r *Result, spec datagen.Spec) error {
	e := smallDeployment(spec, trialNodes, t.cfg.Deployment.Seed)
	machine, err := scale.Build(ctx, e)
	if err != nil {
		return err
	}
	scans, err := planScans(ctx, machine, false)
	if err != nil {
		return err
	}

	c := cluster{e, r.Model.Hardware, r.Model.Store, r.Measurement}
	c.hardware.Cores = float64(runtime.NumCPU()) / trialNodes
	for i, s := range scans {
		local, cold := c.forecast(s, Conditions{}), c.forecast(s, Conditions{Cold: true})
		busy := min(c.hardware.Cores, 1) * min(trialNodes, s.segments)
		t.Local[i].Forecast = Spent{
			Seconds:    local.Seconds,
			CPUSeconds: local.Seconds * (local.Busy["processors"]*busy + local.Busy["coordinator"]),
		}
		t.Cold[i].Forecast = Spent{
			Seconds:  cold.Seconds,
			Requests: cold.Requests - openRequests*s.segments, Bytes: cold.Fetched - openedBytes*s.segments,
		}
	}

	for i, w := range t.Work {
		table := extent{
			float64(t.Segments), trialHospitals * trialMonths, float64(t.Rows), float64(t.Bytes),
			trialMonths,
		}
		if w.Name == loadWork {
			table.months = 1
		}
		sum := sumOf(upkeepModel{table, w.Name != loadWork, t.secondsPerRow()}.phases(w.Name)...)
		t.Work[i].Forecast = Spent{CPUSeconds: sum.cpuSeconds, Requests: sum.reads + sum.writes, Bytes: sum.storeBytes}
	}
	return nil
}

// ratioRow compares one figure of the runs that have it.
func ratioRow(name string, runs []Comparison, figure func(Spent) float64) []string {
	var ratios []float64
	var measured, forecast float64
	for _, c := range runs {
		if is, should := figure(c.Measured), figure(c.Forecast); is > 0 && should > 0 {
			ratios = append(ratios, is/should)
			measured, forecast = measured+is, forecast+should
		}
	}
	if slices.Sort(ratios); len(ratios) == 0 {
		return []string{name, "0", "-", "-", "-"}
	}
	return []string{
		name, strconv.Itoa(len(ratios)), number(measured / forecast), number(ratios[len(ratios)/2]),
		number(ratios[0]) + " to " + number(ratios[len(ratios)-1]),
	}
}

func (r *Result) trialSections() []section {
	t := r.Trial
	if t == nil {
		return nil
	}
	seconds := func(s Spent) float64 { return s.Seconds }
	queries := section{name: "trial-queries", rows: [][]string{
		{"measured / forecast", "queries", "in sum", "median", "range"},
		ratioRow("local: CPU time", t.Local, func(s Spent) float64 { return s.CPUSeconds }),
		ratioRow("local: time", t.Local, seconds),
		ratioRow("cold: time", t.Cold, seconds),
		ratioRow("cold: requests", t.Cold, func(s Spent) float64 { return s.Requests }),
		ratioRow("cold: bytes", t.Cold, func(s Spent) float64 { return s.Bytes }),
	}}
	queries.notes = []string{fmt.Sprintf("%s rows in %d segments (%s) on %d processes; load average %.1f.",
		count(float64(t.Rows)), t.Segments, decimalBytes(float64(t.Bytes)), trialNodes, t.Load)}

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
	return []section{queries, work}
}
