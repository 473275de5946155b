package logical

import (
	"slices"

	"github.com/assaydb/assay/storage/expr"
)

// rulePseudonyms groups and counts by the texts behind pseudonyms, which are equal just if their pseudonyms are. A
// pseudonym is then computed once for each group, or never.
func rulePseudonyms(n Node, _ *expr.Env) Node { return hashLate(n, false) }

// hashLate takes whether the order of n's rows is lost above it. Groups can come in the order of their keys, which
// would rank the patients by their numbers.
func hashLate(n Node, reordered bool) Node {
	below := reordered
	switch n := n.(type) {
	case *Sort:
		below = true
	case *Aggregate:
		below = below || len(n.Keys) == 0
	}
	n = MapInputs(n, func(in Node) Node { return hashLate(in, below) })
	a, ok := n.(*Aggregate) // MapInputs has copied it
	if !ok {
		return n
	}

	a.Calls = slices.Clone(a.Calls)
	for i, c := range a.Calls {
		if c.Spec.Name != "count" {
			continue
		}
		a.Calls[i].Args = slices.Clone(c.Args)
		for k, arg := range c.Args {
			if isPseudonym(arg) {
				a.Calls[i].Args[k] = arg.Args()[0]
			}
		}
	}
	if !reordered || !slices.ContainsFunc(a.Keys, isPseudonym) {
		return a
	}

	out := Identity(a)
	a.Keys = slices.Clone(a.Keys)
	for i, key := range a.Keys {
		if isPseudonym(key) {
			text, secret := key.Args()[0], key.Args()[1]
			a.Keys[i] = text
			operands := []expr.Expr{out.Exprs[i], secret}
			out.Exprs[i] = &expr.Call{Name: expr.KeyedHash, Operands: operands, Typ: key.Type()}
		}
	}
	return out
}

func isPseudonym(e expr.Expr) bool {
	call, ok := e.(*expr.Call)
	return ok && call.Name == expr.KeyedHash && call.Operands[0].Type() == call.Typ
}
