// Package distribute spreads the conversion of a large CSV upload over several nodes.
//
//	scan -> chunk -+-> this node: convert -> draft --------------------------+-> one commit
//	               +-> run -> Worker: convert -> segments, rejects, totals --+
//
// The receiving node decompresses, hashes and scans, which cannot be split. Past a threshold its Coordinator offloads
// chunks to the Worker with the smallest backlog. Workers send their segments back and retain nothing, so the delivery
// has one draft and a dead worker leaves no orphans. A run that fails, stalls or does not add up is converted again
// locally by the same code.
//
// Counts, hashes, rejects and inferred types equal those of a local load. Only the segments differ: each run is sorted
// separately, so they overlap until compaction.
//
// A Coordinator runs one goroutine per outstanding run. Loads see it as a Distributor; Local is the implementation for
// loads that stay on one node.
package distribute
