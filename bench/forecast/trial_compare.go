package forecast

import (
	"context"
	"math"

	"github.com/assaydb/assay/bench/scale"
)

// forecastTrial applies the models of large clusters to the trial's. Of the checked tables it knows only the sizes.
func (r *Result) forecastTrial(ctx context.Context) error {
	t := r.Trial
	size, seed := t.Checked.Tables[labBenchTable], r.Survey.Deployment.Seed
	e := smallDeployment(labBenchSpec(int64(size.Rows/(labHospitals*labMonths)), seed), storageNodes, seed)
	e.Newest = "2025-03"
	scans, err := t.scans(ctx, e)
	if err != nil {
		return err
	}

	c := cluster{e, r.Model.Hardware, PublicStore(), r.Measurement, t.probes()}
	c.hardware.Cores, c.hardware.SharedCores = float64(t.Cores), true
	c.hardware.Memory = t.Memory
	for i, run := range t.Local {
		t.Local[i].Forecast = c.spends(scans[run.Name], run.Nodes, Conditions{})
	}

	cold := Conditions{Cold: true}
	c.store.PerPrefix = throttledRate
	for i, run := range t.Throttled {
		t.Throttled[i].Forecast = c.spends(scans[run.Name], run.Nodes, cold)
	}

	c.store.PerPrefix, c.store.FirstByteMS = math.Inf(1), 1000*trialLatency.Seconds()
	unprobed := c
	unprobed.probes = nil
	for i, run := range t.Cold {
		t.Cold[i].Forecast = c.spends(scans[run.Name], run.Nodes, cold)
		if _, isLabBench := r.Measurement.service(run.Name); isLabBench {
			t.Cold[i].Unprobed = unprobed.spends(scans[run.Name], run.Nodes, cold)
		}
	}
	t.forecastWork()
	return nil
}

// scans returns the size of each question. e describes LabBench's table.
func (t *Trial) scans(ctx context.Context, e scale.Deployment) (map[string]scanSize, error) {
	machine, err := scale.Build(ctx, e)
	if err != nil {
		return nil, err
	}
	planned, err := planScans(ctx, machine, false)
	if err != nil {
		return nil, err
	}

	scans, probes := map[string]scanSize{}, t.probes()
	// The nodes share the conversion of a large file without a key, and each writes its own segment.
	perDelivery := t.Checked.Tables[labBenchTable].Segments / (labHospitals * labMonths)
	for _, s := range planned {
		s.segments *= perDelivery
		s.segmentBytes /= perDelivery
		s.prefixes = 1 // the proxy has one rate for all
		scans[s.query] = s
	}
	for _, q := range platformQuestions() {
		scans[q.name] = probes[q.name].scan(q.name, t.Checked.Tables[q.table].Segments)
	}
	return scans, nil
}

func (c cluster) spends(s scanSize, nodes int, cond Conditions) Spent {
	c.deployment.Nodes = nodes
	x := c.forecast(s, cond)
	return Spent{Seconds: x.Seconds, CPUSeconds: x.cpuSeconds, Requests: x.Requests, Bytes: x.Fetched}
}

func (t *Trial) secondsPerRow() map[string]float64 {
	costs := map[string]float64{}
	for _, w := range t.Work {
		costs[w.Name] = w.Measured.CPUSeconds / float64(t.Rows)
	}
	return costs
}

func (t *Trial) forecastWork() {
	for i, w := range t.Work {
		table := extent{float64(t.Segments), jobHospitals * jobMonths, float64(t.Rows), float64(t.Bytes), jobMonths}
		if w.Name == loadWork {
			table.months = 1
		}
		sum := sumOf(upkeepModel{table, w.Name != loadWork, t.secondsPerRow()}.phases(w.Name)...)
		t.Work[i].Forecast = Spent{CPUSeconds: sum.cpuSeconds, Requests: sum.reads + sum.writes, Bytes: sum.storeBytes}
	}
}
