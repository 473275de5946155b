package expr

import "github.com/assaydb/assay/storage/schema"

// maxDistinctResults bounds a dictionary of numeric results. Beyond it, recoding gains nothing.
const maxDistinctResults = 4096

// distinctNumbers dictionary-encodes the results if at most half are distinct, as with MONTH(day) or CASE ... THEN 1
// ELSE 0. Grouping, comparing and summing then work on codes.
func (t *entryResults) distinctNumbers(typ schema.Type) {
	few, recode := &numberCodes{typ: typ}, make([]int32, t.values.Len)
	var small [256]int32 // the code plus one of lengths, ages and the like, which spares a map lookup
	for i := range recode {
		if t.values.IsNull(i) {
			continue
		}
		switch x := t.values.I[i]; {
		case uint64(x) >= uint64(len(small)):
			recode[i] = few.code(x)
		case small[x] == 0:
			small[x] = few.code(x) + 1
			fallthrough
		default:
			recode[i] = small[x] - 1
		}
		if len(few.vals) > min(1+len(recode)/2, maxDistinctResults) {
			return
		}
	}
	t.numbers, t.recode = few, recode
}
