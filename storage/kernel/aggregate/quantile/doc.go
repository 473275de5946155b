// Package quantile implements exact MEDIAN, PERCENTILE_CONT and PERCENTILE_DISC.
//
// New returns a state that stores every value: a numberState for integers, decimals and doubles of 64 bits, a
// genericState for texts, and a wideState, which uses one of the two, for longer decimals. Under memory pressure, a
// numberState replaces repeated values with counts (Shrink). A group that still does not fit is finished in several
// passes over its spill file (Select).
//
// The package starts no goroutines.
package quantile
