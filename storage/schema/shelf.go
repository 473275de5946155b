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
	Overruled               // it repeats the cells that an UPDATE has changed, and the updated row counts instead
	Suppressed              // it repeats a deleted result, or is an earlier version of one
	Deleted                 // a tombstone: no earlier version counts, and no repeat
	Updated                 // a tombstone: the row as it was before its first UPDATE
	Repeated                // a later line of its file has the result
	NumShelves
)

// String returns the shelf's name, which is stored.
func (s Shelf) String() string {
	return [...]string{
		"current", "withdrawn", "superseded", "overruled", "suppressed", "deleted", "updated", "repeated",
	}[s]
}

// IsTombstone reports whether the shelf's rows only record a statement, and are not among a delivery's accepted ones.
func (s Shelf) IsTombstone() bool { return s == Deleted || s == Updated }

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

// WithoutTombstones returns the segments whose rows are among a delivery's accepted ones.
func WithoutTombstones(segments []Segment) []Segment {
	return slices.DeleteFunc(slices.Clone(segments), func(s Segment) bool { return s.Shelf().IsTombstone() })
}
