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

// gather returns the listed rows of a window of each output column, valid until the next call. Encodings and run ends
// are kept. A page that is not decoded yet may be able to supply just these rows.
func (r *reader) gather(lo, hi int, rows []int32) ([]*batch.Vector, error) {
	g := &r.gatherer
	if n := r.scan.req.Output; g.buffers == nil {
		g.buffers, g.cols, g.ends = make([]batch.Vector, n), make([]*batch.Vector, n), make([][]int32, n)
	}
	for k := range g.cols {
		r.expectPage(k)
		v, err := r.sources[k].selected(&g.buffers[k], r.page, lo, rows)
		if g.cols[k] = v; v == nil && err == nil {
			err = r.materialize(k, lo, hi)
		}
		if err != nil {
			return nil, err
		}
		if v != nil {
			wayCachedRows.Hit()
			continue
		}

		g.cols[k] = r.cols[k].GatherInto(&g.buffers[k], rows)
		if ends := r.cols[k].CodeRuns(); ends != nil {
			g.ends[k] = gatherRunEnds(g.ends[k][:0], ends, rows)
			g.cols[k].Ends = g.ends[k]
		}
	}
	return g.cols, nil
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
