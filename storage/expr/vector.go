package expr

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/kernel"
)

// decodeInto writes the payload of every row of a vector in any encoding to dst.
func decodeInto[T any](dst []T, payload func(*batch.Vector) []T, v *batch.Vector) {
	switch v.Enc {
	case batch.Flat:
		copy(dst, payload(v))
	case batch.Const:
		kernel.Fill(dst, payload(v)[0])
	case batch.Dict:
		batch.Take(dst, payload(v.Dict.Values), v.Codes[:len(dst)])
	case batch.Runs:
		lo, values := 0, payload(v)
		for k, hi := range v.Ends {
			for i := lo; i < int(hi); i++ {
				dst[i] = values[k]
			}
			lo = int(hi)
		}
	}
}

// rowValid returns per-row validity, or nil if no row is NULL. The caller must handle a constant NULL first.
func rowValid(v *batch.Vector) []byte {
	switch {
	case v.Valid == nil || v.Enc == batch.Const:
		return nil
	case v.Enc == batch.Runs:
		out := make([]byte, v.Len)
		lo := 0
		for k, hi := range v.Ends {
			for i := lo; i < int(hi); i++ {
				out[i] = v.Valid[k]
			}
			lo = int(hi)
		}
		return out
	}
	return v.Valid[:v.Len]
}

// mergeValid marks the rows that are NULL in either operand.
func mergeValid(buf *buffer, out, a, b *batch.Vector) {
	x, y := rowValid(a), rowValid(b)
	if x == nil && y == nil {
		return
	}
	buf.valid = kernel.MergeValid(buf.valid, x, y)
	out.Valid = buf.valid
}

// flatInts returns one 64-bit payload per row, decoding into scratch unless v is already flat.
func flatInts(v *batch.Vector, scratch *[]int64) []int64 {
	if v.Enc == batch.Flat {
		return v.I[:v.Len]
	}
	*scratch = resize(*scratch, v.Len)
	decodeInto(*scratch, func(p *batch.Vector) []int64 { return p.I }, v)
	return *scratch
}

func flatFloats(v *batch.Vector, scratch *[]float64) []float64 {
	if v.Enc == batch.Flat {
		return v.F[:v.Len]
	}
	*scratch = resize(*scratch, v.Len)
	decodeInto(*scratch, func(p *batch.Vector) []float64 { return p.F }, v)
	return *scratch
}

func flatInt128s(v *batch.Vector, scratch *[]decimal.Int128) []decimal.Int128 {
	if v.Enc == batch.Flat {
		return v.W[:v.Len]
	}
	*scratch = resize(*scratch, v.Len)
	decodeInto(*scratch, func(p *batch.Vector) []decimal.Int128 { return p.W }, v)
	return *scratch
}

func expandRuns(v *batch.Vector) *batch.Vector {
	if v.Enc == batch.Runs {
		return v.Flatten()
	}
	return v
}

// cloneVector copies a vector out of its node's scratch memory.
func cloneVector(v *batch.Vector) *batch.Vector {
	out := batch.Concat(v.Type, []batch.Range{{Vector: v.Flatten(), Hi: v.Len}})
	if kernel.AllValid(out.Valid) {
		out.Valid = nil
	}
	return out
}

// dropNulls drops NULL rows in place.
func dropNulls(rows []int32, valid []byte) []int32 {
	k := 0
	for _, r := range rows {
		rows[k] = r
		k += int(valid[r])
	}
	return rows[:k]
}

// withoutNullRows applies dropNulls to the rows from begin on. valid may be nil.
func withoutNullRows(rows []int32, begin int, valid []byte) []int32 {
	if valid == nil {
		return rows
	}
	return rows[:begin+len(dropNulls(rows[begin:], valid))]
}

// selectTrue appends the rows (nil: all) for which a BOOLEAN vector is true.
func selectTrue(v *batch.Vector, rows, dst []int32) []int32 {
	switch v.Enc {
	case batch.Const:
		if v.IsNull(0) || v.I[0] == 0 {
			return dst
		}
		return kernel.SelectValid(dst, nil, rows, v.Len)
	case batch.Runs, batch.Dict:
		v = v.Flatten()
	}

	start := len(dst)
	dst = kernel.SelectTrue(dst, v.I[:v.Len], rows)
	if v.Valid == nil {
		return dst
	}
	return dst[:start+len(dropNulls(dst[start:], v.Valid))]
}

// selectCode appends the rows whose code is nonzero in table, a run at a time if v has runs.
func selectCode(dst []int32, v *batch.Vector, table []byte, rows []int32) []int32 {
	if ends := v.CodeRuns(); ends != nil && rows == nil {
		return kernel.SelectCodeRuns(dst, v.Codes[:v.Len], ends, table)
	}
	if ends := v.CodeRuns(); ends != nil && len(rows) > minRowsPerRun*len(ends) {
		return selectRunsAmong(dst, v.Codes, ends, table, rows)
	}
	return kernel.SelectCode(dst, v.Codes[:v.Len], table, v.Valid, rows)
}

// minRowsPerRun is the number of selected rows for each run from which searching for a run beats testing them.
const minRowsPerRun = 8

// selectRunsAmong appends those of some rows whose run has a code in table. Under opt-outs, few batches have all rows.
func selectRunsAmong(dst, codes, ends []int32, table []byte, rows []int32) []int32 {
	start := int32(0)
	for _, end := range ends {
		if table[codes[start]] != 0 {
			from, _ := slices.BinarySearch(rows, start)
			to, _ := slices.BinarySearch(rows, end)
			dst, rows = append(dst, rows[from:to]...), rows[to:]
		}
		start = end
	}
	return dst
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
