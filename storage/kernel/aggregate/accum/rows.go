package accum

import "github.com/assaydb/assay/storage/batch"

// Rows selects the input rows of the argument columns and assigns them to groups. The k-th input row is row Sel[k], or
// row k if Sel is nil.
//
// At most one of Groups and Runs is set; with neither, all rows go to group 0. Groups = [7 7 7 2] and Runs = [{3 7} {4
// 2}] mean the same.
type Rows struct {
	Len    int     // number of input rows; len(Sel) if that is set
	Sel    []int32 // ascending, unless no argument is run-length encoded
	Groups []int32
	Runs   []Run
}

// Run assigns the input rows from the previous run's End up to End (exclusive) to one group.
type Run struct {
	End   int32
	Group int32
}

// AsRuns returns the rows as runs, or nil if they have per-row groups. one provides the storage for a single run.
func (r *Rows) AsRuns(one *[1]Run) []Run {
	if r.Groups != nil {
		return nil
	}
	if r.Runs != nil {
		return r.Runs
	}
	one[0] = Run{End: int32(r.Len)}
	return one[:]
}

// Group returns the group of the k-th input row. run is the caller's cursor into Runs; k must not decrease.
func (r *Rows) Group(k int, run *int) int32 {
	if r.Groups != nil {
		return r.Groups[k]
	}
	if r.Runs == nil {
		return 0
	}
	for int32(k) >= r.Runs[*run].End {
		*run++
	}
	return r.Runs[*run].Group
}

// Row returns the physical row of the k-th input row.
func (r *Rows) Row(k int) int {
	if r.Sel != nil {
		return int(r.Sel[k])
	}
	return k
}

// Each calls f for every input row where v is not NULL, or for every row if v is nil. It suits slow paths over any
// encoding.
func (r *Rows) Each(v *batch.Vector, f func(row int, group int32)) {
	run := 0
	for k := range r.Len {
		g, row := r.Group(k, &run), r.Row(k)
		if v == nil || !v.IsNull(row) {
			f(row, g)
		}
	}
}

// AnyNull reports whether any argument is NULL in the given row.
func AnyNull(args []*batch.Vector, row int) bool {
	for _, v := range args {
		if v.IsNull(row) {
			return true
		}
	}
	return false
}

// GroupIDs returns the IDs 0 to n-1.
func GroupIDs(n int) []int32 {
	groups := make([]int32, n)
	for g := range groups {
		groups[g] = int32(g)
	}
	return groups
}
