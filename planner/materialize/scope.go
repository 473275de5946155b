package materialize

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Scope is what a refresh computes. The query is bound before that is known, so the probes of its doubts read all
// parts. They must be narrowed, or one hospital's rows would refuse another's part, and each load would read the table.
type Scope struct {
	Query logical.Node // over all parts

	grain summary.Grain
	base  uint32
	lag   summary.Lag

	skipped []string // see Current.Skipped
}

func (r *Refresh) scope(tree logical.Node, lag summary.Lag) Scope {
	return Scope{Query: tree, grain: r.after.Grain, base: r.after.Base, lag: lag}
}

// hiddenSources returns the sources of the base table whose parts a reader cannot see.
func (r *Refresh) hiddenSources(isHidden func(source string) bool) []string {
	sources := map[string]bool{}
	for d := range r.path.Snap.Deliveries(r.after.Base) {
		sources[d.Source] = true
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(sources)), func(source string) bool { return !isHidden(source) })
}

// Narrow limits Query, or a probe that was built from it, to the parts that are computed. probe may be nil.
func (s Scope) Narrow(probe logical.Node) logical.Node {
	if probe == nil || s.lag.All && len(s.skipped) == 0 {
		return probe
	}
	scan, ok := probe.(*logical.Scan)
	if !ok {
		return logical.MapInputs(probe, s.Narrow)
	}
	if scan.Table.ID != s.base {
		return scan
	}

	// A bound scan returns every virtual column.
	period := logical.ColumnRef(scan, slices.Index(scan.Columns, schema.VirtualPeriodID))
	source := logical.ColumnRef(scan, slices.Index(scan.Columns, schema.VirtualSourceID))
	if s.lag.All {
		isRead := &expr.Logic{Op: expr.Not, Operands: []expr.Expr{inTexts(source, s.skipped...)}}
		return &logical.Filter{Input: scan, Cond: isRead}
	}
	return &logical.Filter{Input: scan, Cond: inParts(period, source, s.grain, s.lag)}
}
