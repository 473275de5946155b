package kernel

// clockUnitsAVX2 writes ((x+bias)>>shift) * perUnit, rounded down, modulo cycle, for blocks of four.
//
//go:noescape
func clockUnitsAVX2(dst *int32, x *int64, blocks int, bias int64, shift int, perUnit, cycle, perCycle float64)

// dayCodesAVX2 writes table[((x-lo)>>shift) * perDay], or -1 outside the table's days, for blocks of eight. It reports
// whether any code is negative.
//
//go:noescape
func dayCodesAVX2(dst *int32, x *int64, blocks int, lo int64, shift int, perDay float64, table *int32, days int) bool
