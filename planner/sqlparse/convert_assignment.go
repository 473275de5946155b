package sqlparse

import (
	"slices"
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"
)

// MariaDB's ODBC driver lists columns with variables as abbreviations within one row:
//
//	SELECT IF(a, @t := 1, @t := 2), @t + 1   becomes   SELECT IF(a, 1, 2), IF(a, 1, 2) + 1
//
// That is independent of the order of rows if an earlier item assigns the variable on every path.

const (
	assignOperator  = ":="
	maxInlinedNodes = 20_000 // abbreviations of abbreviations grow exponentially
)

// assignment converts @x := y to a call with the variable's name and the value.
func (c *exprConverter) assignment(n *vt.AssignmentExpr) Expr {
	left := c.expr(n.Left)
	v, ok := left.(*Variable)
	if !ok || !c.assignments {
		c.loc.refuseAssignment(left.Position())
		return &Literal{}
	}

	name := &Literal{Pos: v.Pos, Kind: StringLiteral, Text: strings.ToLower(v.Name)}
	return &Call{Pos: v.Pos, Name: assignOperator, Operator: true, Args: []Expr{name, c.expr(n.Right)}}
}

func (l *locator) refuseAssignment(p Pos) {
	l.unsupportedAt(p,
		"an assignment within an expression, whose value would depend on the order in which rows are computed",
		"write SET @x = ... by itself; running totals are SUM(x) OVER (ORDER BY ...)")
}

// inliner replaces variables with the expressions assigned to them.
type inliner struct {
	values map[string]Expr // of every variable that the query assigns; nil where it depends on the previous row
	nodes  int
	failed bool
}

// inlineAssignments removes the assignments from a select list and reports whether that was possible.
func inlineAssignments(q *Select) bool {
	in := &inliner{values: map[string]Expr{}}
	for _, item := range q.Items {
		in.forget(item.Expr)
	}
	Rewrite(q.Where, in.substitute) // runs before any item

	for i, item := range q.Items {
		names := in.forget(item.Expr)
		e := Rewrite(item.Expr, in.substitute)
		if in.failed || len(names) > 1 {
			return false
		}

		for name := range names {
			in.values[name] = Rewrite(assignedValue(e), dropAssignment)
		}
		q.Items[i].Expr = Rewrite(e, dropAssignment)
	}
	return true
}

// forget marks the variables that e assigns as unknown and returns their names.
func (in *inliner) forget(e Expr) map[string]bool {
	names := map[string]bool{}
	Rewrite(e, func(x Expr) Expr {
		if call, ok := x.(*Call); ok && call.Operator && call.Name == assignOperator {
			name := call.Args[0].(*Literal).Text
			names[name], in.values[name] = true, nil
		}
		return x
	})
	return names
}

func (in *inliner) substitute(e Expr) Expr {
	v, ok := e.(*Variable)
	if !ok || v.System {
		return e
	}
	value, assigned := in.values[strings.ToLower(v.Name)]
	if !assigned {
		return e
	}
	if value == nil || in.nodes > maxInlinedNodes {
		in.failed = true
		return e
	}

	return Rewrite(value, func(x Expr) Expr {
		in.nodes++
		return x
	})
}

// assignedValue returns the part of e that equals the assigned value on every path, or nil.
func assignedValue(e Expr) Expr {
	var branches []Expr
	switch x := e.(type) {
	case *Cast:
		return assignedValue(x.Operand)
	case *Case:
		branches = append(slices.Clone(x.Thens), x.Else)
	case *Call:
		if x.Name == assignOperator {
			return e
		}
		if x.Name == "if" && len(x.Args) == 3 {
			branches = x.Args[1:]
		}
	}

	differs := func(b Expr) bool { return b == nil || assignedValue(b) != b }
	if branches == nil || slices.ContainsFunc(branches, differs) {
		return nil
	}
	return e
}

func dropAssignment(e Expr) Expr {
	if call, ok := e.(*Call); ok && call.Operator && call.Name == assignOperator {
		return call.Args[1]
	}
	return e
}
