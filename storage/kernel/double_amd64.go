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
