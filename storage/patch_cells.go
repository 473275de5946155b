package storage

import (
	"context"
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// cellQueue holds the batches of Patch.Cells that have been read ahead.
type cellQueue struct {
	next    Stream // nil at the end
	batches []*batch.Batch
}

// positionsOf returns the last column of a batch.
func positionsOf(b *batch.Batch) []int64 {
	last := len(b.Cols) - 1
	b.Cols[last] = b.Cols[last].Flatten()
	return b.Cols[last].I[:b.Len]
}

// readAhead reports whether there was another batch.
func (q *cellQueue) readAhead(ctx context.Context) (bool, error) {
	for q.next != nil {
		switch b, err := q.next(ctx); {
		case err != nil:
			return false, err
		case b == nil:
			q.next = nil
		case b.Len > 0:
			q.batches = append(q.batches, b)
			return true, nil
		}
	}
	return false, nil
}

// from drops the cells before a position, and returns the next batch of the others. It returns nil if there are none.
func (q *cellQueue) from(ctx context.Context, position int64) (*batch.Batch, error) {
	for {
		if len(q.batches) == 0 {
			if more, err := q.readAhead(ctx); !more {
				return nil, err
			}
		}
		b := q.batches[0]
		if n, _ := slices.BinarySearch(positionsOf(b), position); n < b.Len {
			q.batches[0] = b.Slice(n, b.Len)
			return q.batches[0], nil
		}
		q.batches = slices.Delete(q.batches, 0, 1)
	}
}

// sizeBetween returns about how many bytes the cells from one position up to another take when they are written out.
// It stops reading ahead once they exceed a limit.
func (q *cellQueue) sizeBetween(ctx context.Context, first, end, limit int64) (size int64, _ error) {
	if b, err := q.from(ctx, first); b == nil {
		return 0, err
	}
	for i := 0; size <= limit; i++ {
		if i == len(q.batches) {
			if more, err := q.readAhead(ctx); !more {
				return size, err
			}
		}
		b := q.batches[i]
		n, _ := slices.BinarySearch(positionsOf(b), end)
		for _, v := range b.Cols {
			size += 8 * int64(n)
			for row := 0; row < n && v.Type.Class() == schema.ClassBytes && !v.AllNull(); row++ {
				size += int64(len(v.Bytes(row)))
			}
		}
		if n < b.Len {
			break
		}
	}
	return size, nil
}

// setCells gives the rows of a batch that are among cells their new values. Cells of other rows are ignored.
func setCells(rows *batch.Batch, positions []int64, columns []int, cells *batch.Batch) {
	// Each run is some consecutive rows, which are either all old or all new.
	type run struct {
		isNew  bool
		lo, hi int
	}
	var runs []run
	changed, next := positionsOf(cells), 0
	for row, position := range positions {
		for next < len(changed) && changed[next] < position {
			next++
		}
		r := run{lo: row, hi: row + 1}
		if next < len(changed) && changed[next] == position {
			r = run{isNew: true, lo: next, hi: next + 1}
		}
		if last := len(runs) - 1; last >= 0 && runs[last].isNew == r.isNew && runs[last].hi == r.lo {
			runs[last].hi = r.hi
		} else {
			runs = append(runs, r)
		}
	}

	ranges := make([]batch.Range, len(runs))
	for k, at := range columns {
		if only := runs[0]; len(runs) == 1 {
			if only.isNew {
				rows.Cols[at] = cells.Cols[k].Slice(only.lo, only.hi)
			}
			continue
		}
		old, values := rows.Cols[at].Flatten(), cells.Cols[k].Slice(0, min(next+1, cells.Len)).Flatten()
		for i, r := range runs {
			if ranges[i] = (batch.Range{Vector: old, Lo: r.lo, Hi: r.hi}); r.isNew {
				ranges[i].Vector = values
			}
		}
		rows.Cols[at] = batch.Concat(old.Type, ranges)
	}
}
