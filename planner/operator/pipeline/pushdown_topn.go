package pipeline

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
)

// pushTopN pushes a sort's limit and first key into the scan below it. Only projections that forward the key may come
// between; any other node could drop rows that the scan has counted. It returns a function that passes the sort's
// bounds on to the scan, or nil.
func (p *pushdown) pushTopN(n *fragment.Sort) (publish func(expr.Expr)) {
	rows := n.Offset + n.Limit
	if n.Limit < 0 || rows < 1 || rows > operator.MaxPushedLimit || len(n.Keys) == 0 {
		return nil
	}
	if p.debug.NoTopN || p.debug.NoTopScan {
		return nil
	}

	top, second := &scan.TopN{Column: n.Keys[0].Column, Desc: n.Keys[0].Desc, Rows: int(rows)}, n.SecondKey()
	var between []*fragment.Project
	for in := n.Input; ; {
		switch x := in.(type) {
		case *fragment.Scan:
			if top.Column >= x.Output {
				return nil
			}
			p.top[x] = top
			return func(bound expr.Expr) { top.Require(beforeProjections(bound, between)) }
		case *fragment.Project:
			var nullsHigh bool
			if top.Column, second, nullsHigh = x.KeysBelow(top.Column, second); top.Column < 0 {
				return nil
			}
			in, top.NullsHigh, between = x.Input, top.NullsHigh || nullsHigh, append(between, x)
		default:
			return nil
		}
	}
}

// beforeProjections rewrites e in terms of the input of a chain of projections, the highest first. The result
// only serves pruning. Calls of several operands become opaque, since each projection could double its size.
func beforeProjections(e expr.Expr, chain []*fragment.Project) expr.Expr {
	for _, p := range chain {
		e = expr.Rewrite(e, func(x expr.Expr) expr.Expr {
			c, ok := x.(*expr.Column)
			switch {
			case !ok:
				return x
			case !isUnaryChain(p.Exprs[c.Index]):
				return &expr.Call{Name: "opaque", Typ: c.Typ}
			}
			return p.Exprs[c.Index]
		})
	}
	return e
}

func isUnaryChain(e expr.Expr) bool {
	args := e.Args()
	return len(args) == 0 || len(args) == 1 && isUnaryChain(args[0])
}
