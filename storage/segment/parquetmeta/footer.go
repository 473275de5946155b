package parquetmeta

import (
	"fmt"
)

// Footer is a file's metadata.
type Footer struct {
	Schema      []SchemaElement
	Rows        int64
	RowGroups   []RowGroup
	CreatedBy   string
	TypeOrdered []bool // per leaf: its column order is TYPE_ORDER
	Encrypted   bool
}

// SchemaElement is one node of the schema tree, in depth-first order.
type SchemaElement struct {
	Name       string
	Physical   int32 // -1: a group
	Length     int32
	Repetition int32
	Children   int32
	Converted  int32 // -1: none
	Scale      int32
	Precision  int32
	FieldID    int32 // 0: none
	Logical    LogicalType
}

// LogicalType is the LogicalType union; Kind is its field ID, 0 for none.
type LogicalType struct {
	Kind      int
	Scale     int32
	Precision int32
	UTC       bool
	Unit      int // 1 milliseconds, 2 microseconds, 3 nanoseconds
	Bits      int32
	Signed    bool
}

// RowGroup is the metadata of one row group.
type RowGroup struct {
	Rows    int64
	Columns []ColumnChunk
}

// ColumnChunk is the metadata of one column chunk.
type ColumnChunk struct {
	External             bool // in another file, or encrypted
	Physical             int32
	Codec                int32
	Name                 string // the path, its components joined with dots
	Values               int64
	UncompressedSize     int64
	CompressedSize       int64
	DataPageOffset       int64
	DictionaryPageOffset int64 // 0: none
	Stats                Statistics

	BloomOffset                          int64
	OffsetIndex, ColumnIndex             int64
	OffsetIndexLength, ColumnIndexLength int32
}

// Statistics is Parquet's Statistics; a nil slice is an absent field.
type Statistics struct {
	LegacyMin, LegacyMax []byte // deprecated fields with an ill-defined sort order
	Min, Max             []byte
	Nulls                int64 // -1 if absent
	ExactMin             bool
	ExactMax             bool
	Inexact              bool // a bound is explicitly marked as inexact
}

// DecodeFooter reads the Thrift structure of a footer.
func DecodeFooter(b []byte) (*Footer, error) {
	r := &thriftReader{b: b}
	f := &Footer{Rows: -1}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 2:
			r.list(k, compactStruct, 1, func() { f.Schema = append(f.Schema, r.schemaElement()) })
		case 3:
			f.Rows = r.int(k)
		case 4:
			r.list(k, compactStruct, 1, func() { f.RowGroups = append(f.RowGroups, r.rowGroup()) })
		case 6:
			f.CreatedBy = string(r.bytes(k))
		case 7:
			r.list(k, compactStruct, 1, func() { f.TypeOrdered = append(f.TypeOrdered, r.columnOrder()) })
		case 8:
			f.Encrypted = true
			r.skip(k)
		default:
			return false
		}
		return true
	})
	if r.err != nil {
		return nil, fmt.Errorf("the footer cannot be read: %w", r.err)
	}
	return f, nil
}

// columnOrder reports whether a column's order is TYPE_ORDER.
func (r *thriftReader) columnOrder() (typed bool) {
	r.fields(func(id int, _ compactKind) bool {
		typed = typed || id == 1
		return false
	})
	return typed
}

func (r *thriftReader) schemaElement() SchemaElement {
	e := SchemaElement{Physical: -1, Converted: -1}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			e.Physical = r.int32(k)
		case 2:
			e.Length = r.int32(k)
		case 3:
			e.Repetition = r.int32(k)
		case 4:
			e.Name = string(r.bytes(k))
		case 5:
			e.Children = r.int32(k)
		case 6:
			e.Converted = r.int32(k)
		case 7:
			e.Scale = r.int32(k)
		case 8:
			e.Precision = r.int32(k)
		case 9:
			e.FieldID = r.int32(k)
		case 10:
			r.structure(k, func(id int, k compactKind) bool { return r.logicalType(&e.Logical, id, k) })
		default:
			return false
		}
		return true
	})
	return e
}

// logicalType reads one member of the LogicalType union.
func (r *thriftReader) logicalType(l *LogicalType, id int, k compactKind) bool {
	l.Kind = id
	r.structure(k, func(field int, k compactKind) bool {
		switch {
		case id == LogicalDecimal && field == 1:
			l.Scale = r.int32(k)
		case id == LogicalDecimal && field == 2:
			l.Precision = r.int32(k)
		case (id == LogicalTime || id == LogicalTimestamp) && field == 1:
			l.UTC = r.bool(k)
		case (id == LogicalTime || id == LogicalTimestamp) && field == 2:
			r.structure(k, func(unit int, _ compactKind) bool { l.Unit = unit; return false })
		case id == LogicalInteger && field == 1:
			l.Bits = r.int32(k)
		case id == LogicalInteger && field == 2:
			l.Signed = r.bool(k)
		default:
			return false
		}
		return true
	})
	return true
}

func (r *thriftReader) rowGroup() RowGroup {
	g := RowGroup{Rows: -1}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			r.list(k, compactStruct, 1, func() { g.Columns = append(g.Columns, r.columnChunk()) })
		case 3:
			g.Rows = r.int(k)
		default:
			return false
		}
		return true
	})
	return g
}

func (r *thriftReader) columnChunk() ColumnChunk {
	col := ColumnChunk{Physical: -1}
	r.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			col.External = len(r.bytes(k)) > 0 || col.External
		case 3:
			r.structure(k, func(id int, k compactKind) bool { return r.columnMeta(&col, id, k) })
		case 4:
			col.OffsetIndex = r.int(k)
		case 5:
			col.OffsetIndexLength = r.int32(k)
		case 6:
			col.ColumnIndex = r.int(k)
		case 7:
			col.ColumnIndexLength = r.int32(k)
		case 8, 9:
			col.External = true
			r.skip(k)
		default:
			return false
		}
		return true
	})
	return col
}

func (r *thriftReader) columnMeta(col *ColumnChunk, id int, k compactKind) bool {
	switch id {
	case 1:
		col.Physical = r.int32(k)
	case 3:
		first := true
		r.list(k, compactBinary, 1, func() {
			if !first {
				col.Name += "."
			}
			first = false
			col.Name += string(r.bytes(compactBinary))
		})
	case 4:
		col.Codec = r.int32(k)
	case 5:
		col.Values = r.int(k)
	case 6:
		col.UncompressedSize = r.int(k)
	case 7:
		col.CompressedSize = r.int(k)
	case 9:
		col.DataPageOffset = r.int(k)
	case 11:
		col.DictionaryPageOffset = r.int(k)
	case 12:
		col.Stats = r.statistics(k)
	case 14:
		col.BloomOffset = r.int(k)
	case 15:
		_ = r.int32(k) // bloom filter length; its own header has it too
	default:
		return false
	}
	return true
}

// statistics reads a Statistics structure. An empty but present bound is not nil.
func (r *thriftReader) statistics(k compactKind) Statistics {
	s := Statistics{Nulls: -1}
	r.structure(k, func(id int, k compactKind) bool {
		switch id {
		case 1:
			s.LegacyMax = r.bytes(k)
		case 2:
			s.LegacyMin = r.bytes(k)
		case 3:
			s.Nulls = r.int(k)
		case 5:
			s.Max = r.bytes(k)
		case 6:
			s.Min = r.bytes(k)
		case 7:
			s.ExactMax = r.bool(k)
			s.Inexact = s.Inexact || !s.ExactMax
		case 8:
			s.ExactMin = r.bool(k)
			s.Inexact = s.Inexact || !s.ExactMin
		default:
			return false
		}
		return true
	})
	return s
}

// Magic starts and ends every Parquet file.
const Magic = "PAR1"

// InFile reports whether the byte range [offset, offset+n) is within [0, end). It cannot overflow.
func InFile(offset, n, end int64) bool {
	return offset >= 0 && n >= 0 && offset <= end && n <= end-offset
}
