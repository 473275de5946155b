package decorrelate

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
)

// remapInputs remaps input columns and leaves subquery placeholders and parameters unchanged.
func remapInputs(e expr.Expr, f func(int) int) expr.Expr {
	return expr.Remap(e, func(i int) int {
		if i >= SubqueryBase {
			return i
		}
		return f(i)
	})
}

// mapOuter returns a copy of s with f applied to every expression over the outer query.
func (s *Subqueries) mapOuter(f func(expr.Expr) expr.Expr) *Subqueries {
	out := &Subqueries{}
	same := map[*Subquery]*Subquery{}
	for _, q := range s.List {
		c := *q
		c.Params, c.Operands = nil, nil
		for _, p := range q.Params {
			c.Params = append(c.Params, Param{ID: p.ID, Value: f(p.Value)})
		}
		for _, e := range q.Operands {
			c.Operands = append(c.Operands, f(e))
		}
		same[q] = &c
		out.List = append(out.List, &c)
	}

	for _, at := range s.placeholders {
		out.placeholders = append(out.placeholders, subqueryColumn{same[at.query], at.column})
	}
	return out
}

// sidesRead returns the join inputs that e reads, directly or through subqueries.
func (s *Subqueries) sidesRead(e expr.Expr, left int) logical.Side {
	var out logical.Side
	for c := range s.columnsRead(e) {
		if c < left {
			out |= logical.LeftSide
		} else {
			out |= logical.RightSide
		}
	}
	return out
}

// columnsRead returns the input columns that e reads, directly or through subqueries.
func (s *Subqueries) columnsRead(e expr.Expr) map[int]bool {
	out := map[int]bool{}
	var add func(e expr.Expr)
	add = func(e expr.Expr) {
		for _, c := range expr.Columns(e) {
			switch {
			case c >= ParamBase:
			case isSubquery(c):
				q := s.placeholders[c-SubqueryBase].query
				for _, p := range q.Params {
					add(p.Value)
				}
				for _, x := range q.Operands {
					add(x)
				}
			default:
				out[c] = true
			}
		}
	}
	add(e)
	return out
}
