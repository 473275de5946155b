package segment

import (
	"github.com/zeebo/xxh3"

	"github.com/assaydb/assay/storage/schema"
)

// index holds everything needed to find, verify and decode the pages of a file. Parquet has no checksum for its footer,
// page headers or page index, so a segment stores this index too, where other readers ignore it:
//
//	"PAR1"
//	chunks: [dictionary page], data pages (V2)
//	chunks of lines                        Assay only, in sorted tables
//	bloom filters
//	entry counts                           Assay only
//	filter of subjects                     Assay only, optional
//	column indexes, offset indexes
//	index body, length:4, XXH3:8, "ASYX"    Assay only
//	Parquet footer, length:4, "PAR1"
//
// Chunks, bloom filters and counts are each ordered by column (write_by_column.go). In query results, and in segments
// from before release 0.5, they repeat for each row group instead. index_wire.go defines the body.
type index struct {
	segment, delivery schema.ID
	table, version    uint32
	pageRows          int
	footer            xxh3.Uint128 // checksum of the Parquet footer with its length and magic
	columns           []schema.Column
	optional          []bool
	rows              int64
	groups            []rowGroup
	subjects          subjectsRef
}

// Versions of the index format. Version 2 added sums and entry counts; version 1 is still readable. Only a file with
// a filter of subjects has version 3.
const (
	IndexVersion         = 2
	oldestIndexVersion   = 1
	subjectsIndexVersion = 3
)

// The index ends with its length (4 bytes), the XXH3 of its body (8) and the magic, so it can be found from the footer.
const (
	indexMagic     = "ASYX"
	indexTailBytes = 4 + 8 + len(indexMagic)
)

// columnByID returns the ordinal of the column with the id, -1 when there is none.
func (x *index) columnByID(id uint32) int {
	if i := int(id) - 1; i >= 0 && i < len(x.columns) && x.columns[i].ID == id { // unless one has been dropped
		return i
	}
	for i, c := range x.columns {
		if c.ID == id {
			return i
		}
	}
	return -1
}
