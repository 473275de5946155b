package forecast

import (
	"math"

	"github.com/assaydb/assay/bench/scale"
)

// Growth compares a cost in two surveys that differ tenfold in one dimension. Exponent 1 is linear.
type Growth struct {
	With     string  `json:"with"` // segments or nodes
	What     string  `json:"what"`
	Unit     string  `json:"unit"`
	From     float64 `json:"from"` // segment or node count
	To       float64 `json:"to"`
	Before   float64 `json:"before"` // the cost at From
	After    float64 `json:"after"`
	Exponent float64 `json:"exponent"`
}

// noiseFloorMS is the CPU time below which noise dominates.
const noiseFloorMS = 2

func growth(with string, a, b *scale.Survey) []Growth {
	from, to := float64(a.Segments), float64(b.Segments)
	if with == "nodes" {
		from, to = float64(a.Deployment.Nodes), float64(b.Deployment.Nodes)
	}
	if to <= from {
		return nil
	}

	var out []Growth
	add := func(what, unit string, before, after float64) {
		g := Growth{With: with, What: what, Unit: unit, From: from, To: to, Before: before, After: after}
		if before > 0 && after > 0 {
			g.Exponent = math.Log(after/before) / math.Log(to/from)
		}
		if unit != "ms" || after > noiseFloorMS {
			out = append(out, g)
		}
	}
	if with == "segments" {
		add("commands applied", "ms", a.Apply.CPUMS, b.Apply.CPUMS)
		add("catalog memory", "bytes", float64(a.HeapBytes), float64(b.HeapBytes))
		add("snapshot load", "ms", a.Load.CPUMS, b.Load.CPUMS)
		add("first plan after startup", "ms", a.First.CPUMS, b.First.CPUMS)
	}

	for i := range min(len(a.Plans), 3) {
		add("plan: "+a.Plans[i].Name, "ms", a.Plans[i].Cost.CPUMS, b.Plans[i].Cost.CPUMS)
	}

	for i := range min(len(a.Route), len(b.Route)) {
		if a.Route[i].Name == b.Route[i].Name {
			add("segments assigned: "+a.Route[i].Name, "ms", a.Route[i].All.CPUMS, b.Route[i].All.CPUMS)
		}
	}

	if a.Loss != nil && b.Loss != nil {
		add("plan for the loss of a node", "ms", a.Loss.Cost.CPUMS, b.Loss.Cost.CPUMS)
	}
	return out
}
