package storedjson

import (
	"encoding/json"
	"fmt"

	"github.com/assaydb/assay/storage/errs"
)

// Decode parses a stored body into the value that into points to. An empty body is an absent record: Decode leaves the
// value unchanged and returns nil. Any other body that does not parse is an error of kind errs.Corrupt, after which the
// value may be partly filled and must not be used.
//
// format and args name the record in that error, as in "the lifecycle of table %q". Unknown members are ignored,
// because a later release may have added them.
func Decode[Body ~string | ~[]byte](body Body, into any, format string, args ...any) error {
	if len(body) == 0 {
		return nil
	}
	if err := json.Unmarshal([]byte(body), into); err != nil {
		return errs.New(errs.Corrupt, "bad-record", "%s cannot be read: %w", fmt.Sprintf(format, args...), err)
	}
	return nil
}
