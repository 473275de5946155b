package physical

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// A join of a small cohort with all results should read only the cohort's results. On one node, a join builds on the
// cohort and passes its keys to the scan. An ASOF join cannot build on its left side, on several nodes no outer, semi
// or anti join can, and keys do not cross an exchange. There the large input gets a semi join with a second copy of the
// small one.
const (
	minReduction   = 8    // keys of the large input for each row of the small one
	minReducedKeys = 1000 // with fewer, grouping the large input is cheap
)

// reducedInput returns relation i, without the rows that a far smaller one cannot match if dropping them early pays.
func (g *joinGraph) reducedInput(i int) logical.Node {
	r, opts := g.relations[i], g.b.opts
	asof := r.written == logical.AsofJoin
	if opts.NoEager || opts.NoSecondScan || r.kind == logical.NotInJoin || opts.Nodes < 2 && !asof {
		return r.node
	}

	for other, small := range g.relations {
		if other == i || small.kind != logical.InnerJoin {
			continue
		}
		keys, wanted, ops := g.keysBetween(i, other)
		if len(keys) == 0 {
			continue
		}
		place := logical.FindReduction(r.node, keys)
		if logical.IsJoinTree(place.Rows.Input) || r.kind == logical.InnerJoin && !place.Grouped {
			continue
		}

		large := g.b.estimateAlone(place.Rows, len(keys))
		values := min(cmp.Or(large.values, large.rows/maxNearestRatio), large.rows)
		if values < minReducedKeys && !asof {
			continue
		}
		if small.alone == nil {
			small.alone = new(g.b.estimateAlone(small.node, 0))
		}
		if small.alone.rows < min(values/minReduction, large.rows/maxNearestRatio, largeBuild) &&
			small.alone.work <= large.work+time.Duration(large.rows*buildWork) {
			wayReduction.Hit()
			g.b.plan.ScansTwice = true
			return place.Apply(wanted, ops)
		}
	}
	return r.node
}

// keysBetween returns the equalities that a row of relation i must meet with one of another to have any effect: the
// operands over i, the operands of the other, and the operators.
func (g *joinGraph) keysBetween(i, other int) (keys []expr.Expr, wanted *logical.Project, ops []string) {
	r, small := g.relations[i], g.relations[other]
	wanted = &logical.Project{Input: small.node}
	add := func(op string, own, theirs expr.Expr) {
		if g.relationsOf(own) == singleton(i) && g.relationsOf(theirs) == singleton(other) &&
			logical.Interchangeable(own, theirs) {
			keys, ops = append(keys, logical.ShiftColumns(own, -r.first)), append(ops, op)
			wanted.AddColumn(logical.ShiftColumns(theirs, -small.first), expr.Format(theirs))
		}
	}

	for _, class := range g.classes {
		own, theirs := g.classMember(class, singleton(i)), g.classMember(class, singleton(other))
		if own >= 0 && theirs >= 0 {
			add("=", g.columnExpr(own), g.columnExpr(theirs))
		}
	}
	if r.on != nil {
		for _, c := range expr.Conjuncts(r.on) {
			if c, ok := c.(*expr.Call); ok && (c.Name == "=" || c.Name == "<=>") && expr.Infallible(c) {
				add(c.Name, c.Operands[0], c.Operands[1])
				add(c.Name, c.Operands[1], c.Operands[0])
			}
		}
	}
	return keys, wanted, ops
}
