package grouping

import (
	"math"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/kernel/aggregate/accum"
	"github.com/assaydb/assay/storage/kernel/sortkey"
	"github.com/assaydb/assay/storage/schema"
)

// groupPruner applies a Demand to the tables of one worker. HAVING drops groups outright. LIMIT n drops the groups that
// rank below the n-th best that any worker has seen; ties survive.
type groupPruner struct {
	cond  *expr.Program
	best  []int64 // min-heap of the best ranks so far
	ids   []int32
	ranks []int64 // parallel to ids, if there is a limit
	cols  []*batch.Vector

	needed []bool // of the current table
}

// minPruneGroups is the smallest table that is worth pruning.
const minPruneGroups = 64

// prune returns the surviving groups in order, or all = true if it did not prune.
func (p *groupPruner) prune(a *aggNode, t *aggTable) (ids []int32, all bool, err error) {
	l := a.demand
	if l == nil || l.having == nil && l.top == nil || t.numGroups() < minPruneGroups && !a.incomplete {
		return nil, true, nil
	}
	if l.having != nil && p.cond == nil {
		if p.cond, err = expr.Compile(l.having, &a.rt.ExprEnv); err != nil {
			return nil, false, err
		}
	}

	wayLateHaving.HitIf(l.having != nil)
	p.ids, p.ranks, p.needed = p.ids[:0], p.ranks[:0], neededColumns(a, t)
	for at := 0; at < t.numGroups(); {
		n := min(t.numGroups()-at, batch.MaxRows)
		if err := p.evaluate(a, t, at, n); err != nil {
			return nil, false, err
		}
		at += n
	}

	if l.top == nil {
		return p.ids, false, nil
	}

	wayLateTop.Hit()
	bound, survivors := l.top.bound.Load(), p.ids[:0]
	for i, id := range p.ids {
		if p.ranks[i] >= bound {
			survivors = append(survivors, id)
		}
	}
	return survivors, false, nil
}

// evaluate filters and ranks the n groups starting with group at.
func (p *groupPruner) evaluate(a *aggNode, t *aggTable, at, n int) error {
	l, begin := a.demand, len(p.ids)
	for g := at; g < at+n; g++ {
		p.ids = append(p.ids, int32(g))
	}

	if err := p.computeResults(a, t, p.ids[begin:]); err != nil {
		return err
	}

	var sel []int32
	if l.having != nil {
		var err error
		if sel, err = p.cond.Filter(&batch.Batch{Len: n, Cols: p.cols}); err != nil {
			return err
		}
		p.ids = p.ids[:begin]
		for _, k := range sel {
			p.ids = append(p.ids, int32(at)+k)
		}
	}

	if l.top != nil {
		p.rankGroups(l.top, p.cols[l.top.keys[0].Column].Flatten(), sel, len(p.ids)-begin)
	}
	return nil
}

// computeResults computes the needed columns.
func (p *groupPruner) computeResults(a *aggNode, t *aggTable, ids []int32) error {
	if p.cols == nil {
		p.cols = make([]*batch.Vector, len(a.fields))
	}

	for c := range p.cols {
		if !p.needed[c] {
			continue
		}
		var err error
		if p.cols[c], err = t.resultColumn(c, ids); err != nil {
			return err
		}
	}
	return nil
}

// neededColumns marks the columns that pruning reads, and any that can fail: an error must not depend on which groups
// were pruned.
func neededColumns(a *aggNode, t *aggTable) []bool {
	needed := make([]bool, len(a.fields))
	if a.demand.top != nil {
		needed[a.demand.top.keys[0].Column] = true
	}
	if a.demand.having != nil {
		for _, c := range expr.Columns(a.demand.having) {
			needed[c] = true
		}
	}
	for i, st := range t.states {
		c := len(a.keyTypes) + i
		needed[c] = needed[c] || mayFail(t.specs[i], st)
	}
	return needed
}

// mayFail reports whether a group may have an error for a result.
func mayFail(s aggregate.Spec, st accum.State) bool {
	if f, ok := st.(accum.Fallible); ok {
		return f.MayFail()
	}
	return !s.Infallible()
}

// rankGroups records the ranks of the selected groups and raises the shared bound.
func (p *groupPruner) rankGroups(top *topGroups, v *batch.Vector, sel []int32, n int) {
	bound := top.bound.Load()
	signed := v.Valid == nil && v.Type.Class() == schema.ClassInt64 && v.Type.Kind != schema.Uint64
	for k := range n {
		row := k
		if sel != nil {
			row = int(sel[k])
		}

		var x int64
		switch {
		case signed:
			x = v.I[row]
		case top.keys[0].NullsHigh && v.IsNull(row):
			x = math.MaxInt64
		default:
			x = rankOf(v, row)
		}
		if !top.keys[0].Desc {
			x = ^x
		}

		p.ranks = append(p.ranks, x)
		if x < bound || len(p.best) == top.rows && x <= p.best[0] {
			continue
		}
		p.pushRank(x, top.rows)
	}

	if len(p.best) < top.rows {
		return
	}

	for bound := top.bound.Load(); p.best[0] > bound && !top.bound.CompareAndSwap(bound, p.best[0]); {
		bound = top.bound.Load()
	}
}

// pushRank adds x to the heap, evicting the worst rank if it is full.
func (p *groupPruner) pushRank(x int64, limit int) {
	h := p.best
	if len(h) < limit {
		h = append(h, x)
		for i := len(h) - 1; i > 0 && h[i] < h[(i-1)/2]; i = (i - 1) / 2 {
			h[i], h[(i-1)/2] = h[(i-1)/2], h[i]
		}
		p.best = h
		return
	}

	i := 0
	for {
		c := 2*i + 1
		if c+1 < len(h) && h[c+1] < h[c] {
			c++
		}
		if c >= len(h) || x <= h[c] {
			break
		}
		h[i] = h[c]
		i = c
	}
	h[i] = x
}

// isRankable reports whether rankOf supports t.
func isRankable(t schema.Type) bool {
	return t.Class() != schema.ClassBytes || t.Kind == schema.Varchar
}

// rankOf maps a value to an integer monotonically. NULL ranks lowest.
func rankOf(v *batch.Vector, row int) int64 {
	if v.IsNull(row) {
		return worstRank
	}
	return int64(sortkey.Rank(v, row)) ^ math.MinInt64
}

// usableDemand returns the part of l that the aggregation can exploit, or nil.
func (a *aggNode) usableDemand(l *Demand) *Demand {
	if l == nil || a.node.Mode == fragment.Partial || len(a.keyTypes) == 0 || a.rt.Env.Debug.NoLateGroups {
		return nil
	}
	if l.top != nil {
		if c := l.top.keys[0].Column; c < 0 || c >= len(a.fields) || !isRankable(a.fields[c].Type) {
			l.top = nil
		}
	}
	if l.top == nil && l.having == nil && l.used == nil {
		return nil
	}
	return l
}
