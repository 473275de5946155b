// Package covering keeps this node's covering indexes: for each table of results that is sorted by test and has many
// small hospitals, a second copy of their rows in a few files, each in the order of tests across all of them. A
// question about one test then reads a few pages, and not a segment of each hospital. planner/DESIGN.md has the design.
//
//	indexer.go   the loop, what queries ask for, and what an erasure removes
//	view.go      which deliveries of a snapshot the files stand for
//	policy.go    which tables and deliveries are indexed, and which files are merged
//	write.go     sorts the rows of one file
//	manifest.go  the record beside a file, and the files on the disk
//
// The index is a cache. No other node, no backup and no record of the catalog knows of it, and a failure never makes an
// answer wrong: a view is derived from the query's own snapshot, and the query reads the segments for what it lacks.
//
// [Indexer.Run] uses one goroutine. The other methods may be called from any.
//
// Test it with: make test PKG="./node ./node/covering" RUN=Index
package covering
