package kernel

// These kernels take one or more blocks of four values.

// compareDoublesAVX2 is CompareFloat. b advances by step bytes per block.
//
//go:noescape
func compareDoublesAVX2(dst *int64, a, b *float64, blocks, step int, outcomes *[4]int64)

//go:noescape
func floatKeysAVX2(dst *int64, a *float64, blocks int)

//go:noescape
func combineDoublesAVX2(dst, a, b *float64, blocks int, op byte) (finite bool)

// scaledLogsAVX2 is logOf(x).times(factor). hi is NaN unless x is positive and normal.
//
//go:noescape
func scaledLogsAVX2(hi, lo, x *float64, blocks int, factor *pair, table *powStep, k *powConstants)

// expsAVX2 is expOf, or NaN near and beyond the ends of the range. dst may be hi.
//
//go:noescape
func expsAVX2(dst, hi, lo *float64, blocks int, table *powStep, k *powConstants)
