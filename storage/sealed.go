package storage

import "github.com/assaydb/assay/storage/schema"

// FileRef names a side file of a delivery and its digest, as the catalog keeps it.
type FileRef struct {
	Name   string
	Bytes  int64
	SHA256 schema.Digest
}

// Sealed describes a delivery that is durable, verified and at its final path, but not yet in the catalog.
type Sealed struct {
	Delivery    schema.ID
	Table       uint32
	Segments    []schema.Segment    // Added and Removed are not set yet
	Files       []FileRef           // statistics, rejects, receipt and the like
	Hashes      []schema.ColumnHash // per table column, computed from the values read back from disk
	Nulls       []int64             // per table column
	Rows        int64
	Patched     int64            // those of Rows that Draft.Patch has verified, and that Hashes and Nulls leave out
	Bytes       int64            // total size of the segments
	ColumnBytes map[uint32]int64 // stored bytes by column id
}
