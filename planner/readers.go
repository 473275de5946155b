package planner

import (
	"context"

	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/expr"
)

// Obstacle says why somebody cannot run a query that another can.
type Obstacle struct {
	Tables []string // on which they have no right; if there is none, they lack a column, a view or a function
}

// ObstacleFor binds a query for a reader, and returns nil if that works. It also returns nil if the one who asks
// cannot run the query either, who must learn nothing about tables that are hidden from them.
func (e *Engine) ObstacleFor(ctx context.Context, asker, reader *access.Rights, sql string) *Obstacle {
	snap := e.catalog.Snapshot()
	bindAs := func(rights *access.Rights) (*execution, error) {
		s := &execution{
			Engine: e, catalog: e.catalog, accounts: e.accounts,
			ctx: ctx, env: &expr.Env{}, guard: guard.New(rights, snap),
		}
		probe := s.newProbe(snap, rights.Principal(), &Request{SQL: sql})
		probe.guard, probe.footprint.guard = s.guard, s.guard // a role has rights, but no principal that leads to them
		probe.findPayer()
		_, _, err := probe.bindPrepared(sessions.Prepared{Text: sql})
		return probe, err
	}

	own, err := bindAs(asker)
	theirs, refusal := bindAs(reader)
	if runs := err == nil; !runs || refusal == nil {
		return nil
	}

	found := &Obstacle{}
	for _, name := range own.footprint.Tables {
		t, ok := snap.Table(name)
		if ok && own.guard.Access(t).Visible && !theirs.guard.Access(t).Visible {
			found.Tables = append(found.Tables, t.Name)
		}
	}
	return found
}
