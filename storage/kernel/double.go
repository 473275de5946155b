package kernel

// vectorBlocks returns how many blocks of four among n values the vector units take.
func vectorBlocks(n int) int {
	if !haveSIMD {
		return 0
	}
	return n / 4
}

// CompareFloat writes 1 to dst[i] where a[i] op b[i] in SQL's order of doubles.
func CompareFloat(op Op, dst []int64, a, b []float64) {
	dst, b = dst[:len(a)], b[:len(a)]
	outcomes, blocks := op.Outcomes(), vectorBlocks(len(a))
	if blocks > 0 {
		compareDoublesAVX2(&dst[0], &a[0], &b[0], blocks, 32, &outcomes)
	}
	for i := 4 * blocks; i < len(a); i++ {
		dst[i] = outcomes[orderOf(a[i], b[i])]
	}
}

// CompareFloatConst writes 1 to dst[i] where a[i] op c in SQL's order of doubles.
func CompareFloatConst(op Op, dst []int64, a []float64, c float64) {
	dst = dst[:len(a)]
	outcomes, blocks, b := op.Outcomes(), vectorBlocks(len(a)), [4]float64{c, c, c, c}
	if blocks > 0 {
		compareDoublesAVX2(&dst[0], &a[0], &b[0], blocks, 0, &outcomes)
	}
	for i := 4 * blocks; i < len(a); i++ {
		dst[i] = outcomes[orderOf(a[i], c)]
	}
}

// orderOf returns the index among Op.Outcomes.
func orderOf(x, y float64) int64 {
	return (1 + b2i(x > y) - b2i(x < y) + b2i(x != x) - b2i(y != y)) & 3
}

// FloatKeys writes the FloatKey of each value.
func FloatKeys(dst []int64, a []float64) {
	dst = dst[:len(a)]
	blocks := vectorBlocks(len(a))
	if blocks > 0 {
		floatKeysAVX2(&dst[0], &a[0], blocks)
	}
	for i := 4 * blocks; i < len(a); i++ {
		dst[i] = FloatKey(a[i])
	}
}

// CombineFloats writes a[i] op b[i] for an op among + - *, and reports whether all are finite. No product is -0.
func CombineFloats(op byte, dst, a, b []float64) (finite bool) {
	dst, b = dst[:len(a)], b[:len(a)]
	blocks := vectorBlocks(len(a))
	finite = blocks == 0 || combineDoublesAVX2(&dst[0], &a[0], &b[0], blocks, op)
	for i := 4 * blocks; i < len(a); i++ {
		switch op {
		case '+':
			dst[i] = a[i] + b[i]
		case '-':
			dst[i] = a[i] - b[i]
		default:
			dst[i] = float64(a[i]*b[i]) + 0
		}
		finite = finite && dst[i]-dst[i] == 0
	}
	return finite
}
