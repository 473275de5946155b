package planner

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// session is one statement from its acceptance to its end.
type session struct {
	*Engine
	req      *Request
	id       schema.ID
	started  time.Time
	ctx      context.Context
	end      func() // idempotent: cancels, leaves the registry, gives back the turn
	snap     *catalog.Snapshot
	env      *expr.Env
	warnings []Warning
	release  func() // the turn, nil when none was taken
	plans    int    // so far

	onlyPlans bool // nothing may run

	client    *sessions.State // the client's session as it is by now
	changed   bool            // by this statement
	missing   *bool           // see bind.Binder.Missing
	needs     sqlparse.Needs
	executing *sqlparse.Execute // whose prepared statement this is, nil for none
	using     []schema.Value    // its values for ?
}

// planID is what the nodes know a plan by: the statement's own id for the first.
func (s *session) planID() schema.ID {
	if s.plans++; s.plans > 1 {
		return schema.NewID()
	}
	return s.id
}

// begin sets up the deadline and the registry.
func (e *Engine) begin(ctx context.Context, req *Request) (*session, error) {
	req = inherit(req)
	zone, err := location(req.Zone)
	if err != nil {
		return nil, err
	}
	if req.Cache != "" && req.Cache != "use" && req.Cache != "bypass" {
		return nil, errs.New(errs.Invalid, "bad-parameter", "cache=%q is not known", req.Cache).WithHint("use cache=use or cache=bypass")
	}
	now := e.now()
	s := &session{Engine: e, req: req, id: schema.NewID(), started: now, env: &expr.Env{Zone: zone, Now: now.UnixMicro()}, client: cmp.Or(req.Session, &sessions.State{})}
	timeout := e.limits.Timeout
	if req.Timeout > 0 {
		timeout = min(timeout, req.Timeout)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	ctx, stop := context.WithTimeoutCause(ctx, timeout, errs.New(errs.Timeout, "query-timeout", "the query ran longer than its timeout of %s", timeout))
	s.env.Warnings = &expr.Warnings{}
	s.ctx = expr.WithWarnings(ctx, s.env.Warnings)
	e.queries.add(Running{s.id, req.Principal.Name, req.SQL, now}, cancel)
	ended := false
	s.end = func() {
		if ended {
			return
		}
		ended = true
		stop()
		cancel(context.Canceled)
		e.queries.remove(s.id)
		if s.release != nil {
			s.release()
		}
	}
	return s, nil
}

func location(zone string) (*time.Location, error) {
	loc, err := expr.Location(zone)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-parameter", "tz=%q is not a time zone", zone).WithHint("use an IANA name such as Europe/Vienna, or an offset such as +01:00, with %%2B for + in a URL")
	}
	return loc, nil
}

// deadline ends the statement after a time, for that reason.
func (s *session) deadline(limit time.Duration, cause error) {
	ctx, stop := context.WithTimeoutCause(s.ctx, limit, cause)
	end := s.end
	s.ctx, s.end = ctx, func() {
		stop()
		end()
	}
}

// explainError replaces a bare context error by the reason for which the context ended, and names the prepared statement that failed.
func (s *session) explainError(err error) error {
	if errs.As(err) != nil && errs.KindOf(err) != errs.Internal {
		if s.executing != nil {
			return named(err, s.executing.Name.Name)
		}
		return err
	}
	if !errors.Is(err, context.Canceled) && !errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	cause := context.Cause(s.ctx)
	switch {
	case errs.As(cause) != nil:
		return cause
	case errors.Is(cause, context.DeadlineExceeded):
		return errs.New(errs.Timeout, "query-timeout", "the caller's deadline passed")
	}
	return errs.New(errs.Canceled, "query-canceled", "the caller went away")
}

// view takes the statement's one snapshot.
func (s *session) view() error {
	if s.req.MinIndex > 0 {
		if err := s.catalog.WaitIndex(s.ctx, s.req.MinIndex); err != nil {
			return err
		}
	}
	s.snap = s.catalog.Snapshot()
	if s.req.At == 0 {
		return nil
	}
	var err error
	s.snap, err = s.snap.At(s.req.At)
	return err
}

func (s *session) binder() *bind.Binder {
	return &bind.Binder{
		Sizes: func(table uint32) (rows, bytes int64) {
			k := s.snap.Totals(table)
			return k.Rows, k.Bytes
		},
		Text: s.req.SQL, Tables: s.snap, Policy: s.policy, Params: s.req.Params, Env: s.env, Past: s.past,
		Principal: bind.Principal{Name: s.req.Principal.Name, Roles: s.req.Principal.Roles},
		Settings:  s.settings(), User: s.client.Variables, Missing: s.missing,
	}
}

// run parses the statement and does what it says.
func (s *session) run() (*Result, error) {
	options := sqlparse.Options{AnsiQuotes: s.req.AnsiQuotes}
	res, err := s.runWith(options)
	if s.executing == nil && s.needs.InDashComment(err) {
		// SELECT a --note has no meaning as a - -note. Binding failed, so nothing has been done yet.
		options.DashComments, s.warnings = true, nil
		return s.runWith(options)
	}
	return res, err
}

func (s *session) runWith(options sqlparse.Options) (*Result, error) {
	stmt, needs, err := sqlparse.ParseNeeds(s.req.SQL, options)
	if err != nil {
		return nil, err
	}
	s.needs = needs
	s.warn(needs.Warnings)
	if err := s.view(); err != nil {
		return nil, err
	}
	res, err := s.statement(stmt)
	if err != nil {
		return nil, err
	}
	if res.CatalogIndex == 0 {
		res.CatalogIndex = s.snap.Index()
	}
	if s.changed {
		res.Session = s.client
	}
	return res, nil
}

func (s *session) statement(stmt sqlparse.Statement) (*Result, error) {
	switch n := stmt.(type) {
	case sqlparse.Query:
		s.hurry()
		if q, ok := n.(*sqlparse.Select); ok && len(q.Into) > 0 {
			return s.into(q)
		}
		return s.query(s.limited(n))
	case *sqlparse.Explain:
		s.hurry()
		return s.explain(n)
	case *sqlparse.Show:
		return s.show(n)
	case *sqlparse.Use:
		return s.use(n)
	case *sqlparse.Set:
		return s.set(n)
	case *sqlparse.Prepare:
		return s.prepare(n)
	case *sqlparse.Execute:
		return s.execute(n)
	case *sqlparse.Deallocate:
		return s.deallocate(n)
	}
	if s.req.ReadOnly {
		return nil, readOnly()
	}
	switch n := stmt.(type) {
	case *sqlparse.CreateTable:
		return s.createTable(n)
	case *sqlparse.AlterTable:
		return s.alterTable(n)
	case *sqlparse.DropTable:
		return s.dropTable(n)
	case *sqlparse.Insert:
		return s.insert(n)
	case *sqlparse.Delete:
		return s.deleteRows(n)
	case *sqlparse.Update:
		return s.updateRows(n)
	case *sqlparse.CreateView:
		return s.createView(n)
	case *sqlparse.DropView:
		return s.dropView(n)
	}
	return nil, errs.New(errs.Internal, "bug", "BUG: no way to run %T", stmt)
}

func readOnly() error {
	e := errs.New(errs.Invalid, "read-only", "this request may only read, and the statement changes something").WithHint("send it with POST")
	e.MySQL = 1290
	return e
}

func (s *session) warn(list []bind.Warning) {
	for _, w := range list {
		out := Warning{Code: w.Code, Message: w.Message}
		if p := sqlparse.Locate(s.req.SQL, w.Pos); p != nil {
			out.Line, out.Column = p.Line, p.Column
		}
		s.warnings = append(s.warnings, out)
	}
}
