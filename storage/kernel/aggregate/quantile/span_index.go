package quantile

import (
	"slices"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// span is a run of one group's values within a chunk.
type span struct{ chunk, from, to int32 }

// spanIndex lists the spans by group. Group g has spans[start[g]:start[g+1]].
type spanIndex struct {
	start []int
	spans []span
	sizes []int
}

func (x *spanIndex) bytes() int64 {
	return int64(8*cap(x.start) + 12*cap(x.spans) + 8*cap(x.sizes))
}

// newSpanIndex indexes a log whose chunks all have runs.
func newSpanIndex(log []numberChunk, groups int) *spanIndex {
	x := &spanIndex{start: make([]int, groups+1), sizes: make([]int, groups)}
	for i := range log {
		from := int32(0)
		for _, r := range log[i].runs {
			g := log[i].group(r.Group)
			x.start[g+1]++
			x.sizes[g] += int(r.End - from)
			from = r.End
		}
	}

	next := make([]int, groups)
	for g := range groups {
		next[g] = x.start[g]
		x.start[g+1] += x.start[g]
	}

	x.spans = make([]span, x.start[groups])
	for i := range log {
		from := int32(0)
		for _, r := range log[i].runs {
			g := log[i].group(r.Group)
			x.spans[next[g]] = span{int32(i), from, r.End}
			next[g]++
			from = r.End
		}
	}
	return x
}

func (x *spanIndex) size(g int32) int {
	if int(g) >= len(x.sizes) {
		return 0
	}
	return x.sizes[g]
}

func (x *spanIndex) spansOf(g int32) []span {
	if int(g) >= len(x.sizes) {
		return nil
	}
	return x.spans[x.start[g]:x.start[g+1]]
}

// gatherBuffer receives the values of one group.
type gatherBuffer struct {
	narrow []int32
	wide   []int64
}

// gatherWide collects the values of a group as 64-bit integers.
func (x *spanIndex) gatherWide(log []numberChunk, g int32, buf *gatherBuffer) []int64 {
	buf.wide = slices.Grow(buf.wide[:0], x.size(g))
	for _, s := range x.spansOf(g) {
		if p := &log[s.chunk]; p.narrow == nil {
			buf.wide = append(buf.wide, p.wide[s.from:s.to]...)
		} else {
			for _, v := range p.narrow[s.from:s.to] {
				buf.wide = append(buf.wide, int64(v))
			}
		}
	}
	return buf.wide
}

// appendNarrow appends the values of a group, four bytes each. It returns false if there are none or some are stored in
// 64 bits.
func (x *spanIndex) appendNarrow(dst []byte, log []numberChunk, g int32) ([]byte, bool) {
	for _, s := range x.spansOf(g) {
		p := &log[s.chunk]
		if p.narrow == nil {
			return dst, false
		}
		dst = append(dst, accum.AsBytes(p.narrow[s.from:s.to])...)
	}
	return dst, x.size(g) > 0
}

// selectAt is selectPair over the values of a group.
func (x *spanIndex) selectAt(log []numberChunk, g int32, k int, buf *gatherBuffer) (lo, hi int64) {
	if slices.ContainsFunc(x.spansOf(g), func(s span) bool { return log[s.chunk].narrow == nil }) {
		return selectPair(x.gatherWide(log, g, buf), k)
	}
	buf.narrow = slices.Grow(buf.narrow[:0], x.size(g))
	for _, s := range x.spansOf(g) {
		buf.narrow = append(buf.narrow, log[s.chunk].narrow[s.from:s.to]...)
	}
	a, b := selectPair(buf.narrow, k)
	return int64(a), int64(b)
}

// maxArrangedValues keeps the offsets within an arranged chunk below 2^31.
const maxArrangedValues = 1 << 28

// arrangeLog converts all chunks with per-value groups to runs.
func arrangeLog(log []numberChunk, groups int) []numberChunk {
	var inRuns, pending, out []numberChunk
	n := 0
	for _, p := range log {
		if p.groups == nil {
			inRuns = append(inRuns, p)
			continue
		}
		if n += len(p.groups); n > maxArrangedValues {
			out = append(out, arrangeChunks(pending, groups))
			pending = nil
			n = len(p.groups)
		}
		pending = append(pending, p)
	}

	if len(pending) > 0 {
		out = append(out, arrangeChunks(pending, groups))
	}
	wayQuantileMixed.HitIf(len(inRuns) > 0 && len(out) > 0)
	return append(inRuns, out...)
}

// arrangeChunks combines chunks into one that is ordered by group, with a counting sort.
func arrangeChunks(log []numberChunk, groups int) numberChunk {
	wayQuantileScattered.Hit()
	next := make([]int32, groups)
	narrow := true
	n := int32(0)
	for i := range log {
		narrow = narrow && log[i].narrow != nil
		for _, g := range log[i].groups {
			next[log[i].group(g)]++
		}
	}

	var chunk numberChunk
	for g, c := range next {
		next[g] = n
		if n += c; c > 0 {
			chunk.runs = append(chunk.runs, accum.Run{End: n, Group: int32(g)})
		}
	}

	if narrow {
		chunk.narrow = make([]int32, n)
	} else {
		chunk.wide = make([]int64, n)
	}

	for i := range log {
		p := &log[i]
		switch {
		case narrow:
			scatterByGroup(chunk.narrow, p.narrow, p, next)
		case p.narrow != nil:
			scatterByGroup(chunk.wide, p.narrow, p, next)
		default:
			scatterByGroup(chunk.wide, p.wide, p, next)
		}
		*p = numberChunk{}
	}
	return chunk
}

func scatterByGroup[D, S int32 | int64](dst []D, vals []S, p *numberChunk, next []int32) {
	for k, g := range p.groups {
		g = p.group(g)
		dst[next[g]] = D(vals[k])
		next[g]++
	}
}
