package window

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
)

// frames holds the frame of every row of a Block: one span or, with EXCLUDE, up to three in row order.
type frames []span

// span gives each row i the range [lo[i], hi[i]). A bound seldom decreases within a partition. Over four rows, ROWS 1
// PRECEDING has lo = [0 0 1 2] and hi = [1 2 3 4].
type span struct{ lo, hi []int32 }

func newSpan(n int) span { return span{make([]int32, n), make([]int32, n)} }

// stepsBack reports whether a bound of row i is before that of the previous row.
func (s span) stepsBack(i int) bool { return s.lo[i] < s.lo[i-1] || s.hi[i] < s.hi[i-1] }

// onlyAdvances reports whether no bound steps back among some rows.
func (s span) onlyAdvances(lo, hi int) bool {
	return slices.IsSorted(s.lo[lo:hi]) && slices.IsSorted(s.hi[lo:hi])
}

// startsAt reports whether the frames of some rows all start at one row.
func (s span) startsAt(row int32, lo, hi int) bool {
	return !slices.ContainsFunc(s.lo[lo:hi], func(start int32) bool { return start != row })
}

func newFrames(f Frame, values []*batch.Vector, b *Block) frames {
	out := newSpan(b.Len)
	var start, end *batch.Vector
	if f.Values() > 0 {
		at := 1
		if f.Start.hasOffset() {
			start, at = values[at], at+1
		}
		if f.End.hasOffset() {
			end = values[at]
		}
	}

	peer := 0
	_ = b.eachPartition(func(lo, hi int) error {
		p := partition{lo: lo, hi: hi}
		if f.Unit == ByRows {
			p.byRows(out, f)
			return nil
		}

		first, peers := peer, b.Peers()
		for peers[peer] < int32(hi) {
			peer++
		}
		peer++
		p.peers = peers[first:peer]
		p.byPeers(out, f)
		if start != nil {
			p.byValue(out.lo, values[0], start, f.Descending, false, f.Start.Kind)
		}
		if end != nil {
			p.byValue(out.hi, values[0], end, f.Descending, true, f.End.Kind)
		}
		return nil
	})
	for i, lo := range out.lo {
		out.hi[i] = max(out.hi[i], lo)
	}

	if f.Exclude == ExcludeNone {
		return frames{out}
	}
	return out.exclude(f.Exclude, b)
}

// exclude splits s into the rows before the excluded ones, the current row (for EXCLUDE TIES) and the rows after. It
// drops spans that are empty for every row, so a frame that starts or ends at the current row remains one span.
func (s span) exclude(x Exclusion, b *Block) frames {
	before := span{s.lo, make([]int32, b.Len)}
	own := newSpan(b.Len)
	after := newSpan(b.Len)
	from := int32(0)
	for _, to := range b.Peers() {
		for i := from; i < to; i++ {
			lo, hi := from, to
			if x == ExcludeCurrentRow {
				lo, hi = i, i+1
			}
			before.hi[i] = max(s.lo[i], min(s.hi[i], lo))
			after.lo[i] = max(s.lo[i], hi)
			after.hi[i] = max(s.hi[i], after.lo[i])
			own.lo[i], own.hi[i] = i, i
			if x == ExcludeTies && s.lo[i] <= i && i < s.hi[i] {
				own.hi[i]++
			}
		}
		from = to
	}

	out := slices.DeleteFunc(frames{before, own, after}, func(p span) bool { return slices.Equal(p.lo, p.hi) })
	if len(out) == 0 {
		return frames{before}
	}
	return out
}

// nth returns the n-th row, counting from 0, of the frame of row i, or -1 if the frame is too short.
func (f frames) nth(i int, n int64, fromEnd bool) int32 {
	for k := range f {
		p := f[k]
		if fromEnd {
			p = f[len(f)-1-k]
		}

		lo, hi := p.lo[i], p.hi[i]
		switch rows := int64(hi - lo); {
		case n >= rows:
			n -= rows
		case fromEnd:
			return hi - 1 - int32(n)
		default:
			return lo + int32(n)
		}
	}
	return -1
}

// changesAt reports whether row i has a different frame than its predecessor. The partition starts at lo.
func (f frames) changesAt(i, lo int) bool {
	if i == lo {
		return true
	}
	for _, p := range f {
		if p.lo[i] != p.lo[i-1] || p.hi[i] != p.hi[i-1] {
			return true
		}
	}
	return false
}

// measure returns the number of distinct frames of some rows, and their combined length.
func (f frames) measure(lo, hi int) (count, rows int) {
	for i := lo; i < hi; i++ {
		if !f.changesAt(i, lo) {
			continue
		}
		count++
		for _, s := range f {
			rows += int(s.hi[i] - s.lo[i])
		}
	}
	return count, rows
}

// cursor is the frame of one row at a time. A row enters and leaves once per span, unless that steps back.
type cursor struct {
	f      frames
	lo, hi [3]int32 // by span
}

// newCursor returns an empty frame before a row.
func newCursor(f frames, row int) *cursor {
	at := [3]int32{int32(row), int32(row), int32(row)}
	return &cursor{f, at, at}
}

// slideTo moves to the frame of row i. It counts the rows that enter by 1, and those that leave by -1.
func (c *cursor) slideTo(i int, count func(row, by int32)) {
	for k, p := range c.f {
		for ; c.hi[k] < p.hi[i]; c.hi[k]++ {
			count(c.hi[k], 1)
		}
		for ; c.lo[k] > p.lo[i]; c.lo[k]-- {
			count(c.lo[k]-1, 1)
		}
		for ; c.lo[k] < p.lo[i]; c.lo[k]++ {
			count(c.lo[k], -1)
		}
		for ; c.hi[k] > p.hi[i]; c.hi[k]-- {
			count(c.hi[k]-1, -1)
		}
	}
}

// partition is a row range and the ends of its peer groups.
type partition struct {
	lo, hi int
	peers  []int32
}

func (p partition) byRows(out span, f Frame) {
	p.fillBound(out.lo, f.Start, 0)
	p.fillBound(out.hi, f.End, 1)
}

// fillBound sets each row of dst to the row that a bound in ROWS denotes, plus shift. From one row to the next, that
// either stays or advances by one.
func (p partition) fillBound(dst []int32, b Bound, shift int) {
	rows := p.hi - p.lo
	first := b.position(0, rows)
	at, step := p.lo+first+shift, b.position(1, rows)-first
	for i := p.lo; i < p.hi; i, at = i+1, at+step {
		dst[i] = int32(min(max(at, p.lo), p.hi))
	}
}

// position returns the row or peer group that b denotes for the i-th of n. It may be out of range.
func (b Bound) position(i, n int) int {
	switch b.Kind {
	case UnboundedPreceding:
		return 0
	case Preceding:
		return i - int(min(b.Rows, int64(n)))
	case Following:
		return i + int(min(b.Rows, int64(n)))
	case UnboundedFollowing:
		return n - 1
	}
	return i
}

// byPeers sets the bounds that count peer groups.
func (p partition) byPeers(out span, f Frame) {
	from := p.lo
	for g, to := range p.peers {
		lo, _ := p.peerGroup(f.Start.position(g, len(p.peers)))
		_, hi := p.peerGroup(f.End.position(g, len(p.peers)))
		for i := from; i < int(to); i++ {
			out.lo[i], out.hi[i] = lo, hi
		}
		from = int(to)
	}
}

// peerGroup returns the rows of group g, or an empty range if g is out of bounds.
func (p partition) peerGroup(g int) (lo, hi int32) {
	switch {
	case g < 0:
		return int32(p.lo), int32(p.lo)
	case g >= len(p.peers):
		return int32(p.hi), int32(p.hi)
	case g == 0:
		return int32(p.lo), p.peers[0]
	}
	return p.peers[g-1], p.peers[g]
}

// byValue sets one side of RANGE frames with an offset: to the lower bound of each row's bound value among the keys, or
// the upper bound if after is set. The frame of a NULL key is its peers. A NULL bound for a non-NULL key has overflowed
// its type, and sorts before or after all keys.
func (p partition) byValue(dst []int32, key, bound *batch.Vector, desc, after bool, kind BoundKind) {
	lo, hi := p.lo, p.hi // of the keys that are not NULL
	for lo < hi && key.IsNull(lo) {
		lo++
	}

	for lo < hi && key.IsNull(hi-1) {
		hi--
	}

	for i := p.lo; i < p.hi; i++ { // rows with a NULL key
		switch {
		case i >= lo && i < hi:
		case after:
			dst[i] = int32(p.hi)
			if i < lo {
				dst[i] = int32(lo)
			}
		default:
			dst[i] = int32(p.lo)
			if i >= hi {
				dst[i] = int32(hi)
			}
		}
	}

	precedes := func(row, i int) bool {
		c := compare(key, row, bound, i)
		if desc {
			c = -c
		}
		return c < 0 || c == 0 && after
	}

	at := lo
	for i := lo; i < hi; i++ {
		if bound.IsNull(i) {
			dst[i] = int32(lo)
			if kind == Following {
				dst[i] = int32(hi)
			}
			continue
		}

		for at < hi && precedes(at, i) {
			at++
		}
		for at > lo && !precedes(at-1, i) {
			at--
		}
		dst[i] = int32(at)
	}
}
