package kernel

// clockUnitsAVX2 writes ((x+bias)>>shift) * perUnit, rounded down, modulo cycle, for blocks of four.
//
//go:noescape
func clockUnitsAVX2(dst *int32, x *int64, blocks int, bias int64, shift int, perUnit, cycle, perCycle float64)
