package segment

import (
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// schemaElement describes one column in the footer. It sets both the logical and the legacy converted type, since
// readers differ in which they use. JSON is declared as STRING, because ClickHouse parses JSON columns and rejects some
// values, whereas we preserve the bytes.
func schemaElement(c schema.Column, optional bool) format.SchemaElement {
	repetition := format.Required
	if optional {
		repetition = format.Optional
	}
	e := format.SchemaElement{
		Name: c.Name, FieldID: int32(c.ID),
		Type:           thrift.New(encoding.PhysicalOf(c.Type).Parquet()),
		RepetitionType: thrift.New(repetition),
	}
	annotate(&e, c.Type)
	return e
}

func annotate(e *format.SchemaElement, t schema.Type) {
	set := func(v format.LogicalTypeValue, c deprecated.ConvertedType) {
		e.LogicalType = format.LogicalType{Value: v}
		e.ConvertedType = thrift.New(c)
	}
	switch t.Kind {
	case schema.Int8:
		set(&format.IntType{BitWidth: 8, IsSigned: true}, deprecated.Int8)
	case schema.Int16:
		set(&format.IntType{BitWidth: 16, IsSigned: true}, deprecated.Int16)
	case schema.Int32:
		set(&format.IntType{BitWidth: 32, IsSigned: true}, deprecated.Int32)
	case schema.Int64:
		set(&format.IntType{BitWidth: 64, IsSigned: true}, deprecated.Int64)
	case schema.Uint8:
		set(&format.IntType{BitWidth: 8}, deprecated.Uint8)
	case schema.Uint16:
		set(&format.IntType{BitWidth: 16}, deprecated.Uint16)
	case schema.Uint32:
		set(&format.IntType{BitWidth: 32}, deprecated.Uint32)
	case schema.Uint64:
		set(&format.IntType{BitWidth: 64}, deprecated.Uint64)
	case schema.Date:
		set(&format.DateType{}, deprecated.Date)
	case schema.Timestamp:
		unit := format.TimeUnit{Value: &format.MicroSeconds{}}
		set(&format.TimestampType{IsAdjustedToUTC: true, Unit: unit}, deprecated.TimestampMicros)
	case schema.Varchar, schema.JSON:
		set(&format.StringType{}, deprecated.UTF8)
	case schema.Decimal:
		set(&format.DecimalType{Scale: int32(t.Scale), Precision: int32(t.Precision)}, deprecated.Decimal)
		e.Scale, e.Precision = thrift.New(int32(t.Scale)), thrift.New(int32(t.Precision))
		if encoding.PhysicalOf(t) == encoding.Fixed16 {
			e.TypeLength = thrift.New(int32(16))
		}
	}
}
