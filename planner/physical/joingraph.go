package physical

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// joinGraph is a tree of joins without its order: relations, and conditions between them. Outer joins and joins that only test are relations,
// too, which can be taken in once all that their own condition reads is there: they commute with inner joins and with each other.
type joinGraph struct {
	*builder
	relations []*relation
	columns   []column    // of all relations, one after another
	conds     []predicate // of the inner joins, but for equal columns:
	classes   [][]int     // these
	joins     int
}

// relation is one input of the joins.
type relation struct {
	node  logical.Node
	kind  logical.JoinKind // of the join that takes it in
	on    expr.Expr        // of a join that is not an inner one, over the graph's columns
	needs members          // relations that on reads beside this one
	first int              // its first column
	piece piece
	rows  float64 // estimate
	all   float64 // the same without conditions
}

type column struct {
	of       int // relation
	typ      schema.Type
	distinct float64 // values, about, without conditions; 0 when unknown, -1 before it was asked for
}

type predicate struct {
	expr  expr.Expr
	reads members
}

// graph lists the relations and conditions of a tree of joins and returns what the tree's columns are there.
func (g *joinGraph) graph(n logical.Node) []expr.Expr {
	switch n := n.(type) {
	case *logical.Join:
		if g.joins++; g.joins < maxRelations {
			return g.join(n)
		}
	case *logical.Filter:
		if joins(n.Input) {
			out := g.graph(n.Input)
			g.where(n.Cond, out)
			return out
		}
	case *logical.Project:
		if joins(n) {
			out := g.graph(n.Input)
			return replaced(n.Exprs, out)
		}
	}
	return g.relation(n, logical.InnerJoin)
}

// joins reports whether a join lies below conditions and projections that only pass columns on.
func joins(n logical.Node) bool {
	for {
		switch x := n.(type) {
		case *logical.Join:
			return true
		case *logical.Filter:
			n = x.Input
		case *logical.Project:
			if slices.ContainsFunc(x.Exprs, func(e expr.Expr) bool { return len(e.Args()) > 0 }) {
				return false
			}
			n = x.Input
		default:
			return false
		}
	}
}

func replaced(list, columns []expr.Expr) []expr.Expr {
	out := make([]expr.Expr, len(list))
	for i, e := range list {
		out[i] = expr.Rewrite(e, func(x expr.Expr) expr.Expr {
			if c, ok := x.(*expr.Column); ok {
				return columns[c.Index]
			}
			return x
		})
	}
	return out
}

func (g *joinGraph) relation(n logical.Node, kind logical.JoinKind) []expr.Expr {
	first := len(g.columns)
	var out []expr.Expr
	for i, f := range n.Fields() {
		g.columns = append(g.columns, column{len(g.relations), f.Type, -1})
		out = append(out, &expr.Column{Index: first + i, Name: f.Name, Typ: f.Type})
	}
	g.relations = append(g.relations, &relation{node: n, kind: kind, first: first})
	return out
}

func (g *joinGraph) join(n *logical.Join) []expr.Expr {
	left := g.graph(n.Left)
	if n.Kind == logical.InnerJoin {
		out := append(left[:len(left):len(left)], g.graph(n.Right)...)
		if n.On != nil {
			g.where(n.On, out)
		}
		return out
	}
	right := g.relation(n.Right, n.Kind)
	r := g.relations[len(g.relations)-1]
	both := append(left[:len(left):len(left)], right...)
	if n.On != nil {
		r.on = replaced([]expr.Expr{n.On}, both)[0]
		r.needs = g.reads(r.on).without(one(len(g.relations) - 1))
	}
	if n.Kind.Pairs() {
		return both
	}
	return left
}

func (g *joinGraph) reads(e expr.Expr) members {
	var out members
	for _, c := range expr.Columns(e) {
		out = out.with(one(g.columns[c].of))
	}
	return out
}

// where takes in a condition over some columns.
func (g *joinGraph) where(cond expr.Expr, columns []expr.Expr) {
	for _, c := range replaced(expr.Conjuncts(cond), columns) {
		if a, b, ok := g.equality(c); ok {
			g.equal(a, b)
			continue
		}
		g.conds = append(g.conds, predicate{c, g.reads(c)})
	}
}

// equality takes a = b apart when both are columns for which equal means the same, of relations whose rows all inner joins see.
func (g *joinGraph) equality(e expr.Expr) (a, b int, ok bool) {
	c, is := e.(*expr.Call)
	if !is || c.Name != "=" {
		return 0, 0, false
	}
	x, isX := c.Operands[0].(*expr.Column)
	y, isY := c.Operands[1].(*expr.Column)
	if !isX || !isY || x.Typ != y.Typ || x.Typ.Kind == schema.Double || x.Typ.Kind == schema.JSON {
		return 0, 0, false
	}
	p, q := g.columns[x.Index].of, g.columns[y.Index].of
	return x.Index, y.Index, p != q && g.relations[p].kind == logical.InnerJoin && g.relations[q].kind == logical.InnerJoin
}

// equal joins the classes of two columns. A class has one column of a relation: a second one is compared within it.
func (g *joinGraph) equal(a, b int) {
	class := func(c int) int {
		return slices.IndexFunc(g.classes, func(list []int) bool { return slices.Contains(list, c) })
	}
	x, y := class(a), class(b)
	switch {
	case x < 0 && y < 0:
		g.classes = append(g.classes, []int{a, b})
		return
	case x < 0:
		g.widen(y, []int{a})
		return
	case y < 0:
		g.widen(x, []int{b})
		return
	case x != y:
		list := g.classes[y]
		g.widen(x, list)
		g.classes = slices.Delete(g.classes, y, y+1)
	}
}

// widen adds columns to a class.
func (g *joinGraph) widen(class int, list []int) {
	for _, c := range list {
		k := slices.IndexFunc(g.classes[class], func(o int) bool { return g.columns[o].of == g.columns[c].of })
		if k < 0 {
			g.classes[class] = append(g.classes[class], c)
			continue
		}
		if o := g.classes[class][k]; o != c {
			same := &expr.Call{Name: "=", Operands: []expr.Expr{g.column(o), g.column(c)}, Typ: schema.TypeBoolean}
			g.conds = append(g.conds, predicate{same, one(g.columns[c].of)})
		}
	}
}

func (g *joinGraph) column(i int) expr.Expr {
	r := g.relations[g.columns[i].of]
	return &expr.Column{Index: i, Name: r.node.Fields()[i-r.first].Name, Typ: g.columns[i].typ}
}

// joined is some relations put together.
type joined struct {
	piece
	set     members
	columns []int // the graph's, in the order of the output
	rows    float64
}

// at maps the graph's columns to places in the output.
func (j *joined) at(e expr.Expr) expr.Expr {
	if e == nil {
		return nil
	}
	return expr.Remap(e, func(c int) int { return slices.Index(j.columns, c) })
}

// ordered plans joins in the order that costs least by the estimates.
func (b *builder) ordered(n logical.Node) (piece, error) {
	g := &joinGraph{builder: b}
	out := g.graph(n)
	for i, r := range g.relations {
		var err error
		if r.piece, err = b.build(r.node); err != nil {
			return piece{}, err
		}
		g.within(i)
		g.estimate(r)
	}
	all, err := g.put(g.search())
	if err != nil {
		return piece{}, err
	}
	g.filter(all, func(c predicate) bool { return c.reads.empty() })
	p := &fragment.Project{Input: all.node}
	same := len(out) == len(all.columns)
	for i, f := range n.Fields() {
		e := all.at(out[i])
		c, ok := e.(*expr.Column)
		same = same && ok && c.Index == i
		p.Exprs, p.Names = append(p.Exprs, e), append(p.Names, f.Name)
	}
	if !same {
		all.node = p
	}
	return all.piece, nil
}

// within tests the conditions that one relation decides.
func (g *joinGraph) within(i int) {
	r := g.relations[i]
	if r.kind != logical.InnerJoin {
		return
	}
	j := &joined{piece: r.piece, set: one(i), columns: span(r.first, len(r.node.Fields()))}
	g.filter(j, func(c predicate) bool { return c.reads == one(i) })
	r.piece = j.piece
}

// filter puts conditions over what is joined, and takes them off the list.
func (g *joinGraph) filter(j *joined, wanted func(predicate) bool) {
	var list []expr.Expr
	g.conds = slices.DeleteFunc(g.conds, func(c predicate) bool {
		if wanted(c) {
			list = append(list, j.at(c.expr))
			return true
		}
		return false
	})
	if cond := logical.And(list...); cond != nil {
		j.node, j.piece.rows = &fragment.Filter{Input: j.node, Cond: cond}, thinned(j.piece.rows, cond)
	}
}

func span(from, n int) []int {
	out := make([]int, n)
	for i := range out {
		out[i] = from + i
	}
	return out
}

// put makes the operators of an order.
func (g *joinGraph) put(o *order) (*joined, error) {
	if o.left == nil {
		i := o.set.first()
		r := g.relations[i]
		return &joined{piece: r.piece, set: o.set, columns: span(r.first, len(r.node.Fields())), rows: r.rows}, nil
	}
	probe, err := g.put(o.left)
	if err != nil {
		return nil, err
	}
	build, err := g.put(o.right)
	if err != nil {
		return nil, err
	}
	kind, on := g.condition(o)
	if kind == logical.InnerJoin && probe.rows < build.rows {
		probe, build = build, probe
	}
	width := len(probe.columns)
	out := &joined{set: o.set, columns: slices.Concat(probe.columns, build.columns), rows: o.rows}
	on = out.at(on)
	if kind == logical.NotInJoin {
		out.piece, err = g.notIn(probe.piece, build.piece, on, width)
	} else {
		out.piece = g.hashJoin(joinKind(kind), probe.piece, build.piece, on, width)
	}
	if !kind.Pairs() {
		out.columns = probe.columns
	}
	if j, ok := out.node.(*fragment.HashJoin); ok {
		j.ProbeRows, j.BuildRows = int64(probe.rows), int64(build.rows)
		g.meetsKeys(j, build.rows)
	}
	g.plan.rows[out.node] = int64(o.rows)
	if kind != logical.InnerJoin {
		g.filter(out, func(c predicate) bool { return !c.reads.empty() && o.set.has(c.reads) })
	}
	return out, err
}

// condition is what two parts are joined by. Columns of one class are equal within each part already: one pair is enough.
func (g *joinGraph) condition(o *order) (logical.JoinKind, expr.Expr) {
	if o.right.left == nil {
		if r := g.relations[o.right.set.first()]; r.kind != logical.InnerJoin {
			return r.kind, r.on
		}
	}
	var list []expr.Expr
	for _, class := range g.classes {
		a, b := g.member(class, o.left.set), g.member(class, o.right.set)
		if a >= 0 && b >= 0 {
			list = append(list, &expr.Call{Name: "=", Operands: []expr.Expr{g.column(a), g.column(b)}, Typ: schema.TypeBoolean})
		}
	}
	g.conds = slices.DeleteFunc(g.conds, func(c predicate) bool {
		if !c.reads.empty() && o.set.has(c.reads) {
			list = append(list, c.expr)
			return true
		}
		return false
	})
	return logical.InnerJoin, logical.And(list...)
}

// member is a column of a class that some relations have, -1 for none.
func (g *joinGraph) member(class []int, of members) int {
	for _, c := range class {
		if of.contains(g.columns[c].of) {
			return c
		}
	}
	return -1
}
