package erase

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// dependentViews returns the materialized views that were computed from some tables, each after those that it reads.
func dependentViews(snap *catalog.Snapshot, tables []uint32) (views []*schema.Table) {
	depends := map[uint32]bool{}
	var visit func(id uint32) bool
	visit = func(id uint32) bool {
		if known, visited := depends[id]; visited {
			return known
		}
		depends[id] = slices.Contains(tables, id)
		t, ok := snap.TableByID(id)
		if !ok || !t.Summary {
			return depends[id]
		}

		state, err := summary.Load(snap, t)
		depends[id] = depends[id] || err != nil
		for _, in := range state.Inputs {
			depends[id] = visit(in.ID) || depends[id]
		}
		if depends[id] {
			views = append(views, t)
		}
		return depends[id]
	}
	for _, t := range snap.Tables() {
		visit(t.ID)
	}
	return views
}

// clearViews refreshes the views of the changed tables, and purges their history: the difference between two versions
// of an aggregate is the person. It returns the names of those that cannot be refreshed.
func (c *clearing) clearViews(ctx context.Context, changed []uint32) (stale []string, _ error) {
	snap := c.cfg.Catalog.Snapshot()
	for _, t := range dependentViews(snap, append(changed, laggingViews(snap)...)) {
		switch err := c.cfg.Refresh(ctx, t); {
		case err == nil:
		case ctx.Err() != nil, errs.Is(err, errs.Unavailable), errs.Is(err, errs.Busy), errs.Is(err, errs.DiskFull),
			errcode.Is(err, errcode.SummaryChanged):
			// The message of a query may quote a cell.
			return nil, errs.New(errs.Unavailable, errcode.SummaryChanged, "%q could not be refreshed just now", t.Name)
		default:
			stale = append(stale, t.Name)
		}

		c.surveyOf(t.ID).outdatedAt = c.cfg.Catalog.Snapshot().Index()
		if err := c.clearTable(ctx, t.ID); err != nil {
			return nil, fmt.Errorf("erase from materialized view %q: %w", t.Name, err)
		}
	}
	return stale, nil
}

// laggingViews returns the views that were computed from a version of a table with a subject that is past retention. No
// search can tell whom that version held.
func laggingViews(snap *catalog.Snapshot) (ids []uint32) {
	for _, t := range snap.Tables() {
		if !t.Summary {
			continue
		}
		state, _ := summary.Load(snap, t) // dependentViews takes one that cannot be read
		read := snap.LastRefresh(t.ID).Read
		if read < snap.Horizon() && slices.ContainsFunc(state.Inputs, func(in summary.Input) bool {
			source, ok := snap.LastDefinition(in.ID)
			return !ok || source.HasSubject() && len(snap.SlotsChanged(in.ID, read)) > 0
		}) {
			ids = append(ids, t.ID)
		}
	}
	return ids
}
