package extsort

import (
	"slices"
	"sort"

	"github.com/assaydb/assay/ingest/spread"
	"github.com/assaydb/assay/storage/batch"
)

// memoryRun holds buffered rows in key order, and returns them without copying.
type memoryRun struct {
	sorted batch.Batch
	dicts  []*batch.Dictionary
	pos    int
}

// newMemoryRun sorts the batches. It consumes them column by column, so that few are in memory twice.
func newMemoryRun(cfg Config, batches []*batch.Batch) *memoryRun {
	width := len(cfg.Types)
	o := &memoryRun{sorted: batch.Batch{Cols: make([]*batch.Vector, width)}, dicts: make([]*batch.Dictionary, width)}
	columns := make([][]*batch.Vector, width)
	for _, b := range batches {
		o.sorted.Len += b.Len
		for j := range columns {
			columns[j], b.Cols[j] = append(columns[j], b.Cols[j]), nil
		}
	}

	n := o.sorted.Len
	sorter := radix{perm: make([]uint32, n), spare: make([]uint32, n)}
	for i := range sorter.perm {
		sorter.perm[i] = uint32(i)
	}
	for _, j := range slices.Backward(cfg.Keys) {
		key := scatter(cfg.Types[j], columns[j], nil)
		columns[j] = []*batch.Vector{key}
		sorter.sortByColumn(key)
	}

	places := sorter.spare
	for place, row := range sorter.perm {
		places[row] = uint32(place)
	}
	lanes := max(width/4, 1)
	spread.Each(lanes, n, func(lane int) {
		for j := lane; j < width; j += lanes {
			o.sorted.Cols[j], columns[j] = scatter(cfg.Types[j], columns[j], places), nil
			o.dicts[j] = o.sorted.Cols[j].Dict
		}
	})
	return o
}

// take returns up to n next rows, with about so many bytes of text at most. It returns nil at the end.
func (o *memoryRun) take(n, maxBytes int) *batch.Batch {
	if n = min(n, o.sorted.Len-o.pos); n == 0 {
		return nil
	}
	b := o.sorted.Slice(o.pos, o.pos+n)
	if ends := textEnds(b.Cols); textBytes(ends, 0, n) > maxBytes {
		b = b.Slice(0, max(1, sort.Search(n, func(row int) bool { return textBytes(ends, 0, row+1) > maxBytes })))
	}
	o.pos += b.Len
	return b
}

func (o *memoryRun) next() (*batch.Batch, error) { return o.take(batch.MaxRows, batchBytes), nil }

// block implements blockSource.
func (o *memoryRun) block([]*batch.Vector) ([]*batch.Vector, int, error) {
	if b := o.take(rowsOfBlock(cellCost*len(o.dicts)), blockBytes); b != nil {
		return b.Cols, b.Len, nil
	}
	return nil, 0, nil
}
