package expr

import (
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
)

// minMeanRunLength is the mean run length at which per-run evaluation pays off.
const minMeanRunLength = 16

// perRun evaluates once per run if both operands are constant or have runs. It returns nil otherwise, or on overflow.
func (n *arithmeticNode) perRun(va, vb *batch.Vector, rows int) *batch.Vector {
	if n.wide {
		return nil
	}

	ea, eb := runEnds(va), runEnds(vb)
	if ea == nil && eb == nil || ea == nil && va.Enc != batch.Const || eb == nil && vb.Enc != batch.Const {
		return nil
	}

	n.ends = kernel.MergeEnds(n.ends[:0], ea, eb)
	if len(n.ends)*minMeanRunLength > rows {
		return nil
	}

	n.x, n.y = runValues(n.x, va, n.ends), runValues(n.y, vb, n.ends)
	out := n.buf.reset(n.slow.typ, len(n.ends))
	flat := func(x []int64) *batch.Vector { return &batch.Vector{Type: n.slow.typ, Len: len(x), I: x} }
	if n.compute(out.I, flat(n.x), flat(n.y)) && n.checked {
		return nil
	}

	wayRunArithmetic.Hit()
	out.Enc, out.Ends, out.Len = batch.Runs, n.ends, rows
	return out
}

// runEnds returns the run ends of a vector without NULLs, or nil if they are unknown.
func runEnds(v *batch.Vector) []int32 {
	if v.Enc == batch.Runs && v.Valid == nil {
		return v.Ends
	}
	return v.CodeRuns()
}

// runValues returns the value of v in each run. ends must include v's own run ends.
func runValues(dst []int64, v *batch.Vector, ends []int32) []int64 {
	dst = resize(dst, len(ends))
	at := 0
	for i, end := range ends {
		switch v.Enc {
		case batch.Const:
			dst[i] = v.I[0]
		case batch.Dict:
			dst[i] = v.Dict.Values.I[v.Codes[end-1]]
		default:
			for v.Ends[at] < end {
				at++
			}
			dst[i] = v.I[at]
		}
	}
	return dst
}
