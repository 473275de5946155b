package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// gatherer copies selected rows of columns into vectors that it owns and reuses.
type gatherer struct {
	cols    []*batch.Vector
	buffers []batch.Vector
	ends    [][]int32
}

// gather returns the listed rows of each column, valid until the next call. Encodings and run ends are kept.
func (g *gatherer) gather(cols []*batch.Vector, rows []int32) []*batch.Vector {
	if n := len(cols); g.buffers == nil {
		g.buffers, g.cols, g.ends = make([]batch.Vector, n), make([]*batch.Vector, n), make([][]int32, n)
	}
	for i, v := range cols {
		g.cols[i] = v.GatherInto(&g.buffers[i], rows)
		if ends := v.CodeRuns(); ends != nil {
			g.ends[i] = gatherRunEnds(g.ends[i][:0], ends, rows)
			g.cols[i].Ends = g.ends[i]
		}
	}
	return g.cols
}

// gatherRunEnds appends the ends of the runs that survive a selection. For example, ends [4 8 12] and rows [1 2 9]
// yield [2 3].
func gatherRunEnds(dst, ends, rows []int32) []int32 {
	at := 0
	for _, end := range ends {
		n, _ := slices.BinarySearch(rows[at:], end)
		if n > 0 {
			at += n
			dst = append(dst, int32(at))
		}
	}
	return dst
}
