// Package lake recognizes table formats and reads the current snapshot of Delta Lake and Iceberg tables.
//
// The directory of such a table also holds replaced, deleted and uncommitted files, so reading all its Parquet files
// gives wrong results. [Read] returns the [Snapshot] that the metadata describes, or refuses and names the feature that
// it cannot honor. [CheckPath] and [Detector] protect readers of plain files.
//
// The formats are specified in PROTOCOL.md of delta-io/delta and format/spec.md of apache/iceberg. No goroutine
// outlives a call.
package lake
