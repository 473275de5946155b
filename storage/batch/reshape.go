package batch

import (
	"bytes"
	"runtime"
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Flatten returns v in the flat encoding; v itself when it is flat already.
func (v *Vector) Flatten() *Vector {
	switch v.Enc {
	case Flat:
		return v
	case Dict:
		out := gatherPayload(&Vector{}, v.Dict.Values, v.Codes)
		out.Type, out.Valid = v.Type, v.Valid
		return out
	case Numbered:
		return v.formatNumbered()
	case UUIDs:
		return v.FormatUUIDs(&Vector{})
	case Runs:
		return v.expandRuns()
	}

	first := make([]int32, v.Len)
	out := gatherPayload(&Vector{}, v, first)
	out.Valid = GatherValid(v.Valid, first)
	return out
}

func (v *Vector) expandRuns() *Vector {
	rows := make([]int32, 0, v.Len)
	for k, end := range v.Ends {
		for len(rows) < int(end) {
			rows = append(rows, int32(k))
		}
	}
	out := gatherPayload(&Vector{}, v, rows)
	out.Valid = GatherValid(v.Valid, rows)
	return out
}

// Gather copies the listed rows, in the order listed. Dictionary, constant and numbered encodings are kept.
func (v *Vector) Gather(rows []int32) *Vector {
	if v.Enc == Const && len(rows) > 0 { // an expression overwrites its constant result with the next batch
		return NewConst(v.Value(0), len(rows))
	}
	return v.GatherInto(&Vector{}, rows)
}

// GatherInto is Gather that may reuse buf and its memory. Nothing else may write to buf. A constant shares v's.
func (v *Vector) GatherInto(buf *Vector, rows []int32) *Vector {
	switch v.Enc {
	case Const:
		out := *v
		out.Len = len(rows)
		return &out
	case Dict:
		*buf = Vector{Enc: Dict, Dict: v.Dict, Codes: gather(buf.Codes, v.Codes, rows)}
	case Numbered:
		*buf = Vector{Enc: Numbered, Digits: v.Digits, N: gather(buf.N, v.N, rows)}
	case UUIDs:
		*buf = Vector{Enc: UUIDs, W: gather(buf.W, v.W, rows)}
	default:
		v = v.Flatten()
		gatherPayload(buf, v, rows)
	}
	buf.Type, buf.Len, buf.Valid = v.Type, len(rows), GatherValid(v.Valid, rows)
	return buf
}

func gather[T any](buf, values []T, idx []int32) []T {
	buf = resize(buf, len(idx))
	Take(buf, values, idx)
	return buf
}

// Take sets dst[i] to values[idx[i]] for every index. It is unrolled, which saves a third of the instructions.
func Take[T any](dst, values []T, idx []int32) {
	dst = dst[:len(idx)]
	i := 0
	for ; i+8 <= len(idx); i += 8 {
		to, at := (*[8]T)(dst[i:]), (*[8]int32)(idx[i:])
		to[0] = values[at[0]]
		to[1] = values[at[1]]
		to[2] = values[at[2]]
		to[3] = values[at[3]]
		to[4] = values[at[4]]
		to[5] = values[at[5]]
		to[6] = values[at[6]]
		to[7] = values[at[7]]
	}
	for ; i < len(idx); i++ {
		dst[i] = values[idx[i]]
	}
}

func resize[T any](buf []T, n int) []T {
	if buf == nil || cap(buf) < n {
		return make([]T, n, max(n, 2*cap(buf)))
	}
	return buf[:n]
}

// GatherValid returns the validity of the listed rows, or nil if none is NULL.
func GatherValid(valid []byte, rows []int32) []byte {
	if valid == nil {
		return nil
	}

	if out := gather(nil, valid, rows); bytes.IndexByte(out, 0) >= 0 {
		return out
	}
	return nil
}

// gatherPayload copies the payloads at the indexes of a flat vector into out, without validity, and returns out.
func gatherPayload(out, v *Vector, idx []int32) *Vector {
	switch v.Type.Class() {
	case schema.ClassInt64:
		*out = Vector{I: gather(out.I, v.I, idx)}
	case schema.ClassInt128:
		*out = Vector{W: gather(out.W, v.W, idx)}
	case schema.ClassFloat64:
		*out = Vector{F: gather(out.F, v.F, idx)}
	case schema.ClassBytes:
		*out = Vector{Off: out.Off, Data: out.Data}
		gatherBytes(out, v, idx)
	}
	out.Type, out.Len = v.Type, len(idx)
	return out
}

func gatherBytes(out, v *Vector, idx []int32) {
	total := 0
	out.Off = resize(out.Off, len(idx)+1)
	out.Off[0] = 0
	for i, k := range idx {
		total += int(v.Off[k+1] - v.Off[k])
		out.Off[i+1] = uint32(total)
	}

	data := resize(out.Data, total+shortText)
	for lo := 0; lo < len(idx); lo += gatherBlock {
		block := idx[lo:min(lo+gatherBlock, len(idx))]
		var starts [gatherBlock]uint32
		Take(starts[:], v.Off, block)
		if len(v.Data) > cachedBytes {
			touch(v.Data, starts[:len(block)])
		}
		copyTexts(data, out.Off[lo:lo+len(block)+1], v.Data, starts[:len(block)])
	}
	out.Data = data[:total]
}

const (
	gatherBlock = 128
	cachedBytes = 1 << 20 // of texts that stay in the CPU cache
	shortText   = 32
)

// touch loads some bytes in a loop without dependencies, so that their cache misses overlap.
func touch(data []byte, at []uint32) {
	sum, last := byte(0), uint32(len(data)-1)
	for _, i := range at {
		sum += data[min(i, last)]
	}
	runtime.KeepAlive(sum)
}

// copyTexts copies the texts that begin at starts to their offsets in dst, which has shortText bytes to spare.
func copyTexts(dst []byte, off []uint32, src []byte, starts []uint32) {
	off = off[:len(starts)+1]
	for i, from := range starts {
		copyText(dst[off[i]:], src[from:], off[i+1]-off[i])
	}
}

// copyText copies n bytes to dst, which has shortText bytes to spare. Most texts are short, and a fixed move beats a
// call of memmove. The next text overwrites the excess.
func copyText(dst, src []byte, n uint32) {
	if n > shortText || len(src) < shortText {
		copy(dst[:n], src)
		return
	}
	to := (*[shortText]byte)(dst)
	*(*[16]byte)(to[:]), *(*[16]byte)(to[16:]) = [16]byte(src), [16]byte(src[16:])
}

// SetTexts replaces the payloads of a Flat vector, reusing its memory. total is the sum of their lengths. It may read a
// text up to its capacity.
func (v *Vector) SetTexts(texts [][]byte, total int) {
	off, data, at := resize(v.Off, len(texts)+1), resize(v.Data, total+shortText), uint32(0)
	off[0] = 0
	for i, text := range texts {
		copyText(data[at:], text[:cap(text)], uint32(len(text)))
		at += uint32(len(text))
		off[i+1] = at
	}
	v.Off, v.Data = off, data[:total]
}

// Slice returns rows lo to hi (exclusive), sharing memory with v.
func (v *Vector) Slice(lo, hi int) *Vector {
	out := *v
	out.Len = hi - lo
	switch v.Enc {
	case Const:
		return &out
	case Runs:
		return v.Flatten().Slice(lo, hi)
	case Dict:
		out.Codes, out.Ends = v.Codes[lo:hi], sliceEnds(v.CodeRuns(), lo, hi)
	case Numbered:
		out.N = v.N[lo:hi]
	case UUIDs:
		out.W = v.W[lo:hi]
	case Flat:
		switch v.Type.Class() {
		case schema.ClassInt64:
			out.I = v.I[lo:hi]
		case schema.ClassInt128:
			out.W = v.W[lo:hi]
		case schema.ClassFloat64:
			out.F = v.F[lo:hi]
		case schema.ClassBytes:
			out.Off = v.Off[lo : hi+1]
		}
	}

	if v.Valid != nil {
		out.Valid = v.Valid[lo:hi]
	}
	return &out
}

// sliceEnds returns the run ends within rows [lo, hi), relative to lo.
func sliceEnds(ends []int32, lo, hi int) []int32 {
	if len(ends) == 0 || lo >= hi {
		return nil
	}
	from, _ := slices.BinarySearch(ends, int32(lo+1))
	to, _ := slices.BinarySearch(ends[from:], int32(hi))
	out := make([]int32, to+1)
	for i, end := range ends[from : from+to] {
		out[i] = end - int32(lo)
	}
	out[to] = int32(hi - lo)
	return out
}

// Compact returns a batch of just the selected rows, or b itself if it has no selection.
func (b *Batch) Compact() *Batch {
	if b.Sel == nil {
		return b
	}
	out := &Batch{Len: len(b.Sel), Cols: make([]*Vector, len(b.Cols))}
	for i, c := range b.Cols {
		out.Cols[i] = c.Gather(b.Sel)
	}
	return out
}

// Slice returns rows lo to hi of a batch without a selection. It shares their memory.
func (b *Batch) Slice(lo, hi int) *Batch {
	out := &Batch{Len: hi - lo, Cols: make([]*Vector, len(b.Cols))}
	for i, c := range b.Cols {
		out.Cols[i] = c.Slice(lo, hi)
	}
	return out
}
