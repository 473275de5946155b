package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// groupWeave adds calls to a grouping, which find the only patient of each group and of each of its cells.
type groupWeave struct {
	*weaver
	node    *logical.Aggregate
	aligned []logical.Call // the node's calls, with the tie-breakers that they will get
	in      woven
	input   logical.Node     // in.node, with the results of rowsWithResult
	added   logical.CallList // they follow the node's own

	resultRows map[int][]feeding // from a call that picks by count to its rows in each grouping set
	strands    []strand
	values     []patient
}

// throughGroups finds out for each strand whether a group, or one of its cells, has only one of its patients.
func (w *weaver) throughGroups(n *logical.Aggregate, in woven) woven {
	g := &groupWeave{
		weaver: w, node: n, aligned: logical.AlignCalls(n.Calls, w.Steps), in: in, input: in.node,
		resultRows: map[int][]feeding{},
	}
	keys := commonKeys(n, w.Exprs(n.Keys, w.Trace(n.Input)))
	for i, p := range in.patients(0) {
		if s := in.strands[i]; !w.isRedundant(s, in.strands) {
			g.follow(s, p, slices.ContainsFunc(keys, func(key Column) bool { return w.names(key, s.who) }))
		}
	}

	out := &logical.Aggregate{
		Input: g.input, Keys: n.Keys, Names: n.Names, Calls: slices.Concat(n.Calls, g.added.Calls), Sets: n.Sets,
	}
	return weaveOnto(logical.SelectColumns(out, logical.Ordinals(0, len(n.Fields()))), g.strands, g.values)
}

// commonKeys returns the descriptions of the keys that are in every grouping set.
func commonKeys(n *logical.Aggregate, keys []Column) (common []Column) {
	for key, c := range keys {
		if !slices.ContainsFunc(n.Sets, func(set []int) bool { return !slices.Contains(set, key) }) {
			common = append(common, c)
		}
	}
	return common
}

// follow adds the strand of the whole group, and one for each set of its rows that feeds some calls.
func (g *groupWeave) follow(s strand, p patient, byPatient bool) {
	n := g.node
	group := s
	if !byPatient {
		group.loose, group.mixed, group.grouped, group.who = true, false, true, nil
	}
	if group.id == 0 {
		g.lastID++
		group.id = g.lastID
	}
	cell := group
	cell.id, cell.within = 0, append(slices.Clip(s.within), group.id)
	list := group
	list.id, list.within, list.listed = 0, nil, true

	// Calls that are fed by the same rows get the same added calls, and share a strand.
	type origin struct {
		firstAdded int
		isList     bool
	}
	places := map[origin]int{}
	feedsOf := func(like strand, rows []feeding) []bool {
		value, firstAdded := g.soleInSets(s, p, rows, byPatient)
		key := origin{firstAdded, like.listed && !s.listed}
		if _, known := places[key]; !known {
			g.Steps.Charge(strandSteps + len(g.aligned))
			places[key], like.feeds = len(g.strands), make([]bool, logical.Width(n))
			g.strands, g.values = append(g.strands, like), append(g.values, value)
		}
		return g.strands[places[key]].feeds
	}

	whole := feedsOf(group, []feeding{{}})
	for i, key := range n.Keys {
		whole[i] = g.reads(s, expr.Columns(key))
	}
	for i, call := range n.Calls {
		at, columns := n.FirstCallColumn()+i, columnsOf(valueArgs(call))
		reads := g.reads(s, columns)
		switch {
		case s.closed:
			whole[at] = true
		case !s.isPatient(): // a count or a mean of such rows is a total in any case
			whole[at] = reads && keepsCells(call.Spec)
		case !reads && !g.countsRows(s, columns):
		case byPatient || isBookkeeping(n, call):
			whole[at] = true
		default:
			hasValues := reads && keepsCells(call.Spec) && !g.areCodes(n.Input, columns)
			rows := g.feedingOf(i, hasValues)
			feedsOf(cell, rows)[at] = true
			if hasValues && listsCells(call.Spec) {
				feedsOf(list, rows)[at] = true
			}
		}
	}
}

// feedingOf selects the rows that feed a call: either in all grouping sets, or in each. hasValues says that its
// arguments are patients' cells, of which it may pick one.
func (g *groupWeave) feedingOf(call int, hasValues bool) []feeding {
	n := g.node
	switch spec := n.Calls[call].Spec; {
	case hasValues && picksByCount(spec):
	case hasValues && returnsCell(spec):
		return []feeding{{pick: &g.aligned[call]}}
	default:
		return []feeding{g.nonBlankRows(n.Input, n.Calls[call])}
	}
	if g.resultRows[call] != nil {
		return g.resultRows[call]
	}

	sets := n.Sets
	if sets == nil {
		sets = [][]int{logical.Ordinals(0, len(n.Keys))}
	}
	for _, set := range sets {
		g.Steps.Charge(strandSteps + logical.Width(g.input))
		var keys []expr.Expr
		for _, key := range set {
			keys = append(keys, n.Keys[key])
		}
		var rows feeding
		g.input, rows = rowsWithResult(g.input, keys, n.Calls[call])
		g.resultRows[call] = append(g.resultRows[call], rows)
	}
	return g.resultRows[call]
}

// soleInSets returns the only patient of the rows that feedingOf has selected, and the first call that finds them.
func (g *groupWeave) soleInSets(s strand, p patient, rows []feeding, byPatient bool) (sole patient, firstAdded int) {
	for set, f := range slices.Backward(rows) {
		var ordinals []int
		for _, call := range f.extremes(p) {
			ordinals = append(ordinals, logical.Width(g.node)+g.added.Add(call))
		}
		value := f.sole(s, ordinals, byPatient)
		if set < len(rows)-1 {
			number := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, int64(set))}
			value = choosePatient(compare("=", logical.ColumnRef(g.node, len(g.node.Keys)), number), value, sole)
		}
		sole, firstAdded = value, ordinals[0]
	}
	return sole, firstAdded
}

// reads reports whether some input columns stem from a strand, or from a redundant one for which it stands in.
func (g *groupWeave) reads(s strand, columns []int) bool {
	return s.feedsAny(columns) || s.who != nil && slices.ContainsFunc(g.in.strands, func(other strand) bool {
		return g.isRedundant(other, []strand{s}) && other.feedsAny(columns)
	})
}

// countsRows reports whether a call of some columns stems from a strand only because the rows do, as COUNT(*) does.
// The rows of a total are those of its group, and not of one of its cells.
func (g *groupWeave) countsRows(s strand, columns []int) bool {
	return !slices.ContainsFunc(g.in.strands, func(other strand) bool {
		return other.feedsAny(columns) || slices.Contains(s.within, other.id)
	})
}

// isBookkeeping recognizes the calls of MIN and MAX that single out no row. Those are a carrier's, and two of the
// binder's: one merges each row of a ROLLUP with a blank one, and the other spells a key that ignores case.
func isBookkeeping(n *logical.Aggregate, call logical.Call) bool {
	spellsKey := func(key expr.Expr) bool {
		collated, ok := key.(*expr.Call)
		return ok && collated.Name == expr.CollationKey && expr.Equal(collated.Operands[0], call.Args[0])
	}
	switch {
	case call.Name == addedCall:
		return true
	case call.Spec.Name == "max":
		return n.Sets == nil && slices.Contains(n.Names, logical.SetColumn)
	}
	return call.Spec.Name == "min" && slices.ContainsFunc(n.Keys, spellsKey)
}

// names reports whether rows that are equal in a column have the same patient, who is one of some people.
func (t *Tracer) names(c Column, who []somebody) bool {
	return who != nil && c.Kind == Identifier && !c.partial && t.covers(c.of, who)
}

// isRedundant reports whether a copy could not carry a strand's identifier, and another strand has the same patient.
func (w *weaver) isRedundant(s strand, all []strand) bool {
	return len(s.labels) > 0 && s.who != nil && slices.ContainsFunc(all, func(other strand) bool {
		return len(other.labels) == 0 && other.who != nil && w.covers(other.who, s.who)
	})
}

// areCodes reports whether some columns of a plan say nothing about a patient once they are listed or picked.
func (w *weaver) areCodes(n logical.Node, columns []int) bool {
	if w.knownOrigins[n] == nil {
		w.knownOrigins[n] = Origins(n)
	}
	origins := w.knownOrigins[n]
	isValue := func(o Origin) bool { return w.cargo.IsCode == nil || !w.cargo.IsCode(o) }
	return !slices.ContainsFunc(columns, func(c int) bool {
		return len(origins[c]) == 0 || slices.ContainsFunc(origins[c], isValue)
	})
}
