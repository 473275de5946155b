package scan

import (
	"cmp"
	"slices"
	"time"

	"github.com/assaydb/assay/storage/expr"
)

// filterStep is the unit of evaluation: one conjunct, or several over the same columns. Those are evaluated together
// once per dictionary entry, and compute once what they share, such as the operand of a BETWEEN.
type filterStep struct {
	conjunct
	conjuncts []int       // ordinals of the conjuncts
	plain     bool        // see isPlain
	marked    *markedStep // nil for other steps
}

// newSteps moves plain conjuncts to the front and preserves the order of the rest. A policy's row filter comes
// first in the predicate, so it runs before any user expression that could reveal a hidden row through an error or its
// timing.
func newSteps(filter []conjunct, opt Options) []filterStep {
	var plain, rest []filterStep
	for i, c := range filter {
		s := filterStep{conjunct: c, conjuncts: []int{i}, plain: !opt.NoFilterOrder && isPlain(c.expr)}
		switch at := stepOnSameColumn(plain, s); {
		case !s.plain && !opt.NoFilterOrder && len(rest) > 0 && rest[len(rest)-1].canMerge(s):
			rest[len(rest)-1].merge(s)
		case !s.plain:
			rest = append(rest, s)
		case at >= 0:
			plain[at].merge(s)
		default:
			plain = append(plain, s)
		}
	}
	return append(plain, rest...)
}

// isPlain reports whether e only compares columns with constants and with each other. That cannot fail, and
// takes the same time for any value.
func isPlain(e expr.Expr) bool {
	switch x := e.(type) {
	case *expr.Column, *expr.Literal:
		return true
	case *expr.Call:
		switch x.Name {
		case "=", "<>", "<", "<=", ">", ">=", "is null", "is not null":
		default:
			return false
		}
	case *expr.In, *expr.Logic:
	default:
		return false
	}
	return !slices.ContainsFunc(e.Args(), func(a expr.Expr) bool { return !isPlain(a) })
}

func stepOnSameColumn(steps []filterStep, s filterStep) int {
	if !s.plain || len(s.columns) != 1 {
		return -1
	}
	return slices.IndexFunc(steps, func(o filterStep) bool { return slices.Equal(o.columns, s.columns) })
}

func (s *filterStep) canMerge(o filterStep) bool {
	return slices.Equal(s.columns, o.columns) && asMarkedTest(s.expr) == nil && asMarkedTest(o.expr) == nil
}

func (s *filterStep) merge(o filterStep) {
	s.conjuncts = append(s.conjuncts, o.conjuncts...)
	s.expr = &expr.Logic{
		Op:       expr.And,
		Operands: append(slices.Clone(expr.Conjuncts(s.expr)), expr.Conjuncts(o.expr)...),
	}
}

// filterOrder is the adaptive order in which one reader evaluates the steps. It samples the first windows of each row
// group and sorts the plain steps by their cost per dropped row; the other steps follow in their given order.
//
//	step          cost      selectivity   rank
//	value > 5     1 ns/row  0.9           1 / 0.1 = 10
//	code = 'Hb'   2 ns/row  0.2           2 / 0.8 = 2.5   evaluated first
//
// The order does not affect the result.
type filterOrder struct {
	steps       []int
	movable     int // number of leading steps that may be reordered
	profiles    []stepProfile
	samplesLeft int // windows still to sample in this row group
}

// stepProfile holds a step's input and output rows and its lowest observed time per row. Older observations lose half
// their weight with each row group.
type stepProfile struct {
	in, out, cost float64
}

const (
	sampledWindows = 4
	// minTimedRows is the smallest input whose timing is trusted.
	minTimedRows = 512
	// defaultCost is the assumed cost of an unmeasured step, in nanoseconds per row and column.
	defaultCost = 1.0
)

func newFilterOrder(steps []filterStep) filterOrder {
	o := filterOrder{profiles: make([]stepProfile, len(steps))}
	for i, s := range steps {
		o.steps = append(o.steps, i)
		if s.plain {
			o.movable++
		}
		o.profiles[i] = stepProfile{in: 3, out: 1, cost: defaultCost * float64(max(len(s.columns), 1))}
		if lookupsIn(s.expr) != nil {
			o.profiles[i].out = 0.3
		}
	}
	o.sort()
	return o
}

func (o *filterOrder) beginRowGroup() {
	if o.movable < 2 {
		return
	}
	o.samplesLeft = sampledWindows
	for i := range o.profiles {
		s := &o.profiles[i]
		s.in, s.out, s.cost = s.in/2, s.out/2, s.cost*2
	}
}

func (o *filterOrder) observe(step, in, out int, took time.Duration) {
	s := &o.profiles[step]
	s.in, s.out = s.in+float64(in), s.out+float64(out)
	if in >= minTimedRows {
		s.cost = min(s.cost, float64(took.Nanoseconds())/float64(in))
	}
}

func (o *filterOrder) sort() {
	slices.SortStableFunc(o.steps[:o.movable], func(a, b int) int {
		return cmp.Compare(o.profiles[a].rank(), o.profiles[b].rank())
	})
}

// rank is the time to drop one row (Hellerstein and Stonebraker 1993, "Predicate migration").
func (s *stepProfile) rank() float64 {
	return s.cost / max(1-s.out/max(s.in, 1), 1e-3)
}
