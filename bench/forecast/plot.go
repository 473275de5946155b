package forecast

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/assaydb/assay/bench/report"
	"github.com/assaydb/assay/storage/plural"
)

// Plots returns the charts, keyed by file name.
func (r *Result) Plots() map[string]*report.Chart {
	e := r.Survey.Deployment
	bySize := &report.Chart{
		Title: fmt.Sprintf("Query time by data size, %s", plural.Count(e.Nodes, "node")),
		X:     "TB",
		Y:     "s",
		XLog:  true,
		YLog:  true,
	}
	price := &report.Chart{
		Title: "Price of one full scan (Q05)",
		X:     "TB",
		Y:     "$",
		XLog:  true,
		YLog:  true,
	}
	size := r.Model.Effects[0].TB
	byNodes := &report.Chart{
		Title: fmt.Sprintf("Query time by node count, %g TB", size),
		X:     "nodes",
		Y:     "s",
		XLog:  true,
		YLog:  true,
	}
	for _, q := range shownQueries() {
		bySize.Add(q, r.Model.line(func(x *Outcome) bool { return x.Query == q && x.Nodes == e.Nodes },
			func(x *Outcome) (float64, float64) { return x.TB, x.Seconds }))
		byNodes.Add(q, r.Model.line(func(x *Outcome) bool { return x.Query == q && x.TB == size },
			func(x *Outcome) (float64, float64) { return float64(x.Nodes), x.Seconds }))
	}

	one := func(x *Outcome) bool { return x.Query == "Q05" && x.Nodes == e.Nodes }
	price.Add("this cluster, pro rata",
		r.Model.line(one, func(x *Outcome) (float64, float64) { return x.TB, x.Price }))
	price.Add("Athena", r.Model.line(one, func(x *Outcome) (float64, float64) { return x.TB, x.Athena }))
	return map[string]*report.Chart{"scale-size.svg": bySize, "scale-nodes.svg": byNodes, "scale-price.svg": price}
}

// line returns the selected outcomes as points, sorted by x.
func (m *Model) line(want func(*Outcome) bool, point func(*Outcome) (x, y float64)) (out [][2]float64) {
	for i := range m.Times {
		if x := &m.Times[i]; !x.TooSmall && want(x) {
			a, b := point(x)
			out = append(out, [2]float64{a, b})
		}
	}
	slices.SortFunc(out, func(a, b [2]float64) int { return cmp.Compare(a[0], b[0]) })
	return out
}
