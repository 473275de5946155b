package sorting

import (
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel/window"
)

// maxLeaders is the largest per-partition limit for which a leaderboard pays.
const maxLeaders = 128

// leaderboard drops rows that cannot be among the first N of their partition, before they are sorted. It keeps each
// partition's N smallest abbreviated keys. A row with a larger one has N rows ahead of it.
type leaderboard struct {
	keys     abbreviator
	size     int
	distinct bool     // DENSE_RANK counts values, not rows
	best     []uint64 // size words per partition, descending
}

// newLeaderboard returns nil if the window has no suitable limit.
func newLeaderboard(n *fragment.Window) *leaderboard {
	if n.First.By == window.AllRows || n.First.Rows < 1 || n.First.Rows > maxLeaders || n.Peers == 0 {
		return nil
	}
	return &leaderboard{
		keys:     abbreviator{order: n.Order[:n.Peers]},
		size:     int(n.First.Rows),
		distinct: n.First.By == window.FirstByDenseRank,
	}
}

// filter removes hopeless rows in place, from rows and from their partition IDs.
func (l *leaderboard) filter(b *batch.Batch, rows, ids []int32, partitions int) (_, _ []int32) {
	for len(l.best) < partitions*l.size {
		l.best = append(l.best, math.MaxUint64)
	}

	words := l.keys.abbreviate(b, rows)
	for i, word := range words {
		if at := int(ids[i]) * l.size; word < l.best[at] {
			l.insert(l.best[at:at+l.size], word)
		}
	}

	n := 0
	for i, word := range words {
		id := ids[i]
		rows[n], ids[n] = rows[i], id
		if word <= l.best[int(id)*l.size] {
			n++
		}
	}
	return rows[:n], ids[:n]
}

// dropBeatenNeighbours keeps only the first in order of adjacent rows of one partition. A limit of one row needs no
// more, and abbreviated keys cannot tell apart the results of an order, which share their time.
func dropBeatenNeighbours(b *batch.Batch, rows, ids []int32, order rowOrder) []int32 {
	n := 0
	for i, row := range rows {
		switch {
		case i == 0 || ids[i] != ids[i-1]:
			rows[n] = row
			n++
		case order.compare(b, int(row), b, int(rows[n-1])) < 0:
			rows[n-1] = row
		}
	}
	return rows[:n]
}

// insert replaces the worst word with a better one.
func (l *leaderboard) insert(best []uint64, word uint64) {
	n := 1
	for n < len(best) && best[n] > word {
		n++
	}
	if l.distinct && n < len(best) && best[n] == word {
		return
	}
	for i := 1; i < n; i++ {
		best[i-1] = best[i]
	}
	best[n-1] = word
}
