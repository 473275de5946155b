package segment

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/segment/encoding"
)

// minMeanRun is the average length from which runs of equal codes are worth reporting.
const minMeanRun = 16

// runEnds appends the end of each run of equal codes. It appends nothing if the runs turn out to be too short.
func runEnds(dst, codes []int32) []int32 {
	most := len(dst) + len(codes)/minMeanRun
	if len(codes) == 0 || most == len(dst) {
		return dst
	}

	old := len(dst)
	last := codes[0]
	for i, c := range codes {
		if c == last {
			continue
		}
		if dst = append(dst, int32(i)); len(dst) >= most {
			return dst[:old]
		}
		last = c
	}
	return append(dst, int32(len(codes)))
}

// packRuns returns the cached form of a page with long runs, or nil for other pages. The form has one code per run:
// batch.Runs with a dictionary, a combination that never leaves this package.
func packRuns(v *batch.Vector) *batch.Vector {
	ends := v.CodeRuns()
	if ends == nil {
		return nil
	}
	codes := make([]int32, len(ends))
	for k, end := range ends {
		codes[k] = v.Codes[end-1]
	}
	return &batch.Vector{Type: v.Type, Enc: batch.Runs, Len: v.Len, Dict: v.Dict, Codes: codes, Ends: cloneExact(ends)}
}

// expandCached converts a cached page to a standard encoding. Expanding runs is faster than loading a full page of
// codes from main memory.
func (r *ChunkReader) expandCached(v *batch.Vector) *batch.Vector {
	if v.Enc == batch.UUIDs {
		return v.FormatUUIDs(&r.uuidText)
	}
	if v.Enc != batch.Runs {
		return v
	}

	r.codeBuf = encoding.Resize(r.codeBuf, v.Len)
	lo := 0
	for k, end := range v.Ends {
		kernel.FillCodes(r.codeBuf[lo:end], v.Codes[k])
		lo = int(end)
	}

	r.vec = batch.Vector{Type: v.Type, Enc: batch.Dict, Len: v.Len, Dict: v.Dict, Codes: r.codeBuf, Ends: v.Ends}
	if r.NoRuns {
		r.vec.Ends = nil
	}
	return &r.vec
}
