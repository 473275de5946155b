package hunt

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"

	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/planner"
)

// Gain is what one optimization earns in one query: the time without it, divided by the time with it.
type Gain struct {
	Query string
	Ratio float64
}

// timeSwitches records what each of the optimizations in Without earns in q. Among so many ratios noise makes some
// large, so these are measured anew.
func (h *speedHunt) timeSwitches(ctx context.Context, name string, q query) error {
	if len(h.Without) == 0 {
		return nil
	}
	ratios, err := h.gains(ctx, q, h.Without, h.Runs)
	if err != nil {
		return err
	}
	for i, off := range h.Without {
		if max(ratios[i], 1/ratios[i]) > clearGain {
			again, err := h.gains(ctx, q, []string{off}, h.Runs+2)
			if err != nil {
				return err
			}
			ratios[i] = again[0]
		}
		h.report.Gains[off] = append(h.report.Gains[off], Gain{name, ratios[i]})
	}
	return nil
}

// gains times q with each of the optimizations turned off, in turn with the unchanged query.
func (h *speedHunt) gains(ctx context.Context, q query, without []string, rounds int) ([]float64, error) {
	names := append([]string{""}, without...)
	best := slices.Repeat([]float64{math.Inf(1)}, len(names))
	for round := range rounds {
		for k := range len(names) + 1 { // the first also warms the caches, and each round starts elsewhere
			i := (k + round*len(names)/rounds) % len(names)
			setting := query(fmt.Sprintf("SET STATEMENT assay_disable = '%s' FOR ", names[i]))
			t, err := timeQuery(ctx, h.bed.planner, setting+q, planner.Debug{})
			if err != nil {
				return nil, fmt.Errorf("without %s: %w", names[i], err)
			}
			best[i] = min(best[i], t.WallMS)
		}
	}
	for i := range without {
		best[i+1] = report.Ratio(best[i+1], best[0])
	}
	return best[1:], nil
}

// clearGain is a ratio that noise seldom reaches.
const clearGain = 1.5

func writeGains(w io.Writer, gains map[string][]Gain) {
	if len(gains) == 0 {
		return
	}
	fmt.Fprintf(w, "gain from\tgeomean\tover %g\tunder 1/%[1]g\tlargest\tsmallest\n", clearGain)
	for _, name := range slices.Sorted(maps.Keys(gains)) {
		list := slices.Clone(gains[name])
		slices.SortFunc(list, func(a, b Gain) int { return cmp.Compare(a.Ratio, b.Ratio) })
		ratios, over, under := make([]float64, len(list)), 0, 0
		for i, g := range list {
			if ratios[i] = g.Ratio; g.Ratio > clearGain {
				over++
			} else if g.Ratio < 1/clearGain {
				under++
			}
		}
		top := list[len(list)-1]
		fmt.Fprintf(w, "%s\t%.2f\t%d\t%d\t%.1f %s\t%.2f %s\n",
			name, report.Geomean(ratios), over, under, top.Ratio, top.Query, list[0].Ratio, list[0].Query)
	}
	fmt.Fprintln(w)
}
