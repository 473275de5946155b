// Package tiering applies the lifecycles of tables: it lets old segments go cold, brings them back, and retires the
// periods that a table no longer keeps.
//
// A segment goes cold in three steps, and a crash between two of them only leaves a copy too many:
//
//  1. One node reads its object in the mirror and compares the SHA-256 (cool.go).
//  2. That node marks it in the catalog. From then on it has no holders, and is read by ranges.
//  3. Every node asks the mirror once more, and drops its own copy (follow.go).
//
// Each node runs a [Tiering]. Run uses three goroutines, so that a store which hangs does not stop retention, which
// only the leader applies (retention.go). There is no queue: the work is the difference between rules, marks and disk.
package tiering
