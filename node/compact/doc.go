// Package compact merges the small segments of a partition across deliveries, in the background or on demand.
//
// A [Compactor] uses a [Policy] to choose segment groups (the segments of one delivery or earlier compaction in a
// partition), sorts their rows, and replaces them with one compare-and-swap command. Rows that are no longer live go
// into separate segments until retention expires, so reverts still work and the Iceberg view can copy the others
// as they are. Expired rows are dropped. Where each source has its own patients, large sources are never mixed
// (sources.go).
//
// Jobs use the external sorter instead of merging sorted runs. The sort key may have changed since the inputs were
// written, and with one input open at a time, memory (compact-memory) does not depend on the fan-in.
//
// # Scheduling
//
// Background compaction is tiered. By default tiers are a factor of four apart, a job needs four groups, and segments
// above a quarter of compact-target are left alone. A row is thus rewritten about once per tier, at most six times
// from 64 KiB to 128 MiB. A background job starts only when no query or load is running, and pauses 20 ms per batch
// while one is. [Compactor.Table] ignores tiers and does not pause.
//
// Replaced files stay until retention expires. A group that was itself written from such files, by a compaction or as a
// later version of a delivery, is therefore left alone until they are gone, or until a tier has sixteen of its kind.
// The latest file of a source that amends its results waits for the next one.
// Where sources are merged apart, a pass looks only at those that have changed (scope.go); an hourly one looks at all.
//
// [Compactor.Run] uses one goroutine, Table may be called from any, and one job runs at a time. In a cluster each node
// computes a partition's owner locally (owner.go). There is no lock: if two nodes do the same work, the second
// compare-and-swap fails.
//
// # Failures
//
// Nothing is modified in place. Until the commit the outputs are orphans, like those of an unfinished load. They are
// deleted at once if the command is rejected, but not if the reply is lost. Replaced inputs remain until retention
// expires. Two checks guard against data loss: the column hashes of the input must match the output as read back from
// disk, and the catalog compares each delivery's row count before and after.
package compact
