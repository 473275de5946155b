package encoding

import (
	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/schema"
)

// Physical is the Parquet physical type in which a segment stores a column.
type Physical uint8

// Physical types that segments use.
const (
	Bool Physical = iota
	Int32
	Int64
	Double
	ByteArray
	Fixed16
)

// maxInt32Digits is the widest DECIMAL that is stored as INT32.
const maxInt32Digits = 9

// PhysicalOf returns the physical type for a column type.
func PhysicalOf(t schema.Type) Physical {
	switch t.Kind {
	case schema.Boolean:
		return Bool
	case schema.Int8, schema.Int16, schema.Int32, schema.Uint8, schema.Uint16, schema.Uint32, schema.Date:
		return Int32
	case schema.Double:
		return Double
	case schema.Varchar, schema.JSON:
		return ByteArray
	case schema.Decimal:
		switch {
		case t.Precision <= maxInt32Digits:
			return Int32
		case t.Precision > schema.MaxInt64Digits:
			return Fixed16
		}
	}
	return Int64
}

// Parquet returns the type's identifier in parquet.thrift.
func (p Physical) Parquet() format.Type {
	return [...]format.Type{
		format.Boolean, format.Int32, format.Int64, format.Double, format.ByteArray, format.FixedLenByteArray,
	}[p]
}
