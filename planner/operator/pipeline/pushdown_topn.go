package pipeline

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
)

// pushTopN pushes a sort's limit and first key into the scan below it. Only projections that forward the key may come
// between; any other node could drop rows that the scan has counted.
func (p *pushdown) pushTopN(n *fragment.Sort) {
	rows := n.Offset + n.Limit
	if n.Limit < 0 || rows < 1 || rows > operator.MaxPushedLimit || len(n.Keys) == 0 {
		return
	}
	if p.debug.NoTopN || p.debug.NoTopScan {
		return
	}

	column := n.Keys[0].Column
	for in := n.Input; ; {
		switch x := in.(type) {
		case *fragment.Scan:
			if column < x.Output {
				p.top[x] = &scan.TopN{Column: column, Desc: n.Keys[0].Desc, Rows: int(rows)}
			}
			return
		case *fragment.Project:
			if column < 0 || column >= len(x.Exprs) {
				return
			}
			c, ok := x.Exprs[column].(*expr.Column)
			if !ok {
				return
			}
			in, column = x.Input, c.Index
		default:
			return
		}
	}
}
