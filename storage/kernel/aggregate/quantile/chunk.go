package quantile

import (
	"math"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// numberChunk holds values in arrival order, in either 32 or 64 bits, and their groups, either as runs or per value.
type numberChunk struct {
	narrow []int32
	wide   []int64
	runs   []accum.Run
	groups []int32
	remap  []int32 // translates the group IDs, if set
}

func (p *numberChunk) len() int { return len(p.narrow) + len(p.wide) }

func (p *numberChunk) bytes() int64 {
	return int64(4*cap(p.narrow) + 8*cap(p.wide) + 8*cap(p.runs) + 4*cap(p.groups))
}

// translate maps the chunk's group IDs through groups.
func (p *numberChunk) translate(groups []int32) {
	if p.remap == nil {
		p.remap = groups
		return
	}
	for k := range p.runs {
		p.runs[k].Group = p.remap[p.runs[k].Group]
	}
	for k := range p.groups {
		p.groups[k] = p.remap[p.groups[k]]
	}
	p.remap = groups
}

func (p *numberChunk) group(g int32) int32 {
	if p.remap != nil {
		return p.remap[g]
	}
	return g
}

// The first chunk of a log is small, since a query may have many small states.
const (
	minChunkValues = 64
	maxChunkValues = 1 << 16
	openChunks     = 4 // trailing chunks that may still grow: one per representation
)

// appendGroups records the groups of the values that were just appended at base.
func (p *numberChunk) appendGroups(groups []int32, runs []accum.Run, base int) {
	if p.groups != nil {
		p.groups = append(p.groups, groups...)
		return
	}
	for _, r := range runs {
		if end := int32(base) + r.End; len(p.runs) > 0 && p.runs[len(p.runs)-1].Group == r.Group {
			p.runs[len(p.runs)-1].End = end
		} else if len(p.runs) == 0 && end > 0 || len(p.runs) > 0 && end > p.runs[len(p.runs)-1].End {
			p.runs = append(p.runs, accum.Run{End: end, Group: r.Group})
		}
	}
}

func fitsNarrow(vals []int64) bool {
	lo, hi := kernel.Bounds(vals)
	return lo >= math.MinInt32 && hi <= math.MaxInt32
}

// narrowEntries caches the most recent dictionary as 32-bit values.
type narrowEntries struct {
	dict *batch.Dictionary
	vals []int32
	fit  bool
}

func (e *narrowEntries) bytes() int64 { return int64(4 * cap(e.vals)) }

// get returns the entries of d, or nil if they do not fit 32 bits.
func (e *narrowEntries) get(d *batch.Dictionary) []int32 {
	if e.dict != d {
		vals := d.Values.I[:d.Values.Len]
		e.dict, e.fit = d, fitsNarrow(vals)
		e.vals = e.vals[:0]
		for _, x := range vals {
			e.vals = append(e.vals, int32(max(min(x, math.MaxInt32), math.MinInt32)))
		}
	}
	if !e.fit {
		return nil
	}
	return e.vals
}
