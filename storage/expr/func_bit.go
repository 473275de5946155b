package expr

import (
	"math/bits"

	"github.com/assaydb/assay/storage/schema"
)

func bitFunctions() []*function {
	op := func(name, doc string, f func(a, b uint64) uint64) *function {
		return &function{
			Function: Function{name, "bit", []string{"number " + name + " number"}, doc, NullStrict, Immutable},
			min:      2,
			max:      2,
			bind:     signature(schema.TypeUint64, "u"),
			row: stateless(func(r *row) error {
				r.setInt(int64(f(uint64(r.i64(0)), uint64(r.i64(1)))))
				return nil
			}),
		}
	}
	return []*function{
		op("&", "Bits set in both, as BIGINT UNSIGNED.", func(a, b uint64) uint64 { return a & b }),
		op("|", "Bits set in either, as BIGINT UNSIGNED.", func(a, b uint64) uint64 { return a | b }),
		op("^", "Bits set in one but not both, as BIGINT UNSIGNED.", func(a, b uint64) uint64 { return a ^ b }),
		op("<<", "Shifts left; 0 for 64 places or more.", func(a, b uint64) uint64 { return a << b }),
		op(">>", "Shifts right; 0 for 64 places or more.", func(a, b uint64) uint64 { return a >> b }),
		{
			Function: Function{
				"~", "bit", []string{"~number"}, "All bits inverted, as BIGINT UNSIGNED.", NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: signature(schema.TypeUint64, "u"),
			row:  stateless(func(r *row) error { r.setInt(^r.i64(0)); return nil }),
		},
		{
			Function: Function{
				"bit_count", "bit", []string{"BIT_COUNT(number)"}, "The number of bits set.", NullStrict, Immutable,
			},
			min:  1,
			max:  1,
			bind: signature(schema.TypeInt64, "u"),
			row:  stateless(func(r *row) error { r.setInt(int64(bits.OnesCount64(uint64(r.i64(0))))); return nil }),
		},
	}
}
