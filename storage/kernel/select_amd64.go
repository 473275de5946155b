package kernel

import "golang.org/x/sys/cpu"

// haveSIMD reports whether the CPU supports the assembly of this package.
var haveSIMD = cpu.X86.HasAVX2 && cpu.X86.HasBMI2 && cpu.X86.HasFMA && cpu.X86.HasPOPCNT

// selectInt64AVX2 writes the rows among blocks of eight for which a+bias <= most. It returns the number written. All
// kernels here require blocks >= 1.
//
//go:noescape
func selectInt64AVX2(dst *int32, a *int64, blocks int, bias, most int64, lanes *[256]uint64) int

// selectRangeAVX2 writes the rows that are not NULL and whose code is in [lo, lo+most]. valid may be nil.
//
//go:noescape
func selectRangeAVX2(dst, codes *int32, blocks int, lo int32, most uint32, valid *byte, lanes *[256]uint64) int

// selectBitsAVX2 writes the rows whose code, below 256, has its bit set, and which are valid.
//
//go:noescape
func selectBitsAVX2(dst, codes *int32, blocks int, bits *[8]uint32, valid *byte, lanes *[256]uint64) int

// selectTableAVX2 writes the rows whose code has a 1 in a table that ends at last, and which are valid. It loads entry
// by entry, since microcode makes the gather instructions of many processors slower than that.
//
//go:noescape
func selectTableAVX2(dst, codes *int32, blocks int, table *byte, last uint32, valid *byte, lanes *[256]uint64) int

// findPairAVX2 returns the first i < 32*blocks with a[i] == first and a[i+gap] == other, or 32*blocks if
// there is none.
//
//go:noescape
func findPairAVX2(a *byte, blocks, gap int, first, other uint64) int

// widenAVX2 zero-extends blocks of 32 codes of width bytes.
//
//go:noescape
func widenAVX2(dst *int32, narrow *byte, blocks, width int)

// narrowAVX2 is the inverse, for blocks of 16 codes.
//
//go:noescape
func narrowAVX2(dst *byte, codes *int32, blocks, width int)

// compactAVX2 writes those elements among blocks of eight that are valid, and returns their number.
//
//go:noescape
func compactAVX2(dst, src *int32, valid *byte, blocks int, lanes *[256]uint64) int

// selectPairsAVX2 writes those rows among blocks of eight for which a is equal to b, or else greater; the others if
// flip is 255.
//
//go:noescape
func selectPairsAVX2(dst, rows *int32, a, b *int64, blocks int, equal bool, flip uint64, lanes *[256]uint64) int

// selectChangesAVX2 writes the rows whose code differs from the one before. codes points at row first, which is not 0.
//
//go:noescape
func selectChangesAVX2(dst, codes *int32, blocks int, first int32, lanes *[256]uint64) int
