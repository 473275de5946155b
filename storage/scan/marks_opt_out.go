package scan

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// optOutTest is NOT IsListed(identifier, source, set). Its marks are the listed rows.
type optOutTest struct{ listed *expr.Call }

func asOptOutTest(e expr.Expr) markedTest {
	if not, ok := e.(*expr.Logic); ok && not.Op == expr.Not {
		if listed := costlyCall(not.Operands[0], expr.IsListed); listed != nil {
			return optOutTest{listed}
		}
	}
	return nil
}

func (t optOutTest) call() *expr.Call { return t.listed }

func (optOutTest) mark(listed *batch.Vector) (rows []int32) {
	for i := range listed.Len {
		if listed.IsNull(i) || listed.Int64(i) != 0 {
			rows = append(rows, int32(i))
		}
	}
	return rows
}

func (optOutTest) narrow(dst, rows, marks []int32) ([]int32, bool) {
	return appendExcept(dst, rows, marks), true
}

// appendExcept appends the rows that are not among others. Both ascend.
func appendExcept(dst, rows, others []int32) []int32 {
	for _, other := range others {
		if len(rows) == 0 || other < rows[0] {
			continue
		}
		// Without gaps, row 17 of [12 13 14 ...] is at 5. With gaps it can only come earlier.
		at := min(int(other-rows[0]), len(rows)-1)
		found := rows[at] == other
		if !found {
			at, found = slices.BinarySearch(rows[:at+1], other)
		}
		dst = append(dst, rows[:at]...)
		if rows = rows[at:]; found {
			rows = rows[1:]
		}
	}
	return append(dst, rows...)
}
