package contest

import (
	"context"
	"fmt"
	"math"

	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/bench/workload"
)

// measureSwitches records what each optimization of Config.Without earns in a query that Assay has answered.
func (r *runner) measureSwitches(ctx context.Context, assay engine.Engine, q workload.Query, out *report.Query) error {
	best := map[string]float64{}
	for range r.cfg.Runs {
		for _, name := range append([]string{""}, r.cfg.Without...) {
			t, err := assay.Time(ctx, fmt.Sprintf("SET STATEMENT assay_disable = '%s' FOR %s", name, q.SQL))
			if err != nil {
				return fmt.Errorf("without %s: %w", name, err)
			}
			if _, timed := best[name]; !timed {
				best[name] = math.Inf(1)
			}
			best[name] = min(best[name], t.CPUMS)
		}
	}
	out.Gains = map[string]float64{}
	for _, name := range r.cfg.Without {
		out.Gains[name] = report.Ratio(best[name], best[""])
	}
	return nil
}
