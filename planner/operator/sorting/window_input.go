package sorting

import (
	"github.com/assaydb/assay/planner/operator/groupkey"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/window"
)

const (
	// bucketBits selects a row's bucket from the hash of its partition.
	bucketBits = 8
	// maxLeaderboardBytes bounds a leaderboard of a worker's whole input that drops few rows. With more partitions it
	// misses the cache; each part then gets its own.
	maxLeaderboardBytes = 8 << 20
	// windowPruneRows is the number of rows at which a worker first applies a per-partition limit by sorting.
	windowPruneRows = 1 << 22
)

// windowInput is the sortPolicy of one worker of a window.
type windowInput struct {
	window     *windowNode
	leaders    *leaderboard // nil if there is no limit, or too many partitions
	seen, kept int          // rows, by the leaderboard
	partitions groupkey.Table
	hasher     kernel.Hasher
	hashes     []uint64
	rows, ids  []int32
	arranged   []int32
}

func newWindowInput(w *windowNode) *windowInput {
	in := &windowInput{window: w, leaders: w.newLeaderboard()}
	if in.leaders != nil {
		in.partitions = w.keys.NewTable()
	}
	return in
}

func (in *windowInput) candidates(b *batch.Batch) []int32 {
	if in.leaders == nil {
		return b.Sel
	}

	wayWindowLeaders.Hit()
	in.rows = kernel.SelectValid(in.rows[:0], nil, b.Sel, b.Len)
	in.ids = accum.Resize(in.ids, len(in.rows))
	in.partitions = in.window.identify(in.partitions, in.ids, b, b.Sel)
	rows, ids := in.leaders.filter(b, in.rows, in.ids, max(in.partitions.Len(), 1))
	if first := in.window.node.First; first.By == window.FirstByNumber && first.Rows == 1 {
		rows = dropBeatenNeighbours(b, rows, ids, in.window.within())
	}

	in.seen, in.kept = in.seen+len(in.ids), in.kept+len(rows)
	size, grant := in.bytes(), in.window.rt.Grant.Limit()
	tooLarge := grant > 0 && size > grant/16/int64(len(in.window.in.Workers))
	if tooLarge || size > maxLeaderboardBytes && 2*in.kept > in.seen {
		wayWindowLeadersLeft.Hit()
		in.leaders, in.partitions = nil, nil
	}
	return rows
}

func (in *windowInput) bytes() int64 {
	if in.leaders == nil {
		return 0
	}
	return in.partitions.Bytes() + int64(8*cap(in.leaders.best))
}

// arrange orders the rows by bucket, with a counting sort.
func (in *windowInput) arrange(b *batch.Batch, rows []int32) (arranged, starts []int32) {
	in.hashes = accum.Resize(in.hashes, b.Len)
	if len(in.window.node.Partition) == 0 {
		clear(in.hashes)
	}
	for i, c := range in.window.node.Partition {
		in.hasher.Hash(in.hashes, b.Cols[c], rows, i > 0)
	}
	if rows == nil {
		rows = kernel.FirstRows(b.Len)
	}

	var next [1 << bucketBits]int32
	hashes, used := in.hashes, uint(in.window.usedBits)%64
	for _, row := range rows {
		next[bucketOf(hashes[row]<<used)]++
	}
	starts = make([]int32, len(next)+1)
	for k, n := range next {
		next[k], starts[k+1] = starts[k], starts[k]+n
	}

	in.arranged = accum.Resize(in.arranged, len(rows))
	arranged = in.arranged
	for _, row := range rows {
		k := bucketOf(hashes[row] << used)
		arranged[next[k]] = row
		next[k]++
	}
	return arranged, starts
}

func bucketOf(hash uint64) uint8 { return uint8(hash >> (64 - bucketBits)) }

func (in *windowInput) pruneAt() int {
	w := in.window
	if w.node.First.By == window.AllRows || w.rt.Env.Debug.NoWindowFirst {
		return 0
	}
	return windowPruneRows
}

// trim drops the rows beyond the per-partition limit.
func (in *windowInput) trim(b *batch.Batch, idx []int32) []int32 {
	if in.pruneAt() == 0 {
		return idx
	}

	wayWindowFirst.Hit()
	w := in.window
	var rows orderedRows
	rows.reset(b, idx)
	ends := window.PartitionEnds(len(idx), rows.columns(w.node.Partition))
	keep, _ := w.node.First.Select(window.NewBlock(ends, func() []*batch.Vector { return rows.columns(w.peers()) }))
	batch.Take(keep, idx, keep)
	return keep
}

// prune trims part by part, which is several times faster than sorting by the partitions' values. The first part is a
// sample of the partitions: if most of its rows stay, all rows do.
func (in *windowInput) prune(r *rowBuffer) error {
	var buf partBuffers
	parts := newWindowParts(in.window, r.flatChunks())
	for k := 1; k < len(parts.starts); k++ {
		if err := in.window.rt.Err(); err != nil {
			return err
		}
		b, partitions := parts.load(&buf, k)
		if err := parts.sort(&buf, b, partitions, helpers{}); err != nil {
			return err
		}
		keep := in.trim(b, buf.rows)
		if k == 1 {
			if 2*len(keep) > b.Len {
				return nil
			}
			r.clear()
		}
		r.addAll(gatherRows(b, keep))
	}
	return nil
}
