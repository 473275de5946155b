package logical

import (
	"cmp"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// Barrier returns its input, which reads rows that the query's author may not see: through a view with its owner's
// rights, or to join a table with the list of a row policy. Only leakproof predicates move below it, and no join or
// aggregate above it is reordered with one below.
type Barrier struct {
	Input Node
	View  string // empty for a row policy
}

// Inputs returns the input.
func (n *Barrier) Inputs() []Node { return []Node{n.Input} }

// Fields returns the input's columns.
func (n *Barrier) Fields() []batch.Field { return n.Input.Fields() }

func pushBarrier(n *Barrier, cond expr.Expr, env *expr.Env) Node {
	below, above := splitLeakproof(cond, env)
	out := &Barrier{pushAll(n.Input, below, env), n.View}
	if len(above) > 0 {
		return &Filter{out, And(above...)}
	}
	return out
}

func splitLeakproof(cond expr.Expr, env *expr.Env) (leakproof, others []expr.Expr) {
	for _, c := range expr.Conjuncts(expr.Simplify(cond, env)) {
		if expr.Leakproof(c) {
			leakproof = append(leakproof, c)
		} else {
			others = append(others, c)
		}
	}
	return leakproof, others
}

// SealBarriers applies expr.Seal to everything that a bound plan computes below a Barrier. It must precede the rules,
// which apply the query's time zone and add the reader's predicates.
func SealBarriers(n Node) Node { return sealBelow(n, nil) }

func sealBelow(n Node, within *Barrier) Node {
	if b, ok := n.(*Barrier); ok {
		within = b
	}
	n = MapInputs(n, func(in Node) Node { return sealBelow(in, within) })
	if within == nil {
		return n
	}

	// MapInputs has copied the nodes that change.
	lenient := within.View == ""
	if g, ok := n.(*Generate); ok {
		g.Zone, g.Lenient = cmp.Or(g.Zone, "UTC"), lenient
	}
	replaceExpressions(n, func(e expr.Expr) expr.Expr { return expr.Seal(e, lenient) })
	return n
}
