package quantile

import (
	"iter"
	"slices"
	"unsafe"

	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
)

// valueLog holds values in order of arrival, with their groups. It is a list of chunks, so it grows and moves to
// another state without being copied. Reading a group requires an index, which any change discards.
type valueLog[T any] struct {
	chunks []chunk[T]

	start []int // group g has spans[start[g]:start[g+1]]; nil without an index, or without values
	spans []span
}

// chunk holds values and their groups, either as runs or per value.
type chunk[T any] struct {
	values []T
	runs   []accum.Run
	groups []int32
	remap  []int32 // translates the group IDs, if the chunk came from another state
}

// span is a run of one group's values within a chunk.
type span struct{ chunk, from, to int32 }

const (
	minChunkValues = 64 // of the first chunk, since a query may have many small states
	maxChunkValues = 1 << 16
	maxSortValues  = 1 << 28 // keeps the offsets within a chunk from sortByGroup below 2^31
)

func (c *chunk[T]) group(g int32) int32 {
	if c.remap != nil {
		return c.remap[g]
	}
	return g
}

func (c *chunk[T]) bytes() int64 {
	return int64(int(unsafe.Sizeof(c.values[0]))*cap(c.values) + 8*cap(c.runs) + 4*cap(c.groups))
}

func (l *valueLog[T]) bytes() int64 {
	n := int64(8*cap(l.start) + 12*cap(l.spans))
	for i := range l.chunks {
		n += l.chunks[i].bytes()
	}
	return n
}

func (l *valueLog[T]) len() (n int) {
	for i := range l.chunks {
		n += len(l.chunks[i].values)
	}
	return n
}

// extend appends n values, for the caller to set. Their groups are given per value or as runs.
func (l *valueLog[T]) extend(n int, groups []int32, runs []accum.Run) []T {
	if n == 0 {
		return nil
	}

	c := l.openChunk(n, groups != nil)
	base := len(c.values)
	c.values = c.values[:base+n]
	if groups != nil {
		c.groups = append(c.groups, groups[:n]...)
		return c.values[base:]
	}

	end := int32(base)
	for _, r := range runs {
		switch r.End += int32(base); {
		case r.End == end:
		case len(c.runs) > 0 && c.runs[len(c.runs)-1].Group == r.Group:
			c.runs[len(c.runs)-1].End = r.End
		default:
			c.runs = append(c.runs, r)
		}
		end = r.End
	}
	return c.values[base:]
}

// openChunk returns a chunk with capacity for n more values. The last two may grow: one of each kind.
func (l *valueLog[T]) openChunk(n int, perValue bool) *chunk[T] {
	size := max(minChunkValues, n)
	for k := len(l.chunks) - 1; k >= max(0, len(l.chunks)-2); k-- {
		c := &l.chunks[k]
		if cap(c.values)-len(c.values) >= n && (c.groups != nil) == perValue && c.remap == nil {
			return c
		}
		size = max(size, min(2*cap(c.values), maxChunkValues))
	}

	c := chunk[T]{values: make([]T, 0, size)}
	if perValue {
		c.groups = make([]int32, 0, size)
	}
	l.chunks = append(l.chunks, c)
	return &l.chunks[len(l.chunks)-1]
}

// take moves all values of o to l. Group g of o becomes group remap[g].
func (l *valueLog[T]) take(o *valueLog[T], remap []int32) {
	for _, c := range o.chunks {
		if c.remap != nil { // the chunk has moved before
			for k := range c.runs {
				c.runs[k].Group = c.remap[c.runs[k].Group]
			}
			for k, g := range c.groups {
				c.groups[k] = c.remap[g]
			}
		}
		c.remap = remap
		l.chunks = append(l.chunks, c)
	}
	*o = valueLog[T]{}
}

// copyGroup appends the values of a group of o, which must be indexed, to a group of l. It returns the copies.
func (l *valueLog[T]) copyGroup(o *valueLog[T], from, to int32) []T {
	n := o.size(from)
	return o.gather(l.extend(n, nil, oneRun(n, to))[:0], from)
}

func oneRun(n int, g int32) []accum.Run { return []accum.Run{{End: int32(n), Group: g}} }

func (l *valueLog[T]) dropIndex() { l.start, l.spans = nil, nil }

// index lists the spans of each group.
func (l *valueLog[T]) index(groups int) {
	if len(l.chunks) == 0 {
		return
	}

	l.convertToRuns(groups)
	next := make([]int, groups+2) // shifted by one, so that it ends up as start
	for i := range l.chunks {
		for _, r := range l.chunks[i].runs {
			next[l.chunks[i].group(r.Group)+2]++
		}
	}
	for g := range groups {
		next[g+2] += next[g+1]
	}

	l.spans = make([]span, next[groups+1])
	for i := range l.chunks {
		from := int32(0)
		for _, r := range l.chunks[i].runs {
			at := &next[l.chunks[i].group(r.Group)+1]
			l.spans[*at], from = span{int32(i), from, r.End}, r.End
			*at++
		}
	}
	l.start = next[:groups+1]
}

// convertToRuns replaces the chunks that have a group per value.
func (l *valueLog[T]) convertToRuns(groups int) {
	var out, pending []chunk[T]
	n := 0
	for _, c := range l.chunks {
		if c.groups == nil {
			out = append(out, c)
			continue
		}
		if n += len(c.groups); n > maxSortValues {
			out, pending, n = append(out, sortByGroup(pending, groups)), nil, len(c.groups)
		}
		pending = append(pending, c)
	}

	if len(pending) > 0 {
		wayQuantileMixed.HitIf(len(out) > 0)
		out = append(out, sortByGroup(pending, groups))
	}
	l.chunks = out
}

// sortByGroup combines chunks with a group per value into one with runs, by a counting sort.
func sortByGroup[T any](chunks []chunk[T], groups int) (sorted chunk[T]) {
	wayQuantileScattered.Hit()
	next, n := make([]int32, groups), int32(0)
	for i := range chunks {
		for _, g := range chunks[i].groups {
			next[chunks[i].group(g)]++
		}
	}
	for g, count := range next {
		next[g] = n
		if n += count; count > 0 {
			sorted.runs = append(sorted.runs, accum.Run{End: n, Group: int32(g)})
		}
	}

	sorted.values = make([]T, n)
	for _, c := range chunks {
		for k, g := range c.groups {
			at := &next[c.group(g)]
			sorted.values[*at] = c.values[k]
			*at++
		}
	}
	return sorted
}

func (l *valueLog[T]) spansOf(g int32) []span {
	if int(g)+1 >= len(l.start) {
		return nil
	}
	return l.spans[l.start[g]:l.start[g+1]]
}

func (l *valueLog[T]) valuesOf(s span) []T { return l.chunks[s.chunk].values[s.from:s.to] }

// size returns the number of values in a group.
func (l *valueLog[T]) size(g int32) (n int) {
	for _, s := range l.spansOf(g) {
		n += int(s.to - s.from)
	}
	return n
}

// gather appends the values of a group to dst.
func (l *valueLog[T]) gather(dst []T, g int32) []T {
	dst = slices.Grow(dst, l.size(g))
	for _, s := range l.spansOf(g) {
		dst = append(dst, l.valuesOf(s)...)
	}
	return dst
}

// part yields part p of n of the values of a group.
func (l *valueLog[T]) part(g int32, p, n int) iter.Seq[T] {
	return func(yield func(T) bool) {
		for _, s := range l.spansOf(g) {
			for _, x := range accum.SlicePart(l.valuesOf(s), p, n) {
				if !yield(x) {
					return
				}
			}
		}
	}
}
