package foreign

import (
	"fmt"

	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/parquetmeta"
)

// conversion says how stored values are converted to Assay values.
type conversion uint8

const (
	fromBool conversion = iota
	fromInt32
	fromUint32
	fromInt64
	fromMillis // TIMESTAMP in milliseconds
	fromNanos  // TIMESTAMP in nanoseconds: whole microseconds only
	fromInt96  // nanoseconds of the day and Julian day: whole microseconds only
	fromFloat
	fromDouble
	fromText
	fromUUID
	fromDecimal // big-endian two's complement
)

// Column maps a Parquet column to an Assay type.
type Column struct {
	Name        string
	FieldID     int32 // 0 if the writer assigned none
	Ordinal     int   // position among a row group's chunks
	physical    int32 // as stored
	width       int   // bytes per stored value; 0 for byte arrays and booleans
	Optional    bool
	conv        conversion
	Type        schema.Type
	ranged      bool // integers must be in [lo, hi]
	lo, hi      int64
	typeOrdered bool // its statistics declare TYPE_ORDER
}

// The range of DATE and TIMESTAMP: years 1 to 9999.
const (
	firstDay, lastDay     = -719_162, 2_932_896
	microsPerDay          = 86_400_000_000
	firstMicro, lastMicro = firstDay * microsPerDay, (lastDay+1)*microsPerDay - 1
)

// newColumn maps a leaf of the schema, or returns why it is unsupported.
func newColumn(e *parquetmeta.SchemaElement, chunk int) (*Column, error) {
	col := &Column{
		Name:     e.Name,
		FieldID:  e.FieldID,
		Ordinal:  chunk,
		physical: e.Physical,
		Optional: e.Repetition == parquetmeta.Optional,
		width:    [8]int{0, 4, 8, 12, 4, 8, 0, 0}[e.Physical&7],
	}
	if e.Physical < parquetmeta.TypeBoolean || e.Physical > parquetmeta.TypeFixedLenByteArray {
		return nil, fmt.Errorf("it has the unknown physical type %d", e.Physical)
	}

	if e.Physical == parquetmeta.TypeFixedLenByteArray {
		if e.Length <= 0 || e.Length > maxFixedBytes {
			return nil, fmt.Errorf("its values have a fixed length of %d bytes", e.Length)
		}
		col.width = int(e.Length)
	}
	if err := col.annotate(e); err != nil {
		return nil, err
	}
	return col, col.checkPhysicalType(e)
}

// maxFixedBytes bounds FIXED_LEN_BYTE_ARRAY.
const maxFixedBytes = 1 << 16

// annotate derives the type and conversion from the logical type or, failing that, the legacy converted type.
func (col *Column) annotate(e *parquetmeta.SchemaElement) error {
	a := e.Logical
	if a.Kind == 0 {
		a = convertedType(e)
	}

	switch a.Kind {
	case 0, parquetmeta.LogicalUnknown:
		return col.setUnannotated()
	case parquetmeta.LogicalString, parquetmeta.LogicalEnum:
		col.conv, col.Type = fromText, schema.TypeVarchar
	case parquetmeta.LogicalJSON:
		col.conv, col.Type = fromText, schema.TypeJSON
	case parquetmeta.LogicalUUID:
		col.conv, col.Type = fromUUID, schema.TypeVarchar
	case parquetmeta.LogicalDecimal:
		return col.setDecimal(a.Precision, a.Scale)
	case parquetmeta.LogicalDate:
		col.conv, col.Type = fromInt32, schema.TypeDate
		col.setRange(firstDay, lastDay)
	case parquetmeta.LogicalTimestamp:
		col.conv, col.Type = [...]conversion{fromInt64, fromMillis, fromInt64, fromNanos}[a.Unit&3],
			schema.TypeTimestamp
		col.setRange(firstMicro, lastMicro)
		if a.Unit < 1 || a.Unit > 3 {
			return fmt.Errorf("its time unit is unknown")
		}
	case parquetmeta.LogicalInteger:
		return col.setInteger(a.Bits, a.Signed)
	default:
		return fmt.Errorf("%s cannot be read", logicalName(a.Kind))
	}
	return nil
}

func logicalName(kind int) string {
	names := map[int]string{
		parquetmeta.LogicalMap:       "a map",
		parquetmeta.LogicalList:      "a list",
		parquetmeta.LogicalTime:      "TIME, a time without a day,",
		parquetmeta.LogicalBSON:      "BSON",
		parquetmeta.LogicalFloat16:   "FLOAT16",
		parquetmeta.LogicalVariant:   "VARIANT",
		parquetmeta.LogicalGeometry:  "GEOMETRY",
		parquetmeta.LogicalGeography: "GEOGRAPHY",
		kindInterval:                 "INTERVAL",
	}
	if n, ok := names[kind]; ok {
		return n
	}
	return fmt.Sprintf("the logical type %d", kind)
}

// kindInterval stands for the converted type INTERVAL, which has no logical type.
const kindInterval = -1

// convertedType translates a legacy ConvertedType into a logical type.
func convertedType(e *parquetmeta.SchemaElement) parquetmeta.LogicalType {
	t := parquetmeta.LogicalType{Precision: e.Precision, Scale: e.Scale, UTC: true}
	switch c := e.Converted; {
	case c == parquetmeta.ConvertedUTF8:
		t.Kind = parquetmeta.LogicalString
	case c == parquetmeta.ConvertedMap || c == parquetmeta.ConvertedMapKeyValue:
		t.Kind = parquetmeta.LogicalMap
	case c == parquetmeta.ConvertedList:
		t.Kind = parquetmeta.LogicalList
	case c == parquetmeta.ConvertedEnum:
		t.Kind = parquetmeta.LogicalEnum
	case c == parquetmeta.ConvertedDecimal:
		t.Kind = parquetmeta.LogicalDecimal
	case c == parquetmeta.ConvertedDate:
		t.Kind = parquetmeta.LogicalDate
	case c == parquetmeta.ConvertedTimeMillis || c == parquetmeta.ConvertedTimeMicros:
		t.Kind, t.Unit = parquetmeta.LogicalTime, 1+int(c-parquetmeta.ConvertedTimeMillis)
	case c == parquetmeta.ConvertedTimestampMillis || c == parquetmeta.ConvertedTimestampMicros:
		t.Kind, t.Unit = parquetmeta.LogicalTimestamp, 1+int(c-parquetmeta.ConvertedTimestampMillis)
	case c >= parquetmeta.ConvertedUint8 && c <= parquetmeta.ConvertedUint64:
		t.Kind, t.Bits = parquetmeta.LogicalInteger, 8<<(c-parquetmeta.ConvertedUint8)
	case c >= parquetmeta.ConvertedInt8 && c <= parquetmeta.ConvertedInt64:
		t.Kind, t.Bits, t.Signed = parquetmeta.LogicalInteger, 8<<(c-parquetmeta.ConvertedInt8), true
	case c == parquetmeta.ConvertedJSON:
		t.Kind = parquetmeta.LogicalJSON
	case c == parquetmeta.ConvertedBSON:
		t.Kind = parquetmeta.LogicalBSON
	case c == parquetmeta.ConvertedInterval:
		t.Kind = kindInterval
	}
	return t
}

// setUnannotated maps a column by its physical type alone. Byte arrays are assumed to be text, as most are.
func (col *Column) setUnannotated() error {
	switch col.physical {
	case parquetmeta.TypeBoolean:
		col.conv, col.Type = fromBool, schema.TypeBoolean
	case parquetmeta.TypeInt32:
		col.conv, col.Type = fromInt32, schema.TypeInt32
	case parquetmeta.TypeInt64:
		col.conv, col.Type = fromInt64, schema.TypeInt64
	case parquetmeta.TypeInt96:
		col.conv, col.Type = fromInt96, schema.TypeTimestamp
		col.setRange(firstMicro, lastMicro)
	case parquetmeta.TypeFloat:
		col.conv, col.Type = fromFloat, schema.TypeDouble
	case parquetmeta.TypeDouble:
		col.conv, col.Type = fromDouble, schema.TypeDouble
	default:
		col.conv, col.Type = fromText, schema.TypeVarchar
	}
	return nil
}

func (col *Column) setRange(lo, hi int64) { col.ranged, col.lo, col.hi = true, lo, hi }

func (col *Column) setInteger(bits int32, signed bool) error {
	at := map[int32]int{8: 0, 16: 1, 32: 2, 64: 3}
	k, ok := at[bits]
	if !ok {
		return fmt.Errorf("integers of %d bits cannot be read", bits)
	}

	col.conv = fromInt64
	if bits < 64 {
		col.conv = fromInt32
	}
	if signed {
		col.Type = schema.Type{Kind: schema.Int8 + schema.Kind(k)}
		if bits < 32 {
			col.setRange(-1<<(bits-1), 1<<(bits-1)-1)
		}
		return nil
	}

	col.Type = schema.Type{Kind: schema.Uint8 + schema.Kind(k)}
	if bits < 32 {
		col.setRange(0, 1<<bits-1)
	} else if bits == 32 {
		col.conv = fromUint32
	}
	return nil
}

func (col *Column) setDecimal(precision, scale int32) error {
	if precision < 1 || precision > decimal.MaxDigits || scale < 0 || scale > precision {
		return fmt.Errorf("DECIMAL(%d,%d) cannot be read: precision must be 1 to %d",
			precision, scale, decimal.MaxDigits)
	}

	col.Type = schema.DecimalType(int(precision), int(scale))
	switch col.physical {
	case parquetmeta.TypeInt32:
		col.conv = fromInt32
	case parquetmeta.TypeInt64:
		col.conv = fromInt64
	default:
		col.conv = fromDecimal
	}

	if precision <= schema.MaxInt64Digits {
		top := int64(1)
		for range precision {
			top *= 10
		}
		col.setRange(1-top, top-1)
	}
	return nil
}

// checkPhysicalType checks that the annotation fits the physical type.
func (col *Column) checkPhysicalType(e *parquetmeta.SchemaElement) error {
	ok := false
	switch col.conv {
	case fromBool:
		ok = col.physical == parquetmeta.TypeBoolean
	case fromInt32, fromUint32:
		ok = col.physical == parquetmeta.TypeInt32 && col.Type.Class() == schema.ClassInt64
	case fromInt64, fromMillis, fromNanos:
		ok = col.physical == parquetmeta.TypeInt64 && col.Type.Class() == schema.ClassInt64
	case fromInt96:
		ok = col.physical == parquetmeta.TypeInt96
	case fromFloat:
		ok = col.physical == parquetmeta.TypeFloat
	case fromDouble:
		ok = col.physical == parquetmeta.TypeDouble
	case fromText:
		ok = col.physical == parquetmeta.TypeByteArray || col.physical == parquetmeta.TypeFixedLenByteArray
	case fromUUID:
		ok = col.physical == parquetmeta.TypeFixedLenByteArray && col.width == 16
	case fromDecimal:
		ok = col.physical == parquetmeta.TypeByteArray || col.physical == parquetmeta.TypeFixedLenByteArray
	}

	if !ok {
		return fmt.Errorf("its annotation (logical type %d, converted type %d) does not fit its physical type %d",
			e.Logical.Kind, e.Converted, col.physical)
	}
	return nil
}

// julianEpoch is the Julian day of 1970-01-01.
const julianEpoch = 2_440_588
