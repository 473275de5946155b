//go:build !amd64

package aggregate

import "github.com/assaydb/assay/storage/decimal"

// Without scatter kernels, the callers take every row.

func scatterValues([]sumCell, []int64, []int32) int                { return 0 }
func scatterEntries(_ []sumCell, _ []int64, _, _ []int32) int      { return 0 }
func scatterOnes([]int64, []int32) int                             { return 0 }
func scatterWide([]uint64, []int64, []decimal.Int128, []int32) int { return 0 }
