// Package pipeline runs one plan fragment on one node. Run translates the fragment's nodes into operators, and pushes
// top-N limits, runtime join filters and encoding hints down into the scans.
//
// No operator runs before the first call to Next. From then on, up to Env.Parallelism goroutines work on each pipeline.
// A fragment returns the same rows for any parallelism, batch size or sufficient memory grant, though in no particular
// order unless it sorts. The tests of this package check that for all operators.
package pipeline
