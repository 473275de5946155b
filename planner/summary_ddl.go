package planner

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/materialize"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/saved"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/raft/tables"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// maxRefreshAttempts bounds how often a statement starts again because another refresh was committed first.
const maxRefreshAttempts = 8

// createSummary creates or replaces a materialized view. One catalog command commits both the view and its rows.
func (d *ddlHandler) createSummary(n *sqlparse.CreateView) (*Result, error) {
	s := d.exec
	s.footprint.addName(n.Name)
	if len(s.needs.Variables) > 0 {
		return nil, s.errorf(n.Pos, errs.Meaning, "view-variable", 1351, "a view cannot read a session's variables")
	}

	return d.untilCommitted(func() (*Result, error) {
		if old, exists := s.snap.Table(n.Name); exists && n.IfNotExists {
			s.addWarning(Warning{Code: "table-exists", Message: old.Name + " already exists and was not changed"})
			return s.constantResult(&logical.Values{}), nil
		}
		t, err := d.summaryToDefine(n)
		if err != nil {
			return nil, s.withPosition(err, n.Pos, 0)
		}

		if s.req.Owner != "" {
			if err := s.checkRefresher(&t); err != nil {
				return nil, err
			}
		}

		r := &materialize.Refresh{Table: t, Query: n.Query, Defines: true}
		r.Before.Definition = summary.Definition{
			Query:   sqlparse.WithAccepted(sqlparse.WithCollation(n.Text, s.caselessDefault()), s.acceptedCodes()),
			Columns: n.Columns, Zone: s.req.Zone, Database: s.req.CurrentDatabase(), Automatic: !n.Snapshot,
		}
		s.recordStudy(&r.Table, r.Before.Definition, t.Version > 0)
		return s.runRefresh(r, s.req.SQL)
	})
}

// summaryToDefine returns a new table, or a copy of the materialized view that the statement replaces.
func (d *ddlHandler) summaryToDefine(n *sqlparse.CreateView) (t schema.Table, err error) {
	s, rights := d.exec, d.exec.guard.Rights()
	if err := cmp.Or(saved.CanDefine(rights), rights.CanIn(access.Load, n.Database)); err != nil {
		return t, err
	}

	old, isTable := s.snap.Table(n.Name)
	_, isView := s.snap.View(n.Name)
	switch {
	case !isTable && !isView:
		if t, err = tables.New(n.Name); err != nil {
			return t, err
		}
		t.Database, t.Summary = n.Database, true
		t.Owner, err = s.nextOwner(nil)
		return t, err
	case isView || !old.Summary || !n.Replace || !rights.SeesTable(old):
		return t, s.errorf(n.Pos, errs.Conflict, "table-exists", 1050, "%q already exists", n.Name)
	}

	t = *old
	t.Owner, err = s.nextOwner(old)
	return t, cmp.Or(s.guard.CanManage(old), s.guard.Access(old).Refusal, s.guard.CanRedefine(old), err)
}

// checkRefresher refuses an owner in whose name a materialized view could not be refreshed.
func (s *execution) checkRefresher(t *schema.Table) error {
	policy := s.guard.Rights().Policy()
	o := saved.ObjectOf(policy, t)
	err := policy.For(o.Owner.Principal()).CanOn(access.Manage, t)
	if e := errs.As(err); e != nil {
		err = e.WithHint("a materialized view is refreshed in its owner's name; choose a user who manages it")
	}
	return cmp.Or(o.CheckNewOwner(policy), err)
}

func (d *ddlHandler) refreshSummary(n *sqlparse.RefreshView) (*Result, error) {
	s := d.exec
	return d.untilCommitted(func() (*Result, error) {
		t, err := d.findSummary(n.View)
		if err != nil {
			return nil, err
		}
		if err := s.guard.Rights().CanOn(access.Manage, t); err != nil {
			return nil, s.withPosition(err, n.View.Pos, 0)
		}

		return s.refreshStored(t)
	})
}

// refreshStored brings a materialized view up to date, with t as its definition.
func (s *execution) refreshStored(t *schema.Table) (*Result, error) {
	state, err := summary.Load(s.snap, t)
	if err != nil {
		return nil, err
	}
	q, err := parseStoredQuery(t, state.Query)
	if err != nil {
		return nil, err
	}
	return s.runRefresh(&materialize.Refresh{Table: *t, Before: state, Query: q}, state.Query)
}

// runRefresh runs r with its owner's rights, and tells the caller no more than it may know. Positions refer to text.
func (s *execution) runRefresh(r *materialize.Refresh, text string) (*Result, error) {
	r.Caller, r.OnScope = s.guard.Rights(), s.doubtParts
	s.footprint.read.definitions = nil // so far the view itself
	warnings := s.warnings
	var done materialize.Outcome
	err := s.storeAsOwner(&r.Table, r.Before.Definition, text, func(p *store.Path) (err error) {
		done, err = r.Run(p)
		return err
	})

	informed := actsForOwner(r.Caller, &r.Table)
	if !informed {
		s.warnings = warnings
		s.footprint.restricted = true
		if err != nil && codeOf(err) != "owner-gone" {
			return nil, errs.New(errs.KindOf(err), codeOf(err), "%q could not be refreshed", r.Table.Name).
				WithHint("its owner or an administrator sees the reason")
		}
	}
	if !r.Defines {
		err = withRedefinition(err, &r.Table, r.Before.Definition)
	}
	if err != nil {
		return nil, err
	}

	counts := &logical.Values{}
	if !r.Defines && informed {
		counts = countsRow([]string{"parts", "rows"}, done.Parts, done.Rows)
	}
	s.footprint.changedRows = &done.Rows
	res := s.constantResult(counts)
	res.CatalogIndex, res.Changed = done.Index, done.Index != 0
	return res, nil
}

func parseStoredQuery(t *schema.Table, text string) (sqlparse.Query, error) {
	stmt, err := sqlparse.Parse(text)
	q, ok := stmt.(sqlparse.Query)
	if err != nil || !ok {
		return nil, errs.New(errs.Corrupt, "corrupt-definition", "the query of %q cannot be read", t.Name)
	}
	return q, nil
}

// untilCommitted runs a refresh on the cluster's newest snapshot, and again if another one overtakes it.
func (d *ddlHandler) untilCommitted(attempt func() (*Result, error)) (*Result, error) {
	s := d.exec
	switch {
	case s.writer == nil:
		return nil, noWriterError()
	case s.req.readsPast():
		return nil, errs.New(errs.Invalid, "at-past", "materialized views and releases are made from the present").
			WithHint("leave at= out")
	}

	warnings := s.warnings
	for i := 1; ; i++ {
		if err := d.catalog.Barrier(s.ctx); err != nil {
			return nil, err
		}
		s.pinNewest()

		// The writer's command expects the version that is pinned here, so that one must meet the condition.
		if err := s.condition.Check(s.snap); err != nil {
			return nil, err
		}
		res, err := attempt()
		if errs.Is(err, errs.Conflict) {
			err = cmp.Or(s.condition.Check(s.catalog.Snapshot()), err)
		}
		if err == nil || codeOf(err) != "summary-changed" || i == maxRefreshAttempts {
			return res, err
		}
		s.warnings = warnings
	}
}

func (d *ddlHandler) findSummary(name sqlparse.TableName) (*schema.Table, error) {
	_, isView := d.exec.newBinder().FindView(name.Name)
	t, _, err := d.exec.newBinder().FindTable(name.Name, name.Pos)
	if isView || err == nil && !t.Summary {
		return nil, d.exec.errorf(name.Pos, errs.Meaning, "not-a-materialized-view", 1347,
			"%q is not a materialized view", name.Name)
	}
	return t, err
}

func (d *ddlHandler) dropSummary(n *sqlparse.DropView) (*Result, error) {
	if _, err := d.findSummary(n.Views[0]); err != nil && !errs.Is(err, errs.NotFound) {
		return nil, err
	}
	return d.dropTable(&sqlparse.DropTable{Tables: n.Views, IfExists: n.IfExists})
}

// showSummary answers SHOW CREATE VIEW. The query is only for managers: its literals may name patients.
func (h *showHandler) showSummary(t *schema.Table) (*logical.Values, error) {
	state, err := summary.Load(h.snap, t)
	if err = cmp.Or(h.guard.CanManage(t), err); err != nil {
		return nil, err
	}
	if h.guard.WithholdsQuery(t, state.Query, state.Database) {
		return nil, naming.ErrWithheld(fmt.Sprintf("the query of materialized view %q", t.Name))
	}

	text := "CREATE SNAPSHOT VIEW `" + t.LocalName() + "`"
	if state.Automatic {
		text = "CREATE MATERIALIZED VIEW `" + t.LocalName() + "`"
	}
	if len(state.Columns) > 0 {
		text += " (`" + strings.Join(state.Columns, "`, `") + "`)"
	}
	return textTable([]string{"View", "Create View", "character_set_client", "collation_connection"},
		[]string{t.LocalName(), text + " AS " + state.Query, "utf8mb4", "utf8mb4_bin"}), nil
}
