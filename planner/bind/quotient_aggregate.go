package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// lowered is an output column: what it shows and, if that is wanted, its fraction.
type lowered struct{ shown, fraction expr.Expr }

// projectLowered puts the outputs of the lowered node n in the places that the original had. Their columns from
// aggregateBase on are the calls of n, which are its last columns.
func projectLowered(original, n logical.Node, calls int, outputs []lowered, wanted []int) logical.Node {
	p, first := &logical.Project{Input: n}, len(n.Fields())-calls
	for i, f := range original.Fields() {
		p.Exprs, p.Names = append(p.Exprs, outputs[i].shown), append(p.Names, f.Name)
	}
	for _, c := range wanted {
		p.Exprs, p.Names = append(p.Exprs, outputs[c].fraction), append(p.Names, exactName(p.Names[c]))
	}
	for i, e := range p.Exprs {
		p.Exprs[i] = expr.Remap(e, func(c int) int {
			if c >= aggregateBase {
				return first + c - aggregateBase
			}
			return c
		})
	}
	return unlessIdentity(p)
}

// lowerAggregate groups quotients by their fractions, since different ones may show the same digits.
func lowerAggregate(n *logical.Aggregate, wanted []int) logical.Node {
	d, own := newDemand(len(n.Input.Fields()), nil), columns(n)
	out := &logical.Aggregate{Keys: slices.Clone(n.Keys), Names: slices.Clone(n.Names), Sets: slices.Clone(n.Sets)}
	outputs := make([]lowered, len(n.Keys))
	for i, key := range n.Keys {
		out.Keys[i], outputs[i].shown = d.Value(key), d.Value(own[i])
		if !slices.Contains(wanted, i) && expr.ShownIdentifies(key) {
			continue
		}
		added := &expr.Column{Index: len(out.Keys), Name: exactName(n.Names[i]), Typ: schema.TypeBinary}
		out.Keys, out.Names, outputs[i].fraction = append(out.Keys, d.Fraction(key)), append(out.Names, added.Name), added
		for k, set := range out.Sets {
			if slices.Contains(set, i) {
				out.Sets[k] = append(slices.Clone(set), added.Index)
			}
		}
	}
	if n.Sets != nil {
		outputs = append(outputs, lowered{shown: logical.Shift(own[len(n.Keys)], len(out.Keys)-len(n.Keys))})
	}

	var calls aggregates
	for _, c := range n.Calls {
		outputs = append(outputs, callLowering{d, c, calls.add}.lower(slices.Contains(wanted, len(outputs))))
	}
	out.Input, out.Calls = withFractions(n.Input, d.wanted), calls.calls
	return projectLowered(n, out, len(out.Calls), outputs, wanted)
}

// callLowering expresses one aggregate, with or without OVER, by aggregates of plain types.
type callLowering struct {
	*demand
	call logical.Call
	add  func(logical.Call) expr.Expr // computes an aggregate and returns its column
}

const (
	// summableScale is the largest scale whose SUM has 16 digits before the point. Beyond it AVG has digits enough.
	summableScale = decimal.MaxDigits - 16
	// sampleDigits are the digits that quotients get beyond those they show, for aggregates that keep their values.
	sampleDigits = 10
)

func (l callLowering) lower(fractionWanted bool) lowered {
	spec, args := l.call.Spec, l.call.Args
	if !spec.Result.Unrounded {
		return lowered{shown: l.same(nil)}
	}

	arg, t := args[0], args[0].Type()
	var exact expr.Expr
	switch summed := spec.Name == "sum" || spec.Name == "avg"; {
	case !t.Unrounded && !fractionWanted && resolved(spec, types(args)).Result == expr.Shown(spec.Result):
		return lowered{shown: l.same(nil)}
	case !t.Unrounded && t.Scale > summableScale:
		exact = l.same(nil)
	case !t.Unrounded:
		exact = expr.DivideExactly(l.other("sum", l.Value(arg)), l.other("count", l.Value(arg)))
	case summed && !spec.Distinct:
		rounded, residue := expr.SplitFraction(l.Fraction(arg), t)
		count := l.other("count", residue)
		if exact = expr.SumOfFractions(l.other("sum", rounded), l.other("sum", residue), count); spec.Name == "avg" {
			exact = expr.DivideExactly(exact, count)
		}
	case summed || spec.Result != t: // DISTINCT, or an interpolated percentile
		exact = l.same(l.as(arg, expr.Finer(t, min(int(t.Scale)+sampleDigits, summableScale-4))))
	case !fractionWanted && spec.Name != "mode": // it picks one value by order, which commutes with rounding
		return lowered{shown: l.same(nil)}
	default:
		exact = l.same(l.Fraction(arg))
	}
	return lowered{expr.RoundFraction(exact, spec.Result), l.Fraction(exact)}
}

// same computes the aggregate itself; first, unless nil, replaces its first argument.
func (l callLowering) same(first expr.Expr) expr.Expr {
	spec, args := l.call.Spec, slices.Clone(l.call.Args)
	countsValues := spec.Name == "count" && spec.Distinct || spec.Name == "approx_count_distinct"
	for i, a := range args {
		ordersRows := i >= len(args)-len(spec.Order) || i == 1 && (spec.Name == "arg_min" || spec.Name == "arg_max")
		switch {
		case i == 0 && first != nil:
			args[i] = first
		case a.Type().Unrounded && ordersRows, countsValues && !expr.ShownIdentifies(a):
			args[i] = l.Fraction(a)
		case a.Type().Unrounded && spec.Result.Kind == schema.Double:
			args[i] = l.as(a, schema.TypeDouble)
		default:
			args[i] = l.Value(a)
		}
	}
	spec = resolved(spec, types(args))
	for i, a := range args {
		if a.Type() != spec.Args[i] {
			args[i] = l.as(a, spec.Args[i])
		}
	}
	return l.add(logical.Call{Spec: spec, Args: args, Name: l.call.Name})
}

// other computes another aggregate over the same rows.
func (l callLowering) other(name string, args ...expr.Expr) expr.Expr {
	spec := resolved(aggregate.Spec{Name: name, Distinct: l.call.Spec.Distinct}, types(args))
	return l.add(logical.Call{Spec: spec, Args: args, Name: logical.FormatCall(spec, args)})
}

// resolved returns a bound aggregate for the shown forms of other argument types.
func resolved(spec aggregate.Spec, args []schema.Type) aggregate.Spec {
	shown := make([]schema.Type, len(args))
	for i, t := range args {
		shown[i] = expr.Shown(t)
	}
	out, err := aggregate.Resolve(spec.Name, shown, spec.Distinct, spec.Params, spec.Order)
	if err != nil {
		panic("BUG: lower an aggregate: " + err.Error())
	}
	return out
}
