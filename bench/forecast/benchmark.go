package forecast

import (
	"os"
	"time"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/scale"
)

// benchmark is an operation that is repeated to measure its cost.
type benchmark struct {
	do      func() error
	cpuTime func() time.Duration // cumulative CPU time of the executor; nil means this process

	samples []scale.Cost
	cost    scale.Cost // per call
}

const (
	minSampleTime = 15 * time.Millisecond  // below this, clock resolution and GC pauses dominate
	slowCall      = 100 * time.Millisecond // slower calls run once per sample
)

// pause separates calls, as the network does for a server. Work that starts on idle CPUs takes up to 50 % longer.
const pause = 200 * time.Microsecond

// interleave samples the benchmarks round-robin, for at least the given rounds and time, and sets their costs.
// Benchmarks that ran together once must always run together.
func interleave(rounds int, atLeast time.Duration, benchmarks ...*benchmark) error {
	if len(benchmarks) == 0 {
		return nil
	}

	for _, t := range benchmarks {
		if err := t.do(); err != nil { // warm up
			return err
		}
	}

	begin := time.Now()
	for r := 0; r < max(rounds, 1) || time.Since(begin) < atLeast; r++ {
		for _, t := range benchmarks {
			if err := t.sample(); err != nil {
				return err
			}
		}
	}

	wall := normalizedCosts(benchmarks, func(c scale.Cost) float64 { return c.WallMS })
	cpu := normalizedCosts(benchmarks, func(c scale.Cost) float64 { return c.CPUMS })
	for i, t := range benchmarks {
		t.cost = scale.Cost{WallMS: wall[i], CPUMS: cpu[i]}
	}
	return nil
}

// sample records one round. It uses the median wall time, to ignore rare pauses.
func (t *benchmark) sample() error {
	used := t.cpuTime
	if used == nil {
		used = func() time.Duration { return engine.ProcessCPU(os.Getpid()) }
	}

	var times []float64
	before, begin, warm := used(), time.Now(), time.Duration(0)
	for len(times) == 0 || time.Since(begin) < minSampleTime || len(times) == 1 && times[0] < float64(slowCall)/1e6 {
		time.Sleep(pause)
		one := time.Now()
		if err := t.do(); err != nil {
			return err
		}
		if times = append(times, float64(time.Since(one))/1e6); len(times) == 1 {
			warm = used()
		}
	}

	if len(times) > 1 { // drop the first call, which had cold caches
		times, before = times[1:], warm
	}

	t.samples = append(t.samples, scale.Cost{
		WallMS: report.Median(times),
		CPUMS:  float64(used()-before) / 1e6 / float64(len(times)),
	})
	return nil
}

// normalizedCosts returns each benchmark's cost at the machine's typical speed. A shared machine's speed can double
// between seconds but is about constant within a round, so each round is divided by its median slowdown.
func normalizedCosts(benchmarks []*benchmark, of func(scale.Cost) float64) []float64 {
	usual, slow := make([]float64, len(benchmarks)), make([]float64, len(benchmarks[0].samples))
	for r := range slow {
		slow[r] = 1
	}

	for range 10 { // converges after about three
		for i, t := range benchmarks {
			var all []float64
			for r, c := range t.samples {
				all = append(all, of(c)/slow[r])
			}
			usual[i] = report.Median(all)
		}

		for r := range slow {
			var all []float64
			for i, t := range benchmarks {
				all = append(all, of(t.samples[r])/max(usual[i], 1e-9))
			}
			slow[r] = max(report.Median(all), 1e-9)
		}

		limit := report.Median(slow)
		for r := range slow {
			slow[r] /= limit
		}
	}
	return usual
}

// measureOne measures a single operation.
func measureOne(rounds int, do func() error) (scale.Cost, error) {
	t := &benchmark{do: do}
	err := interleave(rounds, 0, t)
	return t.cost, err
}
