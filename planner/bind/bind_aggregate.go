package bind

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// aggregateBase is the first ordinal that stands for an aggregate while a SELECT is bound.
const aggregateBase = 1 << 24

// aggregates collects the distinct aggregates of a SELECT: the same one written twice is computed once.
type aggregates struct {
	calls     []logical.Call
	groupings []*grouping
}

func (a *aggregates) add(c logical.Call) expr.Expr {
	k := slices.IndexFunc(a.calls, func(o logical.Call) bool { return logical.SameCall(o, c) })
	if k < 0 {
		k = len(a.calls)
		a.calls = append(a.calls, c)
	}
	return &expr.Column{Index: aggregateBase + k, Name: a.calls[k].Name, Typ: c.Spec.Result}
}

func hasAggregate(e expr.Expr) bool {
	return slices.ContainsFunc(expr.Columns(e), func(c int) bool { return c >= aggregateBase && c < windowBase })
}

// aggregateCall binds an aggregate function.
func (b *Binder) aggregateCall(c clause, call *sqlparse.Call, def aggregate.Definition) (expr.Expr, error) {
	if out, err := b.outerAggregate(c, call); out != nil || err != nil {
		return out, err
	}
	if c.aggs == nil || c.inside {
		return nil, b.errorf(call.Pos, errs.Meaning, "misplaced-aggregate", 1111, "%s cannot be used %s", strings.ToUpper(call.Name), misplaced(c)).
			WithHint("conditions on aggregates go into HAVING")
	}
	inner := clause{name: c.name, scope: c.scope, inside: true, aggs: c.aggs, subs: c.subs}
	if c.name == "ORDER BY" || c.name == "HAVING" {
		inner.aliases = c.aliases
	}
	spec, values, err := b.aggregateSpec(inner, call, def)
	if err != nil {
		return nil, err
	}
	out := c.aggs.add(logical.Call{Spec: spec, Args: values, Name: logical.FormatCall(spec, values)})
	b.places[out] = call.Pos
	return b.intervalResult(call, out)
}

// aggregateSpec binds the arguments of an aggregate and resolves it.
func (b *Binder) aggregateSpec(inner clause, call *sqlparse.Call, def aggregate.Definition) (spec aggregate.Spec, values []expr.Expr, err error) {
	if call, err = b.separated(inner, call); err != nil {
		return spec, nil, err
	}
	values, params, err := b.aggregateArgs(inner, call, def)
	if err != nil {
		return spec, nil, err
	}
	if err := b.temporalArgument(call, def.Name, values); err != nil {
		return spec, nil, err
	}
	if values, err = b.filtered(inner, call, values); err != nil {
		return spec, nil, err
	}
	var order []bool
	for _, o := range call.OrderBy {
		e, err := b.expr(inner, o.Expr)
		if err != nil {
			return spec, nil, err
		}
		keys, err := b.orderKeys(e, o)
		if err != nil {
			return spec, nil, err
		}
		for _, k := range keys {
			values, order = append(values, k.expr), append(order, k.desc)
		}
	}
	if call.Limit != nil {
		if params, err = b.concatLimit(call); err != nil {
			return spec, nil, err
		}
	}
	if call.Separator != nil {
		params = append(params, schema.TextValue(*call.Separator))
	}
	if def.Name != "group_concat" { // modifiedCall has dealt with the others whose result the order could change
		values, order = values[:len(values)-len(order)], nil
	}
	spec, err = aggregate.Resolve(def.Name, types(values), call.Distinct && !indifferent(def.Name), params, order)
	if err != nil {
		return spec, nil, b.at(distinctHint(err, def), call.Pos)
	}
	for i, v := range values {
		if v, err = expr.NewCast(v, spec.Args[i], false); err != nil {
			return spec, nil, b.at(err, call.Pos)
		}
		values[i] = b.fold(v)
	}
	b.checkJSONComparison(call.Pos, spec.Name, values)
	spec.Result = b.aggregateType(spec)
	return spec, values, nil
}

// indifferent reports whether repeated values change nothing in an aggregate.
func indifferent(name string) bool {
	return name == "bit_and" || name == "bit_or" || name == "any_value" || name == "approx_count_distinct"
}

// distinctHint says how to do without DISTINCT where an aggregate does not take it.
func distinctHint(err error, def aggregate.Definition) error {
	if e := errs.As(err); e != nil && strings.Contains(e.Detail, "DISTINCT") {
		e.WithHint("take the distinct values in a query in FROM: SELECT %s(x) FROM (SELECT DISTINCT x FROM ...) AS t", strings.ToUpper(def.Name))
	}
	return err
}

func misplaced(c clause) string {
	if c.inside {
		return "inside another aggregate"
	}
	return "in " + c.name
}

func types(list []expr.Expr) []schema.Type {
	out := make([]schema.Type, len(list))
	for i, e := range list {
		out[i] = e.Type()
	}
	return out
}

// aggregateArgs splits the arguments into values and the constants that follow them.
func (b *Binder) aggregateArgs(c clause, call *sqlparse.Call, def aggregate.Definition) (values []expr.Expr, params []schema.Value, err error) {
	n := len(call.Args) - def.Params
	for i, a := range call.Args {
		e, err := b.expr(c, a)
		if err != nil {
			return nil, nil, err
		}
		e = b.fold(e)
		if i < n {
			values = append(values, e)
			continue
		}
		l, ok := b.foldFully(e).(*expr.Literal)
		if !ok {
			return nil, nil, b.errorf(a.Position(), errs.Meaning, "bad-aggregate", 1210, "%s needs a constant here", strings.ToUpper(call.Name))
		}
		params = append(params, l.Value)
	}
	if len(values) == 1 {
		b.warnQuotedConstant(c.scope, call.Args[0])
	}
	if def.Name == "group_concat" && len(values) > 1 {
		// MySQL joins several arguments row by row before it joins the rows.
		joined, err := expr.NewCall("concat", values...)
		if err != nil {
			return nil, nil, b.at(err, call.Pos)
		}
		values = []expr.Expr{joined}
	}
	return values, params, nil
}

// aggregate puts the Aggregate under everything bound so far, when there is something to aggregate.
func (s *selection) aggregate() error {
	if len(s.keys) == 0 && len(s.query.GroupBy) == 0 && len(s.aggs.calls) == 0 && len(s.aggs.groupings) == 0 {
		if s.rest != nil {
			return s.filter(s.rest, s.query.Having.Position())
		}
		return nil
	}
	if err := s.checkGroupings(); err != nil {
		return err
	}
	if err := s.subqueriesBelow(); err != nil {
		return err
	}
	s.node = &logical.Aggregate{Input: s.node, Keys: s.keys, Names: s.group, Calls: s.aggs.calls, Sets: s.sets}
	if err := s.placeSubqueries(); err != nil {
		return err
	}
	var err error
	for i := range s.items {
		if s.items[i].expr, err = s.place(s.items[i].expr, s.items[i].pos, "SELECT"); err != nil {
			return err
		}
	}
	for i := range s.order {
		if s.order[i].expr, err = s.place(s.order[i].expr, s.order[i].pos, "ORDER BY"); err != nil {
			return err
		}
	}
	if s.qualify != nil {
		if s.qualify, err = s.place(s.qualify, s.query.Qualify.Position(), "QUALIFY"); err != nil {
			return err
		}
	}
	if err := s.placeWindows(); err != nil {
		return err
	}
	if s.rest == nil {
		return nil
	}
	if s.rest, err = s.place(s.rest, s.query.Having.Position(), "HAVING"); err != nil {
		return err
	}
	return s.filter(s.rest, s.query.Having.Position())
}

// place moves an expression from the input onto the Aggregate's output: what equals a key becomes its column. A column that is
// left over depends on which row of the group is taken, which MySQL's ONLY_FULL_GROUP_BY refuses.
func (s *selection) place(e expr.Expr, p sqlparse.Pos, where string) (expr.Expr, error) {
	var stray *expr.Column
	first := (&logical.Aggregate{Keys: s.keys, Sets: s.sets}).First()
	out := logical.ReplaceExpr(s.settled(e), func(x expr.Expr) (expr.Expr, bool) {
		for i, k := range s.keys {
			if expr.Equal(k, x) {
				return &expr.Column{Index: i, Name: s.group[i], Typ: k.Type()}, true
			}
		}
		c, ok := x.(*expr.Column)
		switch {
		case !ok:
			return nil, false
		case c.Index >= windowBase: // subqueries and what they read, too
			return x, true
		case c.Index >= groupingBase:
			return s.groupingOf(c.Index - groupingBase), true
		case c.Index >= aggregateBase:
			return &expr.Column{Index: first + c.Index - aggregateBase, Name: c.Name, Typ: c.Typ}, true
		case stray == nil:
			stray = c
		}
		return x, true
	})
	if stray == nil {
		return out, nil
	}
	if q, ok := s.places[stray]; ok {
		p = q
	}
	if len(s.keys) == 0 {
		return nil, s.errorf(p, errs.Meaning, "not-grouped", 1140, "%s holds column %q beside an aggregate and there is no GROUP BY", where, stray.Name).
			WithHint("add GROUP BY %s, or ANY_VALUE(%s)", stray.Name, stray.Name)
	}
	return nil, s.errorf(p, errs.Meaning, "not-grouped", 1055, "%s holds column %q, which is neither grouped nor in an aggregate", where, stray.Name).
		WithHint("add it to GROUP BY, or write ANY_VALUE(%s)", stray.Name)
}
