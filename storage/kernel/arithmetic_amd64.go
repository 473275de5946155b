package kernel

import "github.com/assaydb/assay/storage/decimal"

// boundsInt64AVX2 writes the minima and then the maxima of the eight positions in blocks of eight values.
//
//go:noescape
func boundsInt64AVX2(lanes *[16]int64, values *int64, blocks int)

//go:noescape
func boundsUint32AVX2(lanes *[16]uint32, values *uint32, blocks int)

// sumHalvesAVX2 leaves four sums of blocks >= 1 of eight values, then four of their upper halves plus 2^31.
//
//go:noescape
func sumHalvesAVX2(lanes *[8]int64, values *int64, blocks int)

// mulSigned is Mul for n >= 1 values. Go has no signed multiplication that reports overflow or has 128 bits.
//
//go:noescape
func mulSigned(dst, a, b *int64, n int) (overflow bool)

// mulSignedWide is MulWide for n >= 1 values.
//
//go:noescape
func mulSignedWide(dst *decimal.Int128, a, b *int64, n int)

// addOffsetsAVX2 is Offsets.Widen for blocks of 16 values and a step below 2^32.
//
//go:noescape
func addOffsetsAVX2(dst *int64, n *uint32, blocks int, base, step int64)

// divRemAVX2 is DivRem for blocks of four values. It adds half times the divisor to each magnitude.
//
//go:noescape
func divRemAVX2(q, rest, a, b *int64, blocks int, factor, half float64)

// divConstAVX2 is DivConst for blocks of four values within DivRemBits. It adds above to each positive value and below
// to each negative one.
//
//go:noescape
func divConstAVX2(dst, a *int64, blocks int, d, above, below float64)

// narrowOffsetsAVX2 is Offsets.narrow for blocks of four values without NULLs. middle is the value of offset 2^31.
//
//go:noescape
func narrowOffsetsAVX2(dst *uint32, values *int64, blocks int, middle, step int64, perStep float64) bool
