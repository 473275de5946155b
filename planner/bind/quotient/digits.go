package quotient

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A quotient shows four more decimals than its dividend, which makes 0.0000 of an incidence such as 7 / 200000.

// StoredScale is the number of decimals that a new column keeps of a quotient.
const StoredScale = 18

// KeepDigits casts the quotients among the columns of a new table to a type that does not lose small values.
func KeepDigits(n logical.Node) logical.Node {
	columns := UnroundedColumns(n)
	if len(columns) == 0 {
		return n
	}

	out, divided, digits := topProjection(n), divisions{}, digitCounts{}
	for _, c := range columns {
		shown := expr.DisplayType(out.Exprs[c].Type())
		stored := expr.WidenScale(shown, StoredScale)
		room := stored.Precision - stored.Scale
		if shown.Precision-shown.Scale > room && !divided.of(n, c) {
			switch needed := digits.of(n, c); {
			case storedDigits(n) > room:
				stored = shown // a mean needs as many digits before the point as its column has
			case needed > int(room): // a mean of sums
				stored.Scale = uint8(max(int(stored.Precision)-needed, int(shown.Scale)))
			}
		}
		out.Exprs[c] = &expr.Cast{Operand: out.Exprs[c], To: stored}
	}
	return out
}

// storedDigits returns the most digits before the point that a decimal column of the tables below n has.
func storedDigits(n logical.Node) (most uint8) {
	for _, in := range n.Inputs() {
		most = max(most, storedDigits(in))
	}
	if _, ok := n.(*logical.Scan); ok {
		for _, f := range n.Fields() {
			most = max(most, f.Type.Precision-f.Type.Scale)
		}
	}
	return most
}

// WarnOfZeros makes a query warn if it shows a division as 0 that is not, and reports whether it shows any. That
// includes a share, such as AVG(value > 5). Any other AVG is left alone, since its exact value would take two more
// aggregates. With wide, the divisions show StoredScale decimals.
func WarnOfZeros(n logical.Node, wide bool) (_ logical.Node, divides bool, err error) {
	if union, ok := n.(*logical.Union); ok && !wide { // it must remain the root, where its branches keep their order
		out := &logical.Union{Branches: slices.Clone(union.Branches)}
		for i := 0; err == nil && i < len(out.Branches); i++ {
			var found bool
			out.Branches[i], found, err = WarnOfZeros(out.Branches[i], false)
			divides = divides || found
		}
		return out, divides, err
	}

	columns := shownDivisions(n, divisions{})
	if len(columns) == 0 {
		return n, false, nil
	}
	n, err = checkColumns(n, columns, wide)
	return n, true, err
}

func shownDivisions(n logical.Node, divided divisions) (columns []int) {
	if union, ok := n.(*logical.Union); ok {
		for _, branch := range union.Branches {
			columns = append(columns, shownDivisions(branch, divided)...)
		}
		slices.Sort(columns)
		return slices.Compact(columns)
	}
	return slices.DeleteFunc(UnroundedColumns(n), func(c int) bool { return !divided.of(n, c) && !isShare(n, c) })
}

// checkColumns gives all branches of a union the same types.
func checkColumns(n logical.Node, columns []int, wide bool) (_ logical.Node, err error) {
	if union, ok := n.(*logical.Union); ok {
		out := &logical.Union{Branches: slices.Clone(union.Branches)}
		for i := 0; err == nil && i < len(out.Branches); i++ {
			out.Branches[i], err = checkColumns(out.Branches[i], columns, wide)
		}
		return out, err
	}

	out := topProjection(n)
	for i := 0; err == nil && i < len(columns); i++ {
		q := out.Exprs[columns[i]]
		shown := expr.Rounded(q)
		if wide {
			shown = &expr.Cast{Operand: q, To: expr.WidenScale(shown.Type(), StoredScale)}
		}
		out.Exprs[columns[i]], err = warnIfZero(q, shown)
	}
	return out, err
}

func warnIfZero(q, shown expr.Expr) (expr.Expr, error) {
	zero := &expr.Literal{Value: schema.IntValue(schema.TypeInt64, 0)}
	shownAsZero, err := expr.NewCall("=", shown, zero)
	if err != nil {
		return nil, err
	}
	notZero, err := expr.NewCall("<>", q, zero)
	if err != nil {
		return nil, err
	}
	both := &expr.Logic{Op: expr.And, Operands: []expr.Expr{shownAsZero, notZero}}
	return expr.NewCall(expr.WarnIf, shown, both, &expr.Literal{Value: schema.TextValue(expr.CodeShownAsZero)})
}

// topProjection returns a projection with the columns of n, for the caller to modify.
func topProjection(n logical.Node) *logical.Project {
	out := logical.Identity(n)
	if top, ok := n.(*logical.Project); ok {
		out.Input, out.Exprs = top.Input, slices.Clone(top.Exprs)
	}
	return out
}

// isShare reports whether a column of n is the plain mean of a condition.
func isShare(n logical.Node, column int) bool {
	switch n := n.(type) {
	case *logical.Project:
		passed, ok := n.Exprs[column].(*expr.Column)
		return ok && isShare(n.Input, passed.Index)
	case *logical.Aggregate:
		call := column - n.FirstCallColumn()
		return call >= 0 && n.Calls[call].Spec.Name == "avg" && isIndicator(n.Calls[call].Args[0])
	case *logical.Filter, *logical.Sort, *logical.Limit:
		return isShare(n.Inputs()[0], column)
	}
	return false
}

// isIndicator recognizes a condition, also as a number or as in CASE WHEN c THEN 1 ELSE 0 END.
func isIndicator(e expr.Expr) bool {
	switch e := e.(type) {
	case *expr.Cast:
		return isIndicator(e.Operand)
	case *expr.Case:
		return len(e.Thens) == 1 && len(expr.Columns(e.Thens[0])) == 0
	}
	return e.Type().Kind == schema.Boolean
}

// planColumn is an output column of a node.
type planColumn struct {
	node   logical.Node
	column int
}

// divisions remembers its answers, since each of many nested queries may read a column twice.
type divisions map[planColumn]bool

// of reports whether a column of n may come from a division.
func (d divisions) of(n logical.Node, column int) bool {
	divided, known := d[planColumn{n, column}]
	if !known {
		divided = d.trace(n, column)
		d[planColumn{n, column}] = divided
	}
	return divided
}

func (d divisions) trace(n logical.Node, column int) bool {
	switch n := n.(type) {
	case *logical.Project:
		return d.ofExpr(n.Exprs[column], n.Input)
	case *logical.Aggregate:
		call := column - n.FirstCallColumn()
		return column < len(n.Keys) && d.ofExpr(n.Keys[column], n.Input) ||
			call >= 0 && slices.ContainsFunc(n.Calls[call].Args, func(e expr.Expr) bool { return d.ofExpr(e, n.Input) })
	case *logical.Union:
		return slices.ContainsFunc(n.Branches, func(b logical.Node) bool { return d.of(b, column) })
	}

	for _, in := range n.Inputs() {
		width := logical.Width(in)
		if column < width {
			return d.of(in, column)
		}
		column -= width
	}
	return false
}

func (d divisions) ofExpr(e expr.Expr, input logical.Node) bool {
	call, isCall := e.(*expr.Call)
	switch column, isColumn := e.(*expr.Column); {
	case !e.Type().Unrounded:
		return false
	case isColumn:
		return d.of(input, column.Index)
	case isCall && call.Name == "/":
		return true
	}
	return slices.ContainsFunc(e.Args(), func(operand expr.Expr) bool { return d.ofExpr(operand, input) })
}
