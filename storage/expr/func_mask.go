package expr

import (
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// The functions behind column masks. None depends on the query's time zone: a caller could otherwise shift the zone
// until a masked value changes, and so learn what the mask removes.
const (
	KeyedHash = "keyed hash" // of a text and a key, which Format omits
	UTCYear   = "utc year"
	UTCText   = "utc text"
)

func maskFunctions() []*function {
	define := func(name, family, doc string, result schema.Type, args string, row rowBuilder) *function {
		return &function{
			Function: Function{name, family, []string{"CREATE MASK"}, doc, NullStrict, Immutable},
			min:      len(args), max: len(args), bind: signature(result, args), row: row,
		}
	}
	return []*function{
		define(KeyedHash, "hash", "128 bits of the HMAC-SHA-256 in hexadecimal.", schema.TypeVarchar, "tt", keyedHash),
		define(UTCYear, "time", "January 1 of a timestamp's year in UTC.", schema.TypeDate, "T", stateless(utcYear)),
		define(UTCText, "time", "A timestamp as text in UTC.", schema.TypeVarchar, "T", stateless(utcText)),
	}
}

func utcYear(r *row) error {
	year := time.UnixMicro(r.i64(0)).UTC().Year()
	r.setInt(time.Date(year, time.January, 1, 0, 0, 0, 0, time.UTC).Unix() / (24 * 3600))
	return nil
}

func utcText(r *row) error {
	r.extend(func(dst []byte) []byte { return mysqlText(dst, r.value(0), nil) })
	return nil
}
