package batch

import "github.com/assaydb/assay/storage/schema"

// Batch holds Len rows of some columns. Sel lists the selected rows in ascending order; nil selects all.
type Batch struct {
	Cols []*Vector
	Len  int
	Sel  []int32
}

// NumSelected returns the number of selected rows.
func (b *Batch) NumSelected() int {
	if b.Sel != nil {
		return len(b.Sel)
	}
	return b.Len
}

// MemBytes counts the bytes of the columns.
func (b *Batch) MemBytes() int64 {
	n := int64(4 * len(b.Sel))
	for _, c := range b.Cols {
		n += c.MemBytes()
	}
	return n
}

// Field names and types one column of a batch stream.
type Field struct {
	Name string      `json:"name"`
	Type schema.Type `json:"type"`
}
