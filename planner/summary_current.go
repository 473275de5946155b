package planner

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/activity"
	"github.com/assaydb/assay/planner/completeness"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/materialize"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// A query is bound and optimized against the stored rows of a materialized view. Only then are the parts that are
// behind replaced by rows that a separate plan has computed as a refresh would. So the view's grants, policies, masks
// and opt-outs apply as they do to stored rows, and nothing else of the owner's plan reaches the reader.

// maxCurrentBytes bounds the memory of the rows that stand in for those parts.
const maxCurrentBytes = 64 << 20

// valueBytes is about the size of a schema.Value, without its text.
const valueBytes = 48

// maxBlockingViews bounds the refreshes that one statement waits for.
const maxBlockingViews = 8

const codeViewNotCurrent = "view-not-current"

// viewAt names a materialized view in one version of the catalog.
type viewAt struct {
	table uint32
	index uint64
}

// viewStatus is what a statement has found out about a materialized view. Its probes and subplans share it.
type viewStatus struct {
	snap  *catalog.Snapshot
	state summary.State
	lag   summary.Lag // empty for a snapshot

	current *materialize.Current
	err     error         // of computing current
	blocker *schema.Table // the view, this or one that it reads, whose refresh would end that error
}

// statusOf returns nil unless a scan reads a materialized view into the answer.
func (s *execution) statusOf(scan *logical.Scan) *viewStatus {
	f := s.footprint
	if !scan.Table.Summary || s.views == nil || f.isList(scan) {
		return nil
	}
	snap := s.snap
	if scan.Version != 0 {
		snap, _ = f.today.At(scan.Version)
	}
	if snap == nil {
		return nil
	}

	key := viewAt{scan.Table.ID, snap.Index()}
	if s.views[key] == nil {
		s.views[key] = s.findStatus(scan.Table, snap)
	}
	return s.views[key]
}

func (s *execution) findStatus(t *schema.Table, snap *catalog.Snapshot) *viewStatus {
	status := &viewStatus{snap: snap}
	state, err := summary.Load(snap, t) // the history of a dropped view has none
	if err != nil || !state.Automatic {
		return status
	}
	status.state = state

	// The catalog keeps only the latest query. It must never run under an earlier definition or in an earlier owner's
	// name, so such a version is read as it was stored, and only if its tables had not changed since.
	if latest := s.guard.Latest(t); latest.Version != t.Version || latest.Owner != t.Owner {
		hasChanged := func(in summary.Input) bool {
			return !in.List && len(snap.SlotsChanged(in.ID, snap.LastRefresh(t.ID).Read)) > 0
		}
		if status.lag.All = slices.ContainsFunc(state.Inputs, hasChanged); status.lag.All {
			status.err = s.explainNotCurrent(t, errNeedsRefresh("it has been redefined"))
		}
		return status
	}

	policy := s.guard.Rights().Policy()
	status.lag = summary.LagOf(snap, policy, t, state)
	status.lag.All = status.lag.All || summary.UpstreamBehind(snap, policy, state)
	return status
}

// lagOf returns what is behind among the parts that the statement may see. A hospital must not learn when the others
// deliver, be it from a delay or from a failure.
func (s *execution) lagOf(scan *logical.Scan) summary.Lag {
	status := s.statusOf(scan)
	if status == nil || !status.lag.Behind() {
		return summary.Lag{}
	}

	isHidden := s.hidesSourceOf(scan.Table)
	lag := summary.Lag{Parts: maps.Clone(status.lag.Parts)}
	lag.All = status.lag.All && (status.state.Grain == summary.BySlot || !isHidden(""))
	maps.DeleteFunc(lag.Parts, func(part catalog.Slot, _ bool) bool { return isHidden(part.Source) })
	return lag
}

// hidesSourceOf returns a test for the sources of which the statement sees no row in a materialized view.
func (s *execution) hidesSourceOf(t *schema.Table) func(source string) bool {
	return func(source string) bool {
		return !slices.ContainsFunc(s.footprint.shown, func(rows shownRows) bool {
			return rows.table.ID == t.ID && completeness.RowsShown(rows.table, rows.everybody, source) != expr.None
		})
	}
}

// isBehind reports whether a scan reads a materialized view whose stored rows are not the answer.
func (s *execution) isBehind(scan *logical.Scan) bool { return s.lagOf(scan).Behind() }

// withCurrentViews replaces the scans of materialized views that are behind. A plan that will not run keeps them.
func (s *execution) withCurrentViews(tree logical.Node) (_ logical.Node, err error) {
	needed := false
	visitScans(tree, func(scan *logical.Scan) { needed = needed || s.isBehind(scan) })
	if !needed || s.planOnly || s.req.DryRun || s.req.Describe {
		return tree, nil
	}

	s.footprint.read.system = true // like a system table, the rows depend on more than the read set says
	tree = logical.BottomUp(tree, func(n logical.Node) logical.Node {
		scan, ok := n.(*logical.Scan)
		if !ok || err != nil || !s.isBehind(scan) {
			return n
		}

		status, lag := s.statusOf(scan), s.lagOf(scan)
		if status.err == nil && (status.current == nil || !status.current.Covers(lag, s.hidesSourceOf(scan.Table))) {
			status.current, status.err = s.computeCurrent(scan, status, lag)
		}
		if err = status.err; err != nil {
			return n
		}
		return status.current.Replace(scan)
	})
	return tree, err
}

// computeCurrent runs the query of a view for the parts that are behind, with its owner's rights.
func (s *execution) computeCurrent(
	scan *logical.Scan, status *viewStatus, lag summary.Lag,
) (current *materialize.Current, err error) {
	t, state := scan.Table, status.state
	query, err := parseStoredQuery(t, state.Query)
	if err != nil {
		return nil, err
	}

	run, end := s.newRefresher()
	defer end()
	err = run.asOwnerOf(t, state.Definition, state.Query, func() (err error) {
		defer run.env.Steps.Begin().End(&err)
		if scan.Version != 0 || s.guard.ReadsPast() {
			run.guard = run.guard.InPast()
		}
		if status.snap.Index() != run.snap.Index() {
			run.snap, run.guard = status.snap, run.guard.At(status.snap.Index())
		}
		run.footprint.snap, run.footprint.zone = run.snap, run.env.Zone
		run.footprint.read.rules = run.guard.Rights().Stamp()

		refresh := &materialize.Refresh{
			Table: *t, Before: state, Query: query, Caller: run.guard.Rights(), OnScope: run.doubtParts,
		}
		current, err = run.collectCurrent(refresh, lag, s.hidesSourceOf(t))
		return err
	})
	if err == nil && !current.ConvertTo(t) {
		err = errNeedsRefresh("its columns have changed since the last refresh")
	}
	if err == nil {
		return current, nil
	}

	needsRefresh := codeOf(err) == codeViewNotCurrent && errs.Is(err, errs.Unavailable)
	if needsRefresh && status.snap.Index() == s.guard.Today().Index() {
		status.blocker = cmp.Or(run.blockingView(), t)
	}
	return nil, s.explainNotCurrent(t, withRedefinition(err, t, state.Definition))
}

// blockingView returns a view that the statement can read only after a refresh, or nil.
func (s *execution) blockingView() *schema.Table {
	for _, status := range s.views {
		if status.blocker != nil {
			return status.blocker
		}
	}
	return nil
}

// refreshBlockingView refreshes a view whose current rows are too many, or have other columns than the stored ones, as
// after a delivery with more decimals. It reports whether the statement should begin again.
func (s *execution) refreshBlockingView(failure error) bool {
	t := s.blockingView()
	if t == nil || codeOf(failure) != codeViewNotCurrent || s.refreshView == nil {
		return false
	}

	// The refresh is the owner's statement, and must inherit neither the reader's audit entry nor its job.
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	defer context.AfterFunc(s.ctx, cancel)()
	clear(s.views)
	return s.refreshView(ctx, t) == nil
}

// newRefresher returns a statement that shares only the deadline and the admission of s. What it reads, raises and
// costs would tell of tables that the reader may not see.
func (s *execution) newRefresher() (_ *execution, end func()) {
	env := &expr.Env{Now: s.env.Now, Warnings: &expr.Warnings{}, Steps: s.newSteps()}
	today := s.guard.Today()
	run := &execution{
		Engine: s.Engine, catalog: s.catalog, accounts: s.accounts,
		req: &Request{Debug: s.req.Debug}, id: schema.NewID(), seed: s.seed, started: s.started,
		ctx: expr.WithWarnings(s.ctx, env.Warnings), untimed: s.untimed, cancel: s.cancel, end: func() {},
		ticket: s.ticket, tracker: &activity.Tracker{}, client: s.client, release: s.release,
		snap: today, env: env, principal: s.principal, guard: s.guard, meter: &meter{payer: s.meter.payer},
		footprint: &Footprint{Kind: "refresh view", today: today, guard: s.guard, synopses: &s.synopses},
		views:     map[viewAt]*viewStatus{},
	}
	return run, func() {
		if s.release == nil && run.release != nil {
			run.releasePermit()
		}
		for _, cleanup := range run.cleanups {
			cleanup()
		}
	}
}

func (s *execution) collectCurrent(
	refresh *materialize.Refresh, lag summary.Lag, isHidden func(source string) bool,
) (*materialize.Current, error) {
	path := s.storing()
	path.Binder.Principal = s.guard.Rights().Principal().Name
	current, tree, err := refresh.Plan(path, lag, isHidden)
	if err != nil {
		return nil, err
	}

	plan, err := s.planTree(path.Binder, tree)
	if err != nil {
		return nil, err
	}
	size := 0
	return current, s.readPlan(plan, func(row []schema.Value) error {
		for _, v := range row {
			size += valueBytes + len(v.S)
		}
		if size > maxCurrentBytes {
			return errNeedsRefresh("too many of its rows have changed")
		}
		current.Rows = append(current.Rows, row)
		return nil
	})
}

func errNeedsRefresh(reason string) error {
	return errs.New(errs.Unavailable, codeViewNotCurrent, "only a refresh can compute them, because %s", reason).
		WithHint("run REFRESH MATERIALIZED VIEW")
}

// explainNotCurrent gives the reason only to the view's owner, since it may quote the query or a value.
func (s *execution) explainNotCurrent(t *schema.Table, reason error) error {
	if s.ctx.Err() != nil || errs.Is(reason, errs.Busy) {
		return cmp.Or(s.ctx.Err(), reason)
	}

	rights := s.guard.Rights()
	view, refresh := "a materialized view", "REFRESH MATERIALIZED VIEW"
	if s.req.Caller == nil && rights.SeesTable(t) { // and not just through a view or an endpoint of somebody else
		view, refresh = "materialized view "+t.Name, summary.RefreshStatement(t)
	}
	kind, hint := errs.Conflict, "its owner or an administrator sees the reason with %s, and can replace the view"
	if errs.Is(reason, errs.Unavailable) {
		kind, hint = errs.Unavailable, "try again in a new transaction and without at=, or have its owner run %s"
	}

	why := ""
	if s.req.Caller == nil && actsForOwner(rights, t) {
		why = ": " + reason.Error()
	}
	return errs.New(kind, codeViewNotCurrent, "%s is behind its tables, and its current rows cannot be computed%s",
		view, why).WithHint(hint, refresh)
}
