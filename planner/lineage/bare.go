package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// BareUse is a place where a plan takes the patients of different sources for one, because they have one number.
type BareUse struct {
	Scan *logical.Scan
	Verb string // counting, grouping or joining

	sites []bareSite
}

type bareFinder struct {
	*Tracer
	uses    map[somebody]string
	joins   []somebody
	pinned  []somebody // a condition leaves them one source
	matched []somebody // a condition compares their source with another column
	sites   []bareSite
}

// BareUses returns at most one for each scan. It does not look into policies and views with their owner's rights.
func (t *Tracer) BareUses(n logical.Node) (uses []BareUse) {
	f := &bareFinder{Tracer: t, uses: map[somebody]string{}}
	t.Trace(n)
	f.visit(n, nil, false)

	logical.BottomUp(n, func(n logical.Node) logical.Node {
		from, ok := t.leaves[n]
		if !ok || from.temporary || !from.table.Subject.PerSource {
			return n
		}
		who := from.who[0]
		verb, matched := f.uses[who], slices.Contains(f.matched, who)
		if !matched && slices.Contains(f.joins, who) {
			verb = "joining"
		}
		if pinned := slices.Contains(f.pinned, who) || matched && t.covers(f.pinned, from.who); verb != "" && !pinned {
			sites := slices.DeleteFunc(slices.Clone(f.sites), func(s bareSite) bool {
				return !slices.Contains(s.of, who) || matched && s.keys == nil
			})
			uses = append(uses, BareUse{n.(*logical.Scan), verb, sites})
		}
		return n
	})
	return uses
}

// visit takes the conditions that the rows of n must pass later.
func (f *bareFinder) visit(n logical.Node, above []expr.Expr, sealed bool) {
	_, barrier := n.(*logical.Barrier)
	var in []Column
	for side, input := range n.Inputs() {
		f.visit(input, conditionsBelow(n, side, above), sealed || barrier)
		in = append(in, f.Trace(input)...)
	}

	switch n := n.(type) {
	case *logical.Scan:
		f.condition(n.RowFilter, f.Trace(n), true)
	case *logical.Filter:
		f.condition(n.Cond, in, sealed)
		f.addJoinSites(n, n.Cond, above, in, sealed)
	case *logical.Join:
		f.condition(n.On, in, sealed)
		f.addJoinSites(n, n.On, above, in, sealed)
	}
	if !sealed {
		f.groups(n, in)
	}
}

func (f *bareFinder) groups(n logical.Node, in []Column) {
	switch n := n.(type) {
	case *logical.Distinct:
		f.use("grouping", n.Input, logical.ColumnRefs(n.Input), in)
	case *logical.Window:
		f.use("grouping", n.Input, logical.SelectColumns(n.Input, n.Partition).Exprs, in)
	case *logical.Aggregate:
		f.use("grouping", n.Input, n.Keys, in)
		for _, call := range n.Calls {
			if call.Spec.Name == "count" && call.Spec.Distinct || call.Spec.Name == "approx_count_distinct" {
				f.use("counting", n.Input, slices.Concat(n.Keys, call.Args), in)
			}
		}
	}
}

func (c Column) tellsSource() bool { return c.Kind == Source || c.Keyed || c.sender }

// use notes the identifiers among the columns that tell rows apart, unless a source is among them too.
func (f *bareFinder) use(verb string, rows logical.Node, keys []expr.Expr, in []Column) {
	columns := f.Exprs(keys, in)
	if slices.ContainsFunc(columns, Column.tellsSource) {
		return
	}
	for i, c := range columns {
		if !c.Identifies() { // such as the source in some rows, and 'All others' in the rest
			continue
		}
		for _, who := range c.of {
			f.uses[who] = verb
		}
		f.sites = append(f.sites, bareSite{rows: rows, keys: keys, uses: keys[i : i+1], of: c.of})
	}
}

// addJoinSites notes each equality in the condition of a filter or join that pairs rows by an identifier.
func (f *bareFinder) addJoinSites(n logical.Node, cond expr.Expr, above []expr.Expr, in []Column, sealed bool) {
	for _, term := range expr.Conjuncts(cond) {
		x, ok := term.(*expr.Call)
		if sealed || !ok || x.Name != "=" && x.Name != "<=>" {
			continue
		}
		var of []somebody
		for i, operand := range x.Operands {
			_, constant := x.Operands[1-i].(*expr.Literal)
			if c := comparedColumn(operand); c != nil && !constant && in[c.Index].Kind == Identifier {
				of = union(of, in[c.Index].of)
			}
		}
		if len(of) > 0 {
			f.sites = append(f.sites, bareSite{rows: pairsOf(n, above), uses: x.Operands, of: of})
		}
	}
}

func (f *bareFinder) condition(cond expr.Expr, in []Column, sealed bool) {
	for _, term := range expr.Conjuncts(cond) {
		switch x := term.(type) {
		case *expr.In:
			if len(x.List) == 1 && !x.Negate {
				f.equality(x.Operand, &expr.Literal{}, in, sealed)
			}
		case *expr.Call:
			if x.Name == "=" || x.Name == "<=>" {
				f.equality(x.Operands[0], x.Operands[1], in, sealed)
				f.equality(x.Operands[1], x.Operands[0], in, sealed)
			}
		}
	}
}

func (f *bareFinder) equality(a, b expr.Expr, in []Column, sealed bool) {
	column := comparedColumn(a)
	if column == nil {
		return
	}
	_, constant := b.(*expr.Literal)
	switch c := in[column.Index]; {
	case c.tellsSource() && constant:
		f.pinned = union(f.pinned, union(c.of, c.about))
	case sealed || constant:
	case c.tellsSource():
		f.matched = union(f.matched, union(c.of, c.about))
	case c.Kind == Identifier:
		f.joins = union(f.joins, c.of)
	}
}
