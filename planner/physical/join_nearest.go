package physical

import (
	"cmp"
	"time"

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
	guessedKeys    = 1000    // of a history without statistics
)

// windowInput returns the input of n, in which a join may leave out the matches that n drops.
func (b *builder) windowInput(n *logical.Window) logical.Node {
	return b.withLookups(n.Input, func(input logical.Node) logical.Node {
		own := *n
		own.Input = input
		if in := own.NearestInput(); in != input {
			return in
		}
		return own.BoundedInput(b.boundingPays)
	})
}

// aggregateInput is windowInput for an aggregate. If whole is set, the result replaces n itself.
func (b *builder) aggregateInput(n *logical.Aggregate) (in logical.Node, whole bool) {
	in = b.withLookups(n.Input, func(input logical.Node) logical.Node {
		own := *n
		own.Input = input
		if in := own.NearestInput(); in != input {
			return in
		}
		if totals := own.RunningTotals(b.sortingPays); totals != nil {
			whole = true
			return totals
		}
		return own.BoundedInput(b.boundingPays)
	})
	return in, whole
}

// withLookups applies a rewrite, which returns its argument if it does not fit. It also reaches a join that has other
// readers, since a lookup for each costs less than building all pairs once.
func (b *builder) withLookups(input logical.Node, rewrite func(logical.Node) logical.Node) logical.Node {
	private := logical.PrivateCopy(input)
	if b.opts.NoEager || private != input && b.opts.NoSecondScan {
		return input
	}
	out := rewrite(private)
	if out == private {
		return input
	}
	b.plan.ScansTwice = b.plan.ScansTwice || private != input
	return out
}

// boundingPays is sortingPays for a lookup that only narrows the join, which then reads the history again.
func (b *builder) boundingPays(h *logical.History) bool {
	pays := !b.opts.NoSecondScan && b.sortingPays(h)
	b.plan.ScansTwice = b.plan.ScansTwice || pays
	return pays
}

// sortingPays reports whether a history is better looked up than paired.
func (b *builder) sortingPays(h *logical.History) bool {
	if h.ReadsLeftTwice() && b.opts.NoSecondScan {
		return false
	}
	left, right := b.estimateAlone(h.Left, 0).rows, b.estimateAlone(h.Rows, h.Keys)
	pays := !isLopsided(left, right.rows, right.values) &&
		right.rows <= maxHistoryRows*cmp.Or(right.values, guessedKeys) &&
		(!h.Costly || right.rows >= minLongHistory*right.fewest)
	wayHistory.HitIf(pays)
	b.plan.ScansTwice = b.plan.ScansTwice || pays && h.ReadsLeftTwice()
	return pays
}

// estimate describes a subplan.
type estimate struct {
	rows   float64
	values float64 // of its first columns; 0 if unknown
	fewest float64 // the same if one column determines the others, as a patient may the hospital
	work   time.Duration
}

// estimateAlone plans n apart from the query.
func (b *builder) estimateAlone(n logical.Node, columns int) estimate {
	opts := b.opts
	opts.NoEager = true // or each level of subqueries would double the planning
	alone := newBuilder(n, b.snap, opts, b.zone)
	p, err := alone.planInput(n)
	if err != nil {
		return estimate{} // the query's own plan reports it
	}
	r := &relation{input: p}
	(&joinGraph{b: alone}).estimateRelation(r)
	out := estimate{rows: r.rows, values: alone.distinctGroups(p.node, ordinalRange(0, columns)), work: alone.workSoFar()}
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
