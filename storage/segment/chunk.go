package segment

import (
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/compression"
	"github.com/assaydb/assay/storage/segment/encoding"
	"github.com/assaydb/assay/storage/segment/foreign"
)

// ChunkStats holds the statistics of one column in one row group. Exact and NaN are as in ColumnStats.
type ChunkStats struct {
	Min, Max schema.Value
	Exact    bool
	NaN      bool
	Nulls    int64
	Offset   int64  // file offset of the first page
	Bytes    int64  // stored size, excluding the bloom filter
	Entries  int    // dictionary size; 0 if there is none
	Digest   uint64 // XXH3 of the dictionary's plain bytes: equal dictionaries have equal digests
}

// isConstant reports whether all rows of a chunk are NULL or all have the value Min.
func (s *ChunkStats) isConstant(rows int64) bool {
	return s.Nulls == rows || s.Nulls == 0 && s.Exact && !s.NaN && !s.Min.Null && s.Min.Compare(s.Max) == 0
}

// chunk holds the statistics and page locations of one column in one row group.
type chunk struct {
	ChunkStats
	encoding encoding.Kind
	codec    compression.Codec
	raw      int64 // uncompressed bytes with headers
	dict     page
	pages    []page // set only while writing; readers decode directory on demand
	bloom    bloomRef
	counts   countsRef
	sum      decimal.Int128 // sum of the values, if hasSum
	hasSum   bool

	foreign *foreign.Chunk // set for foreign files, which have only ChunkStats of the above

	numPages  int    // number of entries in directory
	directory []byte // encoded page entries
}

// page locates one page in the file. A page consists of a Thrift header, uncompressed definition levels and values.
type page struct {
	offset   int64
	size     uint32 // total stored bytes
	header   uint32 // bytes of the Thrift header
	levels   uint32 // bytes of definition levels
	raw      uint32 // bytes of the values before compression
	rows     uint32
	nulls    uint32
	checksum uint64 // XXH3 of all size bytes

	min, max schema.Value // data pages: bounds as in ChunkStats
	nan      bool
}

// bloomRef locates a bloom filter in the file.
type bloomRef struct {
	offset   int64  // start of its Thrift header
	size     uint32 // header and bits, 0 when there is none
	header   uint32
	checksum uint64 // XXH3 of all size bytes
}

type rowGroup struct {
	rows   int64
	chunks []*chunk // one per stored column
}
