package operator

import (
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// keyFilter tells scans below one side of a join which keys the other side has, once that is in memory: rows without a partner are then
// not decoded beyond their key, and pages that hold none are skipped.
type keyFilter struct {
	key   int // of the join's
	scans []*scan.KeyFilter
}

// filterKeys finds the scans below a side of a join (not yet built) that can leave out rows by a key, for each key that is a column.
func (r *runner) filterKeys(side fragment.Node, keys []expr.Expr) []keyFilter {
	if r.env.Debug.NoKeyFilters {
		return nil
	}
	var out []keyFilter
	for i, k := range keys {
		c, ok := k.(*expr.Column)
		if !ok || c.Typ.Class() != schema.ClassInt64 || c.Typ.Kind == schema.Uint64 { // whose order is another
			continue
		}
		f := keyFilter{key: i}
		if r.filterBelow(side, c.Index, &f); len(f.scans) > 0 {
			out = append(out, f)
		}
	}
	return out
}

// filterBelow goes down to where a column comes from, as long as a row less there is nothing but the rows less that come of it here. What may
// be refused for some row, like a product out of range, is computed for the same rows as ever.
func (r *runner) filterBelow(n fragment.Node, column int, f *keyFilter) {
	if column < 0 || column >= len(n.Fields()) {
		return // refused when the node is built
	}
	switch x := n.(type) {
	case *fragment.Scan:
		if column >= x.Output || x.Columns[column] >= schema.VirtualSourceID || !expr.Certain(x.Filter) || x.StandIns.ByValue || x.StandIns.Totals != nil {
			return
		}
		k := &scan.KeyFilter{Column: column}
		r.keyed[x] = append(r.keyed[x], k)
		f.scans = append(f.scans, k)
	case *fragment.Filter:
		if expr.Certain(bounded(x.Input, x.Cond)) {
			r.filterBelow(x.Input, column, f)
		}
	case *fragment.Project:
		for _, e := range x.Exprs {
			if !expr.Certain(bounded(x.Input, e)) {
				return
			}
		}
		if c, ok := x.Exprs[column].(*expr.Column); ok {
			r.filterBelow(x.Input, c.Index, f)
		}
	case *fragment.Aggregate:
		if column < len(x.Keys) && certainResults(x) {
			r.filterBelow(x.Input, x.Keys[column], f)
		}
	case *fragment.HashJoin:
		r.filterJoin(x, column, f)
	}
}

// filterJoin goes down both sides of a join by columns that are equal in all that it gives. An outer join gives NULL in place of a build row
// that is missing, which joins nothing above either.
func (r *runner) filterJoin(x *fragment.HashJoin, column int, f *keyFilter) {
	if !expr.Certain(x.Cond) {
		return
	}
	width := len(x.Probe.Fields())
	probe, build := column, column-width
	if column >= width {
		probe = -1
	}
	for i := range x.ProbeKeys {
		p, isP := x.ProbeKeys[i].(*expr.Column)
		b, isB := x.BuildKeys[i].(*expr.Column)
		switch {
		case !isP || !isB || p.Typ != b.Typ:
		case probe == p.Index && build < 0 && x.Kind != fragment.NotInJoin: // which asks for NULLs, too
			build = b.Index
		case probe < 0 && build == b.Index && x.Kind == fragment.InnerJoin:
			probe = p.Index
		}
	}
	if probe >= 0 {
		r.filterBelow(x.Probe, probe, f)
	}
	if build >= 0 {
		r.filterBelow(x.Build, build, f)
	}
}

// bounded is an expression over a node with the types that its values need: a sum's type has 38 digits, but it takes 10^19 rows for 19 more than
// a row has.
func bounded(over fragment.Node, e expr.Expr) expr.Expr {
	agg, ok := over.(*fragment.Aggregate)
	if !ok || e == nil || agg.Mode == fragment.Partial { // which gives states
		return e
	}
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		c, ok := x.(*expr.Column)
		if !ok || c.Index < len(agg.Keys) || c.Index >= len(agg.Keys)+len(agg.Calls) || c.Typ.Kind != schema.Decimal {
			return x
		}
		if s := agg.Calls[c.Index-len(agg.Keys)].Spec; s.Name == "sum" && s.Args[0].Kind == schema.Decimal && int(s.Args[0].Precision)+19 < int(c.Typ.Precision) {
			return &expr.Column{Index: c.Index, Name: c.Name, Typ: schema.DecimalType(int(s.Args[0].Precision)+19, int(c.Typ.Scale))}
		}
		return x
	})
}

// certainResults reports that no group's results can be refused by what other rows hold: counts, extremes, and sums with room.
func certainResults(n *fragment.Aggregate) bool {
	for _, c := range n.Calls {
		switch c.Spec.Name {
		case "count", "min", "max":
		case "sum", "avg":
			if t := c.Spec.Args[0]; t.Class() != schema.ClassInt64 {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// tell gives the scans the keys that are in a table.
func (t *joinTable) tell(filters []keyFilter) {
	for _, f := range filters {
		v := t.keys[f.key]
		if v.Enc != batch.Flat {
			continue
		}
		set := kernel.NewKeySet(v.I, v.Valid)
		for _, s := range f.scans {
			s.Set(set)
		}
	}
}
