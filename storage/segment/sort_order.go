package segment

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// A footer declares the leading columns of the sort key by which the rows ascend, NULLs first. Other engines may rely
// on that, so the writer declares only the order that it has seen.

// DeclarableOrder returns the leading columns of a sort key that other engines order as Assay does.
func DeclarableOrder(t *schema.Table) []uint32 {
	for i, id := range t.SortBy {
		at := t.ColumnByID(id)
		if at < 0 {
			return t.SortBy[:i]
		}
		switch t.Columns[at].Type.Kind {
		case schema.Boolean, schema.Int8, schema.Int16, schema.Int32, schema.Int64, schema.Uint8, schema.Uint16,
			schema.Uint32, schema.Decimal, schema.Date, schema.Timestamp, schema.Varchar:
		default:
			return t.SortBy[:i]
		}
	}
	return t.SortBy
}

// orderCheck follows the rows of one segment.
type orderCheck struct {
	columns []int          // by which all rows so far ascend
	last    []schema.Value // of the row before the next batch
	ties    []int32        // scratch: the rows that equal their predecessor in the columns so far
}

func (o *orderCheck) reset(t *schema.Table) {
	o.columns, o.last = nil, nil
	for _, id := range DeclarableOrder(t) {
		o.columns = append(o.columns, t.ColumnByID(id))
	}
}

func (o *orderCheck) observe(cols []*batch.Vector, rows int) {
	if len(o.columns) == 0 || rows == 0 {
		return
	}
	for k, before := range o.last {
		if order := before.Compare(cols[o.columns[k]].Value(0)); order != 0 {
			if order > 0 {
				o.columns = o.columns[:k]
			}
			break
		}
	}

	o.ties = slices.Grow(o.ties[:0], rows)[:rows-1]
	for i := range o.ties {
		o.ties[i] = int32(i + 1)
	}
	for k, at := range o.columns {
		var ascends bool
		if o.ties, ascends = keepTies(cols[at], o.ties); !ascends {
			o.columns = o.columns[:k]
			break
		}
	}

	o.last = o.last[:0]
	for _, at := range o.columns {
		v := cols[at].Value(rows - 1)
		v.S = strings.Clone(v.S)
		o.last = append(o.last, v)
	}
}

// assume stands in for observe if the rows are copied from a file that declares an order, given as ordinals.
func (o *orderCheck) assume(declared []int) {
	n := 0
	for n < min(len(o.columns), len(declared)) && o.columns[n] == declared[n] {
		n++
	}
	o.columns, o.last = o.columns[:n], o.last[:min(n, len(o.last))]
}

// keepTies compares some rows with their predecessors, and keeps those that are equal.
func keepTies(v *batch.Vector, rows []int32) (ties []int32, ascends bool) {
	if v.Enc == batch.Const {
		return rows, true
	}
	if v.Enc == batch.Numbered {
		v = v.Flatten()
	}
	hasCodes := v.Enc == batch.Dict && !v.HasNulls()
	hasIntegers := v.Enc == batch.Flat && !v.HasNulls() && v.Type.Class() == schema.ClassInt64

	ties = rows[:0]
	for _, row := range rows {
		order := 0
		if hasIntegers {
			order = cmp.Compare(v.I[row-1], v.I[row])
		} else if !hasCodes || v.Codes[row-1] != v.Codes[row] {
			order = compareWithNext(v, int(row-1))
		}
		if order > 0 {
			return nil, false
		} else if order == 0 {
			ties = append(ties, row)
		}
	}
	return ties, true
}

func compareWithNext(v *batch.Vector, row int) int {
	switch class := v.Type.Class(); {
	case v.IsNull(row) || v.IsNull(row+1) || class == schema.ClassInt128:
		return v.Value(row).Compare(v.Value(row + 1))
	case class == schema.ClassBytes:
		return bytes.Compare(v.Bytes(row), v.Bytes(row+1))
	}
	return cmp.Compare(v.Int64(row), v.Int64(row+1))
}

func (o *orderCheck) declaration() (columns []format.SortingColumn) {
	for _, at := range o.columns {
		columns = append(columns, format.SortingColumn{ColumnIdx: int32(at), NullsFirst: true})
	}
	return columns
}

// SortedBy reads the footer, and returns the IDs of the columns by which it declares the rows to ascend.
func (f *File) SortedBy() (ids []uint32, err error) {
	err = guard(location{file: f.name, group: -1}, func() error {
		_, footer, err := f.readEnd()
		if err != nil {
			return err
		}
		var meta format.FileMetaData
		err = thrift.Unmarshal(&thrift.CompactProtocol{}, footer[:len(footer)-footerTailBytes], &meta)
		if err == nil && len(meta.RowGroups) > 0 {
			for _, c := range meta.RowGroups[0].SortingColumns {
				ids = append(ids, f.index.columns[c.ColumnIdx].ID)
			}
		}
		return err
	})
	return ids, err
}
