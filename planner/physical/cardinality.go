package physical

import (
	"math"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// ColumnStats is what statistics tell of a column of a table.
type ColumnStats struct {
	Distinct int64 // values, about; 0 when unknown
	Min, Max schema.Value
	Known    bool // Min and Max are
}

// stats of the table column that a column of a node passes on.
func (b *builder) stats(n fragment.Node, column int) (ColumnStats, bool) {
	for {
		switch x := n.(type) {
		case *fragment.Scan:
			if b.opts.Column == nil || b.plan.guarded[x.Table.ID] || column >= len(x.Columns) || x.Columns[column] >= schema.VirtualSourceID {
				return ColumnStats{}, false
			}
			return b.opts.Column(x.Table, x.Columns[column])
		case *fragment.Filter:
			n = x.Input
		case *fragment.Sort:
			n = x.Input
		case *fragment.Project:
			c, ok := x.Exprs[column].(*expr.Column)
			if !ok {
				return ColumnStats{}, false
			}
			n, column = x.Input, c.Index
		case *fragment.Aggregate:
			if column >= len(x.Keys) {
				return ColumnStats{}, false
			}
			n, column = x.Input, x.Keys[column]
		case *fragment.HashJoin:
			if width := len(x.Probe.Fields()); column >= width {
				n, column = x.Build, column-width
			} else {
				n = x.Probe
			}
		case *fragment.Receive:
			n = b.stages[x.Stage].Root
		default:
			return ColumnStats{}, false
		}
	}
}

// estimate reckons the rows of a relation. Of a scan under conditions and projections the statistics know more than a guess.
func (g *joinGraph) estimate(r *relation) {
	r.rows, r.all = math.Max(float64(r.piece.rows), 1), math.Max(float64(r.piece.rows), 1)
	part := 1.0
	for n := r.piece.node; ; {
		switch x := n.(type) {
		case *fragment.Filter:
			part *= g.part(x.Input, x.Cond)
			n = x.Input
			continue
		case *fragment.Project:
			n = x.Input
			continue
		case *fragment.Aggregate:
			if groups := g.groups(x.Input, x.Keys); groups > 0 {
				r.all = math.Min(groups, r.all*rowsPerGroup)
				r.rows = math.Max(r.all*part, 1)
			}
		case *fragment.Scan:
			if r.piece.all > 0 {
				r.all = float64(r.piece.all)
				if x.Filter != nil {
					part *= g.part(x, x.Filter)
				}
				r.rows = math.Max(r.all*part, 1)
			}
		case *fragment.Receive:
			if g.reading(x) != nil {
				n = g.stages[x.Stage].Root
				continue
			}
		}
		return
	}
}

// groups is about how many groups there are by the values of the keys, 0 when unknown.
func (b *builder) groups(in fragment.Node, keys []int) float64 {
	out := 1.0
	for _, k := range keys {
		s, ok := b.stats(in, k)
		if !ok || s.Distinct <= 0 {
			return 0
		}
		out *= float64(s.Distinct)
	}
	return out
}

// Guesses of what part of the rows a condition keeps.
const (
	partOther = 1.0 / 3
	partEqual = 1.0 / 10
	partLike  = 1.0 / 8
)

// part reckons what part of a node's rows a condition keeps.
func (b *builder) part(n fragment.Node, cond expr.Expr) float64 {
	switch x := cond.(type) {
	case *expr.Logic:
		return b.partOfLogic(n, x)
	case *expr.In:
		if c, ok := x.Operand.(*expr.Column); ok {
			p := partEqual * float64(len(x.List))
			if s, ok := b.stats(n, c.Index); ok && s.Distinct > 0 {
				p = float64(len(x.List)) / float64(s.Distinct)
			}
			if p = math.Min(p, 1); x.Negate {
				return 1 - p*0.9
			}
			return p
		}
	case *expr.Call:
		return b.partOfCall(n, x)
	case *expr.Literal:
		if x.Value.Null || x.Value.I == 0 {
			return 0
		}
		return 1
	}
	return partOther
}

func (b *builder) partOfLogic(n fragment.Node, x *expr.Logic) float64 {
	switch x.Op {
	case expr.Not:
		return 1 - b.part(n, x.Operands[0])
	case expr.Or:
		none := 1.0
		for _, o := range x.Operands {
			none *= 1 - b.part(n, o)
		}
		return 1 - none
	}
	out := 1.0
	var spans []stretch
	for _, o := range x.Operands {
		part := b.part(n, o)
		column, lower := boundOf(o)
		at := slices.IndexFunc(spans, func(s stretch) bool { return s.column == column && s.lower != lower })
		switch {
		case column < 0:
			out *= part
		case at < 0:
			spans = append(spans, stretch{column, lower, part})
		default: // two bounds of one column say more together
			spans[at].part = math.Max(spans[at].part+part-1, 0.001)
			spans[at].column = -1
		}
	}
	for _, s := range spans {
		out *= s.part
	}
	return out
}

// stretch is what part of the rows lies on one side of a bound; once both bounds are in, it belongs to no column any more.
type stretch struct {
	column int
	lower  bool
	part   float64
}

// boundOf is the column that a condition compares with a constant by order, -1 for none, and whether from below.
func boundOf(e expr.Expr) (column int, lower bool) {
	x, ok := e.(*expr.Call)
	if !ok || len(x.Operands) != 2 {
		return -1, false
	}
	c, first := x.Operands[0].(*expr.Column)
	other := x.Operands[1]
	if !first {
		if c, ok = x.Operands[1].(*expr.Column); !ok {
			return -1, false
		}
		other = x.Operands[0]
	}
	if !isLiteral(other) {
		return -1, false
	}
	switch x.Name {
	case ">", ">=":
		return c.Index, first
	case "<", "<=":
		return c.Index, !first
	}
	return -1, false
}

func (b *builder) partOfCall(n fragment.Node, x *expr.Call) float64 {
	if x.Name == "like" {
		return b.partOfLike(n, x)
	}
	if x.Name == "regexp" {
		return partLike
	}
	if len(x.Operands) != 2 {
		return partOther
	}
	op, c, l := x.Name, x.Operands[0], x.Operands[1]
	if _, ok := c.(*expr.Literal); ok {
		op, c, l = map[string]string{"<": ">", ">": "<", "<=": ">=", ">=": "<="}[op], l, c
		if x.Name == "=" || x.Name == "<>" {
			op = x.Name
		}
	}
	col, isColumn := c.(*expr.Column)
	lit, isLiteral := l.(*expr.Literal)
	if !isColumn || !isLiteral {
		if op == "=" {
			return partEqual
		}
		return partOther
	}
	s, ok := b.stats(n, col.Index)
	switch op {
	case "=", "<>":
		p := partEqual
		if ok && s.Distinct > 0 {
			p = 1 / float64(s.Distinct)
		}
		if op == "<>" {
			return 1 - p
		}
		return p
	case "<", "<=":
		return below(s, lit.Value)
	case ">", ">=":
		return 1 - below(s, lit.Value)
	}
	return partOther
}

// partOfLike reckons a pattern that begins with some text by where such texts lie among the column's.
func (b *builder) partOfLike(n fragment.Node, x *expr.Call) float64 {
	c, isColumn := x.Operands[0].(*expr.Column)
	l, isLiteral := x.Operands[1].(*expr.Literal)
	if !isColumn || !isLiteral || l.Value.Null {
		return partLike
	}
	begin, _, _ := strings.Cut(l.Value.S, "%")
	if begin, _, _ = strings.Cut(begin, "_"); begin == "" || strings.Contains(begin, "\\") {
		return partLike
	}
	s, ok := b.stats(n, c.Index)
	if !ok || !s.Known || s.Min.Type.Kind != l.Value.Type.Kind {
		return partLike
	}
	from, to := l.Value, l.Value
	from.S, to.S = begin, begin+"\xff\xff\xff"
	return math.Min(math.Max(below(s, to)-below(s, from), 0.005), partLike)
}

// below is what part of a column's values lies below one, if they lie evenly.
func below(s ColumnStats, v schema.Value) float64 {
	same := 0 // bytes that all texts begin with
	for same < len(s.Min.S) && same < len(s.Max.S) && same < len(v.S) && s.Min.S[same] == s.Max.S[same] && s.Min.S[same] == v.S[same] {
		same++
	}
	lo, okLo := position(s.Min, same)
	hi, okHi := position(s.Max, same)
	at, ok := position(v, same)
	if !s.Known || !okLo || !okHi || !ok || s.Min.Type != v.Type || hi <= lo {
		return partOther
	}
	return math.Min(math.Max((at-lo)/(hi-lo), 0.001), 0.999)
}

// position is where a value lies as a number; of a text its first bytes decide, without those that are left out.
func position(v schema.Value, without int) (float64, bool) {
	if v.Null {
		return 0, false
	}
	switch v.Type.Class() {
	case schema.ClassInt64:
		return float64(v.I), true
	case schema.ClassFloat64:
		return v.F, true
	case schema.ClassBytes:
		at, unit := 0.0, 1.0
		for _, c := range []byte(v.S[min(without, len(v.S)):min(without+6, len(v.S))]) {
			unit /= 256
			at += float64(c) * unit
		}
		return at, true
	}
	return 0, false
}

// distinct is about how many values a column of the graph has, without conditions; 0 when unknown.
func (g *joinGraph) distinct(c int) float64 {
	if at := &g.columns[c]; at.distinct < 0 {
		r := g.relations[at.of]
		s, _ := g.stats(r.piece.node, c-r.first)
		at.distinct = float64(s.Distinct)
	}
	return g.columns[c].distinct
}

// product reckons the rows of an inner join, and tells whether any condition connects the parts.
func (g *joinGraph) product(a, b *order) (rows float64, connected bool) {
	rows = a.rows * b.rows
	parts, most := 1.0, math.Inf(1)
	for _, class := range g.classes {
		x, y := g.member(class, a.set), g.member(class, b.set)
		if x < 0 || y < 0 {
			continue
		}
		connected = true
		smaller := math.Min(g.relations[g.columns[x].of].all, g.relations[g.columns[y].of].all)
		// Several columns together have no more values than the smaller table has rows: one of the two sides is a key most of the time.
		most = math.Min(most, smaller)
		if d := math.Max(g.distinct(x), g.distinct(y)); d > 0 {
			parts *= d
		} else {
			parts *= smaller
		}
	}
	rows /= math.Max(math.Min(parts, most), 1)
	set := a.set.with(b.set)
	for _, c := range g.conds {
		if !c.reads.empty() && set.has(c.reads) && !a.set.has(c.reads) && !b.set.has(c.reads) {
			rows *= partOther
			connected = connected || hasKey(c.expr)
		}
	}
	return math.Max(rows, 1), connected
}

// hasKey reports whether a condition between two parts is an equality, by which rows can be looked up.
func hasKey(e expr.Expr) bool {
	c, ok := e.(*expr.Call)
	return ok && (c.Name == "=" || c.Name == "<=>")
}

// taken reckons the rows after a join that is not an inner one.
func (g *joinGraph) taken(a *order, r *relation) float64 {
	met, each := 0.5, 1.0
	if r.on != nil {
		for _, c := range expr.Conjuncts(r.on) {
			call, ok := c.(*expr.Call)
			if !ok || call.Name != "=" {
				continue
			}
			for i, e := range call.Operands {
				inner, isColumn := e.(*expr.Column)
				outer, too := call.Operands[1-i].(*expr.Column)
				if !isColumn || !too || inner.Index < r.first || inner.Index >= r.first+len(r.node.Fields()) {
					continue
				}
				mine, other := g.distinct(inner.Index), g.distinct(outer.Index)
				if mine > 0 && other > 0 {
					met = math.Min(met, math.Min(mine, r.rows)/other)
					each = r.rows / mine
				}
			}
		}
	}
	switch r.kind {
	case logical.LeftJoin:
		return a.rows * math.Max(each, 1)
	case logical.SemiJoin:
		return math.Max(a.rows*met, 1)
	}
	return math.Max(a.rows*math.Max(1-met, 0.1), 1)
}
