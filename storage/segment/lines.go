package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// The column schema.RowLineID is stored like any other, as the last one. Only the Assay index lists it: if the Parquet
// footer did too, other engines would meet files with different columns in one table.

// CutLines splits the lines off a batch that begins with the columns of t. They are nil if the batch has none.
func CutLines(t *schema.Table, columns []*batch.Vector) (rest []*batch.Vector, lines *batch.Vector) {
	last := len(columns) - 1
	if last < len(t.Columns) || columns[last].Type != schema.TypeInt64 { // _delivery is text
		return columns, nil
	}
	return columns[:last], columns[last]
}

// NoLines returns the lines of rows whose order is unknown.
func NoLines(rows int) *batch.Vector { return batch.NewConst(schema.NullValue(schema.TypeInt64), rows) }

// parquetColumns returns the number of columns that the Parquet footer lists.
func (x *index) parquetColumns() int {
	n := len(x.columns)
	if n > 0 && x.columns[n-1].ID == schema.RowLineID {
		return n - 1
	}
	return n
}

// LinesOf returns the ordinal of the column schema.RowLineID, or -1 unless it has a line for each row of a row group.
func (f *File) LinesOf(group int) int {
	column := f.index.parquetColumns()
	if column == len(f.index.columns) || f.Stats(group, column).Nulls > 0 {
		return -1
	}
	return column
}
