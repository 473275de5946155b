// Package extsort is a stable external sort for batches.
//
// A Sorter buffers batches up to half its memory, or as far as the node's shared budget allows. It radix-sorts them on
// normalized keys, and spills them as a run of checksummed column blocks. Sort returns an Iterator that merges the runs
// with the rows still in memory.
// Dictionary-encoded columns stay encoded and are compared by the rank of their entries.
//
// One goroutine spills while the caller keeps adding, and one merges ahead of the Iterator, unless Config.Serial is
// set. Close stops both and removes the files. Neither type is safe for concurrent use.
// Sorting a run and copying its columns are shared among the processors; see package spread.
package extsort
