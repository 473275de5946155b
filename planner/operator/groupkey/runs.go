package groupkey

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// Runs splits the selected rows of a batch into runs of equal keys, using the columns' run metadata. If one column
// changes at row 40 and another at row 70 of 100, Heads is [0 40 70] and Ends is [40 70 100].
type Runs struct {
	Heads   []int32    // the first row of each run
	Ends    []int32    // the number of selected rows up to the end of each run
	scratch [2][]int32 // for merging run boundaries
}

// HasRuns reports whether v is constant or carries run boundaries.
func HasRuns(v *batch.Vector) bool { return v.Enc == batch.Const || v.CodeRuns() != nil }

// Split finds the runs in which no column changes. All columns must satisfy HasRuns. It returns false, and no runs, if
// their average length is below mean.
func (s *Runs) Split(b *batch.Batch, cols []*batch.Vector, mean int) bool {
	ends := append(s.scratch[0][:0], int32(b.Len))
	other := s.scratch[1]
	for _, v := range cols {
		if v.Enc != batch.Const {
			other = kernel.MergeEnds(other[:0], ends, v.CodeRuns())
			ends, other = other, ends
		}
	}

	s.scratch = [2][]int32{ends, other}
	s.Heads, s.Ends = s.Heads[:0], s.Ends[:0]
	if len(ends)*mean > b.NumSelected() {
		return false
	}

	at := int32(0)
	for _, end := range ends {
		head, next := at, end
		if b.Sel != nil {
			if int(at) == len(b.Sel) {
				break
			}
			head, next = b.Sel[at], at+countBefore(b.Sel[at:], end)
		}
		if next > at {
			s.Heads, s.Ends = append(s.Heads, head), append(s.Ends, next)
			at = next
		}
	}
	return true
}

// countBefore counts the rows below end. It gallops, because most runs are short.
func countBefore(rows []int32, end int32) int32 {
	step := 1
	for step < len(rows) && rows[step] < end {
		step *= 2
	}

	lo, hi := 0, min(step+1, len(rows))
	for lo < hi {
		mid := int(uint(lo+hi) >> 1)
		if rows[mid] < end {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return int32(lo)
}
