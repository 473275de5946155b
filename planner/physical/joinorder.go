package physical

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/logical"
)

// order is a tree of joins, or one relation.
type order struct {
	left, right *order
	set         members
	rows, cost  float64
	cross       bool // no equality connects left and right
}

// exhaustive is up to how many relations every order is considered; past it the cheapest next join is taken.
const exhaustive = 9

// What a join costs for each row, in steps of a probe that finds one partner.
const (
	buildCost = 3   // a row is copied, hashed, kept, and sent to every node that probes
	outCost   = 0.5 // a row that comes out
	crossCost = 100 // every pair tried: only where nothing connects the rest
)

func (g *joinGraph) search() *order {
	switch n := len(g.relations); {
	case g.opts.NoReorder:
		return g.asWritten()
	case n <= exhaustive:
		return g.best(n)
	}
	return g.greedy()
}

func (g *joinGraph) leaf(i int) *order {
	return &order{set: one(i), rows: g.relations[i].rows}
}

// single is the relation that a part consists of when no inner join takes it in, else nil.
func (g *joinGraph) single(o *order) *relation {
	if r := g.relations[o.set.first()]; o.left == nil && r.kind != logical.InnerJoin {
		return r
	}
	return nil
}

// pair joins two parts; nil when they cannot be joined yet.
func (g *joinGraph) pair(a, b *order) *order {
	r := g.single(b)
	if g.single(a) != nil || r != nil && !a.set.has(r.needs) {
		return nil
	}
	out := &order{left: a, right: b, set: a.set.with(b.set)}
	probe, build := math.Max(a.rows, b.rows), math.Min(a.rows, b.rows)
	connected := true
	if r != nil {
		probe, build = a.rows, b.rows
		out.rows = g.taken(a, r)
	} else {
		out.rows, connected = g.product(a, b)
	}
	if out.cross = !connected; out.cross && build > 1 {
		out.cost = crossCost * probe * build
	}
	out.cost += a.cost + b.cost + probe + buildCost*build + outCost*out.rows
	return out
}

// asWritten joins from the left.
func (g *joinGraph) asWritten() *order {
	out := g.leaf(0)
	for i := 1; i < len(g.relations); i++ {
		out = g.pair(out, g.leaf(i))
	}
	return out
}

// best considers all trees, from small sets to large ones. The rows of a set are reckoned once, so that its orders differ in cost alone.
func (g *joinGraph) best(n int) *order {
	found := make([]*order, 1<<n)
	for i := range n {
		found[1<<i] = g.leaf(i)
	}
	for set := 1; set < 1<<n; set++ {
		for a := (set - 1) & set; a > 0; a = (a - 1) & set {
			l, r := found[a], found[set&^a]
			if l == nil || r == nil {
				continue
			}
			if o := g.pair(l, r); o != nil && (found[set] == nil || o.cost < found[set].cost) {
				found[set] = o
			}
		}
	}
	return found[1<<n-1]
}

// greedy joins the best pair of parts until one part is left. Each pair is estimated once.
func (g *joinGraph) greedy() *order {
	var parts, pairs []*order
	add := func(a *order) {
		for _, b := range parts {
			for _, o := range []*order{g.pair(b, a), g.pair(a, b)} {
				if o != nil {
					pairs = append(pairs, o)
				}
			}
		}
		parts = append(parts, a)
	}
	for i := range g.relations {
		add(g.leaf(i))
	}

	for len(parts) > 1 {
		next := pairs[0]
		for _, o := range pairs {
			if o.better(next) {
				next = o
			}
		}
		used := func(o *order) bool { return o == next.left || o == next.right }
		parts = slices.DeleteFunc(parts, used)
		pairs = slices.DeleteFunc(pairs, func(o *order) bool { return used(o.left) || used(o.right) })
		add(next)
	}
	return parts[0]
}

// better compares two next joins by their own cost and rows. A cross join comes last however cheap it looks:
// estimates that are too low multiply.
func (o *order) better(than *order) bool {
	if o.cross != than.cross {
		return than.cross
	}
	step := func(o *order) float64 { return o.cost - o.left.cost - o.right.cost + o.rows }
	return step(o) < step(than)
}
