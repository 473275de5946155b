package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// BareUse is a place where a plan takes the patients of different sources for one, because they have one number.
type BareUse struct {
	Scan *logical.Scan
	Verb string // counting, grouping or joining

	sites []bareSite
}

// ReliesOnFormat reports whether _subject cannot take the identifier's place, as in CAST(patient AS SIGNED).
func (u BareUse) ReliesOnFormat() bool {
	return slices.ContainsFunc(u.sites, func(s bareSite) bool { return s.formatted })
}

type bareFinder struct {
	*Tracer
	numbers map[logical.Node][]patientNumber
	uses    map[somebody]string
	joins   []somebody
	pins    map[somebody][]schema.Value // the constants by which conditions leave them one source
	matched []somebody                  // a condition compares their source with another column
	sites   []bareSite
}

// BareUses returns at most one for each scan. It does not look into policies and views with their owner's rights.
func (t *Tracer) BareUses(n logical.Node) (uses []BareUse) {
	f := &bareFinder{
		Tracer: t, numbers: map[logical.Node][]patientNumber{}, uses: map[somebody]string{},
		pins: map[somebody][]schema.Value{},
	}
	t.Trace(n)
	f.visit(n, nil, false)
	pinned := f.pinned()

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
		if isPinned := slices.Contains(pinned, who) || matched && t.covers(pinned, from.who); verb != "" && !isPinned {
			sites := slices.DeleteFunc(slices.Clone(f.sites), func(s bareSite) bool {
				return !slices.Contains(s.of, who) || matched && s.keys == nil
			})
			uses = append(uses, BareUse{n.(*logical.Scan), verb, sites})
		}
		return n
	})
	return uses
}

// pinned returns the people who have one source, and meet nobody who is pinned to another. The two branches of a UNION
// may each read one hospital, and yet not the same.
func (f *bareFinder) pinned() (people []somebody) {
	for who, sources := range f.pins {
		hasOtherSource := func(other somebody) bool {
			isShared := func(source schema.Value) bool { return slices.Contains(sources, source) }
			return len(f.pins[other]) > 0 && !slices.ContainsFunc(f.pins[other], isShared)
		}
		meetsOthers := slices.ContainsFunc(f.sites, func(s bareSite) bool {
			return slices.Contains(s.of, who) && slices.ContainsFunc(s.of, hasOtherSource)
		})
		if !meetsOthers {
			people = append(people, who)
		}
	}
	return people
}

// visit takes the conditions that the rows of n must pass later.
func (f *bareFinder) visit(n logical.Node, above []expr.Expr, sealed bool) {
	_, barrier := n.(*logical.Barrier)
	for side, input := range n.Inputs() {
		f.visit(input, conditionsBelow(n, side, above), sealed || barrier)
	}
	in := f.scopeOf(n)
	f.numbers[n] = f.numbersOf(n, in)

	switch n := n.(type) {
	case *logical.Scan:
		f.condition(n.RowFilter, f.Trace(n), true)
	case *logical.Filter:
		f.condition(n.Cond, in.columns, sealed)
		f.addJoinSites(n, n.Cond, above, in, sealed)
	case *logical.Join:
		f.condition(n.On, in.columns, sealed)
		f.addJoinSites(n, n.On, above, in, sealed)
	}
	if !sealed {
		f.groups(n, in)
	}
}

func (f *bareFinder) groups(n logical.Node, in numberScope) {
	switch n := n.(type) {
	case *logical.Distinct:
		f.use("grouping", n.Input, logical.ColumnRefs(n.Input), in)
	case *logical.Window:
		f.use("grouping", n.Input, logical.SelectColumns(n.Input, n.Partition).Exprs, in)
	case *logical.Aggregate:
		for _, keys := range f.coarsestGroupings(n, in) {
			f.use("grouping", n.Input, keys, in)
			for _, call := range n.Calls {
				if call.Spec.Name == "count" && call.Spec.Distinct || call.Spec.Name == "approx_count_distinct" {
					f.use("counting", n.Input, slices.Concat(keys, call.Args), in)
				}
			}
		}
	}
}

// coarsestGroupings returns the keys of the grouping sets that need a probe. Patients who meet in a group also meet
// under fewer keys, so the grand total stands for all sets of a CUBE, apart from those with an identifier.
func (f *bareFinder) coarsestGroupings(n *logical.Aggregate, in numberScope) (groupings [][]expr.Expr) {
	if n.Sets == nil {
		return [][]expr.Expr{n.Keys}
	}
	isNumber := make([]bool, len(n.Keys))
	for i, key := range n.Keys {
		isNumber[i] = f.number(key, in).isBare()
	}

	var kept [][]int
	bySize := func(a, b []int) int { return len(a) - len(b) }
	for _, set := range slices.SortedStableFunc(slices.Values(n.Sets), bySize) {
		standsForSet := func(coarser []int) bool {
			return !slices.ContainsFunc(coarser, func(key int) bool { return !slices.Contains(set, key) }) &&
				!slices.ContainsFunc(set, func(key int) bool { return isNumber[key] && !slices.Contains(coarser, key) })
		}
		if slices.ContainsFunc(kept, standsForSet) {
			continue
		}

		var keys []expr.Expr
		for _, key := range set {
			keys = append(keys, n.Keys[key])
		}
		kept, groupings = append(kept, set), append(groupings, keys)
	}
	return groupings
}

func (c Column) tellsSource() bool { return c.Kind == Source || c.Keyed || c.sender }

// use notes the identifiers among the columns that tell rows apart, unless a source is among them too.
func (f *bareFinder) use(verb string, rows logical.Node, keys []expr.Expr, in numberScope) {
	numbers := make([]patientNumber, len(keys))
	for i, key := range keys {
		if numbers[i] = f.number(key, in); numbers[i].hasSource {
			return
		}
	}
	for i, number := range numbers {
		if !number.isBare() {
			continue
		}
		for _, who := range number.of {
			f.uses[who] = verb
		}
		f.sites = append(f.sites, bareSite{rows: rows, keys: keys, uses: keys[i : i+1], patientNumber: number})
	}
}

// addJoinSites notes each equality in the condition of a filter or join that pairs rows by an identifier.
func (f *bareFinder) addJoinSites(n logical.Node, cond expr.Expr, above []expr.Expr, in numberScope, sealed bool) {
	for _, term := range expr.Conjuncts(cond) {
		x, ok := term.(*expr.Call)
		if sealed || !ok || x.Name != "=" && x.Name != "<=>" || slices.ContainsFunc(x.Operands, expr.IsConstant) {
			continue
		}
		a, b := f.number(x.Operands[0], in), f.number(x.Operands[1], in)
		both := a.with(b)
		checksOneRow := both.computed && len(a.of) == 1 && slices.Equal(a.of, b.of) // as TRIM(patient) = patient does
		if checksOneRow || !a.isBare() && !b.isBare() {
			continue
		}

		for _, side := range []patientNumber{a, b} {
			if side.isBare() {
				f.joins = union(f.joins, side.of)
			}
		}
		f.sites = append(f.sites, bareSite{rows: pairsOf(n, above), uses: x.Operands, patientNumber: both})
	}
}

// condition notes what a condition says about sources.
func (f *bareFinder) condition(cond expr.Expr, in []Column, sealed bool) {
	for _, term := range expr.Conjuncts(cond) {
		switch x := term.(type) {
		case *expr.In:
			if len(x.List) == 1 && !x.Negate {
				f.equality(x.Operand, &expr.Literal{Value: x.List[0]}, in, sealed)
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
	if column == nil || !in[column.Index].tellsSource() {
		return
	}
	people := union(in[column.Index].of, in[column.Index].about)
	if constant, ok := b.(*expr.Literal); ok {
		for _, who := range people {
			f.pins[who] = append(f.pins[who], constant.Value)
		}
	} else if !sealed {
		f.matched = union(f.matched, people)
	}
}
