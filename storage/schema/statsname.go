package schema

import (
	"fmt"
	"strconv"
	"strings"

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

// StatsFile returns the name of the file that has the segment's statistics.
func (s *Segment) StatsFile() string { return Revised(StatsName(s.Partition), s.Revision) }

// Revised returns the name of a side file that joins a directory later, such as "r7-receipt.json". Files never change,
// so new contents need a new name. Revision 0 is the plain name.
func Revised(name string, revision uint32) string {
	if revision == 0 {
		return name
	}
	return fmt.Sprintf("r%d-%s", revision, name)
}

// Unrevised is the inverse of Revised.
func Unrevised(stored string) (name string, revision uint32) {
	prefix, name, cut := strings.Cut(stored, "-")
	if !cut {
		return stored, 0
	}
	n, err := strconv.ParseUint(strings.TrimPrefix(prefix, "r"), 10, 32)
	if err != nil {
		return stored, 0
	}
	return name, uint32(n)
}
