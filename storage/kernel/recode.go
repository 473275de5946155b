package kernel

import (
	"unsafe"

	"github.com/assaydb/assay/storage/batch"
)

// Recode writes table[code] for each row of v. It returns v's run boundaries, if it has any. dst may be v's codes.
func Recode(dst, table []int32, v *batch.Vector) []int32 {
	ends := v.CodeRuns()
	if ends == nil {
		Translate(dst, table, v.Codes[:len(dst)])
		return nil
	}

	at := int32(0)
	for _, end := range ends {
		Fill(dst[at:end], table[v.Codes[at]])
		at = end
	}
	return ends
}

// SmallTable has an entry for each code of a dictionary that is small enough for vector registers, as those of most
// categories are.
type SmallTable [32]int32

// Translate writes table[code] for each of codes, which must be in range. dst may be codes.
func Translate(dst, table, codes []int32) {
	if done := len(codes) &^ 7; haveSIMD && done >= simdRows && len(table) <= len(SmallTable{}) {
		var small SmallTable
		copy(small[:], table)
		translateAVX2(&dst[:done][0], &codes[0], done/8, &small)
		dst, codes = dst[done:], codes[done:]
	}
	batch.Take(dst, table, codes)
}

// Pack ORs the entry of each valid row's code, as an unsigned number shifted left, into its word. valid may be nil.
func (t *SmallTable) Pack(words []uint64, codes []int32, valid []byte, shift uint) {
	done := 0
	if codes = codes[:len(words)]; haveSIMD && len(words) >= simdRows {
		done = len(words) &^ 7
		packSmallAVX2(&words[0], &codes[0], unsafe.SliceData(valid), done/8, t, shift)
	}
	for i := done; i < len(words); i++ {
		if valid == nil || valid[i] != 0 {
			words[i] |= uint64(uint32(t[codes[i]])) << shift
		}
	}
}

// AppendChanges appends the rows from lo on whose code differs from that of the row before. lo is at least 1.
func AppendChanges(dst, codes []int32, lo int) []int32 {
	dst, out := grow(dst, len(codes)-lo)
	n := 0
	if blocks := (len(codes) - lo) / 8; haveSIMD && blocks > 0 {
		n = selectChangesAVX2(&out[0], &codes[lo], blocks, int32(lo), &lanes)
		lo += 8 * blocks
	}
	for ; lo < len(codes); lo++ {
		if codes[lo] != codes[lo-1] {
			out[n] = int32(lo)
			n++
		}
	}
	return dst[:len(dst)+n]
}
