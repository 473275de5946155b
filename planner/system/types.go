package system

import (
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// ColumnType names a type in a list of columns. MySQL's drivers know no BOOLEAN, and their TIMESTAMP ends in 2038.
func ColumnType(t schema.Type, mysql bool) string {
	switch {
	case mysql && t.Kind == schema.Boolean:
		return "tinyint(1)"
	case mysql && t.Kind == schema.Timestamp:
		return "datetime(6)"
	}
	return strings.ToLower(t.String())
}

// numericDigits returns NUMERIC_PRECISION and NUMERIC_SCALE, from which drivers size their buffers.
func numericDigits(t schema.Type) (precision, scale schema.Value) {
	none := schema.NullValue(schema.TypeInt64)
	switch t.Kind {
	case schema.Decimal:
		return number(int64(t.Precision)), number(int64(t.Scale))
	case schema.Double:
		return number(22), none
	case schema.Boolean, schema.Int8, schema.Uint8:
		return number(3), number(0)
	case schema.Int16, schema.Uint16:
		return number(5), number(0)
	case schema.Int32, schema.Uint32:
		return number(10), number(0)
	case schema.Int64:
		return number(19), number(0)
	case schema.Uint64:
		return number(20), number(0)
	}
	return none, none
}

// ShownType returns the type that a column has in a result. An interval is text there.
func ShownType(c schema.Column) schema.Type {
	if c.Duration.Type() == schema.TypeTime {
		return schema.TypeTime
	}
	return c.Type
}

// ShownDefault returns the default of a column as MySQL lists it.
func ShownDefault(c schema.Column) schema.Value {
	if text, constant := c.ConstantDefault(); constant {
		return schema.TextValue(text)
	}
	return schema.Value{Type: schema.TypeVarchar, S: c.Default, Null: c.Default == ""}
}
