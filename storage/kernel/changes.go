package kernel

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// MarkChanges sets dst[i] to 1 where row i of v differs from the row before it, and leaves the rest of dst alone. As in
// GROUP BY, NULL equals NULL, NaN equals NaN and -0 equals 0.
func MarkChanges(dst []byte, v *batch.Vector) {
	switch class := v.Type.Class(); {
	case v.Enc == batch.Const:
	case v.Enc == batch.Runs:
		MarkChanges(dst, v.Flatten())
	case v.Enc == batch.Dict:
		markChangedNumbers(dst, v.Codes, v.Valid)
	case v.Enc == batch.Numbered:
		markChangedNumbers(dst, v.N, v.Valid)
	case v.Enc == batch.UUIDs || class == schema.ClassInt128:
		markChangedNumbers(dst, v.W, v.Valid)
	case class == schema.ClassInt64:
		markChangedNumbers(dst, v.I, v.Valid)
	case class == schema.ClassFloat64:
		markChangedNumbers(dst, v.F, v.Valid)
	default:
		markChangedTexts(dst, v)
	}
}

// markChangedNumbers has no branch on the values, since ties are hard to predict.
func markChangedNumbers[T comparable](dst []byte, values []T, valid []byte) {
	values = values[:len(dst)]
	for i := 1; i < len(dst); i++ {
		x, y := values[i], values[i-1]
		changed := byte(b2i(x != y) & (b2i(x == x) | b2i(y == y)))
		if valid != nil {
			changed = valid[i] ^ valid[i-1] | changed&valid[i]
		}
		dst[i] |= changed
	}
}

func markChangedTexts(dst []byte, v *batch.Vector) {
	data, off, valid := v.Data, v.Off[:len(dst)+1], v.Valid
	for i := 1; i < len(dst); i++ {
		switch {
		case dst[i] != 0:
		case valid != nil && valid[i]&valid[i-1] == 0:
			dst[i] = valid[i] | valid[i-1]
		default:
			dst[i] = byte(b2i(!bytes.Equal(data[off[i-1]:off[i]], data[off[i]:off[i+1]])))
		}
	}
}
