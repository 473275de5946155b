package operator

import (
	"cmp"
	"sync/atomic"
)

// Grant is a memory budget. Grants form a tree (node, query, fragment), and a reservation counts against all ancestors.
// A Grant is safe for concurrent use.
type Grant struct {
	parent     *Grant
	limit      int64
	used, peak atomic.Int64
}

// NewGrant returns a grant of limit bytes; limit <= 0 means no limit of its own.
func NewGrant(limit int64) *Grant { return &Grant{limit: limit} }

// Child returns a grant within g; a nil g is unlimited.
func (g *Grant) Child(limit int64) *Grant { return &Grant{parent: g, limit: limit} }

// Reserve reserves n bytes and reports whether it succeeded. On failure nothing is reserved.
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

// overdraw is like Reserve but checks only the limit of the root grant, which is the node's.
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

// Force reserves n bytes regardless of any limit.
func (g *Grant) Force(n int64) {
	for ; g != nil; g = g.parent {
		if used := g.used.Add(n); n > 0 {
			g.raisePeak(used)
		}
	}
}

// Release returns n bytes to the grant.
func (g *Grant) Release(n int64) { g.Force(-n) }

// Used returns the bytes currently reserved.
func (g *Grant) Used() int64 { return g.used.Load() }

// Peak returns the high-water mark of Used.
func (g *Grant) Peak() int64 { return g.peak.Load() }

// Limit returns the smallest limit of g and its ancestors, or 0 if there is none.
func (g *Grant) Limit() (least int64) {
	for ; g != nil; g = g.parent {
		if g.limit > 0 && (least == 0 || g.limit < least) {
			least = g.limit
		}
	}
	return least
}

// heldPerFreeByte is how many bytes a holder that can spill may keep for each byte that its query has left.
const heldPerFreeByte = 3

// LeavesHeadroom reports whether a holder that can spill may add n bytes to those it holds. Of 64 MiB, the first holder
// gets up to 48, the next 12 and the third 3, while two that grow together get 27 each. So nobody has to know how many
// will follow (Choudhury and Hahne, "Dynamic Queue Length Thresholds for Shared-Memory Packet Switches", 1998).
func (g *Grant) LeavesHeadroom(n, held int64) bool {
	if n <= 0 || g.Limit() == 0 {
		return true
	}
	query := g.ofQuery()
	limit := cmp.Or(query.Limit(), g.Limit())
	return (held+n)/heldPerFreeByte <= limit-query.Used()-n
}

// IsHalfUsed reports whether g's query has a limit, and holds more than half of it in all its fragments.
func (g *Grant) IsHalfUsed() bool {
	return g.Limit() > 0 && g.ofQuery().Used() > cmp.Or(g.ofQuery().Limit(), g.Limit())/2
}

// isCrowded reports whether others hold so much of the root grant that g cannot reach its limit.
func (g *Grant) isCrowded() bool {
	own := g.ofQuery()
	root := own.parent
	if root == nil || root.limit <= 0 {
		return false
	}
	others := root.Used() - own.Used()
	return others > 0 && root.limit-others < g.Limit()
}

// ofQuery returns the grant of the whole query, which is a child of the node's.
func (g *Grant) ofQuery() *Grant {
	for g.parent != nil && g.parent.parent != nil {
		g = g.parent
	}
	return g
}

// smallShareDivisor says which part of a node's memory heavy queries leave to small ones, by spilling.
const smallShareDivisor = 8

// takesLastShare reports whether n more bytes would reach into that part, while other queries hold memory too.
func (g *Grant) takesLastShare(n int64) bool {
	own := g.ofQuery()
	root := own.parent
	if root == nil || root.limit <= 0 {
		return false
	}
	return root.Used() > own.Used() && root.Used()+n > root.limit-root.limit/smallShareDivisor
}

// negligibleShareDivisor says which part of a node's memory a query may hold without being in anybody's way.
const negligibleShareDivisor = 256

// crowdsNode reports whether more than half of the node's memory is in use, and g's query has a share in that.
func (g *Grant) crowdsNode() bool {
	own := g.ofQuery()
	root := own.parent
	if root == nil || root.limit <= 0 {
		return false
	}
	return root.Used() > root.limit/2 && own.Used() > root.limit/negligibleShareDivisor
}
