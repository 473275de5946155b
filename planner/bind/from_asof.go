package bind

import (
	"slices"

	"github.com/assaydb/assay/planner/decorrelate"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// asofJoin plans an ASOF JOIN. The right operand of its inequality becomes a column, by which the matches are ordered.
// An inner join is the left join without the rows that found no time.
func (b *joinBinder) asofJoin(j *sqlparse.Join, left, right logical.Node, on expr.Expr) (logical.Node, error) {
	if decorrelate.HasSubquery(on) {
		return nil, b.report.Errorf(j.Pos, errs.Meaning, "unsupported-syntax", 1235,
			"not supported: a subquery in ON of an ASOF JOIN").WithHint("filter the table in a query in FROM")
	}
	width, conds := len(left.Fields()), slices.Clone(expr.Conjuncts(on))
	at, side, err := b.findTimeCondition(j, conds, width)
	if err != nil {
		return nil, err
	}

	compared := *conds[at].(*expr.Call)
	time := compared.Operands[side]
	if time.Type().Unrounded { // the condition goes on comparing the exact quotient
		time = &expr.Cast{Operand: time, To: schema.TypeDouble}
	}
	columns := width + len(right.Fields())
	key, ok := time.(*expr.Column)
	if !ok {
		wide := logical.Identity(right)
		key = &expr.Column{Index: columns, Name: expr.Format(time), Typ: time.Type()}
		wide.AddColumn(expr.Remap(time, func(c int) int {
			if c >= decorrelate.ParamBase {
				return c
			}
			return c - width
		}), key.Name)
		right = wide
	}
	if !ok && time == compared.Operands[side] {
		compared.Operands = slices.Clone(compared.Operands)
		compared.Operands[side], conds[at] = key, &compared
	}

	known, err := expr.NewCall("is not null", key)
	if err != nil {
		return nil, err
	}
	latest := compared.Name[0] == '>' == (side == 1)
	var n logical.Node = &logical.Join{
		Kind: logical.AsofJoin, Left: left, Right: right, On: logical.And(append(conds, known)...),
		Nearest: []logical.SortKey{{Column: key.Index - width, Desc: latest}},
	}
	if j.Kind == sqlparse.InnerJoin {
		n = &logical.Filter{Input: n, Cond: known}
	}
	return dropHidden(n, columns), nil
}

// findTimeCondition returns the only inequality between the two tables, and which of its operands reads the right one.
func (b *joinBinder) findTimeCondition(j *sqlparse.Join, conds []expr.Expr, width int) (at, side int, err error) {
	at = -1
	for i, c := range conds {
		call, ok := c.(*expr.Call)
		if !ok || !slices.Contains([]string{"<", "<=", ">", ">="}, call.Name) {
			continue
		}
		sides := [2]logical.Side{tableSides(call.Operands[0], width), tableSides(call.Operands[1], width)}
		right := slices.Index(sides[:], logical.RightSide)
		if right < 0 || sides[1-right] != logical.LeftSide {
			continue
		}
		if at >= 0 {
			return 0, 0, b.report.Errorf(j.Pos, errs.Meaning, "bad-asof-join", 1235,
				"an ASOF JOIN takes only one inequality between its tables").
				WithHint("put a limit on the distance into WHERE, or write it in ON as a difference, " +
					"such as TIMESTAMPDIFF(HOUR, b.taken, a.taken) < 48")
		}
		at, side = i, right
	}

	if at < 0 {
		return 0, 0, b.report.Errorf(j.Pos, errs.Meaning, "bad-asof-join", 1235,
			"an ASOF JOIN needs an inequality between its tables, joined to the other conditions by AND").
			WithHint("write ON a.patient = b.patient AND a.taken >= b.taken")
	}
	return at, side, nil
}

// tableSides is logical.Sides without the columns of outer queries, which are constants here.
func tableSides(e expr.Expr, width int) (out logical.Side) {
	for _, c := range expr.Columns(e) {
		if c < decorrelate.ParamBase {
			out |= logical.Sides(&expr.Column{Index: c}, width)
		}
	}
	return out
}
