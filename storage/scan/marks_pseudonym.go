package scan

import (
	"math/bits"
	"slices"

	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// pseudonymTest compares a pseudonym with constants. Its marks are a fingerprint of each row's pseudonym, so they serve
// the search for any patient.
type pseudonymTest struct {
	hash   *expr.Call
	wanted []int32  // fingerprints, ascending
	filter []uint64 // a bit for the low bits of each, which spares most rows the search
}

func asPseudonymTest(e expr.Expr) markedTest {
	switch x := e.(type) {
	case *expr.In:
		if !x.Negate {
			return newPseudonymTest(x.Operand, x.List...)
		}
	case *expr.Call:
		for i, operand := range x.Operands {
			if constant, ok := operand.(*expr.Literal); ok && x.Name == "=" {
				return newPseudonymTest(x.Operands[1-i], constant.Value)
			}
		}
	}
	return nil
}

func newPseudonymTest(operand expr.Expr, constants ...schema.Value) markedTest {
	t := pseudonymTest{hash: costlyCall(operand, expr.KeyedHash)}
	if t.hash == nil {
		return nil
	}
	for _, c := range constants {
		t.wanted = append(t.wanted, int32(xxh3.HashString(c.S)))
	}
	slices.Sort(t.wanted)
	t.filter = make([]uint64, 1<<bits.Len(uint(len(constants))))
	for _, mark := range t.wanted {
		t.filter[int(mark>>6)&(len(t.filter)-1)] |= 1 << (mark & 63)
	}
	return t
}

func (t pseudonymTest) call() *expr.Call { return t.hash }

func (pseudonymTest) mark(pseudonyms *batch.Vector) []int32 {
	marks := make([]int32, pseudonyms.Len)
	for i := range marks {
		if !pseudonyms.IsNull(i) {
			marks[i] = int32(xxh3.Hash(pseudonyms.Bytes(i)))
		}
	}
	return marks
}

func (t pseudonymTest) narrow(dst, rows, marks []int32) ([]int32, bool) {
	if len(t.wanted) == 1 && !slices.Contains(marks, t.wanted[0]) {
		return dst, true
	}
	for _, row := range rows {
		mark := marks[row]
		if t.filter[int(mark>>6)&(len(t.filter)-1)]>>(mark&63)&1 == 0 {
			continue
		}
		if _, found := slices.BinarySearch(t.wanted, mark); found {
			dst = append(dst, row)
		}
	}
	return dst, false
}
