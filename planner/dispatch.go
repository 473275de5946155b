package planner

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
)

// Query accepts one statement. It returns once the columns are known: a failure before that is the returned error, one
// after it comes from Next. The result must be closed. Cancelling ctx stops the query. The statement runs with the
// rights of ctx's access.Principal.
func (e *Engine) Query(ctx context.Context, req *Request) (*Result, error) {
	s, err := e.newExecution(ctx, req)
	if err != nil {
		return nil, err
	}

	res, err := s.accept(ctx, req)
	s.describeActivity(err == nil)
	if err != nil {
		// The endpoint decides what its caller may learn of an error.
		if req.Caller != nil && !errs.Is(err, errs.Canceled) {
			s.tracker.FailWithoutCode()
		}
		s.tracker.Fail(err)
		s.tracker.End(nil)
		return nil, err
	}
	res.tracker = s.tracker
	return res, nil
}

func (s *execution) accept(ctx context.Context, req *Request) (*Result, error) {
	if !s.session.InTransaction() {
		s.temporaryTables().Commit() // whatever has ended the transaction, it was no ROLLBACK
	}

	res, err := s.parseAndRun()
	if err != nil {
		err = sqlparse.RedactError(s.annotateError(err), req.SQL)
		if e := errs.As(err); s.secret && e != nil && e.SQL != nil {
			e.SQL.Excerpt = ""
		}
		s.end()
		s.log.Info("query refused", "query", s.id, "kind", errs.KindOf(err), "code", codeOf(err))
		return s.trail.follow(ctx, nil, err)
	}

	if s.footprint.restricted {
		res.Withheld, res.Estimate = true, Estimate{}
		if req.MaxBytes > 0 {
			s.addWarning(maxBytesIgnored())
		}
	}

	if req.Describe || req.DryRun {
		res.Study = s.study()
	}
	s.warnOfReleases()
	s.warnOfGaps()
	res.QueryID, res.footprint = s.id, s.footprint
	res.Tables, res.Zone = s.footprint.named, s.env.Zone
	res.ReadThrough = s.studyRead()
	res.revocation = s.newRevocationCheck()
	res.AddedSigns = s.footprint.addedSigns
	if f := s.footprint; len(f.origins)+f.addedSigns == len(res.Fields) && (f.Kind == "select" || req.Describe) {
		res.Origins = slices.Concat(f.origins, make([]bind.Origin, f.addedSigns))
	}
	res.Warnings = append(res.Warnings, s.warnings...)
	res.raised = s.env.Warnings
	res.collectWarnings()
	if res.source == nil {
		res.source = &constantRows{end: s.end}
	}
	return s.trail.follow(ctx, res, nil)
}

// parseAndRun runs the statement, retrying with --x as a comment if necessary.
func (s *execution) parseAndRun() (*Result, error) {
	if !utf8.ValidString(s.req.SQL) { // such a literal would silently match nothing
		e := errs.New(errs.Invalid, "not-utf8", "the statement is not UTF-8 text").
			WithHint("send it as UTF-8; a MySQL client can connect with utf8mb4, or run SET NAMES latin1")
		e.MySQL = 1300
		return nil, e
	}
	options := sqlparse.Options{AnsiQuotes: s.req.AnsiQuotes, LoneComments: s.session.MySQLDialect()}
	options.Dialect = s.req.Dialect
	req := s.req // EXECUTE replaces it
	res, err := s.runWith(options)
	for i := 0; i < maxBlockingViews && err != nil && s.refreshBlockingView(err); i++ {
		// Planning has failed, so nothing was sent or changed.
		s.req, s.executing, s.warnings, s.doubts = req, nil, nil, nil
		s.footprint.read.scans, s.footprint.trees = nil, nil
		res, err = s.runWith(options)
	}
	if s.executing == nil && s.needs.InDashComment(err) {
		// SELECT a --note did not bind as a - -note. Nothing has run yet, so a retry is safe.
		options.DashComments = true
		s.warnings, s.mistakes = nil, nil
		return s.runWith(options)
	}
	return res, err
}

func (s *execution) runWith(options sqlparse.Options) (*Result, error) {
	stmt, needs, err := sqlparse.ParseNeeds(s.req.SQL, options)
	if err != nil {
		return nil, err
	}

	if err := CheckAccepted(needs.Accept); err != nil {
		return nil, err
	}

	s.needs, s.options = needs, options
	s.warn(needs.Warnings)
	if err := s.pinSnapshot(); err != nil {
		return nil, err
	}
	if err := s.applyOverrides(); err != nil {
		return nil, err
	}

	if stmt, err = s.prepareFilters(stmt); err != nil {
		return nil, err
	}

	run := s.dispatch
	if s.req.Describe {
		run = s.describe
	}
	res, err := run(stmt)
	if err != nil {
		return nil, err
	}
	res.CatalogIndex = s.guard.Index(cmp.Or(res.CatalogIndex, s.snap.Index()))
	if s.req.Caller != nil && !s.meter.payer.SeesIndex(s.guard.Today()) {
		res.CatalogIndex = 0
	}
	if s.sessionChanged {
		res.Session = s.session
	}
	return res, nil
}

func (s *execution) dispatch(stmt sqlparse.Statement) (_ *Result, err error) {
	if s.footprint.Kind, err = s.authorize(stmt); err != nil {
		return nil, err
	}

	s.tracker.SetKind(s.footprint.Kind)
	if err := s.checkNamedOwner(stmt); err != nil {
		return nil, err
	}
	if err := s.useTransactionSnapshot(stmt); err != nil {
		return nil, err
	}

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
		return s.runShow(n)
	case *sqlparse.ShowAccess:
		return s.showAccess(n)
	case *sqlparse.Use:
		return s.useDatabase(n)
	case *sqlparse.Set:
		return s.runSet(n)
	case *sqlparse.SetRole:
		return s.setRole(n)
	case *sqlparse.Prepare:
		return s.prepare(n)
	case *sqlparse.Execute:
		return s.executePrepared(n)
	case *sqlparse.Deallocate:
		return s.deallocate(n)
	case *sqlparse.Transaction:
		return s.runTransaction(n)
	case *sqlparse.NoOp:
		return s.runNoOp(n)
	case *sqlparse.Maintain:
		return s.runMaintain(n)
	case *sqlparse.Release:
		if n.Preview {
			return newDDL(s).release(n)
		}
	}
	if res, err := s.runTemporary(stmt); res != nil || err != nil {
		return res, err
	}

	if s.req.ReadOnly {
		return nil, readOnlyError()
	}
	if s.onlyCounts(stmt) {
		s.footprint.Kind = "select" // the audit log and the history must not say that rows were changed
		s.tracker.SetKind(s.footprint.Kind)
	} else if err := s.trail.beforeChange(stmt); err != nil {
		return nil, err
	}
	if err := s.applyPrecondition(stmt); err != nil {
		return nil, err
	}
	res, err := s.runWrite(stmt)
	if err == nil && res.Changed {
		s.storeComments(stmt)
	}
	return res, err
}

func (s *execution) dispatchWrite(stmt sqlparse.Statement) (*Result, error) {
	switch n := stmt.(type) {
	case *sqlparse.CreateTable:
		return newDDL(s).createTable(n)
	case *sqlparse.AlterTable:
		return s.namingBroken(newDDL(s).alterTable(n))
	case *sqlparse.Release:
		return newDDL(s).release(n)
	case *sqlparse.DropTable:
		if n.Release {
			return newDDL(s).dropRelease(n)
		}
		return newDDL(s).dropTable(n)
	case *sqlparse.RenameTables:
		return s.namingBroken(newDDL(s).renameTables(n))
	case *sqlparse.Truncate:
		return newDDL(s).truncate(n)
	case *sqlparse.Undo:
		return s.namingBroken(newDDL(s).undo(n))
	case *sqlparse.Insert:
		return newDML(s).insert(n)
	case *sqlparse.Delete:
		return newDML(s).mutate(newDML(s).deletion(n))
	case *sqlparse.Update:
		return newDML(s).mutate(newDML(s).update(n))
	case *sqlparse.CreateFunction:
		return s.createFunction(n)
	case *sqlparse.DropFunction:
		return s.dropFunction(n)
	case *sqlparse.CreateView:
		if n.Materialized {
			return newDDL(s).createSummary(n)
		}
		s.warnOfSessionCollation()
		return newDDL(s).createView(n)
	case *sqlparse.AlterOwner:
		return newDDL(s).alterOwner(n)
	case *sqlparse.RefreshView:
		return newDDL(s).refreshSummary(n)
	case *sqlparse.RefreshTable:
		return newDDL(s).refreshTable(n)
	case *sqlparse.DropView:
		if n.Materialized {
			return newDDL(s).dropSummary(n)
		}
		return newDDL(s).dropView(n)
	case sqlparse.AccessChange:
		return s.changeAccess(n)
	case *sqlparse.Kill:
		return s.kill(n)
	}
	return nil, errs.New(errs.Internal, "bug", "BUG: no way to run %T", stmt)
}

// executePrepared replaces the current statement with a prepared one and runs it.
func (s *execution) executePrepared(n *sqlparse.Execute) (*Result, error) {
	p, err := s.resolveExecute(n)
	if err != nil {
		return nil, err
	}
	if sqlparse.Redact(p.Text) != p.Text {
		s.secret = true
		s.queries.setText(s.id, "EXECUTE "+n.Name.Name+" ...")
	}
	if s.using, err = s.evalExprs("USING", n.Using); err != nil {
		return nil, err
	}

	stmt, needs, err := parsePrepared(p)
	if err != nil {
		return nil, inPreparedStatement(err, n.Name.Name)
	}

	req := *s.req
	if req.Params, err = s.executeParams(n, needs.Params); err != nil {
		return nil, err
	}

	req.SQL, req.AnsiQuotes = p.Text, p.AnsiQuotes
	req.Dialect = sqlparse.DialectOf(p.Text)
	if n.Immediate == nil {
		req.Database = s.session.PreparedIn(n.Name.Name)
	}
	s.req = &req
	s.needs, s.options = needs, sqlparse.Options{AnsiQuotes: p.AnsiQuotes, DashComments: true}
	s.executing = n
	s.warn(needs.Warnings)
	if err := s.applyOverrides(); err != nil {
		return nil, err
	}
	if n.Explain == nil {
		return s.dispatch(stmt)
	}

	q, ok := stmt.(sqlparse.Query)
	if !ok {
		return nil, s.errorf(sqlparse.Pos{Length: 1}, errs.Meaning, "unsupported-syntax", 1235,
			"only queries can be explained")
	}

	explain := *n.Explain
	explain.Query = q
	return s.explain(&explain)
}

func (s *execution) runShow(n *sqlparse.Show) (*Result, error) {
	if n.Table != "" && n.Database == "" { // in a study, a bare name may mean a table of the platform
		n.Database = s.newBinder().DatabaseOf(n.Table)
	}
	if n.Table != "" || n.Kind == sqlparse.ShowTables || n.Kind == sqlparse.ShowTableStatus {
		n.Database = cmp.Or(n.Database, s.req.CurrentDatabase())
	}
	if err := s.checkDatabase(n.Database, n.Pos); err != nil {
		return nil, err
	}
	n.Database = strings.ToLower(n.Database)
	if n.Table != "" && s.newBinder().IsOfferedByStudy(n.Database, n.Table) {
		s.guard, n.Database = s.guard.InDatabase(n.Database), system.Database
	}

	h := showHandler{
		mysql:     s.session.MySQLDialect(),
		sql:       s.req.SQL,
		guard:     s.guard,
		snap:      s.snap,
		settings:  s.effectiveSettings(),
		processes: s.processList,
		previous:  s.req.Conditions,
		recent:    s.req.RecentWarnings,
		registry:  s.queries,
		newBinder: s.newBinder,
		temporary: s.findTemporary,
		ofStudy:   s.studyTables,
	}
	v, err := h.tableFor(n)
	if err != nil {
		return nil, err
	}
	res := s.constantResult(v)
	res.ListsConditions = n.Kind == sqlparse.ShowWarnings || n.Topic == "errors"
	return res, nil
}
