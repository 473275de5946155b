package planner

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/schema"
)

// storing returns the path on which the statement stores a query's rows, with the rights that it has now.
func (s *execution) storing() *store.Path {
	return &store.Path{
		Statement: storingStatement{s}, Snap: s.snap, Guard: s.guard, Binder: s.probingBinder(),
		Author: s.principal.UserID, DryRun: s.req.DryRun, MayReveal: s.settings()[store.RevealVariable].I != 0,
	}
}

// storeAsOwner computes a materialized view or release. Positions refer to text.
func (s *execution) storeAsOwner(
	t *schema.Table, def summary.Definition, text string, compute func(*store.Path) error,
) error {
	s.footprint.storesRows = t.Summary
	return s.asOwnerOf(t, def, text, func() error {
		p := s.storing()
		p.Binder.Principal = s.guard.Rights().Principal().Name
		err := compute(p)
		s.warn(p.Binder.Warnings)
		return err
	})
}

// storingStatement implements store.Statement.
type storingStatement struct{ exec *execution }

func (st storingStatement) Reads() store.Reads {
	f := st.exec.footprint
	out := store.Reads{
		Tables: f.reads, SystemTable: f.systemTable,
		Decisions: st.exec.decisions(), Rejects: f.namesRejects || len(f.exposure.rejects) > 0,
		Volatile: f.read.volatile, Plans: st.exec.plans, PersonalRecursion: f.personalRecursion,
		RevealingRecursion: f.revealingRecursion,
	}
	for _, d := range f.read.definitions {
		if d.function != "" {
			out.Functions = append(out.Functions, summary.Function{Name: d.function, Version: d.query})
		} else {
			out.Definitions = append(out.Definitions, d.id)
		}
	}
	return out
}

// Hospitals optimizes the plan, so that its conditions have reached the scans.
func (st storingStatement) Hospitals(tree logical.Node) []string {
	s := st.exec.untraced()
	s.footprint.read.scans = slices.Clone(s.footprint.read.scans) // those of a recursion, which has run already
	s.footprint.addScans(logical.Optimize(tree, s.env, logical.Rules(s.columnSizes)))
	s.footprint.snap = s.snap

	found := slices.Clone(s.footprint.temporaryHospitals)
	for _, read := range s.footprint.read.scans {
		last, _ := s.guard.Today().LastDefinition(read.Table.ID)
		isRead := len(s.footprint.exposure.access[read.Table.ID]) > 0 // and not just a list of the rules
		if isRead && !read.probe && cmp.Or(last, read.Table).IsAboutPeople() {
			found = append(found, s.hospitalsOf(read.Scan)...)
		}
	}
	return found
}

func (st storingStatement) Finds(b *bind.Binder, tree logical.Node) (bool, error) {
	s := st.exec
	plan, err := s.untraced().optimize(b, tree)
	if err != nil {
		return false, err
	}
	if !s.affords(plan) {
		return false, s.checkBytes(plan)
	}
	if s.release == nil {
		if err := s.admit(plan); err != nil {
			return false, err
		}
		defer s.releasePermit()
	}
	return s.findsRow(plan)
}

func (st storingStatement) Warn(code, message string) {
	st.exec.warnOnce(Warning{Code: code, Message: message})
}

func (st storingStatement) Start(b *bind.Binder, tree logical.Node) (store.Rows, func() error, error) {
	plan, err := st.exec.planTree(b, tree)
	if err != nil {
		return nil, nil, err
	}
	in, err := st.exec.startInput(plan)
	if err != nil {
		return nil, nil, err
	}
	return in.queryRows.next, in.close, nil
}

func (st storingStatement) Commit(cmd *catalog.RefreshSummary, parts *store.Parts) (uint64, error) {
	return st.exec.writer.Refresh(st.exec.ctx, cmd, parts)
}

// startInput starts a plan that feeds a write.
func (s *execution) startInput(plan *physical.Plan) (*writeInput, error) {
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}
	rows, err := s.startPlan(plan)
	if err != nil {
		return nil, err
	}
	rows.maxRows = 0 // max_rows limits results, not writes
	return &writeInput{rows}, nil
}

// traceRecursion examines a part of a recursive CTE, whose rows become constants of the statement's plan. It returns
// the plan to run for that part.
func (s *execution) traceRecursion(tree logical.Node) (_ logical.Node, err error) {
	f := s.footprint
	if f.read.isQuery {
		return tree, nil
	}
	if f.Kind == "create table" || f.Kind == "insert" {
		if tree, err = s.storing().WithoutOptedOut(tree); err != nil {
			return nil, err
		}
	}
	f.revealingRecursion = f.revealingRecursion || s.storing().RevealsIdentifiers(tree)
	if !f.personalRecursion {
		f.personalRecursion, err = s.storing().HasPatients(tree)
	}
	return tree, err
}
