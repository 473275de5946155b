package reject

import (
	"encoding/binary"
	"slices"

	"github.com/zeebo/xxh3"
)

// cellIndex finds the rejected lines whose sound cells all equal those of a correction.
type cellIndex struct {
	lines  []rejectedLine
	groups []cellGroup
	buf    []byte
}

// cellGroup holds the lines that have their sound cells in the same fields.
type cellGroup struct {
	fields []int
	lines  map[uint64][]int // by the hash of those cells; equal lines are interchangeable
}

// maxCellGroups bounds the cost of a lookup. Lines of further groups are found by similarity.
const maxCellGroups = 256

func newCellIndex(lines []rejectedLine) *cellIndex {
	x := &cellIndex{lines: lines}
	for i := range lines {
		if g := x.groupOf(lines[i].cells); g != nil {
			key := x.key(g, lines[i].cells)
			g.lines[key] = append(g.lines[key], i)
		}
	}
	return x
}

func (x *cellIndex) groupOf(cells []cellHash) *cellGroup {
	if cells == nil {
		return nil
	}

	var fields []int
	for field, cell := range cells {
		if cell != 0 {
			fields = append(fields, field)
		}
	}
	if i := slices.IndexFunc(x.groups, func(g cellGroup) bool { return slices.Equal(g.fields, fields) }); i >= 0 {
		return &x.groups[i]
	}
	if len(x.groups) == maxCellGroups {
		return nil
	}
	x.groups = append(x.groups, cellGroup{fields, map[uint64][]int{}})
	return &x.groups[len(x.groups)-1]
}

func (x *cellIndex) key(g *cellGroup, cells []cellHash) uint64 {
	x.buf = x.buf[:0]
	for _, field := range g.fields {
		x.buf = binary.LittleEndian.AppendUint64(x.buf, uint64(cells[field]))
	}
	return xxh3.Hash(x.buf)
}

// find returns the matching line with the most sound cells, or -1. Among equals it prefers the first open one. A
// corrected line is returned only if at least half of the cells speak for it: a common unit does not make a repeat.
func (x *cellIndex) find(cells []cellHash) int {
	compared := 0
	for _, cell := range cells {
		if cell != 0 {
			compared++
		}
	}

	best, bestRank := -1, -1
	for k := range x.groups {
		g := &x.groups[k]
		key := x.key(g, cells)
		equal := g.lines[key]
		if len(equal) == 0 {
			continue
		}
		for len(equal) > 1 && !x.lines[equal[0]].open() {
			equal = equal[1:]
		}
		g.lines[key] = equal

		i, rank := equal[0], 2*len(g.fields)
		if x.lines[i].open() {
			rank++
		} else if 2*len(g.fields) < compared {
			continue
		}
		if rank > bestRank || rank == bestRank && i < best {
			best, bestRank = i, rank
		}
	}
	return best
}
