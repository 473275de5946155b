package literal

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/schema"
)

// FromGo converts a request parameter to a value.
func FromGo(raw any) (schema.Value, error) {
	switch x := raw.(type) {
	case nil:
		return schema.NullValue(schema.TypeNull), nil
	case schema.Value:
		return x, nil
	case bool:
		return schema.BoolValue(x), nil
	case string:
		return schema.TextValue(x), nil
	case time.Time:
		return schema.IntValue(schema.TypeTimestamp, x.UnixMicro()), nil
	case json.Number:
		kind := sqlparse.DecimalLiteral
		if strings.ContainsAny(x.String(), "eE") {
			kind = sqlparse.FloatLiteral
		}
		v, ok := ParseNumber(&sqlparse.Literal{Kind: kind, Text: x.String()})
		if !ok {
			return v, fmt.Errorf("the number is out of range")
		}
		return v, nil
	}

	switch v := reflect.ValueOf(raw); {
	case v.CanInt():
		return schema.IntValue(schema.TypeInt64, v.Int()), nil
	case v.CanUint():
		return schema.IntValue(schema.TypeUint64, int64(v.Uint())), nil
	case v.CanFloat():
		return schema.FloatValue(v.Float() + 0), nil // adding 0 normalizes -0
	}
	return schema.Value{}, fmt.Errorf("a parameter cannot be a %T", raw)
}
