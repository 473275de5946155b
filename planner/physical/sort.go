package physical

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// planSort sorts on each node and merges on the coordinator.
func (b *builder) planSort(n *logical.Sort) (subplan, error) {
	keys := sortKeys(n.Keys)
	p, err := b.sortInput(n)
	if err != nil {
		return p, err
	}
	if s, ok := p.node.(*fragment.Scan); ok && byPosition(n) != nil && !b.opts.NoPrune {
		if s.Filter == nil {
			n = clipScan(n, s)
		} else if p, n, err = b.pickPage(p, n, s); err != nil {
			return p, err
		}
	}
	if n.Count >= 0 && n.Count+n.Offset <= smallTopN {
		discountTopN(p.node)
	}
	if n.Count < 0 {
		b.addWork(p.rows, sortWork)
	}

	if n.Ties > 0 {
		return b.topNWithTies(p, n, keys), nil
	}
	if !p.distributed {
		return subplan{
			node: &fragment.Sort{Input: p.node, Keys: keys, Limit: n.Count, Offset: n.Offset},
			rows: capRows(p.rows, n.Count),
		}, nil
	}

	local := &fragment.Sort{Input: p.node, Keys: keys, Limit: -1}
	if n.Count >= 0 {
		local.Limit = n.Count + n.Offset
	}

	p = b.gather(subplan{node: local, distributed: true, sortedBy: keys, rows: capRows(p.rows, n.Count)})
	if n.Count >= 0 || n.Offset > 0 {
		p.node = &fragment.Limit{Input: p.node, Count: n.Count, Offset: n.Offset}
	}
	return p, nil
}

// sortInput plans the input of a sort. A top-N by row position scans only as many segments as it needs.
func (b *builder) sortInput(n *logical.Sort) (subplan, error) {
	if s := byPosition(n); s != nil {
		return b.planScan(s, n.Count+n.Offset), nil
	}
	if in := (earlyTopN{&b.opts, b.snap}).limitLeftSide(n); in != nil {
		return b.planInput(in)
	}
	return b.planInput(n.Input)
}

// byPosition returns the scan below a sort that stands for a LIMIT without ORDER BY, or nil.
func byPosition(n *logical.Sort) *logical.Scan {
	s, ok := n.Input.(*logical.Scan)
	if !ok || n.Count < 0 || len(n.Keys) != 1 || s.Columns[n.Keys[0].Column] != schema.RowPositionID || n.Keys[0].Desc {
		return nil
	}
	return s
}

// topNWithTies applies the top-N on each node and again on the coordinator.
func (b *builder) topNWithTies(p subplan, n *logical.Sort, keys []fragment.SortKey) subplan {
	first := func(in fragment.Node) fragment.Node {
		return &fragment.Sort{Input: in, Keys: keys, Limit: n.Count + n.Offset, Ties: n.Ties}
	}
	rows := capRows(p.rows, n.Count)
	if !p.distributed {
		return subplan{node: first(p.node), rows: rows}
	}
	p = b.gather(subplan{node: first(p.node), distributed: true, rows: rows})
	return subplan{node: first(p.node), rows: rows}
}

// smallTopN is the largest top-N for which late materialization skips nearly all of the non-key columns.
const smallTopN = 1000

// discountTopN reduces the byte estimate of a scan below a top-N to one column plus the filter's columns.
func discountTopN(n fragment.Node) {
	for {
		switch x := n.(type) {
		case *fragment.Project:
			n = x.Input
		case *fragment.Scan:
			columns := 1
			if x.Filter != nil {
				columns += len(expr.Columns(x.Filter))
			}
			x.Bytes = x.Bytes * int64(min(columns, len(x.Columns))) / int64(max(len(x.Columns), 1))
			return
		default:
			return
		}
	}
}

func sortKeys(list []logical.SortKey) []fragment.SortKey {
	keys := make([]fragment.SortKey, len(list))
	for i, k := range list {
		keys[i] = fragment.SortKey{Column: k.Column, Desc: k.Desc}
	}
	return keys
}
