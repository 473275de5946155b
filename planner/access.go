package planner

import (
	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// accessHandler runs the statements about users and their rights. They ignore at=: the policy has no history.
type accessHandler struct{ exec *execution }

func (h accessHandler) change(n sqlparse.AccessChange) (*Result, error) {
	s := h.exec
	if s.accounts == nil {
		return nil, noWriterError()
	}

	change := &accounts.Change{
		Rights: s.guard.Rights(), Snapshot: s.catalog.Snapshot(), Params: s.req.Params, Guesses: &s.guesses,
	}
	edit, err := change.Plan(s.ctx, n)
	if err != nil {
		return nil, err
	}
	if s.req.DryRun {
		_, err = s.accounts.Rehearse(s.ctx, edit)
	} else {
		err = s.accounts.Update(s.ctx, edit)
	}
	if err != nil {
		return nil, err
	}

	s.warn(change.Warnings)
	res := s.constantResult(&logical.Values{})
	res.CatalogIndex, res.Changed = s.catalog.Snapshot().Index(), !s.req.DryRun
	return res, nil
}

func (h accessHandler) show(n *sqlparse.ShowAccess) (*Result, error) {
	l, err := h.listing(n)
	if err != nil {
		return nil, err
	}
	return h.exec.constantResult(textTable(l.Columns, l.Rows...)), nil
}

func (h accessHandler) listing(n *sqlparse.ShowAccess) (*accounts.Listing, error) {
	caller, today := h.exec.guard.Rights(), h.exec.catalog.Snapshot()
	if n.Topic != "ACCESS" {
		return accounts.Show(caller, n, today.Tables())
	}

	subject, err := accounts.Subject(caller, n.For)
	if err != nil {
		return nil, err
	}
	if t, ok := today.Table(n.Table.Name); ok && (caller.SeesTable(t) || caller.Can(access.Audit) == nil) {
		return accounts.Explain(caller, subject, t), nil
	}

	e := h.exec.errorf(n.Table.Pos, errs.NotFound, "unknown-table", 1146, "there is no table %q", n.Table.Name)
	if _, ok := h.exec.newBinder().FindView(n.Table.Name); ok {
		e.WithHint("it is a view, which is read with the reader's rights on its tables")
	}
	return nil, e
}

// visibleQueries lists the running queries of this node that the principal may see.
func (h accessHandler) visibleQueries() (visible []Running) {
	all, withText := h.exec.guard.SeesAllQueries()
	for _, q := range h.exec.queries.list() {
		own := q.Owner == h.exec.principal.Owner()
		if !withText && (!own || q.ID != h.exec.id && !h.exec.principal.Scope.Covers(q.scope)) {
			q.SQL = ""
		}
		if own || all {
			visible = append(visible, q)
		}
	}
	return visible
}
