package expr

import "github.com/assaydb/assay/storage/schema"

// maxDistinctResults bounds a dictionary of numeric results. Beyond it, recoding gains nothing.
const maxDistinctResults = 4096

// distinctNumbers dictionary-encodes the results if at most half are distinct, as with MONTH(day) or CASE ... THEN 1
// ELSE 0. Grouping, comparing and summing then work on codes.
func (t *entryResults) distinctNumbers(typ schema.Type) {
	few, recode := &numberCodes{typ: typ}, make([]int32, t.values.Len)
	for i := range recode {
		if t.values.IsNull(i) {
			continue
		}
		recode[i] = few.code(t.values.I[i])
		if len(few.vals) > min(1+len(recode)/2, maxDistinctResults) {
			return
		}
	}
	t.numbers, t.recode = few, recode
}
