package aggregate

import "github.com/assaydb/assay/storage/decimal"

// The scatter kernels update one group per row, and prefetch the group of a later row: with 100,000 groups that makes
// them twice as fast, and Go has no prefetch. Each returns the number of rows it took. It stops before a sum that
// overflows or an index out of range, and leaves the last rows, so the caller continues row by row. groups must be as
// long as the values or codes.

//go:noescape
func scatterValues(cells []sumCell, values []int64, groups []int32) int

//go:noescape
func scatterEntries(cells []sumCell, entries []int64, codes, groups []int32) int

//go:noescape
func scatterOnes(counts []int64, groups []int32) int

// scatterWide adds to sums of three words, of which there must be as many as counts.
//
//go:noescape
func scatterWide(sums []uint64, counts []int64, values []decimal.Int128, groups []int32) int
