package pipeline

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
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

	top, second := &scan.TopN{Column: n.Keys[0].Column, Desc: n.Keys[0].Desc, Rows: int(rows)}, n.SecondKey()
	for in := n.Input; ; {
		switch x := in.(type) {
		case *fragment.Scan:
			if top.Column < x.Output {
				p.top[x] = top
			}
			return
		case *fragment.Project:
			var nullsHigh bool
			if top.Column, second, nullsHigh = x.KeysBelow(top.Column, second); top.Column < 0 {
				return
			}
			in, top.NullsHigh = x.Input, top.NullsHigh || nullsHigh
		default:
			return
		}
	}
}
