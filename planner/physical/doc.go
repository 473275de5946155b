// Package physical turns a logical plan into fragments that can run on a cluster.
//
// [Build] prunes the segments of a [Snapshot], computes what it can from metadata, orders joins by cost and starts a
// new stage wherever rows cross between nodes. The resulting [Plan] has an upper bound on the bytes to read. Start
// reading in build.go. An aggregation may read rollups in place of segments (rollup.go).
//
// A [Synopsis] tells the audit log whose rows a scan may return.
//
// Build starts no goroutines. Its cost grows with the number of segments, never with the number of rows.
package physical
