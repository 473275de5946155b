package schema

import "cmp"

// Segment describes one immutable Parquet file of one partition. The catalog keeps it packed; readers get this form.
type Segment struct {
	ID        ID
	Table     uint32
	Delivery  ID      // the delivery or compaction that wrote it; names its directory
	Partition []Value // one per Table.PartitionBy
	Rows      int64
	Bytes     int64
	SHA256    Digest // of the whole file
	Bounds    []Bound
	Parts     []Part // the deliveries whose rows it holds, at least one
	Location  string // of an attached file, see URL, ColumnMap and Reading; otherwise empty
	Added     uint64 // catalog index at which it became live
	Removed   uint64 // catalog index at which it was removed; 0 while live

	Revision uint32 // in the name of its statistics file; see Revised
	IsRollup bool   // it is no entry of the catalog, but the counts of some; see rollup.go
	IsIndex  bool   // it is no entry of the catalog, but a file of this node's covering index

	Summary *PartSummary // optional; see Summarize
}

// Bound holds the statistics used to prune by one column. Unless Exact is set, Min and Max need not occur in the data,
// because long strings are truncated. Both are NULL if every row is. They are never NaN or -0.
type Bound struct {
	Column uint32 // column id
	Min    Value
	Max    Value
	Nulls  int64
	Exact  bool
	NoNaN  bool // a DOUBLE column is known to hold no NaN; not stored in the catalog
}

// Part describes the rows of one delivery within a segment.
type Part struct {
	Delivery ID
	Source   string
	Period   string
	Rows     int64
	Live     bool // false if superseded; scans then skip its rows
	Stored   ID   // what the file's column _delivery says, if that is another version of Delivery
}

// StoredID returns the ID that the part's rows have in the file.
func (p *Part) StoredID() ID { return cmp.Or(p.Stored, p.Delivery) }

// Bound returns the bounds of the column with the given ID.
func (s *Segment) Bound(column uint32) (Bound, bool) {
	for _, b := range s.Bounds {
		if b.Column == column {
			return b, true
		}
	}
	return Bound{}, false
}

// RowPosition returns the value of RowPositionID for a row of the segment with the given ordinal in a query.
func RowPosition(ordinal, row int64) int64 { return ordinal<<40 | row }
