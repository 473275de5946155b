package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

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

// recodedNumbers is recoded for numbers. A row that is NULL may have a result, such as that of ELSE.
func (n *dictNode) recodedNumbers(v *batch.Vector, t *entryResults) *batch.Vector {
	null := int32(-1)
	if v.Valid != nil && !t.null.IsNull(0) {
		null = t.numbers.code(t.null.I[0])
	}

	t.out = t.numbers.dictionary()
	out := n.recoded(v, t)
	if null < 0 {
		return out
	}

	for i, ok := range v.Valid[:v.Len] {
		if ok == 0 {
			out.Codes[i] = null
		}
	}

	out.Ends, out.Valid = nil, nil
	if t.values.Valid != nil { // NULL results stay NULL
		n.buf.valid = resize(n.buf.valid, v.Len)
		gather(n.buf.valid, t.values.Valid, v.Codes[:v.Len])
		for i, ok := range v.Valid[:v.Len] {
			n.buf.valid[i] |= ok ^ 1
		}
		out.Valid = n.buf.valid
	}
	return out
}
