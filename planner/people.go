package planner

import (
	"context"
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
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

// warnOfBareNumbers speaks up if a query takes the patients of different hospitals for one.
func (s *execution) warnOfBareNumbers(tree logical.Node) {
	if !slices.ContainsFunc(s.footprint.reads, func(r store.TableRead) bool { return r.Table.Subject.PerSource }) {
		return
	}
	for _, use := range s.storing().Tracer().BareUses(tree) {
		t := use.Scan.Table
		a := s.guard.Access(t)
		if !a.Visible || !t.HasSubject() { // a granted view reads it
			continue
		}
		// The warning must not depend on rows that are hidden.
		_, sole := s.snap.SoleSource(t.ID, use.Scan.Version)
		if sole && a.RowFilter == nil && t.Subject.SourceColumn == 0 {
			continue
		}
		s.warnOnce(Warning{Code: "bare-identifier", Message: fmt.Sprintf("%s by %q takes patients of different "+
			"sources for one, because each source of %s has its own numbers; use %s instead", use.Verb,
			logical.ColumnField(t, t.Subject.Column).Name, t.Name, schema.VirtualSubject)})
	}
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
