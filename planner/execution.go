package planner

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/admission"
	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/quotient"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/resultcache"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/audit"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/pieces"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/priority"
	"github.com/assaydb/assay/storage/schema"
)

// execution is the state of one statement from acceptance to completion.
type execution struct {
	*Engine
	req      *Request
	id       schema.ID
	seed     uint64 // of RAND
	started  time.Time
	ctx      context.Context
	untimed  context.Context // ctx without the timeout
	end      func()          // cancels, unregisters and releases the permit; idempotent
	snap     *catalog.Snapshot
	env      *expr.Env
	warnings []Warning
	release  func()   // releases the admission permit; nil before admission
	plans    int      // number of plans built so far
	cleanups []func() // run by end

	mistakes []bind.Warning // the warnings with one of mistakeCodes, with their positions and fixes

	// See startWidening.
	showsDivision bool // the result has a quotient that may be too small for its decimals
	mayWiden      bool // such a quotient is no error yet
	wideQuotients bool // one was found

	cancel  context.CancelCauseFunc
	ticket  *priority.Ticket
	tracker *activity.Tracker
	client  *admission.Client
	shape   string // see statementShape; empty until it is needed

	// The engine's catalog and accounts, which applyPrecondition binds to the statement's condition.
	catalog   Catalog
	accounts  *access.Store
	condition *catalog.Condition // of Request.IfMatch, or nil

	principal access.Principal
	guard     *guard.Resolver
	footprint *Footprint
	meter     *meter
	trail     *trail      // nil if nothing is logged
	auditView *audit.View // set once assay.audit is read

	doubts     []doubt.Doubt // that wait for the next plan
	probes     int           // run so far for warnings
	isProposal bool          // it only tries the correction of a refused statement

	views map[viewAt]*viewStatus // the materialized views that it reads; nil if it only binds

	resultKey *resultcache.Key // nil if the statement bypasses the result cache

	planOnly  bool // EXPLAIN without ANALYZE: nothing may run
	rollupUse rollupUse

	session        *sessions.State // the client's current session
	overridden     *sessions.State // a copy with the variables of SET STATEMENT, or nil
	sessionChanged bool
	missing        *bool // see bind.Binder.Missing
	needs          sqlparse.Needs
	options        sqlparse.Options  // with which the text is read
	executing      *sqlparse.Execute // the EXECUTE being run, if any
	using          []schema.Value    // its values for ?
	secret         bool              // they may be passwords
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
	if e.stopped != nil {
		if err := e.stopped(); err != nil {
			return nil, err
		}
	}

	req = withSessionDefaults(req, platformZone(e.catalog.Snapshot()))
	zone, err := parseZone(req.Zone)
	if err != nil {
		return nil, err
	}
	if req.Cache != "" && req.Cache != "use" && req.Cache != "bypass" {
		return nil, errs.New(errs.Invalid, "bad-parameter", "cache=%q is not known", req.Cache).
			WithHint("use cache=use or cache=bypass")
	}

	now := e.now()
	s := &execution{
		Engine:   e,
		catalog:  e.catalog,
		accounts: e.accounts,
		req:      req,
		id:       schema.NewID(),
		seed:     rand.Uint64(),
		started:  now,
		env:      &expr.Env{Zone: zone, Now: now.UnixMicro()},
		session:  cmp.Or(req.Session, &sessions.State{}),

		principal: withSessionRoles(principalOf(ctx, req), req.Session),
		footprint: cmp.Or(req.Footprint, &Footprint{}),
		meter:     &meter{},
		client:    &admission.Client{},
		views:     map[viewAt]*viewStatus{},
	}
	*s.footprint = Footprint{zone: zone, restricted: req.Caller != nil, synopses: &e.synopses}
	if e.audit.Active() {
		s.trail = &trail{exec: s}
	}

	timeout := e.limits.Timeout
	if req.Timeout > 0 {
		timeout = min(timeout, req.Timeout)
	}
	if req.Untimed {
		timeout = req.Timeout
	}
	if job := pieces.Of(ctx); job.IsDetached() { // every attempt computes the same rows
		timeout = req.Timeout
		s.env.Now, s.seed = job.Started().UnixMicro(), pieces.Remember(ctx, "seed", s.seed)
	}

	s.ticket = e.scheduler.NewTicket(s.caller().Name)
	s.tracker = e.history.Begin(cmp.Or(req.KnownAs, s.id), s.caller().Owner(), s.ticket)
	ctx, cancel := context.WithCancelCause(priority.With(ctx, s.ticket))
	s.cancel = cancel
	s.untimed = ctx
	ctx, stop := withQueryTimeout(ctx, timeout)
	s.env.Warnings, s.env.Steps = &expr.Warnings{}, s.newSteps()
	s.ctx = expr.WithWarnings(ctx, s.env.Warnings)
	e.queries.add(s.running(), cancel)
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
		for _, cleanup := range s.cleanups {
			cleanup()
		}
		s.ticket.Close()
		s.settle()
	}
	return s, nil
}

// running describes the statement for the registry. An endpoint's caller may cancel it, but not read its SQL.
func (s *execution) running() Running {
	caller, text := s.caller(), sqlparse.Redact(s.req.SQL)
	if s.req.Caller != nil {
		text = "endpoint " + s.req.Endpoint
	}
	return Running{
		ID: s.id, Principal: caller.Name, Owner: caller.Owner(), SQL: text, Started: s.started,
		scope: caller.Scope, connection: s.req.Connection, database: s.req.CurrentDatabase(),
	}
}

// atEnd calls cleanup when the statement ends.
func (s *execution) atEnd(cleanup func()) { s.cleanups = append(s.cleanups, cleanup) }

func principalOf(ctx context.Context, req *Request) access.Principal {
	if p, ok := access.PrincipalFrom(ctx); ok {
		return p
	}
	return access.Open(req.Principal.Name)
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
	// Each stage has its own words for being stopped. Any other error stays, since it may say that a write took effect.
	isStopped := errs.Is(err, errs.Canceled) || errs.KindOf(err) == errs.Internal && errors.Is(err, context.Canceled)
	if cause := context.Cause(s.ctx); isStopped && errs.As(cause) != nil {
		return cause
	}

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

func (s *execution) newBinder() *bind.Binder {
	return &bind.Binder{
		Sizes: func(table uint32) (rows, bytes int64) {
			k := s.snap.Totals(table)
			return k.Rows, k.Bytes
		},
		Text: s.req.SQL, Tables: trackedTables{s.snap, s.footprint}, Policy: s.guard, Params: s.req.Params, Env: s.env,
		SnapshotAt: s.tablesAsOf, MayHold: s.mayHold, Volatile: &s.footprint.read.volatile,
		Principal: s.principal.Name, Roles: s.guard.Rights().ActiveRoles(), OnTable: s.footprint.addTable,
		OnSystem: s.footprint.addSystemTable,
		Auditor:  s.trail != nil && s.footprint.Kind == "select" && s.guard.Rights().Can(access.Audit) == nil,
		Settings: s.effectiveSettings(), UserVariables: s.session.Variables, Missing: s.missing,
		Seed: s.seed, OnFunction: s.footprint.addFunction,
		Use: s.req.CurrentDatabase(), ZoneIsImplied: s.req.zoneIsImplied,
		Temporary: s.readTemporary,
		Mistakes:  mistakeCodes,
		Quotients: quotient.Options{Steps: s.env.Budget(), NoSplitSums: s.debug().NoSplitSums},
	}
}

// maxLocatedWarnings bounds the warnings that get a line and a column, since finding those reads the text.
const maxLocatedWarnings = 1000

func (s *execution) warn(list []bind.Warning) {
	for i, w := range list {
		if slices.Contains(mistakeCodes, w.Code) {
			s.mistakes = append(s.mistakes, w)
		}
		out := Warning{Code: w.Code, Message: w.Message}
		if i >= maxLocatedWarnings {
			s.addWarning(out)
			continue
		}
		if p := sqlparse.Locate(s.req.SQL, w.Pos); p != nil {
			out.Line, out.Column = p.Line, p.Column
		}
		s.addWarning(out)
	}
}

func (s *execution) addWarning(w Warning) { s.warnings = append(s.warnings, w) }

func (s *execution) errorf(
	p sqlparse.Pos, kind errs.Kind, code string, errno int, format string, args ...any,
) *errs.Error {
	return sqlparse.Errorf(s.req.SQL, p, kind, code, errno, format, args...)
}

// withPosition adds a source position and a MySQL error number to an error that lacks them.
func (s *execution) withPosition(err error, p sqlparse.Pos, errno int) error {
	if e := errs.As(err); e != nil && e.SQL == nil {
		e.SQL = sqlparse.Locate(s.req.SQL, p)
		if e.Code == "duplicate-column" {
			errno = 1060
		}
		if e.MySQL == 0 {
			e.MySQL = errno
		}
	}
	return err
}

// strictError is MySQL's strict mode: a lossy conversion fails a statement that changes rows.
func (s *execution) strictError() error { return strictError(s.env.Warnings) }

func strictError(warnings *expr.Warnings) error {
	for _, w := range warnings.Since(0) {
		if w.MySQL != 0 {
			err := errs.New(errs.Meaning, w.Code, "%s; nothing was changed", w.Message).WithHint("%s", w.Hint)
			err.MySQL = w.MySQL
			return err
		}
	}
	return nil
}

// effectiveSettings are the session variables that differ from the server's, for this statement.
func (s *execution) effectiveSettings() map[string]schema.Value {
	out := maps.Clone(s.settings())
	if out == nil {
		out = map[string]schema.Value{}
	}
	addConnectionSettings(out, s.req)
	addDialectSettings(out, s.req.Dialect)
	if name := s.defaultCollation(); name != "" {
		out[bind.CollationSetting] = schema.TextValue(name)
	}
	addZoneSettings(out, s.req)
	return out
}

// planStats returns the statistics that are known from planning alone.
func (s *execution) planStats(p *physical.Plan) Stats {
	all := estimateOf(p).plus(s.meter.earlier)
	return Stats{
		SegmentsTotal:  all.SegmentsTotal,
		SegmentsPruned: all.SegmentsTotal - all.Segments,
		Elapsed:        s.now().Sub(s.started),
		Nodes:          1,
		Cache:          s.cacheStatus(),
	}
}

func (s *execution) cacheStatus() string {
	if s.bypassesCache() {
		return "bypass"
	}
	return "miss"
}

// constantResult returns a result with precomputed rows.
func (s *execution) constantResult(v *logical.Values) *Result {
	out := &constantRows{
		end: s.end,
		done: Stats{
			RowsReturned: int64(len(v.Rows)),
			Elapsed:      s.now().Sub(s.started),
			Nodes:        1,
			Cache:        s.cacheStatus(),
		},
	}
	if len(v.Rows) > 0 {
		out.rows = rowsBatch(v)
	}
	return &Result{Fields: v.Columns, source: out}
}
