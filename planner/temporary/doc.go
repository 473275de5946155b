// Package temporary holds the temporary tables of connections in memory.
//
// A [Pool] bounds those of one node. Each connection has its own [Tables], which belong to its goroutine. A [Table] is
// an immutable value: an [Edit] builds the next version, so a failed statement changes nothing, a running query keeps
// its rows, and ROLLBACK only has to put an earlier version back. Nothing reaches a disk or the catalog, so nothing is
// left after a crash. The package starts no goroutines.
package temporary
