package pipeline

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
)

// pushdown collects the hints that operators pass to the scans below them. An operator must push before its input is
// built.
type pushdown struct {
	debug      operator.Debug
	top        map[*fragment.Scan]*scan.TopN
	limited    map[*fragment.Scan]bool
	order      map[*fragment.Scan][]expr.OrderKey
	numbered   map[*fragment.Scan][]int
	keyFilters map[*fragment.Scan][]*scan.KeyFilter
	projection map[*fragment.Scan][]expr.Expr
}

func newPushdown(debug operator.Debug) *pushdown {
	return &pushdown{
		debug:      debug,
		top:        map[*fragment.Scan]*scan.TopN{},
		limited:    map[*fragment.Scan]bool{},
		order:      map[*fragment.Scan][]expr.OrderKey{},
		numbered:   map[*fragment.Scan][]int{},
		keyFilters: map[*fragment.Scan][]*scan.KeyFilter{},
		projection: map[*fragment.Scan][]expr.Expr{},
	}
}

func (p *pushdown) hintsFor(n *fragment.Scan) operator.ScanHints {
	return operator.ScanHints{
		Top: p.top[n], Order: p.order[n], Limited: p.limited[n],
		Numbered: p.numbered[n], Keys: p.keyFilters[n], Projection: p.projection[n],
	}
}

// pushLimit tells the scans whose rows stream into a LIMIT that it may end them early.
func (p *pushdown) pushLimit(n fragment.Node) {
	switch n := n.(type) {
	case *fragment.Scan:
		p.limited[n] = true
	case *fragment.HashJoin:
		p.pushLimit(n.Probe)
	case *fragment.Filter, *fragment.Project, *fragment.Generate, *fragment.Union:
		for _, in := range n.Inputs() {
			p.pushLimit(in)
		}
	}
}
