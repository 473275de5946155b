package grouping

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// firstGroups drops the input rows of groups that cannot make an ORDER BY keys LIMIT n. Once a sink has n groups, no
// row that sorts after the n-th matters, so few more groups are ever created. Groups beyond the bound of any sink are
// incomplete, and groupPruner drops them.
type firstGroups struct {
	limit  operator.KeyLimit
	seen   int           // groups that limit has counted
	within expr.Expr     // over the key columns; nil until there is a bound
	filter *expr.Program // within, compiled
	misses int           // consecutive batches that kept most of their rows

	keys    batch.Batch // scratch, as is out
	out     batch.Batch
	checked []*batch.Dictionary // by call: the last dictionary without huge values
}

const (
	// minLimitedGroups is the number of groups from which a filter is cheaper than their rows.
	minLimitedGroups = 2048
	// maxMisses is how long a bound may stay useless, as it does if the input is sorted the other way.
	maxMisses = 3
)

// limitKeys returns the leading sort keys above the aggregation that are group keys, if rows may be dropped by them.
func (a *aggNode) limitKeys() []operator.OrderKey {
	l := a.demand
	if l == nil || l.top == nil || l.having != nil || a.node.Mode != fragment.Complete || a.rt.Env.Debug.NoFirstGroups {
		return nil
	}
	for _, spec := range a.specs {
		if st, err := a.newState(spec); err != nil || mayFail(spec, st) {
			return nil
		}
	}
	if n := slices.IndexFunc(l.top.keys, func(k operator.OrderKey) bool {
		return k.Column < 0 || k.Column >= len(a.keyTypes) || !isRankable(a.keyTypes[k.Column])
	}); n >= 0 {
		return l.top.keys[:n]
	}
	return l.top.keys
}

func (f *firstGroups) working() bool { return f != nil && f.within != nil && f.misses < maxMisses }

// keepsSmall reports whether the bound makes a row log pointless. It does not if very many groups tie with it.
func (f *firstGroups) keepsSmall(t *aggTable) bool { return f.working() && t.groups < 2*logGroups }

// tighten counts the groups that are new in t, if there are enough of them.
func (f *firstGroups) tighten(t *aggTable) (err error) {
	if f == nil || f.limit == nil || f.misses >= maxMisses {
		return nil
	}
	a := t.agg
	step := max(a.demand.top.rows, minLimitedGroups)
	if a.rt.Env.Debug.LogGroups > 0 {
		step = a.rt.Env.Debug.LogGroups
	}
	if t.groups-f.seen < step {
		return nil
	}

	groups := make([]int32, t.groups-f.seen)
	for i := range groups {
		groups[i] = int32(f.seen + i)
	}
	f.seen = t.groups
	if within := f.limit.Add(func(c int) *batch.Vector { return t.keys.Emit(c, groups) }); within != nil {
		f.within = within
		f.filter, err = expr.Compile(within, nil)
	}
	return err
}

// freeze keeps the current bound. After a spill, a group could be counted twice.
func (f *firstGroups) freeze() {
	if f != nil {
		f.limit = nil
	}
}

// apply returns b with only the rows within the bound, or nil if there are none.
func (f *firstGroups) apply(a *aggNode, b *batch.Batch) (*batch.Batch, error) {
	if !f.working() || f.hasHugeSummands(a, b) {
		return b, nil
	}

	wayFirstGroups.Hit()
	f.keys = batch.Batch{Len: b.Len, Sel: b.Sel, Cols: selectColumns(f.keys.Cols, b, a.node.Keys)}
	for _, k := range a.firstKeys {
		if v := f.keys.Cols[k.Column]; v.Enc == batch.Numbered || v.Enc == batch.UUIDs {
			f.keys.Cols[k.Column] = v.Flatten()
		}
	}
	rows, err := f.filter.Filter(&f.keys)
	if err != nil {
		return nil, err
	}

	if f.misses++; 2*len(rows) <= b.NumSelected() {
		f.misses = 0
	}
	wayFirstGroupsLeft.HitIf(f.misses == maxMisses)
	if len(rows) == 0 {
		return nil, nil
	}
	f.out = *b
	f.out.Sel = rows
	return &f.out, nil
}

// hasHugeSummands reports whether b could make a sum overflow. That error must not depend on which rows were dropped.
func (f *firstGroups) hasHugeSummands(a *aggNode, b *batch.Batch) bool {
	for i, spec := range a.specs {
		if spec.Name != "sum" && spec.Name != "avg" || spec.Args[0].Class() == schema.ClassInt64 {
			continue
		}
		v := b.Cols[a.inputs[i].args[0]]
		dict := v.Dict
		if v.Enc == batch.Dict {
			if f.checked[i] == dict {
				continue
			}
			v = dict.Values
		}
		if isHuge(v) {
			return true
		}
		f.checked[i] = dict
	}
	return false
}

func isHuge(v *batch.Vector) bool {
	const hugeDouble, hugeHigh = 1e250, 1 << 16 // the latter is the upper word of 2^80
	if v.Type.Class() == schema.ClassFloat64 {
		return slices.ContainsFunc(v.F, func(x float64) bool { return math.Abs(x) > hugeDouble })
	}
	for _, x := range v.W {
		if uint64(x.Hi+hugeHigh) > 2*hugeHigh {
			return true
		}
	}
	return false
}

// completeGroups returns a predicate for the groups that no sink has dropped rows of, or nil if that is all of them.
func completeGroups(sinks []*sink) expr.Expr {
	var bounds []expr.Expr
	for _, s := range sinks {
		if s.first != nil && s.first.within != nil {
			bounds = append(bounds, s.first.within)
		}
	}
	if len(bounds) == 0 {
		return nil
	}
	return &expr.Logic{Op: expr.And, Operands: bounds}
}
