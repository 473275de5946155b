package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// planJoins plans a join tree in the order with the lowest estimated cost.
func (b *builder) planJoins(n logical.Node) (subplan, error) {
	g := &joinGraph{b: b}
	out := g.addTree(n)
	for i, r := range g.relations {
		var err error
		if r.input, err = b.planInput(g.reducedInput(i)); err != nil {
			return subplan{}, err
		}
		g.applyLocalPredicates(i)
		g.estimateRelation(r)
	}

	all, err := g.buildTree(g.chooseOrder())
	if err != nil {
		return subplan{}, err
	}

	g.applyPredicates(all, func(c predicate) bool { return c.reads.empty() })
	p := &fragment.Project{Input: all.node}
	same := len(out) == len(all.columns)
	for i, f := range n.Fields() {
		e := all.remap(out[i])
		c, ok := e.(*expr.Column)
		same = same && ok && c.Index == i
		p.Exprs = append(p.Exprs, e)
		p.Names = append(p.Names, f.Name)
	}

	if !same {
		all.node = p
	}
	return all.subplan, nil
}

// joinedPlan is the plan for a subset of the relations.
type joinedPlan struct {
	subplan
	set     relationSet
	columns []int // graph columns in output order
	rows    float64
}

// remap rewrites e from graph columns to output ordinals.
func (j *joinedPlan) remap(e expr.Expr) expr.Expr {
	if e == nil {
		return nil
	}
	return expr.Remap(e, func(c int) int { return slices.Index(j.columns, c) })
}

// applyLocalPredicates applies the predicates that read only relation i.
func (g *joinGraph) applyLocalPredicates(i int) {
	r := g.relations[i]
	if r.kind != logical.InnerJoin {
		return
	}
	j := &joinedPlan{subplan: r.input, set: singleton(i), columns: ordinalRange(r.first, len(r.node.Fields()))}
	g.applyPredicates(j, func(c predicate) bool { return c.reads == singleton(i) })
	r.input = j.subplan
}

// applyPredicates moves the selected predicates from the graph into a filter over j.
func (g *joinGraph) applyPredicates(j *joinedPlan, wanted func(predicate) bool) {
	var list []expr.Expr
	g.conds = slices.DeleteFunc(g.conds, func(c predicate) bool {
		if wanted(c) {
			list = append(list, j.remap(c.expr))
			return true
		}
		return false
	})
	if cond := logical.And(list...); cond != nil {
		j.node = &fragment.Filter{Input: j.node, Cond: cond}
		j.subplan.rows = guessFiltered(j.subplan.rows, cond)
	}
}

// buildTree creates the operators for a join order.
func (g *joinGraph) buildTree(o *joinTree) (*joinedPlan, error) {
	if o.left == nil {
		i := o.set.lowest()
		r := g.relations[i]
		return &joinedPlan{
			subplan: r.input,
			set:     o.set,
			columns: ordinalRange(r.first, len(r.node.Fields())),
			rows:    r.rows,
		}, nil
	}

	probe, err := g.buildTree(o.left)
	if err != nil {
		return nil, err
	}

	build, err := g.buildTree(o.right)
	if err != nil {
		return nil, err
	}

	kind, on := g.joinCondition(o)
	filtersAfter := kind != logical.InnerJoin
	if kind == logical.AsofJoin {
		kind = g.relations[o.right.set.lowest()].nearestKind(probe, build)
	}
	if kind == logical.InnerJoin && probe.rows < build.rows {
		probe, build = build, probe
	}

	if !kind.OutputsRight() {
		g.b.dropRepeatedRows(build, probe.rows)
	}

	width := len(probe.columns)
	out := &joinedPlan{set: o.set, columns: slices.Concat(probe.columns, build.columns), rows: o.rows}
	on = out.remap(on)
	if kind == logical.NotInJoin {
		out.subplan, err = g.b.planNotIn(probe.subplan, build.subplan, int64(build.rows), on, width)
	} else {
		out.subplan = g.b.hashJoin(joinKind(kind), probe.subplan, build.subplan, int64(build.rows), on, width)
	}
	if !kind.OutputsRight() {
		out.columns = probe.columns
	}

	if j, ok := out.node.(*fragment.HashJoin); ok {
		j.ProbeRows, j.BuildRows = int64(probe.rows), int64(build.rows)
		g.b.recordKeyFilters(j, build.rows)
		if kind == logical.AsofJoin {
			j.Nearest = sortKeys(g.relations[o.right.set.lowest()].nearest)
		}
	}

	g.b.plan.joinRows[out.node] = int64(o.rows)
	if filtersAfter {
		g.applyPredicates(out, func(c predicate) bool { return !c.reads.empty() && o.set.containsAll(c.reads) })
	}
	return out, err
}

// joinCondition returns the kind and condition of a join. A class's columns are already equal within each side, so one
// pair per class is enough.
func (g *joinGraph) joinCondition(o *joinTree) (logical.JoinKind, expr.Expr) {
	if o.right.left == nil {
		if r := g.relations[o.right.set.lowest()]; r.kind != logical.InnerJoin {
			return r.kind, r.on
		}
	}

	var list []expr.Expr
	for _, class := range g.classes {
		a, b := g.classMember(class, o.left.set), g.classMember(class, o.right.set)
		if a >= 0 && b >= 0 {
			list = append(list, &expr.Call{
				Name:     "=",
				Operands: []expr.Expr{g.columnExpr(a), g.columnExpr(b)},
				Typ:      schema.TypeBoolean,
			})
		}
	}

	g.conds = slices.DeleteFunc(g.conds, func(c predicate) bool {
		if !c.reads.empty() && o.set.containsAll(c.reads) {
			list = append(list, c.expr)
			return true
		}
		return false
	})
	return logical.InnerJoin, logical.And(list...)
}
