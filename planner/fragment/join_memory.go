package fragment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// What a join reserves for a build row: its index entries, and two copies of each value. The length of a text is a
// guess.
const (
	buildIndexBytes  = 48
	buildNumberBytes = 2 * 8
	buildTextBytes   = 2 * 24
)

// BuildRowBytes estimates the memory that a HashJoin needs for each row of its build side.
func BuildRowBytes(fields []batch.Field) int64 {
	bytes := int64(buildIndexBytes)
	for _, f := range fields {
		switch f.Type.Class() {
		case schema.ClassBytes:
			bytes += buildTextBytes
		case schema.ClassInt128:
			bytes += 2 * buildNumberBytes
		default:
			bytes += buildNumberBytes
		}
	}
	return bytes
}

// TooLargeToBroadcast reports whether hash tables of that size are too large to keep on every node. They may take half
// of the query's memory, which leaves the rest to exchange buffers and to the other operators.
func TooLargeToBroadcast(tableBytes, memoryLimit int64) bool {
	return memoryLimit > 0 && tableBytes > memoryLimit/2
}
