package scatter

import (
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/planner/operator"
)

// stageStats sums the statistics of a stage's tasks by node.
type stageStats struct {
	mu    sync.Mutex
	nodes []*operator.Stats
}

func (t *stageStats) add(s *operator.Stats) {
	if s == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if i := slices.IndexFunc(t.nodes, func(x *operator.Stats) bool { return x.Node == s.Node }); i >= 0 {
		t.nodes[i] = sumStats(t.nodes[i], s)
		return
	}
	t.nodes = append(t.nodes, s)
	slices.SortFunc(t.nodes, func(a, b *operator.Stats) int { return strings.Compare(a.Node, b.Node) })
}

// sumStats adds two trees of the same fragment. Extra inputs of b are appended.
func sumStats(a, b *operator.Stats) *operator.Stats {
	out := *a
	out.Rows = a.Rows + b.Rows
	out.Batches = a.Batches + b.Batches
	out.Elapsed = a.Elapsed + b.Elapsed
	out.PeakBytes = max(a.PeakBytes, b.PeakBytes)
	out.SpilledBytes = a.SpilledBytes + b.SpilledBytes
	out.SpilledFiles = a.SpilledFiles + b.SpilledFiles
	out.Inputs = nil
	for i, in := range a.Inputs {
		if i < len(b.Inputs) {
			in = sumStats(in, b.Inputs[i])
		}
		out.Inputs = append(out.Inputs, in)
	}

	if len(b.Inputs) > len(a.Inputs) {
		out.Inputs = append(out.Inputs, b.Inputs[len(a.Inputs):]...)
	}
	if a.Scan != nil || b.Scan != nil {
		scans := operator.Stats{Inputs: []*operator.Stats{{Scan: a.Scan}, {Scan: b.Scan}}}
		total := scans.Total()
		out.Scan = &total
	}
	return &out
}
