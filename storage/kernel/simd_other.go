//go:build !amd64

package kernel

import "github.com/assaydb/assay/storage/decimal"

const haveSIMD = false

func selectInt64AVX2(*int32, *int64, int, int64, int64, *[256]uint64) int { return 0 }

func selectRangeAVX2(_, _ *int32, _ int, _ int32, _ uint32, _ *byte, _ *[256]uint64) int { return 0 }

func selectBitsAVX2(_, _ *int32, _ int, _ *[8]uint32, _ *byte, _ *[256]uint64) int { return 0 }

func selectTableAVX2(_, _ *int32, _ int, _ *byte, _ uint32, _ *byte, _ *[256]uint64) int { return 0 }

func findPairAVX2(*byte, int, int, uint64, uint64) int { return 0 }

func widenAVX2(*int32, *byte, int, int) {}

func narrowAVX2(*byte, *int32, int, int) {}

func compactAVX2(_, _ *int32, _ *byte, _ int, _ *[256]uint64) int { return 0 }

func boundsInt64AVX2(*[16]int64, *int64, int) {}

func boundsUint32AVX2(*[16]uint32, *uint32, int) {}

func sumHalvesAVX2(*[8]int64, *int64, int) {}

func mulSigned(_, _, _ *int64, _ int) bool { return false }

func mulSignedWide(_ *decimal.Int128, _, _ *int64, _ int) {}

func testBits(*byte, *int64, int, *uint64, uint64, uint64) {}

func addOffsetsAVX2(*int64, *uint32, int, int64, int64) {}

func narrowOffsetsAVX2(_ *uint32, _ *int64, _ int, _, _ int64, _ float64) bool { return false }

func dayCodesAVX2(_ *int32, _ *int64, _ int, _ int64, _ int, _ float64, _ *int32, _ int) bool {
	return false
}

func clockUnitsAVX2(_ *int32, _ *int64, _ int, _ int64, _ int, _, _, _ float64) {}

func divRemAVX2(_, _, _, _ *int64, _ int, _, _ float64) {}

func divConstAVX2(_, _ *int64, _ int, _, _, _ float64) {}

func selectPairsAVX2(_, _ *int32, _, _ *int64, _ int, _ bool, _ uint64, _ *[256]uint64) int { return 0 }

func compareDoublesAVX2(_ *int64, _, _ *float64, _, _ int, _ *[4]int64) {}

func floatKeysAVX2(*int64, *float64, int) {}

func combineDoublesAVX2(_, _, _ *float64, _ int, _ byte) bool { return false }

func scaledLogsAVX2(_, _, _ *float64, _ int, _ *pair, _ *powStep, _ *powConstants) {}

func expsAVX2(_, _, _ *float64, _ int, _ *powStep, _ *powConstants) {}

func selectChangesAVX2(_, _ *int32, _ int, _ int32, _ *[256]uint64) int { return 0 }

func translateAVX2(_, _ *int32, _ int, _ *SmallTable) {}

func packSmallAVX2(*uint64, *int32, *byte, int, *SmallTable, uint) {}
