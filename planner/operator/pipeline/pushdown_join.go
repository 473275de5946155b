package pipeline

import (
	"slices"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/operator/join"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/scan"
	"github.com/assaydb/assay/storage/schema"
)

// pushKeyFilters attaches a runtime filter to the scans below one side of a join, for each key that is a column of
// integers or texts, and for each range of one column. That side must not have been built yet.
func (p *pushdown) pushKeyFilters(side fragment.Node, keys []expr.Expr, ranges []join.Range) []join.KeyFilter {
	if p.debug.NoKeyFilters {
		return nil
	}

	var out []join.KeyFilter
	for i, k := range keys {
		c, ok := k.(*expr.Column)
		if !ok || c.Typ.Class() != schema.ClassInt64 && c.Typ.Kind != schema.Varchar || c.Typ.Kind == schema.Uint64 {
			continue // unsigned values sort differently
		}
		f := join.KeyFilter{Key: i}
		if p.pushKeyFilter(side, c.Index, &f); len(f.Scans) > 0 {
			out = append(out, f)
		}
	}

	for _, r := range ranges {
		f := join.KeyFilter{Range: &r}
		if p.pushKeyFilter(side, r.Column, &f); len(f.Scans) > 0 {
			out = append(out, f)
		}
	}
	return out
}

// pushKeyFilter follows a column down to its scans, as long as dropping a row there only drops the rows derived from
// it. It stops at expressions that can fail, such as an overflowing product, so that filters never hide an error. A
// scan sees to that itself.
func (p *pushdown) pushKeyFilter(n fragment.Node, column int, f *join.KeyFilter) {
	if column < 0 || column >= len(n.Fields()) {
		return // rejected when the node is built
	}
	switch x := n.(type) {
	case *fragment.Scan:
		if column >= x.Output ||
			x.Columns[column] >= schema.VirtualSourceID && x.Columns[column] != schema.RowPositionID {
			return
		}
		k := &scan.KeyFilter{Column: column}
		p.keyFilters[x] = append(p.keyFilters[x], k)
		f.Scans = append(f.Scans, k)
	case *fragment.Filter:
		if expr.Infallible(withKnownInputs(x.Input, x.Cond)) {
			p.pushKeyFilter(x.Input, column, f)
		}
	case *fragment.Project:
		for _, e := range x.Exprs {
			if !expr.Infallible(withKnownInputs(x.Input, e)) {
				return
			}
		}
		if c, ok := x.Exprs[column].(*expr.Column); ok {
			p.pushKeyFilter(x.Input, c.Index, f)
		} else if key, ok := x.Exprs[column].(*expr.Call); ok && key.Name == expr.SubjectKey && f.Range == nil {
			p.pushPeopleFilter(x.Input, key, f)
		}
	case *fragment.Aggregate:
		if column < len(x.Keys) && resultsCannotFail(x) {
			p.pushKeyFilter(x.Input, x.Keys[column], f)
		}
	case *fragment.SetAside:
		if x.IsKey(column) { // a row that fails by another column may have its partner in the last task
			p.pushKeyFilter(x.Input, column, f)
		}
	case *fragment.Window:
		if slices.Contains(x.Partition, column) && functionsCannotFail(x) {
			p.pushKeyFilter(x.Input, column, f)
		}
	case *fragment.HashJoin:
		p.pushThroughJoin(x, column, f)
	}
}

// pushPeopleFilter follows the identifier from which the key of a person is made.
func (p *pushdown) pushPeopleFilter(n fragment.Node, key *expr.Call, f *join.KeyFilter) {
	identifier, ok := key.Operands[0].(*expr.Column)
	if !ok {
		return
	}
	var below join.KeyFilter
	p.pushKeyFilter(n, identifier.Index, &below)
	for _, s := range below.Scans {
		if s.People != scan.NoPeople { // the key of a key; a filter that gets no keys passes all rows
			continue
		}
		if s.People = scan.SharedNumbers; len(key.Operands) > 1 {
			s.People = scan.NumbersPerSource
		}
		f.Scans = append(f.Scans, s)
	}
}

// pushThroughJoin follows a column into both sides of a join where they are equal in every output row. An outer join
// pads a dropped build row with NULL, which matches nothing above either.
func (p *pushdown) pushThroughJoin(x *fragment.HashJoin, column int, f *join.KeyFilter) {
	width := len(x.Probe.Fields())
	if !expr.Infallible(x.Cond) || x.Kind == fragment.AsofJoin && column >= width { // the next row would take its place
		return
	}

	probe, build := column, column-width
	if column >= width {
		probe = -1
	}

	for i := range x.ProbeKeys {
		probeKey, probeOK := x.ProbeKeys[i].(*expr.Column)
		buildKey, buildOK := x.BuildKeys[i].(*expr.Column)
		switch {
		case !probeOK || !buildOK || probeKey.Typ != buildKey.Typ:
		case probe == probeKey.Index && build < 0 && x.Kind != fragment.NotInJoin: // NOT IN must see NULL keys
			build = buildKey.Index
		case probe < 0 && build == buildKey.Index && x.Kind == fragment.InnerJoin:
			probe = probeKey.Index
		}
	}

	if probe >= 0 {
		p.pushKeyFilter(x.Probe, probe, f)
	}
	if build >= 0 {
		p.pushKeyFilter(x.Build, build, f)
	}
}

// withKnownInputs rewrites e with what the node below tells about the size of its inputs, for expr.Infallible.
func withKnownInputs(over fragment.Node, e expr.Expr) expr.Expr {
	p, ok := over.(*fragment.Project)
	if !ok {
		return narrowSumTypes(over, e)
	}
	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		if c, ok := x.(*expr.Column); ok && c.Typ == schema.TypeBinary && c.Index >= 0 && c.Index < len(p.Exprs) {
			return p.Exprs[c.Index] // the steps of a fraction
		}
		return x
	})
}

// narrowSumTypes gives the sums that e reads the precision they can actually reach. A sum may be declared with 38
// digits, but it takes 10^19 rows to gain 19 digits over its argument.
func narrowSumTypes(over fragment.Node, e expr.Expr) expr.Expr {
	agg, ok := over.(*fragment.Aggregate)
	if !ok || e == nil || agg.Mode == fragment.Partial { // a partial aggregation emits states
		return e
	}

	return expr.Rewrite(e, func(x expr.Expr) expr.Expr {
		c, ok := x.(*expr.Column)
		if !ok || c.Index < len(agg.Keys) || c.Index >= len(agg.Keys)+len(agg.Calls) || c.Typ.Kind != schema.Decimal {
			return x
		}
		if s := agg.Calls[c.Index-len(agg.Keys)].Spec; s.Name == "sum" && s.Args[0].Kind == schema.Decimal &&
			int(s.Args[0].Precision)+19 < int(c.Typ.Precision) {
			return &expr.Column{
				Index: c.Index,
				Name:  c.Name,
				Typ:   schema.DecimalType(int(s.Args[0].Precision)+19, int(c.Typ.Scale)),
			}
		}
		return x
	})
}

func resultsCannotFail(n *fragment.Aggregate) bool {
	return !slices.ContainsFunc(n.Calls, func(c fragment.AggregateCall) bool { return !c.Spec.Infallible() })
}

// functionsCannotFail reports whether all functions rank rows, pick values, or are aggregates that cannot fail.
func functionsCannotFail(n *fragment.Window) bool {
	return !slices.ContainsFunc(n.Calls, func(c fragment.WindowCall) bool {
		return c.Spec.Aggregate != nil && !c.Spec.Aggregate.Infallible()
	})
}
