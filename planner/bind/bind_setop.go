package bind

import (
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// meeting gives the common rows of two queries, or those of the first that the second lacks: both are put behind one another, grouped by all columns, and a
// group tells which sides it is from. NULL equals NULL here. With ALL, equal rows are numbered first, so that each finds one partner.
func (b *Binder) meeting(q *sqlparse.SetOperation, left, right logical.Node) (logical.Node, error) {
	l, r, err := b.aligned(left, right, q.Pos)
	if err != nil {
		return nil, err
	}
	width := len(l.Exprs)
	sides := &logical.Union{}
	for i, side := range []logical.Node{l, r} {
		if q.Distinct {
			side = &logical.Distinct{side}
		} else if side, err = numbered(side); err != nil {
			return nil, err
		}
		p := logical.Identity(side)
		p.Exprs, p.Names = append(p.Exprs, integer(int64(i))), append(p.Names, "side")
		sides.Branches = append(sides.Branches, p)
	}
	all := logical.Identity(sides)
	last := len(all.Exprs) - 1
	count, err := countOf()
	if err != nil {
		return nil, err
	}
	from, err := callOf("min", all.Exprs[last])
	if err != nil {
		return nil, err
	}
	groups := &logical.Aggregate{Input: sides, Keys: all.Exprs[:last], Names: all.Names[:last], Calls: []logical.Call{count, from}}
	sought := []int64{2, 0}
	if q.Kind == sqlparse.Except {
		sought[0] = 1
	}
	var conds []expr.Expr
	for i, n := range sought {
		c, err := expr.NewCall("=", &expr.Column{Index: last + i, Name: groups.Calls[i].Name, Typ: groups.Calls[i].Spec.Result}, integer(n))
		if err != nil {
			return nil, err
		}
		conds = append(conds, c)
	}
	out := logical.Identity(&logical.Filter{groups, logical.And(conds...)})
	out.Exprs, out.Names = out.Exprs[:width], out.Names[:width]
	return out, nil
}

// numbered adds the number of each row among those that equal it.
func numbered(n logical.Node) (logical.Node, error) {
	spec, err := window.Resolve("row_number", schema.TypeInt64, 1, window.DefaultFrame())
	if err != nil {
		return nil, err
	}
	return &logical.Window{Input: n, Partition: span(0, len(n.Fields())), Calls: []logical.WindowCall{{Spec: spec, Name: "ROW_NUMBER()"}}}, nil
}
