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

// execution is the state of one statement from acceptance to completion.
type execution struct {
	*Engine
	req      *Request
	id       schema.ID
	started  time.Time
	ctx      context.Context
	end      func() // cancels, unregisters and releases the permit; idempotent
	snap     *catalog.Snapshot
	env      *expr.Env
	warnings []Warning
	release  func() // releases the admission permit; nil before admission
	plans    int    // number of plans built so far

	planOnly bool // EXPLAIN without ANALYZE: nothing may run

	client         *sessions.State // the client's current session
	sessionChanged bool
	missing        *bool // see bind.Binder.Missing
	needs          sqlparse.Needs
	executing      *sqlparse.Execute // the EXECUTE being run, if any
	using          []schema.Value    // its values for ?
}

// planID returns an ID for the next plan. The first plan uses the statement's ID.
func (s *execution) planID() schema.ID {
	if s.plans++; s.plans > 1 {
		return schema.NewID()
	}
	return s.id
}

// newExecution validates a request, sets its deadline and registers it.
func (e *Engine) newExecution(ctx context.Context, req *Request) (*execution, error) {
	req = withSessionDefaults(req)
	zone, err := parseZone(req.Zone)
	if err != nil {
		return nil, err
	}
	if req.Cache != "" && req.Cache != "use" && req.Cache != "bypass" {
		return nil, errs.New(errs.Invalid, "bad-parameter", "cache=%q is not known", req.Cache).WithHint("use cache=use or cache=bypass")
	}
	now := e.now()
	s := &execution{Engine: e, req: req, id: schema.NewID(), started: now, env: &expr.Env{Zone: zone, Now: now.UnixMicro()}, client: cmp.Or(req.Session, &sessions.State{})}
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

func parseZone(zone string) (*time.Location, error) {
	loc, err := expr.Location(zone)
	if err != nil {
		return nil, errs.New(errs.Invalid, "bad-parameter", "tz=%q is not a time zone", zone).WithHint("use an IANA name such as Europe/Vienna, or an offset such as +01:00, with %%2B for + in a URL")
	}
	return loc, nil
}

// addTimeout cancels the statement with cause after limit.
func (s *execution) addTimeout(limit time.Duration, cause error) {
	ctx, stop := context.WithTimeoutCause(s.ctx, limit, cause)
	end := s.end
	s.ctx, s.end = ctx, func() {
		stop()
		end()
	}
}

// annotateError replaces a bare context error with its cause, and names the prepared statement that failed.
func (s *execution) annotateError(err error) error {
	if errs.As(err) != nil && errs.KindOf(err) != errs.Internal {
		if s.executing != nil {
			return inPreparedStatement(err, s.executing.Name.Name)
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

// pinSnapshot selects the snapshot that the whole statement reads.
func (s *execution) pinSnapshot() error {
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

func (s *execution) newBinder() *bind.Binder {
	return &bind.Binder{
		Sizes: func(table uint32) (rows, bytes int64) {
			k := s.snap.Totals(table)
			return k.Rows, k.Bytes
		},
		Text: s.req.SQL, Tables: s.snap, Policy: s.policy, Params: s.req.Params, Env: s.env, Past: s.tablesAsOf,
		Principal: bind.Principal{Name: s.req.Principal.Name, Roles: s.req.Principal.Roles},
		Settings:  s.effectiveSettings(), User: s.client.Variables, Missing: s.missing,
	}
}

// parseAndRun runs the statement, retrying with --x as a comment if necessary.
func (s *execution) parseAndRun() (*Result, error) {
	options := sqlparse.Options{AnsiQuotes: s.req.AnsiQuotes}
	res, err := s.runWith(options)
	if s.executing == nil && s.needs.InDashComment(err) {
		// SELECT a --note did not bind as a - -note. Nothing has run yet, so a retry is safe.
		options.DashComments, s.warnings = true, nil
		return s.runWith(options)
	}
	return res, err
}

func (s *execution) runWith(options sqlparse.Options) (*Result, error) {
	stmt, needs, err := sqlparse.ParseNeeds(s.req.SQL, options)
	if err != nil {
		return nil, err
	}
	s.needs = needs
	s.warn(needs.Warnings)
	if err := s.pinSnapshot(); err != nil {
		return nil, err
	}
	res, err := s.dispatch(stmt)
	if err != nil {
		return nil, err
	}
	if res.CatalogIndex == 0 {
		res.CatalogIndex = s.snap.Index()
	}
	if s.sessionChanged {
		res.Session = s.client
	}
	return res, nil
}

func (s *execution) dispatch(stmt sqlparse.Statement) (*Result, error) {
	switch n := stmt.(type) {
	case sqlparse.Query:
		s.applyMaxExecutionTime()
		if q, ok := n.(*sqlparse.Select); ok && len(q.Into) > 0 {
			return s.selectInto(q)
		}
		return s.runQuery(s.withSelectLimit(n))
	case *sqlparse.Explain:
		s.applyMaxExecutionTime()
		return s.explain(n)
	case *sqlparse.Show:
		return s.tableFor(n)
	case *sqlparse.Use:
		return s.useDatabase(n)
	case *sqlparse.Set:
		return s.runSet(n)
	case *sqlparse.Prepare:
		return s.prepare(n)
	case *sqlparse.Execute:
		return s.executePrepared(n)
	case *sqlparse.Deallocate:
		return s.deallocate(n)
	}
	if s.req.ReadOnly {
		return nil, readOnlyError()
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

func readOnlyError() error {
	e := errs.New(errs.Invalid, "read-only", "this request may only read, and the statement changes something").WithHint("send it with POST")
	e.MySQL = 1290
	return e
}

func (s *execution) warn(list []bind.Warning) {
	for _, w := range list {
		out := Warning{Code: w.Code, Message: w.Message}
		if p := sqlparse.Locate(s.req.SQL, w.Pos); p != nil {
			out.Line, out.Column = p.Line, p.Column
		}
		s.warnings = append(s.warnings, out)
	}
}
