// Package schedule runs stored statements when they are due, and keeps materialized views current.
//
// A [Spec] is a definition in raft/saved. Beside it the catalog holds one record of progress: how far its trigger has
// been followed, and each [Run] that has not ended. Every step is a compare-and-swap on that record:
//
//	enqueue   moves the trigger's cursor and adds the run, in one write, so no due run is lost or doubled
//	claim     counts the attempt; the count is a fencing token for all later steps
//	finish    moves the run to the history, or sets the time of its retry
//
// The Raft leader takes these steps. It claims at once what its predecessor left running, without a lease, because an
// attempt can safely be repeated: a statement has the run's ID as its idempotency key, a file is created only if it is
// absent, and a notice carries the ID.
//
// A schedule that tells of each row once has a second record, with short hashes of the keys that its last run found
// (seen.go). It changes in the write that makes the notice owed. A notice links to a [Finding].
//
// A materialized view needs no such record. The catalog says that it is behind until a refresh commits.
//
// [Scheduler.Run] starts one goroutine for each attempt and waits for them. The methods in manage.go work on any node.
package schedule
