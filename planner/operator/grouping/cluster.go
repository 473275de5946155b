package grouping

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// Clustering pays for at most maxClusterGroups groups, and at least minClusterCalls aggregates. Those that do more per
// row than to add or compare count twice. Updates in memory are slow only where they wait for one another, so one row
// in maxRowsPerRepeat must have the group of the row before it.
const (
	maxClusterGroups = 64
	minClusterCalls  = 4
	maxRowsPerRepeat = 6
	repeatSampleRows = 256
)

// shouldCluster reports whether the rows of b, which have scattered groups, are better off ordered by group.
func (t *aggTable) shouldCluster(b *batch.Batch) bool {
	calls := len(t.specs)
	for i := range t.specs {
		switch t.specs[i].Name {
		case "count", "sum", "avg", "min", "max":
		default:
			calls++
		}
	}
	if calls < minClusterCalls || t.keys.Len() > maxClusterGroups || t.merge || t.agg.rt.Env.Debug.NoClusters {
		return false
	}
	return b.NumSelected() >= minGroupRun*t.keys.Len() && repeatsOften(t.gids) && !t.agg.hasFilters &&
		!slices.ContainsFunc(t.agg.arguments, func(c int) bool { return b.Cols[c].Enc == batch.Runs })
}

func repeatsOften(groups []int32) bool {
	groups = groups[:min(len(groups), repeatSampleRows)]
	var changes [repeatSampleRows + 8]int32
	return maxRowsPerRepeat*(len(groups)-len(kernel.AppendChanges(changes[:0], groups, 1))) >= len(groups)
}

// cluster orders rows by group. Every aggregate then works on a few runs in registers, instead of updating memory for
// each row, and a count costs nothing.
func (t *aggTable) cluster(rows *accum.Rows) {
	wayClusters.Hit()
	if rows.Sel == nil {
		rows.Sel = kernel.FirstRows(rows.Len)
	}
	rows.Sel, rows.Runs = t.sorter.Sort(rows.Sel, rows.Groups[:rows.Len], t.keys.Len())
	rows.Groups = nil
}
