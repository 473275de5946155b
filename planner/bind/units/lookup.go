package units

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// lookup lists the columns, in order, of a joined table that has no results, such as a list of thresholds.
type lookup []int

func (l lookup) has(column int) bool {
	_, found := slices.BinarySearch(l, column)
	return found
}

// markLookups gives roles to the columns of the tables that a node joins by the unit, the test or the hospital.
func (r *rows) markLookups(n logical.Node) {
	switch n.(type) {
	case *logical.Filter, *logical.Join:
	default:
		return
	}

	first := 0
	for _, input := range n.Inputs() {
		for _, l := range r.lookupsIn(input, logical.Ordinals(first, logical.Width(input))) {
			for _, condition := range logical.Expressions(n) {
				r.markLookup(l, condition)
			}
		}
		first += logical.Width(input)
	}
}

// lookupsIn returns those among the tables of a node. at has the ordinal of each of its columns in these rows, or -1.
func (r *rows) lookupsIn(n logical.Node, at []int) []lookup {
	hasResults := func(column int) bool {
		return column >= 0 && slices.ContainsFunc(r.columns[column], func(o origin) bool { return o.of != nil })
	}
	if !slices.ContainsFunc(at, hasResults) {
		whole := slices.DeleteFunc(slices.Clone(at), func(column int) bool { return column < 0 })
		slices.Sort(whole)
		return []lookup{whole}
	}

	switch n := n.(type) {
	case *logical.Filter:
		return r.lookupsIn(n.Input, at)
	case *logical.Project: // a join that has gained the signs of its values is below one
		below := slices.Repeat([]int{-1}, logical.Width(n.Input))
		r.budget.Charge(len(below) / maxSearched)
		for i, e := range n.Exprs {
			column, isPlain := e.(*expr.Column)
			if !isPlain {
				return nil
			}
			below[column.Index] = at[i]
		}
		return r.lookupsIn(n.Input, below)
	case *logical.Join:
		left := r.lookupsIn(n.Left, at[:logical.Width(n.Left)])
		if !n.Kind.OutputsRight() {
			return left
		}
		return append(left, r.lookupsIn(n.Right, at[logical.Width(n.Left):])...)
	}
	return nil
}

func (r *rows) markLookup(l lookup, condition expr.Expr) {
	expr.Charge(r.budget, condition)
	var by []origin
	var others []int // its columns that are equated with something else, such as the patient
	for _, e := range expr.Conjuncts(condition) {
		columns := expr.Columns(e)
		outside := slices.DeleteFunc(slices.Clone(columns), l.has)
		if len(outside) == 0 || len(outside) == len(columns) {
			continue
		}

		var found []origin
		for _, column := range outside {
			found = merge(found, r.choosersOf(&expr.Column{Index: column})...)
		}
		if len(found) == 0 && isCall(e, "=", "<=>") {
			others = append(others, columns...)
		}
		by = merge(by, found...)
	}

	if len(others) > 0 { // a patient's weight is no factor of the hospital
		by = filter(by, func(o origin) bool { return o.role != byHospital })
	}
	if hasRole(by, byUnit, byTest) {
		by = append(by, origin{role: label})
	}

	isCopied := false // sites below may share the list
	for _, column := range l {
		own := r.columns[column]
		if slices.Contains(others, column) || hasRole(own, factor, standardUnit) {
			continue
		}
		if marked := merge(own, by...); len(marked) > len(own) {
			if !isCopied {
				r.columns, isCopied = slices.Clone(r.columns), true
			}
			r.columns[column] = marked
		}
	}
}
