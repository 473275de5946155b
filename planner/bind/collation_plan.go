package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// recordCollations notes those of the select list and of GROUP BY, before planning rewrites the expressions.
func (s *selectBinder) recordCollations() error {
	for _, it := range s.items {
		s.itemCollations = append(s.itemCollations, s.totals.collations.of(it.expr))
	}
	s.keyCollations = s.totals.collations.each(s.keys)
	return nil
}

// caseless returns the collation of each of some grouping keys, or nil if all are compared by bytes. given may be
// shorter than keys.
func (st *statement) caseless(keys []expr.Expr, given []collation) []collation {
	out, found := make([]collation, len(keys)), false
	copy(out, given)
	for i, key := range keys {
		if out[i] = st.orDefault(out[i]); key.Type().Kind != schema.Varchar {
			out[i] = collation{}
		}
		found = found || out[i].ignoresCase()
	}

	if !found {
		return nil
	}
	return out
}

// collateGroups returns a plan with the columns of n that groups under the collations of its keys. Of the spellings in
// a group it shows the first by bytes, so that the result is repeatable.
func (st *statement) collateGroups(n *logical.Aggregate, given []collation) (logical.Node, error) {
	collations := st.caseless(n.Keys, given)
	if collations == nil {
		return n, nil
	}

	groups, out := *n, logical.Identity(n)
	groups.Keys, groups.Calls, out.Input = slices.Clone(n.Keys), slices.Clip(n.Calls), &groups
	for i, c := range collations {
		if !c.ignoresCase() {
			continue
		}
		spelling, err := logical.ResolveCall("min", n.Keys[i])
		if err != nil {
			return nil, err
		}
		groups.Keys[i], groups.Calls = c.apply(expr.CollationKey, n.Keys[i]), append(groups.Calls, spelling)

		shown := lastColumn(&groups)
		if n.Sets != nil { // a set may leave the key out
			present := &expr.Call{Name: "is not null", Operands: []expr.Expr{out.Exprs[i]}, Typ: schema.TypeBoolean}
			shown = &expr.Case{Whens: []expr.Expr{present}, Thens: []expr.Expr{shown}, Typ: shown.Type()}
		}
		out.Exprs[i] = shown
	}
	return out, nil
}

// distinct removes the rows of n that are equal under the collations of its columns.
func (st *statement) distinct(n logical.Node, given []collation) (logical.Node, error) {
	all := logical.Identity(n)
	if st.caseless(all.Exprs, given) == nil {
		return &logical.Distinct{Input: n}, nil
	}
	return st.collateGroups(&logical.Aggregate{Input: n, Keys: all.Exprs, Names: all.Names}, given)
}

// collateSubquery makes IN, ANY or ALL compare its operands with the rows of its query under their collations.
func (st *statement) collateSubquery(q *decorrelate.Subquery) {
	cs, columns := &st.totals.collations, logical.Identity(q.Plan)
	for i, e := range columns.Exprs {
		cs.set(e, cs.column(q.Plan, i))
	}

	q.Operands, columns.Exprs = st.collatedPairs(q.Operands, columns.Exprs)
	if !logical.PassesThrough(columns) {
		q.Plan = columns
	}
}

// collateAggregate returns the aggregate that compares the values of a call under their collation.
func (st *statement) collateAggregate(
	call *sqlparse.Call, def aggregate.Definition, values []expr.Expr,
) (aggregate.Definition, []expr.Expr, error) {
	switch {
	case def.Name == "count" && call.Distinct, def.Name == "approx_count_distinct":
		for i, v := range values {
			values[i] = st.collated(v)[0]
		}
	case (def.Name == "arg_min" || def.Name == "arg_max") && len(values) == 2:
		values[1] = st.collated(values[1])[0]
	case (def.Name == "min" || def.Name == "max") && len(values) == 1 && st.collationFor(values[0]).ignoresCase():
		order, err := expr.NewCall("concat", st.collated(values[0])[0], literal.Text("\x00"), values[0])
		def, _ = aggregate.Lookup("arg_" + def.Name)
		return def, append(values, order), err
	}
	return def, values, nil
}
