// Package sorting implements the operators that order rows: external sort and top-N (NewSort), the k-way merge of
// sorted streams (NewMerge), and windows (NewWindow), whose functions are in storage/kernel/window.
//
// All use a rowOrder, which breaks ties by the remaining columns and so makes results deterministic. Input is drained
// by one goroutine per worker, each with its own sorter. A sortPolicy (topN or windowInput) decides which rows a
// sorter keeps, and a radixSorter orders them. A window with fewer parts than threads sorts each with helpers. The
// workers of a top-N share a topBound, which they pass on to the scans below; NewKeyLimit lends one to an aggregation.
package sorting
