package materialize

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// Refresh is one attempt to compute a materialized view, or those of its parts that are out of date.
type Refresh struct {
	Table   schema.Table // becomes the next definition; its Version is 0 if the view is new
	Before  summary.State
	Query   sqlparse.Query
	Defines bool           // the statement is CREATE
	Caller  *access.Rights // who asks; the query runs with the owner's

	// OnScope is called once it is known which parts will be computed, and before any plan for them is made.
	OnScope func(*bind.Binder, Scope)

	path  *store.Path
	after summary.State
	cmd   catalog.RefreshSummary
}

// Outcome is what a refresh has written.
type Outcome struct {
	Parts, Rows int64
	Index       uint64 // of the commit; 0 if there was none
}

// Run computes what is behind and commits it. Call it once.
func (r *Refresh) Run(p *store.Path) (out Outcome, err error) {
	tree, err := r.prepare(p)
	if err != nil {
		return out, err
	}
	if err := r.define(); err != nil {
		return out, err
	}

	lag := r.lag()
	if !lag.Behind() || p.DryRun {
		return out, nil
	}
	r.cmd.State, r.cmd.Retire = r.after.Body(), r.outdated(lag)
	r.OnScope(p.Binder, r.scope(tree, lag))
	out.Index, err = r.write(tree, lag)

	out.Parts = int64(len(r.cmd.Parts))
	for i := range r.cmd.Parts {
		out.Rows += r.cmd.Parts[i].Delivery.Accepted
	}
	return out, err
}

// prepare returns the plan of the view's rows, and gives r.Table their columns and traits.
func (r *Refresh) prepare(p *store.Path) (logical.Node, error) {
	r.path = p
	tree, err := r.bindQuery()
	if err != nil {
		return nil, err
	}
	if err := r.protect(); err != nil {
		return nil, err
	}
	return r.inheritSubject(tree)
}

// lag returns what must be recomputed.
func (r *Refresh) lag() summary.Lag {
	if r.Defines || r.after.Grain == summary.Whole || r.after.Grain != r.Before.Grain ||
		r.cmd.Table.Version != r.cmd.Expect {
		return summary.Lag{All: true}
	}

	lag := summary.LagOf(r.path.Snap, r.Caller.Policy(), &r.Table, r.Before)
	lag.All = lag.All || len(sourcesByPeriod(lag)) > maxChangedPeriods
	return lag
}

// outdated lists the deliveries of the parts that are recomputed.
func (r *Refresh) outdated(lag summary.Lag) (ids []schema.ID) {
	snap, table := r.path.Snap, r.cmd.Table.ID
	if lag.All {
		for d := range snap.Deliveries(table) {
			if d.Removed == 0 {
				ids = append(ids, d.ID)
			}
		}
		return ids
	}

	for part := range lag.Parts {
		for _, d := range snap.Slot(table, part.Source, part.Period) {
			ids = append(ids, d.ID)
		}
	}
	return ids
}

func (r *Refresh) write(tree logical.Node, lag summary.Lag) (uint64, error) {
	p, whole := r.path, byParts(tree, r.after.Grain, lag)
	periods := r.byPeriod(lag)
	r.cmd.After, r.cmd.Read = p.Snap.LastRefresh(r.cmd.Table.ID).Committed, p.Snap.Index()
	index, done, err := p.CommitPeriods(&r.cmd, p.Binder, whole, slices.Sorted(maps.Keys(periods)),
		func(period string) logical.Node { return byParts(tree, r.after.Grain, periods[period]) })
	if done || err != nil {
		return index, err
	}

	rows, end, err := p.Start(p.Binder, whole)
	if err != nil {
		return 0, err
	}
	defer end() //nolint:errcheck // already drained or failed
	return r.path.WriteParts(&r.cmd, rows)
}

// byPeriod divides what must be recomputed. It is empty for a view that is computed as a whole.
func (r *Refresh) byPeriod(lag summary.Lag) map[string]summary.Lag {
	periods := map[string]summary.Lag{}
	add := func(part catalog.Slot) {
		if _, known := periods[part.Period]; !known {
			periods[part.Period] = summary.Lag{Parts: map[catalog.Slot]bool{}}
		}
		periods[part.Period].Parts[part] = true
	}

	for part := range lag.Parts {
		add(part)
	}
	if lag.All && r.after.Grain != summary.Whole {
		for d := range r.path.Snap.Deliveries(r.after.Base) {
			if d.Removed == 0 {
				add(catalog.Slot{Source: d.Source, Period: d.Period})
			}
		}
	}
	return periods
}
