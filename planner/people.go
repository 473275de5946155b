package planner

import (
	"context"

	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// OptOuts reads the platform's opt-out list, and other lists of people. It must be safe for concurrent use.
type OptOuts interface {
	accounts.ListReviewer
	// OptOuts implements guard.People.OptOuts.
	OptOuts(ctx context.Context, today *catalog.Snapshot, t *schema.Table, at uint64) (set string, _ error)
	// ListCovers implements guard.People.ListCovers.
	ListCovers(ctx context.Context, all, some *catalog.Snapshot, list uint32, columns []uint32) bool
	// CheckListOfRelease refuses a list whose load has lost an entry.
	CheckListOfRelease(ctx context.Context, snap *catalog.Snapshot, list *schema.Table) error
	// CheckListsSurvive refuses a new type for a column if an opt-out would no longer match it.
	CheckListsSurvive(_ context.Context, _ *catalog.Snapshot, t *schema.Table, c schema.Column, to schema.Type) error
}

// newGuard returns the guard of a statement that may run.
func (s *execution) newGuard(rights *access.Rights) *guard.Resolver {
	people := guard.People{Erased: &s.erased, Sources: &s.knownSources}
	if s.optOuts != nil {
		people.OptOuts = func(today *catalog.Snapshot, t *schema.Table, at uint64) (string, error) {
			return s.optOuts.OptOuts(s.ctx, today, t, at)
		}
		people.ListCovers = func(all, some *catalog.Snapshot, list uint32, columns []uint32) bool {
			return s.optOuts.ListCovers(s.ctx, all, some, list, columns)
		}
	}
	return guard.New(rights, s.snap).With(people)
}

// spareOptedOut keeps a member's UPDATE or DELETE from matching, and so from telling of, the rows that opt-outs hide.
func (m *mutation) spareOptedOut() {
	if rights := m.exec.guard; !rights.Access(m.table).Rewritable || rights.Rights().Can(access.Manage) == nil {
		return
	}
	var shown sqlparse.Expr = m.columnRef(bind.ShownColumn)
	if m.where != nil {
		shown = &sqlparse.Case{Pos: m.name.Pos, Whens: []sqlparse.Expr{shown}, Thens: []sqlparse.Expr{m.where}}
	}
	m.where = shown
}
