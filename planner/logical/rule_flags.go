package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// minFlags is the number of flags from which a word of conditions is narrower than their columns.
const minFlags = 3

// ruleFlags lets the flags of a pivot skip the rows in which they are 0. Every group has a row, so
//
//	SUM(CASE WHEN test = 'K' THEN 1 ELSE 0 END)  is  COALESCE(SUM(CASE WHEN test = 'K' THEN 1 END), 0)
//
// and likewise for MAX.
func ruleFlags(n Node, env *expr.Env) Node {
	return rewrite(n, env, func(n Node) Node {
		if a, ok := n.(*Aggregate); ok && len(a.Keys) > 0 && a.Sets == nil {
			return withoutZeros(a)
		}
		return n
	})
}

func withoutZeros(n *Aggregate) Node {
	out := &Aggregate{n.Input, n.Keys, n.Names, slices.Clone(n.Calls), nil}
	p, flags := Identity(out), 0
	for i, c := range n.Calls {
		if !isFlag(c) {
			continue
		}
		flag, result := *c.Args[0].(*expr.Case), &p.Exprs[len(n.Keys)+i]
		orZero, err := expr.NewCall("coalesce", *result, flag.Else)
		if err != nil || orZero.Type() != c.Spec.Result {
			continue
		}
		*result = orZero
		flag.Else = nil
		out.Calls[i].Args = []expr.Expr{&flag}
		flags++
	}
	if flags < minFlags {
		return n
	}
	return p
}

// isFlag reports whether a call sums or maximizes a choice between a positive whole number and 0.
func isFlag(c Call) bool {
	if c.Spec.Name != "sum" && c.Spec.Name != "max" || c.Spec.Distinct {
		return false
	}
	choice, ok := c.Args[0].(*expr.Case)
	if !ok || len(choice.Whens) != 1 || !choice.Typ.IsInteger() {
		return false
	}
	then, _ := choice.Thens[0].(*expr.Literal)
	otherwise, _ := choice.Else.(*expr.Literal)
	return then != nil && !then.Value.Null && then.Value.I > 0 &&
		otherwise != nil && !otherwise.Value.Null && otherwise.Value.I == 0
}
