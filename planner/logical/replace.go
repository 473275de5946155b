package logical

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
)

// ReplaceExpr rewrites from the top: where f takes a node, what f returns stands in its place and nothing below it is looked at.
func ReplaceExpr(e expr.Expr, f func(expr.Expr) (expr.Expr, bool)) expr.Expr {
	if out, ok := f(e); ok {
		return out
	}
	all := func(list []expr.Expr) []expr.Expr {
		out := make([]expr.Expr, len(list))
		for i, x := range list {
			out[i] = ReplaceExpr(x, f)
		}
		return out
	}
	switch x := e.(type) {
	case *expr.Call:
		return &expr.Call{Name: x.Name, Operands: all(x.Operands), Typ: x.Typ}
	case *expr.Logic:
		return &expr.Logic{Op: x.Op, Operands: all(x.Operands)}
	case *expr.Case:
		out := &expr.Case{Whens: all(x.Whens), Thens: all(x.Thens), Typ: x.Typ}
		if x.Else != nil {
			out.Else = ReplaceExpr(x.Else, f)
		}
		return out
	case *expr.In:
		return &expr.In{Operand: ReplaceExpr(x.Operand, f), List: x.List, HasNull: x.HasNull, Negate: x.Negate}
	case *expr.Cast:
		return &expr.Cast{Operand: ReplaceExpr(x.Operand, f), To: x.To, Try: x.Try, Warn: x.Warn}
	}
	return e
}

// FormatCall writes an aggregate as SQL, for EXPLAIN and errors.
func FormatCall(s aggregate.Spec, args []expr.Expr) string {
	var parts []string
	for _, a := range args[:len(args)-len(s.Order)] {
		parts = append(parts, expr.Format(a))
	}
	if len(parts) == 0 {
		parts = []string{"*"}
	}
	for _, p := range s.Params {
		parts = append(parts, p.String())
	}
	distinct := ""
	if s.Distinct {
		distinct = "DISTINCT "
	}
	return strings.ToUpper(s.Name) + "(" + distinct + strings.Join(parts, ", ") + ")"
}

// Identity is a projection of all columns as they are.
func Identity(n Node) *Project {
	p := &Project{Input: n}
	for i, f := range n.Fields() {
		p.Exprs = append(p.Exprs, &expr.Column{Index: i, Name: f.Name, Typ: f.Type})
		p.Names = append(p.Names, f.Name)
	}
	return p
}

func SameCall(a, b Call) bool {
	return a.Spec.Name == b.Spec.Name && a.Spec.Distinct == b.Spec.Distinct && a.Spec.Result == b.Spec.Result &&
		slices.Equal(a.Spec.Params, b.Spec.Params) && slices.Equal(a.Spec.Order, b.Spec.Order) && slices.EqualFunc(a.Args, b.Args, expr.Equal)
}

func SameWindowCall(a, b WindowCall) bool {
	x, y := a.Spec, b.Spec
	x.Aggregate, y.Aggregate = nil, nil
	if x != y || !slices.Equal(a.Args, b.Args) || (a.Spec.Aggregate == nil) != (b.Spec.Aggregate == nil) {
		return false
	}
	return a.Spec.Aggregate == nil || SameCall(Call{Spec: *a.Spec.Aggregate}, Call{Spec: *b.Spec.Aggregate})
}

// UnorderedColumns lists the columns of the input that neither divide nor order it.
func (n *Window) UnorderedColumns(width int) []int {
	var out []int
	for c := range width {
		if !slices.Contains(n.Partition, c) && !slices.ContainsFunc(n.Order, func(k SortKey) bool { return k.Column == c }) {
			out = append(out, c)
		}
	}
	return out
}

// Holds finds the column of a projection that is an expression, -1 for none.
func (n *Project) Holds(e expr.Expr) int {
	return slices.IndexFunc(n.Exprs, func(x expr.Expr) bool { return expr.Equal(x, Typed(e)) })
}

// Typed gives a bare NULL in the select list a type that every format has.
func Typed(e expr.Expr) expr.Expr {
	if e.Type().Kind == schema.Null {
		return &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)}
	}
	return e
}
