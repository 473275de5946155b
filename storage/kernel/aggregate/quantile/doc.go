// Package quantile implements exact MEDIAN, PERCENTILE_CONT and PERCENTILE_DISC.
//
// New returns a state that appends every value to a valueLog of the narrowest type that holds its batch: 32 bits, 64
// bits, or the argument's own type, a text or a 128-bit decimal. A result is selected from one group's values, without
// sorting them. Numbers of 64 bits may also be counted by value, if they come pre-aggregated or memory is short
// (Shrink). A group that still does not fit is finished in several passes over its spill file (Select).
// NewWeighted returns a state that counts each value by a weight which the statement gives.
//
// The package starts no goroutines.
package quantile
