package kernel

import "github.com/assaydb/assay/storage/batch"

// Recode writes table[code] for each row of v. It returns v's run boundaries, if it has any.
func Recode(dst, table []int32, v *batch.Vector) []int32 {
	ends := v.CodeRuns()
	if ends == nil {
		batch.Take(dst, table, v.Codes[:len(dst)])
		return nil
	}

	at := int32(0)
	for _, end := range ends {
		Fill(dst[at:end], table[v.Codes[at]])
		at = end
	}
	return ends
}
