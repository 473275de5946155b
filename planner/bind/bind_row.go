package bind

import (
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
)

// operands binds one value, or the values of a row (a, b).
func (b *Binder) operands(c clause, e sqlparse.Expr) ([]expr.Expr, error) {
	switch e := e.(type) {
	case *sqlparse.Tuple:
		return b.exprs(c, e.Items)
	case *sqlparse.Subquery:
		if !e.Exists {
			return b.rowOf(c, e)
		}
	}
	x, err := b.expr(c, e)
	return []expr.Expr{x}, err
}

func isRow(list ...sqlparse.Expr) bool {
	for _, e := range list {
		if _, ok := e.(*sqlparse.Tuple); ok {
			return true
		}
	}
	return false
}

// rowComparison binds (a, b) = (c, d) and the like: = and <=> hold when they hold for each pair, < and its kin decide by the first pair
// that differs.
func (b *Binder) rowComparison(c clause, e *sqlparse.Call) (expr.Expr, error) {
	if len(e.Args) != 2 {
		return nil, b.errorf(e.Pos, errs.Meaning, "bad-row", 1241, "a row (a, b) can only be compared: with =, <=>, <>, <, <=, >, >= and IN")
	}
	left, err := b.operands(c, e.Args[0])
	if err != nil {
		return nil, err
	}
	right, err := b.operands(c, e.Args[1])
	if err != nil {
		return nil, err
	}
	out, err := b.compareRows(e.Name, left, right, e.Pos)
	if err != nil {
		return nil, b.at(err, e.Pos)
	}
	return out, nil
}

func (b *Binder) compareRows(op string, left, right []expr.Expr, p sqlparse.Pos) (expr.Expr, error) {
	if len(left) != len(right) {
		return nil, b.errorf(p, errs.Meaning, "column-count", 1241, "a row of %d values is compared with one of %d", len(left), len(right))
	}
	switch op {
	case "=", "<=>":
		return pairwise(op, expr.And, left, right)
	case "<>":
		return pairwise(op, expr.Or, left, right)
	case "<", "<=", ">", ">=":
		return byFirstDifference(op, left, right)
	}
	return nil, b.errorf(p, errs.Meaning, "bad-row", 1241, "a row (a, b) can only be compared: with =, <=>, <>, <, <=, >, >= and IN")
}

func pairwise(op string, with expr.LogicOp, left, right []expr.Expr) (expr.Expr, error) {
	list := make([]expr.Expr, len(left))
	for i := range left {
		var err error
		if list[i], err = expr.NewCall(op, left[i], right[i]); err != nil {
			return nil, err
		}
	}
	return expr.NewLogic(with, list...)
}

// byFirstDifference is a < c OR a = c AND (b < d OR b = d AND ...).
func byFirstDifference(op string, left, right []expr.Expr) (expr.Expr, error) {
	last := len(left) - 1
	out, err := expr.NewCall(op, left[last], right[last])
	for i := last - 1; i >= 0 && err == nil; i-- {
		var less, same expr.Expr
		if less, err = expr.NewCall(op[:1], left[i], right[i]); err != nil {
			break
		}
		if same, err = expr.NewCall("=", left[i], right[i]); err != nil {
			break
		}
		if same, err = expr.NewLogic(expr.And, same, out); err == nil {
			out, err = expr.NewLogic(expr.Or, less, same)
		}
	}
	return out, err
}

// inRows binds (a, b) IN ((1, 2), (3, 4)).
func (b *Binder) inRows(c clause, e *sqlparse.In) (expr.Expr, error) {
	left, err := b.operands(c, e.Operand)
	if err != nil {
		return nil, err
	}
	var list []expr.Expr
	for _, it := range e.List {
		right, err := b.operands(c, it)
		if err != nil {
			return nil, err
		}
		same, err := b.compareRows("=", left, right, it.Position())
		if err != nil {
			return nil, b.at(err, it.Position())
		}
		list = append(list, b.fold(same))
	}
	out, err := expr.NewLogic(expr.Or, list...)
	if err != nil || !e.Negate {
		return out, err
	}
	return expr.NewLogic(expr.Not, out)
}
