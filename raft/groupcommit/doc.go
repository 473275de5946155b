// Package groupcommit lets the records that queries cause share their catalog commands.
//
// A commit costs about as much CPU time as a tiny query, nearly all of it for syncing the Raft log. So a node has one
// [Writer], of which the audit log and the usage ledger are each a [Member]. Whatever they collect during one commit
// goes into the next, as one catalog.WriteRecords that every release can apply.
//
// Each [Batch] is applied exactly once. A proposal that reported an error may still be applied, so a batch expects the
// old head record of its member and puts a new one. Finding the new head counts as success.
//
// A Writer runs one goroutine, which makes all calls to batches. Writer and Member are safe for concurrent use.
package groupcommit
