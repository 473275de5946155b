package parquetmeta

import "fmt"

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
	Logical    LogicalType
}

// LogicalType is the LogicalType union; kind is its field id, 0 for none.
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
	UncompressedSize     int64 // uncompressed bytes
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
	c := &thriftReader{b: b}
	f := &Footer{Rows: -1}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 2:
			c.list(k, compactStruct, 1, func() { f.Schema = append(f.Schema, c.schemaElement()) })
		case 3:
			f.Rows = c.int(k)
		case 4:
			c.list(k, compactStruct, 1, func() { f.RowGroups = append(f.RowGroups, c.rowGroup()) })
		case 6:
			f.CreatedBy = string(c.bytes(k))
		case 7:
			c.list(k, compactStruct, 1, func() { f.TypeOrdered = append(f.TypeOrdered, c.columnOrder()) })
		case 8:
			f.Encrypted = true
			c.skip(k)
		default:
			return false
		}
		return true
	})
	if c.err != nil {
		return nil, fmt.Errorf("the footer cannot be read: %w", c.err)
	}
	return f, nil
}

// columnOrder reports whether a column's order is TYPE_ORDER.
func (c *thriftReader) columnOrder() (typed bool) {
	c.fields(func(id int, _ compactKind) bool {
		typed = typed || id == 1
		return false
	})
	return typed
}

func (c *thriftReader) schemaElement() SchemaElement {
	e := SchemaElement{Physical: -1, Converted: -1}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			e.Physical = c.int32(k)
		case 2:
			e.Length = c.int32(k)
		case 3:
			e.Repetition = c.int32(k)
		case 4:
			e.Name = string(c.bytes(k))
		case 5:
			e.Children = c.int32(k)
		case 6:
			e.Converted = c.int32(k)
		case 7:
			e.Scale = c.int32(k)
		case 8:
			e.Precision = c.int32(k)
		case 10:
			c.structure(k, func(id int, k compactKind) bool { return c.logicalType(&e.Logical, id, k) })
		default:
			return false
		}
		return true
	})
	return e
}

// logicalType reads one member of the LogicalType union.
func (c *thriftReader) logicalType(l *LogicalType, id int, k compactKind) bool {
	l.Kind = id
	c.structure(k, func(field int, k compactKind) bool {
		switch {
		case id == LogicalDecimal && field == 1:
			l.Scale = c.int32(k)
		case id == LogicalDecimal && field == 2:
			l.Precision = c.int32(k)
		case (id == LogicalTime || id == LogicalTimestamp) && field == 1:
			l.UTC = c.bool(k)
		case (id == LogicalTime || id == LogicalTimestamp) && field == 2:
			c.structure(k, func(unit int, _ compactKind) bool { l.Unit = unit; return false })
		case id == LogicalInteger && field == 1:
			l.Bits = c.int32(k)
		case id == LogicalInteger && field == 2:
			l.Signed = c.bool(k)
		default:
			return false
		}
		return true
	})
	return true
}

func (c *thriftReader) rowGroup() RowGroup {
	g := RowGroup{Rows: -1}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			c.list(k, compactStruct, 1, func() { g.Columns = append(g.Columns, c.columnChunk()) })
		case 3:
			g.Rows = c.int(k)
		default:
			return false
		}
		return true
	})
	return g
}

func (c *thriftReader) columnChunk() ColumnChunk {
	col := ColumnChunk{Physical: -1}
	c.fields(func(id int, k compactKind) bool {
		switch id {
		case 1:
			col.External = len(c.bytes(k)) > 0 || col.External
		case 3:
			c.structure(k, func(id int, k compactKind) bool { return c.columnMeta(&col, id, k) })
		case 4:
			col.OffsetIndex = c.int(k)
		case 5:
			col.OffsetIndexLength = c.int32(k)
		case 6:
			col.ColumnIndex = c.int(k)
		case 7:
			col.ColumnIndexLength = c.int32(k)
		case 8, 9:
			col.External = true
			c.skip(k)
		default:
			return false
		}
		return true
	})
	return col
}

func (c *thriftReader) columnMeta(col *ColumnChunk, id int, k compactKind) bool {
	switch id {
	case 1:
		col.Physical = c.int32(k)
	case 3:
		first := true
		c.list(k, compactBinary, 1, func() {
			if !first {
				col.Name += "."
			}
			first = false
			col.Name += string(c.bytes(compactBinary))
		})
	case 4:
		col.Codec = c.int32(k)
	case 5:
		col.Values = c.int(k)
	case 6:
		col.UncompressedSize = c.int(k)
	case 7:
		col.CompressedSize = c.int(k)
	case 9:
		col.DataPageOffset = c.int(k)
	case 11:
		col.DictionaryPageOffset = c.int(k)
	case 12:
		col.Stats = c.statistics(k)
	case 14:
		col.BloomOffset = c.int(k)
	case 15:
		_ = c.int32(k) // bloom filter length; its own header has it too
	default:
		return false
	}
	return true
}

// statistics reads a Statistics structure. An empty but present bound is not nil.
func (c *thriftReader) statistics(k compactKind) Statistics {
	s := Statistics{Nulls: -1}
	c.structure(k, func(id int, k compactKind) bool {
		switch id {
		case 1:
			s.LegacyMax = c.bytes(k)
		case 2:
			s.LegacyMin = c.bytes(k)
		case 3:
			s.Nulls = c.int(k)
		case 5:
			s.Max = c.bytes(k)
		case 6:
			s.Min = c.bytes(k)
		case 7:
			s.ExactMax = c.bool(k)
			s.Inexact = s.Inexact || !s.ExactMax
		case 8:
			s.ExactMin = c.bool(k)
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
