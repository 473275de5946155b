// Package rewrite stores the rows that come from no file: it carries out INSERT, UPDATE and DELETE, retypes, erasures
// and the refreshes of materialized views. A [Rewriter] writes through package write and commits through package txn.
//
// Segments are immutable, so a change takes one of three forms:
//
//	a new delivery   insert.go, refresh.go
//	a new version    change.go, retype.go; both through version.go
//	new files        patch.go, patch_side_files.go
//
// The last two write their segments as a storage.Patch, which copies whatever has not changed.
//
// A version replaces a delivery under a new ID, and shares the segments that did not change. The original stays until
// the history is purged, so queries of the past read it, and an UPDATE or DELETE can be reverted.
//
// New files take the place of the old under the same ID and at every index of the catalog, so not even the past keeps
// those. That is how an erasure reaches a segment:
//
//  1. Package node/erase puts keyed hashes of the patients on the catalog's erasure list. From then on, write.Intake
//     drops their rows from whatever is loaded or inserted.
//  2. It searches all segments for them: live, shelved, held, compacted and those of earlier versions.
//  3. [Rewriter.PatchSegments] has a node that holds each such segment copy it without their rows. The copy reaches the
//     mirror, and then a catalog.ReplaceFiles command swaps it in.
//  4. [Rewriter.PatchSideFiles] does the same for statistics, receipts and rejected lines, which quote cells too.
//  5. Package node/erase has every node and the mirror delete the old files.
//
// An erasure compares no keys, since it must not bring a superseded version of a result back.
//
// Large work runs as a job of package raft/pieces: one node drives, and the nodes that hold the segments each run
// pieces of it. The types named ...Task and their results travel between nodes, which may run different releases, so
// their JSON names must not change.
package rewrite
