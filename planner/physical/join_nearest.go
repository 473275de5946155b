package physical

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
)

// An ASOF join builds on its right side. Where that is the far larger one, the join as it was written does better: it
// builds on the few left rows and streams the others past them.
const (
	maxNearestRatio = 16 // right rows for each left row
	manyPerKey      = 16 // left rows of one key, from which pairing a right row with all costs more than sorting it
)

const (
	maxHistoryRows = 1 << 22 // of one key, which a window holds in memory
	minLongHistory = 24      // rows of a key, from which a costly lookup can beat pairing them
	maxNesting     = 2       // of lookups in an input that is read twice; the plan would double with each
	maxFanOut      = 2       // of a join that is moved before a lookup
	guessedKeys    = 1000    // of a history without statistics
)

// windowInput returns the input of n, in which a join may leave out the matches that n drops.
func (b *builder) windowInput(n *logical.Window) logical.Node {
	return b.withLookups(n.Input, func(input logical.Node, pays func(*logical.History) bool) logical.Node {
		own := *n
		own.Input = input
		if in := own.NearestInput(); in != input {
			return in
		}
		return own.BoundedInput(pays)
	})
}

// aggregateInput is windowInput for an aggregate. If whole is set, the result replaces n itself.
func (b *builder) aggregateInput(n *logical.Aggregate) (in logical.Node, whole bool) {
	in = b.withLookups(n.Input, func(input logical.Node, pays func(*logical.History) bool) logical.Node {
		own := *n
		own.Input = input
		if in := own.NearestInput(); in != input {
			return in
		}
		if totals := own.RunningTotals(pays); totals != nil {
			whole = true
			return totals
		}
		return own.BoundedInput(pays)
	})
	return in, whole
}

// directLookup returns a plan for n without the domain of its subquery, or nil.
func (b *builder) directLookup(n *logical.Join) logical.Node {
	if b.opts.NoEager {
		return nil
	}
	direct := n.WithoutDomain()
	if direct == nil {
		return nil
	}

	// Many outer rows may have a small domain, past which the other side streams whatever its size. But patients are
	// many, and the rows of one fit in memory.
	outer := direct.Domain
	if direct.ByPatient {
		outer = n.Left
	}
	if isLopsided(b.estimateAlone(outer, 0).rows, b.estimateAlone(direct.Rows, 0).rows, 0) {
		return nil
	}
	wayDirectLookup.Hit()
	return direct.Plan
}

// lookupRewrite returns its input unless a lookup fits and pays.
type lookupRewrite func(input logical.Node, pays func(*logical.History) bool) logical.Node

// withLookups applies a rewrite. It also reaches a join that has other readers, since in long histories a lookup for
// each costs less than building all pairs once.
func (b *builder) withLookups(input logical.Node, rewrite lookupRewrite) logical.Node {
	private := logical.PrivateCopy(input)
	shared := private != input
	if b.opts.NoEager || shared && !b.mayRepeat(private) {
		return input
	}
	out := rewrite(private, func(h *logical.History) bool { return b.sortingPays(h, shared) })
	if out == private {
		return input
	}
	b.plan.ScansTwice = b.plan.ScansTwice || shared
	return out
}

// mayRepeat reports whether a lookup may compute n once more.
func (b *builder) mayRepeat(n logical.Node) bool {
	return !b.opts.NoSecondScan && lookupNesting(n) <= maxNesting
}

// lookupNesting counts the windows and aggregates over joins that lie inside one another in n.
func lookupNesting(n logical.Node) (depth int) {
	for _, in := range n.Inputs() {
		depth = max(depth, lookupNesting(in))
	}
	switch n.(type) {
	case *logical.Window, *logical.Aggregate:
		for below := n.Inputs()[0]; ; below = below.Inputs()[0] {
			switch below.(type) {
			case *logical.Project, *logical.Shared:
			case *logical.Join:
				return depth + 1
			default:
				return depth
			}
		}
	}
	return depth
}

// sortingPays reports whether a history is better looked up than paired.
func (b *builder) sortingPays(h *logical.History, shared bool) bool {
	if h.ReadsLeftTwice() && !b.mayRepeat(h.Left) || h.Narrows && !b.mayRepeat(h.Rows) {
		return false
	}
	left, right := b.estimateAlone(h.Left, 0), b.estimateAlone(h.Rows, h.Keys)
	switch {
	case isLopsided(left.rows, right.rows, right.values),
		right.rows > maxHistoryRows*cmp.Or(right.values, guessedKeys),
		(h.Costly || h.Restated || shared) && right.rows < minLongHistory*right.fewest,
		h.Restated && max(left.fanOut, right.fanOut) > maxFanOut:
		return false
	}
	wayHistory.Hit()
	b.plan.ScansTwice = b.plan.ScansTwice || h.Narrows || h.ReadsLeftTwice()
	return true
}

// estimate describes a subplan.
type estimate struct {
	rows   float64
	values float64 // of its first columns; 0 if unknown
	fewest float64 // the same if one column determines the others, as a patient may the hospital
	fanOut float64 // the most rows that one of its joins returns for each row of its larger input
	work   time.Duration
}

// estimateAlone plans n apart from the query.
func (b *builder) estimateAlone(n logical.Node, columns int) estimate {
	opts := b.opts
	opts.NoEager = true // or each level of subqueries would double the planning
	opts.WholeSources = nil
	alone := newBuilder(n, b.snap, opts, b.zone)
	p, err := alone.planInput(n)
	if err != nil {
		return estimate{} // the query's own plan reports it
	}
	r := &relation{input: p}
	(&joinGraph{b: alone}).estimateRelation(r)
	out := estimate{rows: r.rows, work: alone.workSoFar()}
	out.values = alone.distinctGroups(p.node, ordinalRange(0, columns))
	for n, rows := range alone.plan.joinRows {
		if j, ok := n.(*fragment.HashJoin); ok {
			out.fanOut = max(out.fanOut, float64(rows)/float64(max(j.ProbeRows, j.BuildRows, 1)))
		}
	}
	for c := range columns {
		out.fewest = max(out.fewest, alone.distinctGroups(p.node, []int{c}))
	}
	return out
}

// isLopsided reports whether the right side is too large to be sorted for so few left rows. keys is 0 if unknown.
func isLopsided(left, right, keys float64) bool {
	crowded := keys > 0 && left >= manyPerKey*keys
	return right > maxNearestRatio*left && (!crowded || right > largeBuild)
}

// nearestKind decides how to join a relation of which the first match is enough.
func (r *relation) nearestKind(left, right *joinedPlan) logical.JoinKind {
	values := 1.0
	for _, key := range r.keys {
		if key != nil {
			values *= max(key[0].distinct, key[1].distinct)
		}
	}
	if isLopsided(left.rows, right.rows, values) {
		return r.written
	}
	wayNearest.HitIf(r.written != logical.AsofJoin)
	return logical.AsofJoin
}
