// Package accum defines the accumulator contract, and the building blocks that all aggregate functions share.
//
// A State holds one aggregate for many groups. Update adds the input rows that Rows describes, Absorb merges another
// state of the same process, AppendState and Merge carry partial states over the network or through a spill file, and
// Result produces the final values. Optional interfaces such as Weighted, Divisible and Finalizer add capabilities. A
// Loader turns a vector of any encoding into a plain slice.
//
// A State belongs to one goroutine at a time, except where a method says otherwise, and starts none.
//
// Test it with: make test PKG=./storage/kernel/aggregate
package accum
