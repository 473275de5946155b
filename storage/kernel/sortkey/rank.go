package sortkey

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Rank maps a value of a flat vector, which is not NULL, to an integer. A larger value never has a smaller rank. Values
// share a rank only if they are texts with the same first eight bytes, or decimals beyond 64 bits.
func Rank(v *batch.Vector, row int) uint64 {
	switch v.Type.Class() {
	case schema.ClassBytes:
		return Text(v.Data[v.Off[row]:v.Off[row+1]])
	case schema.ClassFloat64:
		return Float64(v.F[row])
	case schema.ClassInt128:
		switch w := v.W[row]; {
		case w.Hi == int64(w.Lo)>>63:
			return Int64(int64(w.Lo), false)
		case w.Hi < 0:
			return 0
		}
		return math.MaxUint64
	}
	return Int64(v.I[row], v.Type.Kind == schema.Uint64)
}
