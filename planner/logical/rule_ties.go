package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// ruleTies decides how ties are broken wherever an order picks or arranges rows: by the values that the statement
// takes from those rows. Rows that still tie cannot be told apart, so the result depends neither on the plan nor on
// where the rows are stored, and a column that nobody uses need not be read.
//
// It runs first, on the bound plan, because other rules change what is used. Aggregates are in rule_ties_calls.go.
func ruleTies(n Node, env *expr.Env) Node {
	chooses := false
	n = rewrite(n, env, func(n Node) Node {
		chooses = chooses || len(tieCandidates(n)) > 0
		switch n := n.(type) {
		case *Aggregate:
			return &Aggregate{n.Input, n.Keys, n.Names, AlignCalls(n.Calls, env.Budget()), n.Sets}
		case *Window:
			return alignWindowCalls(n, env.Budget())
		}
		return n
	})
	if !chooses {
		return n
	}

	// A tie-breaker of one operator is a use of that column for those below, so this repeats until nothing is added.
	t := tieColumns{}
	for first := true; ; first = false {
		known := len(t)
		t.addUsed(n, env, first)
		if len(t) == known {
			return rewrite(n, env, t.apply)
		}
	}
}

// fewUnusedTies is the number of unused columns that a window still compares. They cost little, and every statement
// that reads such a window, as through a view, then sees the same rows.
const fewUnusedTies = 4

// tieColumns is the set of columns that break ties. They are known by name throughout the statement, so that two
// readers of one CTE or view, and two windows of one SELECT, choose alike even if they use different columns.
type tieColumns map[batch.Field]bool

// tieCandidates lists the columns of a node's last input that could break its ties.
func tieCandidates(n Node) []int {
	switch n := n.(type) {
	case *Window:
		return n.Ties
	case *Join:
		if n.Kind == AsofJoin {
			all := Ordinals(0, Width(n.Right))
			return slices.DeleteFunc(all, func(c int) bool { return c == n.Nearest[0].Column })
		}
	}
	return nil
}

// apply gives a window or an ASOF join those of its candidates that are in the set.
func (t tieColumns) apply(n Node) Node {
	ties := slices.Clone(tieCandidates(n))
	if len(ties) == 0 {
		return n
	}
	inputs := n.Inputs()
	fields := inputs[len(inputs)-1].Fields()
	ties = slices.DeleteFunc(ties, func(c int) bool { return !t[fields[c]] })

	if w, ok := n.(*Window); ok {
		out := w.WithInput(w.Input)
		out.Ties = ties
		return out
	}
	out := *n.(*Join)
	out.Nearest = out.Nearest[:1:1]
	for _, c := range ties {
		out.Nearest = append(out.Nearest, SortKey{Column: c})
	}
	return &out
}

// addUsed adds the candidates that are used if only the set breaks ties. It learns them by pruning a copy of the plan.
func (t tieColumns) addUsed(n Node, env *expr.Env, first bool) {
	type site struct {
		node  Node
		probe *usageProbe
	}
	var sites []site
	probed := rewrite(n, env, func(n Node) Node {
		if len(tieCandidates(n)) == 0 {
			return n
		}
		inputs := n.Inputs()
		input := inputs[len(inputs)-1]
		probe := &usageProbe{input, make(columnSet, Width(input))}
		sites = append(sites, site{n, probe})
		if j, ok := t.apply(n).(*Join); ok {
			return j.With(j.Left, probe, j.On)
		}
		return t.apply(n).(*Window).WithInput(probe)
	})
	PruneColumns(ruleLimit(ruleDistinct(probed, env), env))

	for _, s := range sites {
		candidates, fields := tieCandidates(s.node), s.probe.Fields()
		used := slices.DeleteFunc(slices.Clone(candidates), func(c int) bool { return !s.probe.used[c] })
		if _, ok := s.node.(*Window); ok && first && len(candidates)-len(used) <= fewUnusedTies {
			used = candidates
		}
		for _, c := range used {
			t[fields[c]] = true
		}
	}
}

// usageProbe returns its input, and records which of its columns prune keeps. It exists only within ruleTies.
type usageProbe struct {
	Input Node
	used  columnSet
}

// Inputs returns the input.
func (n *usageProbe) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *usageProbe) Fields() []batch.Field { return n.Input.Fields() }

func (n *usageProbe) record(used columnSet) {
	for c, is := range used {
		n.used[c] = n.used[c] || is
	}
}
