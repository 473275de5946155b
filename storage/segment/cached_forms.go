package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// minMeanRun is the average length from which runs of equal codes are worth reporting.
const minMeanRun = 16

// spareRuns is how many runs the start of a page may have beyond that average before the search ends.
const spareRuns = 64

// runSearchRows is how many rows are searched for runs before they are counted.
const runSearchRows = 512

// runEnds appends the end of each run of equal codes. It appends nothing if the runs turn out to be too short.
func runEnds(dst, codes []int32) []int32 {
	most := len(dst) + len(codes)/minMeanRun
	if len(codes) == 0 || most == len(dst) {
		return dst
	}

	old := len(dst)
	for lo := 1; lo < len(codes); lo += runSearchRows {
		hi := min(lo+runSearchRows, len(codes))
		if dst = kernel.AppendChanges(dst, codes[:hi], lo); len(dst) >= min(most, old+hi/minMeanRun+spareRuns) {
			return dst[:old]
		}
	}
	return append(dst, int32(len(codes)))
}

// packCodes returns a smaller form of a page of codes for the cache, or nil. Neither form leaves this package:
//
//   - one code per run, as batch.Runs with a dictionary, if the runs are long
//   - batch.Dict with codes of one or two bytes in Data, if the dictionary is small enough
func packCodes(v *batch.Vector) *batch.Vector {
	if ends := v.CodeRuns(); ends != nil {
		return packRuns(v, ends)
	}
	if v.Enc != batch.Dict || v.Dict.Values.Len > 1<<16 || v.Len == 0 {
		return nil
	}
	width := 1
	if v.Dict.Values.Len > 1<<8 {
		width = 2
	}
	return &batch.Vector{
		Type: v.Type, Enc: batch.Dict, Len: v.Len, Dict: v.Dict, Valid: cloneExact(v.Valid),
		Data: kernel.NarrowCodes(v.Codes[:v.Len], width),
	}
}

func packRuns(v *batch.Vector, ends []int32) *batch.Vector {
	codes := make([]int32, len(ends))
	for k, end := range ends {
		codes[k] = v.Codes[end-1]
	}
	return &batch.Vector{Type: v.Type, Enc: batch.Runs, Len: v.Len, Dict: v.Dict, Codes: codes, Ends: cloneExact(ends)}
}

// packInts returns a page of integers in half the space, or nil. The form does not leave this package either: it is
// batch.Flat with a kernel.Offsets, whose base and step are in I.
func packInts(v *batch.Vector) *batch.Vector {
	if v.Enc != batch.Flat || v.Type.Class() != schema.ClassInt64 {
		return nil
	}
	o, ok := kernel.NarrowInts(v.I[:v.Len], v.Valid)
	if !ok {
		return nil
	}
	return &batch.Vector{Type: v.Type, Len: v.Len, Valid: cloneExact(v.Valid), I: []int64{o.Base, o.Step}, N: o.N}
}

func hasNarrowCodes(v *batch.Vector) bool { return v.Enc == batch.Dict && v.Codes == nil }

func hasOffsets(v *batch.Vector) bool { return v.Enc == batch.Flat && v.N != nil }

// expandCached converts a cached page to a standard encoding. Expanding codes costs about as much as loading a full
// page of them from main memory.
func (r *ChunkReader) expandCached(v *batch.Vector) *batch.Vector {
	if v.Enc == batch.UUIDs {
		return v.FormatUUIDs(&r.uuidText)
	}
	if hasNarrowCodes(v) {
		r.codeBuf = encoding.Resize(r.codeBuf, v.Len)
		kernel.WidenCodes(r.codeBuf, v.Data)
		r.vec = batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Dict: v.Dict, Codes: r.codeBuf, Valid: v.Valid}
		return &r.vec
	}
	if hasOffsets(v) {
		r.intBuf = encoding.Resize(r.intBuf, v.Len)
		kernel.Offsets{Base: v.I[0], Step: v.I[1], N: v.N}.Widen(r.intBuf)
		r.vec = batch.Vector{Type: v.Type, Len: v.Len, I: r.intBuf, Valid: v.Valid}
		return &r.vec
	}
	if v.Enc != batch.Runs {
		return v
	}

	r.codeBuf = encoding.Resize(r.codeBuf, v.Len)
	lo := 0
	for k, end := range v.Ends {
		kernel.Fill(r.codeBuf[lo:end], v.Codes[k])
		lo = int(end)
	}

	r.vec = batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Dict: v.Dict, Codes: r.codeBuf, Ends: v.Ends}
	if r.NoRuns {
		r.vec.Ends = nil
	}
	return &r.vec
}
