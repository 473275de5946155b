package grouping

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// Clustering pays for at most maxClusterGroups groups, and at least minClusterCalls aggregates. Those that do more per
// row than to add or compare count twice.
const (
	maxClusterGroups = 64
	minClusterCalls  = 4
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
	return b.NumSelected() >= minGroupRun*t.keys.Len() &&
		!slices.ContainsFunc(t.agg.arguments, func(c int) bool { return b.Cols[c].Enc == batch.Runs })
}

// cluster orders rows by group, with a counting sort. Every aggregate then works on a few runs in registers, instead of
// updating memory for each row, and a count costs nothing.
func (t *aggTable) cluster(rows *accum.Rows) {
	wayClusters.Hit()
	// The two halves of the batch advance in turn, so that a position is seldom read just after it was written.
	var next [2][maxClusterGroups]int32
	groups, sel, half := rows.Groups, rows.Sel, rows.Len/2
	if sel == nil {
		sel = kernel.FirstRows(rows.Len)
	}
	front, back := groups[:half], groups[half:rows.Len]
	for i, g := range front {
		next[0][g&(maxClusterGroups-1)]++
		next[1][back[i]&(maxClusterGroups-1)]++
	}
	for _, g := range back[half:] {
		next[1][g]++
	}

	at := int32(0)
	t.runs = t.runs[:0]
	for g := range t.keys.Len() {
		n, m := next[0][g], next[1][g]
		next[0][g], next[1][g] = at, at+n
		if at += n + m; n+m > 0 {
			t.runs = append(t.runs, accum.Run{End: at, Group: int32(g)})
		}
	}

	order := sizedGroups(t.clustered, rows.Len)
	frontRows, backRows := sel[:len(front)], sel[half:][:len(back)]
	for i, g := range front {
		x, y := &next[0][g&(maxClusterGroups-1)], &next[1][back[i]&(maxClusterGroups-1)]
		order[*x], order[*y] = frontRows[i], backRows[i]
		*x++
		*y++
	}
	for i, g := range back[half:] {
		order[next[1][g]] = backRows[half+i]
	}
	t.clustered, rows.Sel, rows.Groups, rows.Runs = order, order, nil, t.runs
}
