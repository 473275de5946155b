package join

import (
	"slices"
	"sync/atomic"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// arrange puts the rows of each group next to each other in the table's columns. That costs a cache miss per row and
// column, and saves one per pair and column.
func (j *hashJoin) arrange(t *hashTable) error {
	if j.marksGroups && j.node.Cond == nil {
		return nil // needs only groupOf
	}
	defer func() { t.groupOf = nil }()
	if t.unique || j.node.Cond == nil && !j.node.Kind.Pairs() {
		return nil // the group is the row, or a match is all that counts
	}

	workers := j.buildWorkers(t)
	order, err := j.listGroups(t, min(workers, maxListWorkers))
	if err == nil && j.node.Kind == fragment.AsofJoin {
		err = j.sortByTime(t, order, workers)
	} else if err == nil {
		err = j.indexRanges(t, order)
	}
	if err != nil || slices.IsSorted(order) {
		return err
	}

	wayJoinArranged.Hit()
	read, next := j.readColumns(), atomic.Int64{}
	return j.rt.Parallel(min(workers, len(t.cols)), func(int) error {
		for i := int(next.Add(1)) - 1; i < len(t.cols) && j.rt.Err() == nil; i = int(next.Add(1)) - 1 {
			if read[i] {
				t.cols[i] = t.cols[i].Gather(order)
			} else {
				t.cols[i] = batch.NewConst(schema.NullValue(t.cols[i].Type), t.rows)
			}
		}
		return j.rt.Err()
	})
}

// maxListWorkers bounds the workers of listGroups, since each reads all of groupOf.
const maxListWorkers = 8

// listGroups sets groupStart, and returns all rows in the order of their groups. Those without one come last.
func (j *hashJoin) listGroups(t *hashTable, workers int) (order []int32, err error) {
	start, order := make([]int32, t.groups+2), make([]int32, t.rows)
	err = j.rt.Parallel(workers, func(w int) error {
		t.eachShare(w, workers, func(_, groups []int32) {
			for _, g := range groups {
				start[g+2]++
			}
		})
		return nil
	})
	if err != nil {
		return nil, err
	}
	for g := range t.groups {
		start[g+2] += start[g+1]
	}

	for row, at := 0, int(start[t.groups+1]); at < t.rows; row++ {
		if t.groupOf[row] < 0 {
			order[at] = int32(row)
			at++
		}
	}
	t.groupStart = start[:t.groups+1]
	return order, j.rt.Parallel(workers, func(w int) error {
		t.eachShare(w, workers, func(rows, groups []int32) {
			for i, g := range groups { // apart from the stores below, so that the cache misses overlap
				groups[i] = start[g+1]
				start[g+1]++ // from the start of the group to that of the next
			}
			for i, at := range groups {
				order[at] = rows[i]
			}
		})
		return nil
	})
}

// eachShare calls f, a few at a time, with the rows whose groups belong to one of several workers, and those groups.
// Groups are dealt in stretches, so that workers seldom write to the same cache line.
func (t *hashTable) eachShare(worker, workers int, f func(rows, groups []int32)) {
	const stretchBits, stretches = 10, 64
	var mine [stretches]uint
	for i := worker; i < stretches; i += workers {
		mine[i] = 1
	}

	var rows, groups [prefetchRows]int32
	for lo := 0; lo < t.rows; lo += prefetchRows {
		n := uint(0)
		for i, g := range t.groupOf[lo:min(lo+prefetchRows, t.rows)] {
			rows[n%prefetchRows], groups[n%prefetchRows] = int32(lo+i), g
			n += mine[uint(g>>stretchBits)%stretches] & bit(g >= 0)
		}
		f(rows[:n], groups[:n])
	}
}
