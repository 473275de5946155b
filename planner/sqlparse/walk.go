package sqlparse

import (
	"reflect"
	"slices"
)

// Rewrite returns a copy of e with f applied to every node, bottom-up. It enters neither subqueries nor OVER clauses.
// Inner nodes are copied before f sees them, so f may modify them.
func Rewrite(e Expr, f func(Expr) Expr) Expr {
	all := func(list []Expr) []Expr {
		out := slices.Clone(list)
		for i := range out {
			out[i] = Rewrite(out[i], f)
		}
		return out
	}

	switch x := e.(type) {
	case nil:
		return nil
	case *Call:
		out := *x
		out.Args = all(x.Args)
		out.Filter = Rewrite(x.Filter, f)
		out.OrderBy = slices.Clone(x.OrderBy)
		for i, o := range out.OrderBy {
			out.OrderBy[i].Expr = Rewrite(o.Expr, f)
		}
		e = &out
	case *Logic:
		e = &Logic{x.Pos, x.Or, all(x.Operands)}
	case *Not:
		e = &Not{x.Pos, Rewrite(x.Operand, f)}
	case *In:
		e = &In{x.Pos, Rewrite(x.Operand, f), all(x.List), x.Query, x.Negate}
	case *Case:
		e = &Case{x.Pos, Rewrite(x.Operand, f), all(x.Whens), all(x.Thens), Rewrite(x.Else, f)}
	case *Cast:
		out := *x
		out.Operand = Rewrite(x.Operand, f)
		e = &out
	case *Tuple:
		e = &Tuple{x.Pos, all(x.Items)}
	case *Quantified:
		e = &Quantified{x.Pos, x.Op, x.All, Rewrite(x.Operand, f), x.Query}
	}
	return f(e)
}

// References lists the columns that an expression names outside of its subqueries, and whether it has subqueries.
func References(e Expr) (columns []*Column, subqueries bool) {
	Rewrite(e, func(x Expr) Expr {
		switch x := x.(type) {
		case *Column:
			columns = append(columns, x)
		case *Subquery, *Quantified:
			subqueries = true
		case *In:
			subqueries = subqueries || x.Query != nil
		}
		return x
	})
	return columns, subqueries
}

// Inspect calls visit with each node at or below part, which is a node or a list of them. It skips what is below a
// node for which visit returns false.
func Inspect(part any, visit func(node any) bool) { inspect(reflect.ValueOf(part), visit) }

func inspect(v reflect.Value, visit func(node any) bool) {
	switch v.Kind() {
	case reflect.Interface:
		inspect(v.Elem(), visit)
	case reflect.Pointer:
		if !v.IsNil() && visit(v.Interface()) {
			inspect(v.Elem(), visit)
		}
	case reflect.Slice:
		for i := range v.Len() {
			inspect(v.Index(i), visit)
		}
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				inspect(value, visit)
			}
		}
	}
}
