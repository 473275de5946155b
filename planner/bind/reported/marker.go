package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Markers are calls that the function table does not have, so they are never folded.
const (
	companionMarker = "companion of"  // (value, role), and a fallback if the companion may be lost
	wholeMarker     = "whole value"   // (e): e accounts for the companions of what it reads
	numberMarker    = "plain number"  // (e): the query has said how the limits in e count
	signedMarker    = "with signs"    // (comparison, the sign of each operand); see compare.go
	bareMarker      = "without signs" // (comparison): ReadSigns must leave it alone
)

// Companion returns the comparator or text of a value. Resolve fails if the value has lost it, as SQRT(crp) has.
func Companion(value expr.Expr, role schema.Role) expr.Expr { return newMarker(value, role) }

// anyCompanion is Companion, but NULL where it is lost.
func anyCompanion(value expr.Expr, role schema.Role) expr.Expr {
	return newMarker(value, role, nullText())
}

// lostSign is the sign of what is computed from a limit, such as its square. It is certainly beyond nothing.
func lostSign() expr.Expr { return literal.Text("?") }

func newMarker(value expr.Expr, role schema.Role, fallback ...expr.Expr) expr.Expr {
	if isConstant(value) || !value.Type().TakesCompanions() {
		return nullText()
	}
	operands := append([]expr.Expr{value, literal.Text(string(role))}, fallback...)
	return &expr.Call{Name: companionMarker, Operands: operands, Typ: schema.TypeVarchar}
}

func whole(e expr.Expr) expr.Expr {
	if isConstant(e) {
		return e
	}
	return &expr.Call{Name: wholeMarker, Operands: []expr.Expr{e}, Typ: e.Type()}
}

// plain hides the sign of a number from comparisons and from Check.
func plain(e expr.Expr) expr.Expr {
	if isConstant(e) {
		return e
	}
	return &expr.Call{Name: numberMarker, Operands: []expr.Expr{e}, Typ: e.Type()}
}

// Strip removes the markers that Resolve has left for Check.
func Strip(n logical.Node) logical.Node {
	return logical.BottomUp(n, func(n logical.Node) logical.Node { return mapExprs(n, StripExpr) })
}

// StripValues is Strip, but leaves each comparison that reads signs as one. Lowering it repeats its operands, and the
// check of units would examine each copy.
func StripValues(n logical.Node) logical.Node {
	strip := func(e expr.Expr) expr.Expr { return expr.Rewrite(e, withoutMarker) }
	return logical.BottomUp(n, func(n logical.Node) logical.Node { return mapExprs(n, strip) })
}

// StripExpr removes the markers from an expression whose input has no companions, or that is already resolved.
func StripExpr(e expr.Expr) expr.Expr {
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if isCall(x, signedMarker) {
			return lowerSigned(x)
		}
		return withoutMarker(x)
	})
}

func withoutMarker(e expr.Expr) expr.Expr {
	switch {
	case isCall(e, wholeMarker, numberMarker, bareMarker):
		return e.Args()[0]
	case isCall(e, companionMarker):
		return nullText()
	}
	return e
}

// mapExprs returns a copy of n with f applied to each of logical.Expressions(n).
func mapExprs(n logical.Node, f func(expr.Expr) expr.Expr) logical.Node {
	all := func(list []expr.Expr) []expr.Expr {
		out := slices.Clone(list)
		for i, e := range list {
			out[i] = f(e)
		}
		return out
	}
	switch n := n.(type) {
	case *logical.Filter:
		return &logical.Filter{Input: n.Input, Cond: f(n.Cond)}
	case *logical.Project:
		return &logical.Project{Input: n.Input, Exprs: all(n.Exprs), Names: n.Names}
	case *logical.Join:
		if n.On != nil {
			return n.With(n.Left, n.Right, f(n.On))
		}
	case *logical.Aggregate:
		out := *n
		out.Keys, out.Calls = all(n.Keys), slices.Clone(n.Calls)
		for i, c := range n.Calls {
			out.Calls[i].Args = all(c.Args)
		}
		return &out
	}
	return n
}

func isCall(e expr.Expr, names ...string) bool {
	c, ok := e.(*expr.Call)
	return ok && slices.Contains(names, c.Name)
}

func isConstant(e expr.Expr) bool { return expr.IsConstant(e) }

func nullText() expr.Expr { return &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)} }

// builder builds expressions and keeps the first error.
type builder struct{ err error }

func (b *builder) check(e expr.Expr, err error) expr.Expr {
	if err != nil {
		b.err = cmp.Or(b.err, err)
		return nullText()
	}
	return e
}

func (b *builder) call(name string, args ...expr.Expr) expr.Expr {
	return b.check(expr.NewCall(name, args...))
}

func (b *builder) logic(op expr.LogicOp, args ...expr.Expr) expr.Expr {
	return b.check(expr.NewLogic(op, args...))
}
