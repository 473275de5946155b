package schema

import "slices"

// Shelf says why the rows of a segment do not count, although their delivery is live. Each shelf is a partition of its
// own, which queries, compactions and other engines never see. To repair, tiering and erasure it is like any other.
type Shelf uint8

// The shelves. Of one delivery's rows with one key, the one on the earlier shelf ranks higher.
const (
	Current    Shelf = iota // on no shelf: the row counts
	Withdrawn               // its status withdraws the result
	Superseded              // a later delivery has the result
	Deleted                 // only the key and the subject are left, so that no earlier version counts
	Repeated                // a later line of its file has the result
	NumShelves
)

// String returns the shelf's name, which is stored.
func (s Shelf) String() string {
	return [...]string{"current", "withdrawn", "superseded", "deleted", "repeated"}[s]
}

// Partition returns the partition of a shelf other than Current. No column has its type, and no cell its first byte.
func (s Shelf) Partition() []Value {
	return []Value{{Type: Type{Kind: Binary}, S: "\x00" + s.String()}}
}

// ShelfOf is the inverse of Shelf.Partition.
func ShelfOf(partition []Value) Shelf {
	if len(partition) != 1 || partition[0].Type.Kind != Binary {
		return Current
	}
	for s := Withdrawn; s < NumShelves; s++ {
		if partition[0] == s.Partition()[0] {
			return s
		}
	}
	return Current
}

// Shelf returns the shelf of the segment's rows.
func (s *Segment) Shelf() Shelf { return ShelfOf(s.Partition) }

// IsShelved reports whether the segment's rows do not count.
func (s *Segment) IsShelved() bool { return s.Shelf() != Current }

// WithoutDeleted returns the segments whose rows are among a delivery's accepted ones.
func WithoutDeleted(segments []Segment) []Segment {
	return slices.DeleteFunc(slices.Clone(segments), func(s Segment) bool { return s.Shelf() == Deleted })
}
