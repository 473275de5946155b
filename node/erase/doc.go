// Package erase removes people from every place that the cluster can reach, and reports on the others.
//
// A request puts keyed hashes on the list in raft/erasure, which closes loads to those people at once. The rest is the
// difference between that list and what is stored, so it needs no progress record and a new leader simply looks again:
//
//	other_numbers.go       before the request is stored: find the numbers that its patients have had before or since
//	similar.go             and refuse a number that nobody has, if a stored one is spelled nearly the same
//	survey.go, search.go   find the segments and side files that hold somebody
//	renumbered.go          find the versions of their results that have another patient number
//	clear.go               replace those files in every version
//	views.go               refresh the materialized views of those tables, and purge their history
//	kept.go                purge the earlier versions and deleted work that mention somebody, then and later
//	sweep.go               on every node: delete the purged files and stored results, and say so in the catalog
//	review.go, places.go   watch nodes, mirror and backups until each is done, and keep the report current
//	restore.go             repeat the erasures that a restored state has missed
//
// [Eraser.Run] uses three goroutines, and one more while this node leads an erasure. The other methods work on any
// node.
//
// Test it with: make test PKG=./node
package erase
