// Package sink writes batches into a draft as sorted, partitioned segments, and proves that they arrived intact.
//
// Write passes rows straight through, or sorts them in bounded memory: all at once if the table has partitions, and
// segment by segment if it has only a sort key. Totals hashes the rows on their way in, for comparison with the
// segments read back from disk. Nothing here is safe for concurrent use.
//
// Test it with: make test PKG=./ingest
package sink
