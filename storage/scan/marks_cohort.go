package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// cohortTest is InCohort(identifier, source, cohort). Its marks have a bit for each row.
type cohortTest struct{ member *expr.Call }

func (t cohortTest) call() *expr.Call { return t.member }

func (cohortTest) mark(member *batch.Vector) []int32 {
	bits := make([]int32, (member.Len+31)/32)
	for i, in := range member.Flatten().I[:member.Len] { // it is never NULL
		bits[i/32] |= int32(in) << (i % 32)
	}
	return bits
}

func (cohortTest) narrow(dst, rows, bits []int32) ([]int32, bool) {
	n := len(dst)
	dst = slices.Grow(dst, len(rows))[:n+len(rows)]
	for _, row := range rows {
		dst[n] = row
		n += int(bits[row>>5] >> (row & 31) & 1)
	}
	return dst[:n], true
}
