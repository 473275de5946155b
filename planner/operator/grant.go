package operator

import "sync/atomic"

// Grant is an amount of memory that may be used, taken from a parent that may be smaller. It is safe for concurrent use.
type Grant struct {
	parent     *Grant
	limit      int64
	used, peak atomic.Int64
}

// NewGrant returns a grant of limit bytes; limit <= 0 means no limit of its own.
func NewGrant(limit int64) *Grant { return &Grant{limit: limit} }

// Child returns a grant within g; a nil g is unlimited.
func (g *Grant) Child(limit int64) *Grant { return &Grant{parent: g, limit: limit} }

// Reserve takes n bytes and reports whether they were there; on false nothing was taken.
func (g *Grant) Reserve(n int64) bool {
	if g == nil {
		return true
	}
	used := g.used.Add(n)
	if n > 0 && g.limit > 0 && used > g.limit || !g.parent.Reserve(n) {
		g.used.Add(-n)
		return false
	}
	g.raisePeak(used)
	return true
}

func (g *Grant) raisePeak(used int64) {
	for p := g.peak.Load(); used > p && !g.peak.CompareAndSwap(p, used); {
		p = g.peak.Load()
	}
}

// overdraw is Reserve against the limit of the topmost grant alone, which is the node's.
func (g *Grant) overdraw(n int64) bool {
	if g.parent == nil {
		return g.Reserve(n)
	}
	if !g.parent.overdraw(n) {
		return false
	}
	g.raisePeak(g.used.Add(n))
	return true
}

// Force takes n bytes even past every limit.
func (g *Grant) Force(n int64) {
	for ; g != nil; g = g.parent {
		if used := g.used.Add(n); n > 0 {
			g.raisePeak(used)
		}
	}
}

// Release gives n bytes back.
func (g *Grant) Release(n int64) { g.Force(-n) }

// Used returns the bytes taken now, Peak the most at any moment, Limit what was granted (0 is unlimited).
func (g *Grant) Used() int64 { return g.used.Load() }

// Peak returns the most bytes taken at any moment.
func (g *Grant) Peak() int64 { return g.peak.Load() }

// Limit returns the bytes granted, by whichever grant above allows least; 0 for no limit.
func (g *Grant) Limit() (least int64) {
	for ; g != nil; g = g.parent {
		if g.limit > 0 && (least == 0 || g.limit < least) {
			least = g.limit
		}
	}
	return least
}
