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
	minBothWays    = 24      // rows of a key, from which two lookups can beat pairing them
	guessedKeys    = 1000    // of a history without statistics
)

// windowInput returns the input of n, in which a join may leave out the matches that n drops.
func (b *builder) windowInput(n *logical.Window) logical.Node {
	if b.opts.NoEager {
		return n.Input
	}
	in := n.NearestInput()
	if in == n.Input && !b.opts.NoSecondScan {
		in = n.BoundedInput(b.sortingPays)
		b.plan.ScansTwice = b.plan.ScansTwice || in != n.Input
	}
	return in
}

// aggregateInput is windowInput for an aggregate. If whole is set, the result replaces n itself.
func (b *builder) aggregateInput(n *logical.Aggregate) (_ logical.Node, whole bool) {
	if b.opts.NoEager {
		return n.Input, false
	}
	if in := n.NearestInput(); in != n.Input {
		return in, false
	}
	if totals := n.RunningTotals(b.sortingPays); totals != nil {
		return totals, true
	}
	if b.opts.NoSecondScan {
		return n.Input, false
	}
	in := n.BoundedInput(b.sortingPays)
	b.plan.ScansTwice = b.plan.ScansTwice || in != n.Input
	return in, false
}

// sortingPays reports whether a history is better looked up than paired.
func (b *builder) sortingPays(h *logical.History) bool {
	if h.ReadsLeftTwice() && b.opts.NoSecondScan {
		return false
	}
	left, right := b.estimateAlone(h.Left, 0).rows, b.estimateAlone(h.Rows, h.Keys)
	pays := !isLopsided(left, right.rows, right.values) &&
		right.rows <= maxHistoryRows*cmp.Or(right.values, guessedKeys) &&
		(!h.BothWays || right.rows >= minBothWays*right.values)
	wayHistory.HitIf(pays)
	b.plan.ScansTwice = b.plan.ScansTwice || pays && h.ReadsLeftTwice()
	return pays
}

// estimate describes a subplan.
type estimate struct {
	rows   float64
	values float64 // of its first columns; 0 if unknown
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
	return estimate{r.rows, alone.distinctGroups(p.node, ordinalRange(0, columns)), alone.workSoFar()}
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
