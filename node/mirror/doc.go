// Package mirror copies segments, side files and the catalog's log and snapshots to an object store, in a layout that
// other engines can read without Assay. [Restore] rebuilds a node from that copy, and only reads;
// [Mirror.TakeOver] then makes that node the writer. A [Reader] serves the segments that are on no disk.
//
// A [Mirror] has no work queue. Each pass compares a catalog snapshot with an inventory of the store to produce a plan,
// which an executor applies through an uploader. The backlog therefore survives restarts, and a lost response costs
// only a retry. A step that hangs or fails is left behind with its delivery (stall.go). The moves of a whole table run
// beside the passes (mover.go).
//
// In a cluster every node has a Mirror over the same store, but only the catalog leader reconciles. The other nodes
// stage their own loads, upload files at the leader's request and read.
//
// Only Run modifies live/ and kept/. All other methods but TakeOver are safe for concurrent use.
package mirror
