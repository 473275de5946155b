package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// skipNulls lists the aggregates for which a row with a NULL argument is the same as no row.
var skipNulls = []string{
	"min", "max", "sum", "avg", "count", "stddev_samp", "stddev_pop", "var_samp", "var_pop", "median",
	"percentile_cont", "percentile_disc",
}

// conditional is the argument CASE WHEN condition THEN value END. Both index the lists of a pivot.
type conditional struct{ condition, value int }

// pivot collects the distinct parts of the conditional arguments of an aggregation.
type pivot struct {
	conditions, values expr.List
	arguments          map[int]conditional // by ordinal in the projection
}

// narrowPivot keeps the rows of a pivot as narrow as they are stored. In place of a column for each of
//
//	MAX(CASE WHEN test = 'NA' THEN value END), MAX(CASE WHEN test = 'K' THEN value END), ...
//
// the aggregation gets the value, and one word with a bit for each condition. So a row costs the same whatever the
// number of calls, also while it waits in a partition. The keys of people also stay
// numbers this way. It returns n itself if nothing is gained.
func narrowPivot(n *fragment.Aggregate) *fragment.Aggregate {
	in, ok := n.Input.(*fragment.Project)
	if !ok || n.Mode == fragment.Final {
		return n
	}
	p := findConditionals(n, in)
	words := (len(p.conditions.Exprs) + expr.MaxConditionBits - 1) / expr.MaxConditionBits
	savesColumns := len(n.Keys) > 0 && len(p.arguments) > len(p.values.Exprs)+words
	if !savesColumns && !slices.ContainsFunc(p.values.Exprs, isPersonKey) {
		return n
	}

	// The other columns keep their ordinals.
	narrow := &fragment.Project{Input: in.Input, Exprs: slices.Clone(in.Exprs), Names: in.Names}
	for column := range p.arguments {
		narrow.Exprs[column] = &expr.Literal{Value: schema.NullValue(in.Exprs[column].Type())}
	}
	firstWord := len(narrow.Exprs)
	for conditions := range slices.Chunk(p.conditions.Exprs, expr.MaxConditionBits) {
		narrow.Exprs = append(narrow.Exprs, expr.ConditionBits(conditions))
	}
	columns, valueAt := expr.List{Exprs: narrow.Exprs}, make([]int, len(p.values.Exprs))
	for i := range valueAt {
		valueAt[i], _ = columns.Add(p.sharedValue(i, narrow.Exprs[firstWord:]))
	}
	narrow.Exprs = columns.Exprs

	out := *n
	out.Input, out.Calls = narrow, slices.Clone(n.Calls)
	for i, c := range out.Calls {
		if len(c.Args) != 1 {
			continue
		}
		if a, ok := p.arguments[c.Args[0]]; ok {
			c.Args = []int{valueAt[a.value]}
			c.Filter, c.FilterBit = firstWord+a.condition/expr.MaxConditionBits, a.condition%expr.MaxConditionBits
			out.Calls[i] = c
		}
	}
	return &out
}

func isPersonKey(e expr.Expr) bool {
	call, ok := e.(*expr.Call)
	return ok && call.Name == expr.SubjectKey && expr.Infallible(e)
}

// findConditionals takes the columns that only serve as arguments of calls that skip NULLs.
func findConditionals(n *fragment.Aggregate, in *fragment.Project) *pivot {
	isNeeded := map[int]bool{n.Weight - 1: true}
	for _, column := range n.Keys {
		isNeeded[column] = true
	}
	for _, c := range n.Calls {
		isNeeded[c.Filter] = true
		for _, column := range c.Args {
			if len(c.Args) != 1 || c.Filter >= 0 || !slices.Contains(skipNulls, c.Spec.Name) {
				isNeeded[column] = true
			}
		}
	}

	p := &pivot{arguments: map[int]conditional{}}
	for column, e := range in.Exprs {
		c, ok := e.(*expr.Case)
		if !ok || isNeeded[column] || len(c.Whens) != 1 || c.Thens[0].Type() != c.Typ {
			continue
		}
		if otherwise, isLiteral := c.Else.(*expr.Literal); c.Else == nil || isLiteral && otherwise.Value.Null {
			condition, _ := p.conditions.Add(c.Whens[0])
			value, _ := p.values.Add(c.Thens[0])
			p.arguments[column] = conditional{condition, value}
		}
	}
	return p
}

// sharedValue returns a value that is computed only in the rows for which some call has asked, since it may fail in the
// others.
func (p *pivot) sharedValue(value int, words []expr.Expr) expr.Expr {
	e := p.values.Exprs[value]
	if len(e.Args()) == 0 || isPersonKey(e) {
		return e
	}
	masks := make([]int64, len(words))
	for _, a := range p.arguments {
		if a.value == value {
			masks[a.condition/expr.MaxConditionBits] |= 1 << (a.condition % expr.MaxConditionBits)
		}
	}
	isAsked := expr.HasConditionBit(words[0], masks[0])
	for i := 1; i < len(words); i++ {
		isAsked = &expr.Logic{Op: expr.Or, Operands: []expr.Expr{isAsked, expr.HasConditionBit(words[i], masks[i])}}
	}
	return &expr.Case{Whens: []expr.Expr{isAsked}, Thens: []expr.Expr{e}, Typ: e.Type()}
}
