// Package storage is one node's segment store. It writes segments so that an acknowledged delivery survives a power
// cut, opens them for queries, detects corruption, and heals it from a replica or the mirror.
//
// [Open] returns the [Store] of a data directory. [Store.Begin] starts a [Draft], which receives the rows of one
// delivery partition by partition and is then sealed or aborted. [Store.Scan] reads segments. The file format is in
// package segment, predicate evaluation in package scan.
//
// More than half of this directory computes rather than stores: expr evaluates expressions, and kernel has the
// aggregates and windows. They lie here because a scan filters and aggregates its pages.
//
// A Store is safe for concurrent use and has no background goroutines. A Draft is used by one goroutine at a time; it
// syncs and verifies completed files in goroutines that exit before Finish or Abort returns.
package storage
