package schema

import (
	"fmt"

	"github.com/zeebo/xxh3"
)

// StatsName returns the name of a partition's statistics file within its delivery's directory. It depends only on the
// partition values, so it can be derived from a Segment without the catalog.
func StatsName(partition []Value) string {
	return fmt.Sprintf("%016x.stats", xxh3.HashString(PartitionKey(partition)))
}

// PartitionKey encodes partition values as a map key.
func PartitionKey(partition []Value) string {
	var text []byte
	for _, v := range partition {
		if v.Null {
			text = append(text, 0)
		}
		text = append(v.AppendText(text), 0)
	}
	return string(text)
}
