package function

import (
	"github.com/assaydb/assay/planner/sqlparse"
)

// OperatorCall builds the syntax of an operator at the position of its first operand.
func OperatorCall(name string, args ...sqlparse.Expr) sqlparse.Expr {
	return &sqlparse.Call{Pos: args[0].Position(), Name: name, Args: args, Operator: true}
}

// Conjunction returns a AND b, or just b if a is nil.
func Conjunction(a, b sqlparse.Expr) sqlparse.Expr {
	if a == nil {
		return b
	}
	return &sqlparse.Logic{Pos: a.Position(), Operands: []sqlparse.Expr{a, b}}
}

// callRewriter builds the syntax that replaces a call, at the call's position.
type callRewriter struct{ *sqlparse.Call }

func (w callRewriter) newLiteral(text string, kind sqlparse.LiteralKind) sqlparse.Expr {
	return &sqlparse.Literal{Pos: w.Pos, Kind: kind, Text: text}
}

func (w callRewriter) newCall(name string, args ...sqlparse.Expr) sqlparse.Expr {
	return &sqlparse.Call{Pos: w.Pos, Name: name, Args: args}
}

// newAggregate builds an aggregate that inherits the call's DISTINCT, ORDER BY, FILTER and OVER.
func (w callRewriter) newAggregate(name string, args ...sqlparse.Expr) *sqlparse.Call {
	out := *w.Call
	out.Name, out.Args = name, args
	return &out
}

// asBoolean converts any value to a boolean, preserving NULL.
func (w callRewriter) asBoolean(x sqlparse.Expr) sqlparse.Expr {
	p := x.Position()
	return &sqlparse.Not{Pos: p, Operand: &sqlparse.Not{Pos: p, Operand: x}}
}

// jsonList concatenates the texts of a group between brackets and casts the result to JSON.
func (w callRewriter) jsonList(open string, text sqlparse.Expr, by sqlparse.OrderItem, end string) sqlparse.Expr {
	list := w.newAggregate("group_concat", text)
	comma := ", "
	if list.Separator = &comma; len(list.OrderBy) == 0 {
		list.OrderBy = []sqlparse.OrderItem{by}
	}
	joined := w.newCall("concat", w.newLiteral(open, sqlparse.StringLiteral), list,
		w.newLiteral(end, sqlparse.StringLiteral))
	return &sqlparse.Cast{Pos: w.Pos, Operand: joined, Type: "JSON"}
}
