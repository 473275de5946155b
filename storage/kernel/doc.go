// Package kernel provides the basic vectorized loops: comparison and selection, checked arithmetic, validity masks,
// hashing, substring search, calendar fields, powers and logarithms.
//
// A kernel works on plain slices of one class, with no interface calls, allocations or errors in its loop. Overflow is
// reported for the whole slice, and the caller finds the row. Kernels run on the caller's goroutine. The tests compare
// each with a scalar reference.
package kernel
