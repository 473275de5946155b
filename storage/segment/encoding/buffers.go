package encoding

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// Resize returns a slice of n elements with unspecified contents, reusing b's memory if possible.
func Resize[T any](b []T, n int) []T {
	if cap(b) < n {
		return make([]T, n, n+n/4)
	}
	return b[:n]
}

// Reserve returns s with capacity for n more elements.
func Reserve[T any](s []T, n int) []T {
	if cap(s)-len(s) >= n {
		return s
	}
	out := make([]T, len(s), len(s)+n+(len(s)+n)/4)
	copy(out, s)
	return out
}

// AppendOnes appends n bytes of value 1: the validity of n non-NULL rows.
func AppendOnes(dst []byte, n int) []byte {
	if n == 0 {
		return dst
	}
	at := len(dst)
	dst = slices.Grow(dst, n)[:at+n]
	b := dst[at:]
	b[0] = 1
	for k := 1; k < n; k *= 2 {
		copy(b[k:], b[:k])
	}
	return dst
}

// PayloadBytes returns payload k of a flat or dictionary vector of ClassBytes.
func PayloadBytes(v *batch.Vector, k int) []byte { return v.Data[v.Off[k]:v.Off[k+1]:v.Off[k+1]] }

// Truncate empties a flat vector and keeps its memory.
func Truncate(v *batch.Vector) {
	v.Len, v.Valid = 0, nil
	v.I, v.W, v.F, v.Data = v.I[:0], v.W[:0], v.F[:0], v.Data[:0]
	if v.Type.Class() == schema.ClassBytes {
		v.Off = append(v.Off[:0], 0)
	}
}
