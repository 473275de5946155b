package sessions

import (
	"encoding/json"
	"math"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
)

// isValid reports whether v is a non-NULL value within the range of its type.
func isValid(v schema.Value) bool {
	if v.Null {
		return false
	}

	switch v.Type.Kind {
	case schema.Boolean:
		return v.I == 0 || v.I == 1
	case schema.Int8, schema.Int16, schema.Int32:
		limit := int64(1) << (8<<(v.Type.Kind-schema.Int8) - 1)
		return v.I >= -limit && v.I < limit
	case schema.Uint8, schema.Uint16, schema.Uint32:
		return v.I >= 0 && v.I < int64(1)<<(8<<(v.Type.Kind-schema.Uint8))
	case schema.Decimal:
		return v.Wide().Fits(int(v.Type.Precision))
	case schema.Double:
		return v.F != 0 || !math.Signbit(v.F)
	case schema.Date:
		return v.I >= kernel.Days(1, 1, 1) && v.I <= kernel.Days(9999, 12, 31)
	case schema.Timestamp, schema.Time:
		day := schema.DayOf(v.I)
		return day >= kernel.Days(1, 1, 1) && day <= kernel.Days(9999, 12, 31)
	case schema.Varchar:
		return utf8.ValidString(v.S)
	case schema.JSON:
		return json.Valid([]byte(v.S))
	}
	return v.Type.Kind == schema.Int64 || v.Type.Kind == schema.Uint64
}
