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
func (r *rows) markLookups(n logical.Node, trees joinTrees) {
	switch n.(type) {
	case *logical.Filter, *logical.Join:
	default:
		return
	}

	first := 0
	for _, input := range n.Inputs() {
		for _, l := range r.lookupsIn(trees.of(input), first) {
			for _, condition := range logical.Expressions(n) {
				r.markLookup(l, condition)
			}
		}
		first += logical.Width(input)
	}
}

// lookupsIn returns the largest parts of a join that have no results. Its columns begin at an ordinal of these rows.
func (r *rows) lookupsIn(join joinTree, first int) (found []lookup) {
	r.budget.Charge(len(join.tableOf) / maxSearched)
	hasResults := make([]bool, join.root.tables)
	for i, table := range join.tableOf {
		isOfResults := func(o origin) bool { return o.of != nil }
		hasResults[table] = hasResults[table] || slices.ContainsFunc(r.columns[first+i], isOfResults)
	}

	lookupOf := make([]int, len(hasResults))
	var assign func(part *joinNode, from int)
	assign = func(part *joinNode, from int) {
		switch end := from + part.tables; {
		case !slices.Contains(hasResults[from:end], true):
			for table := from; table < end; table++ {
				lookupOf[table] = len(found)
			}
			found = append(found, nil)
		case part.left != nil:
			assign(part.left, from)
			assign(part.right, from+part.left.tables)
		}
	}
	assign(join.root, 0)

	for i, table := range join.tableOf {
		if !hasResults[table] {
			found[lookupOf[table]] = append(found[lookupOf[table]], first+i)
		}
	}
	return found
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
