package kernel

import "github.com/assaydb/assay/storage/decimal"

// Sum returns the exact sum of fewer than 2^31 values. The sum of their upper halves cannot wrap around, and leaves
// less than 2^63 unknown, which the sum that does wrap around supplies.
func Sum(values []int64) decimal.Int128 {
	var wrapped, upper int64
	if blocks := len(values) / 8; haveSIMD && len(values) >= simdRows {
		var lanes [8]int64
		sumHalvesAVX2(&lanes, &values[0], blocks)
		wrapped = lanes[0] + lanes[1] + lanes[2] + lanes[3]
		upper = lanes[4] + lanes[5] + lanes[6] + lanes[7] - int64(8*blocks)<<31
		values = values[8*blocks:]
	}
	for _, x := range values {
		wrapped += x
		upper += x >> 32
	}
	sum, _ := decimal.Int128{Hi: upper >> 32, Lo: uint64(upper) << 32}.Add(decimal.FromInt64(wrapped - upper<<32))
	return sum
}
