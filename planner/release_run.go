package planner

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/release"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// releaseRun is one attempt to count some periods of a release. It commits as a materialized view does: cells and state
// together, only if no other run came first, and with receipts that hold no statement.
type releaseRun struct {
	exec  *execution
	stmt  *sqlparse.Release
	table schema.Table // its Version is 0 if the release is new
	state summary.Release
	text  string // that the positions of query refer to
	query sqlparse.Query

	cmd   catalog.RefreshSummary
	tally release.Tally
	index uint64 // of the commit; 0 if there was none
}

// compute runs with the owner's rights.
func (r *releaseRun) compute() error {
	s := r.exec
	b := s.executingBinder()
	b.Principal, b.Temporary = s.guard.Rights().Principal().Name, nil
	tree, err := b.Bind(r.query)
	s.warn(b.Warnings)
	if err != nil {
		return err
	}

	q, err := release.Check(tree, s.newTracer())
	if err != nil {
		return err
	}
	for _, step := range []func(*release.Query) error{r.define, r.obeyLists, r.choosePeriods} {
		if err := step(q); err != nil {
			return err
		}
	}
	r.warnOfIgnoredLists()
	if s.req.DryRun {
		return nil
	}

	r.cmd.After, r.cmd.Read = s.snap.LastRefresh(r.cmd.Table.ID).Committed, s.snap.Index()
	if r.stmt.Deferred && !r.stmt.Preview {
		return r.write(func(context.Context) (*batch.Batch, error) { return nil, r.complete() })
	}
	return r.count(b, q)
}

// define puts the table into the command. Released cells are never rewritten, so its columns can only be widened.
func (r *releaseRun) define(q *release.Query) error {
	next, isNew := r.table, r.table.Version == 0
	if err := setQueryColumns(&next, nil, q.Fields()); err != nil {
		return err
	}
	sameID := func(a, b schema.Column) bool { return a.ID == b.ID }
	if !isNew && (q.ByPeriod() != r.state.ByPeriod || !slices.EqualFunc(next.Columns, r.table.Columns, sameID)) {
		return errs.New(errs.Conflict, "release-outdated", "the query of release %q no longer returns its columns",
			next.Name).WithHint("create another release for the periods to come")
	}

	r.state.ByPeriod = q.ByPeriod()
	r.cmd.Table, r.cmd.Expect = next, next.Version
	if slices.Equal(next.Columns, r.table.Columns) {
		return nil
	}
	def, err := r.exec.snap.Define(&next, next.Version)
	if err != nil {
		return err
	}
	if isNew {
		def.ID += 1 + rand.Uint32N(1<<12) // see createFrom
	}
	r.cmd.Table = *def
	return nil
}

func (r *releaseRun) obeyLists(q *release.Query) error {
	s := r.exec
	for _, list := range r.state.Lists {
		t, ok := s.snap.TableByID(list.ID)
		if !ok || !s.guard.Access(t).Whole() {
			return errs.New(errs.Conflict, "release-list-missing", "release %q obeys the list %q, which was dropped, "+
				"or of which its owner cannot read everything", r.table.Name, list.Name)
		}
		s.footprint.addTable(t, s.guard.Access(t))
		if err := q.Obey(t, list.Only); err != nil {
			return err
		}
	}
	return nil
}

// warnOfIgnoredLists points out opt-outs that hold for researchers, but not for the steward who counts for them.
func (r *releaseRun) warnOfIgnoredLists() {
	s := r.exec
	reads := func(name string) bool {
		return slices.ContainsFunc(s.footprint.Tables, func(read string) bool { return strings.EqualFold(read, name) })
	}
	for _, p := range s.guard.Rights().Policy().RowPolicies() {
		for _, list := range p.Reads {
			if p.Restrictive && reads(p.Table.Name) && !reads(list.Table.Name) {
				s.warnOnce(Warning{Code: "list-not-obeyed", Message: fmt.Sprintf("a restrictive row policy on %s "+
					"reads a list that this release does not obey; name it with EXCLUDING or ONLY", p.Table.Name)})
			}
		}
	}
}

// choosePeriods makes sure that only REPLACE counts a period a second time.
func (r *releaseRun) choosePeriods(q *release.Query) error {
	n, released := r.stmt, r.state.Periods
	asked := n.Periods
	switch {
	case slices.Contains(released, summary.UnknownPeriods):
		return errs.New(errs.Conflict, "already-released", "release %q was dropped and has returned with a backup, so "+
			"any period may be released already", r.table.Name).
			WithHint("create another release for the periods to come")
	case !q.ByPeriod() && asked != nil:
		return errs.New(errs.Meaning, "bad-release", "release %q has no periods, because _period is not a key of "+
			"every cell", r.table.Name)
	case !q.ByPeriod(), n.Replace && asked == nil && len(released) == 0:
		return r.checkPeriod("", fmt.Sprintf("%q", r.table.Name))
	}

	for _, period := range asked {
		if err := r.checkPeriod(period, fmt.Sprintf("period %q of %q", period, r.table.Name)); err != nil {
			return err
		}
	}
	if asked != nil {
		q.LimitPeriods(asked, false)
	} else if len(released) > 0 {
		q.LimitPeriods(released, !n.Replace)
	}
	return nil
}

func (r *releaseRun) checkPeriod(period, described string) error {
	switch released := slices.Contains(r.state.Periods, period); {
	case released && !r.stmt.Replace:
		return errs.New(errs.Conflict, "already-released", "%s is already released", described).
			WithHint("REPLACE counts it again, but readers can compare the two versions")
	case !released && r.stmt.Replace:
		return errs.New(errs.Conflict, "not-released", "%s is not released yet", described).
			WithHint("use ADD, or spell the period as _period shows it")
	}
	return nil
}

// count runs the query, and writes the protected cells unless this is a preview.
func (r *releaseRun) count(b *bind.Binder, q *release.Query) error {
	s := r.exec
	tree, err := q.Plan(r.cmd.Table.Columns)
	if err != nil {
		return err
	}
	rows, err := s.startStored(b, tree)
	if err != nil {
		return err
	}
	defer (&writeInput{rows}).close() //nolint:errcheck // already drained or failed
	s.warnOfMissingDeliveries()

	noise := s.req.TestNoise
	if noise == nil {
		noise = release.SecretNoise()
	}
	protector := release.NewProtector(q, release.RuleNamed(r.state.Rule), noise)
	return r.write(func(ctx context.Context) (*batch.Batch, error) {
		exact, err := rows.next(ctx)
		switch {
		case err != nil:
			return nil, err
		case exact != nil:
			return protector.Protect(exact), nil
		}
		r.tally = protector.Tally
		return nil, r.complete()
	})
}

// write drains cells, which must call complete at their end.
func (r *releaseRun) write(cells nextBatchFunc) (err error) {
	s := r.exec
	for r.stmt.Preview {
		if b, err := cells(s.ctx); b == nil {
			return err
		}
	}
	r.index, err = s.writer.Refresh(s.ctx, &r.cmd, &SummaryParts{next: cells, width: len(r.cmd.Table.Columns)})
	return err
}

// complete finishes the command once the periods that have cells are known. It may be called again.
func (r *releaseRun) complete() error {
	n, counted := r.stmt, r.tally.Periods
	for _, period := range n.Periods {
		if !n.Replace && !slices.Contains(counted, period) { // a slip, or its files are still to come
			return errs.New(errs.Meaning, "empty-period", "the query of %q finds nobody in period %q",
				r.table.Name, period)
		}
	}

	after := r.state
	after.Periods = slices.Sorted(slices.Values(unite(after.Periods, counted)))
	r.cmd.State, r.cmd.Retire = after.Body(), nil
	if n.Replace {
		counted = n.Periods
		if counted == nil {
			counted = after.Periods
		}
		for d := range r.exec.snap.Deliveries(r.table.ID) {
			if d.Removed == 0 && slices.Contains(counted, d.Period) {
				r.cmd.Retire = append(r.cmd.Retire, d.ID)
			}
		}
	}

	r.exec.footprint.Subjects = []string{r.table.Name} // the audit log keeps no literal of the statement
	if r.state.ByPeriod {
		r.exec.footprint.Subjects = append(r.exec.footprint.Subjects, counted...)
	}
	return nil
}

func (r *releaseRun) result() *Result {
	s, tally := r.exec, r.tally
	if r.stmt.Preview {
		names := []string{"cells", "hidden_at_least", "hidden_at_most"}
		return s.constantResult(countsRow(names, tally.Cells, tally.HiddenAtLeast, tally.HiddenAtMost))
	}

	if r.stmt.Replace {
		s.addWarning(Warning{Code: "release-replaced", Message: "readers can compare these counts with the earlier " +
			"ones; each replacement tells them more about the exact counts, and about who was added or removed"})
	}
	if r.stmt.Query != nil && r.index != 0 && s.guard.Rights().Policy().HasUsers() {
		s.addWarning(Warning{Code: "private-table", Message: fmt.Sprintf("release %s hides %d of %s, and is private; "+
			"an administrator can share it with GRANT SELECT ON %[1]s TO name",
			r.table.Name, tally.Hidden, plural.Count(tally.Cells, "cell"))})
	}

	shown := tally.Cells - tally.Hidden
	s.footprint.changedRows = &shown
	res := s.constantResult(countsRow([]string{"cells", "shown", "hidden"}, tally.Cells, shown, tally.Hidden))
	res.CatalogIndex, res.Changed = r.index, r.index != 0
	return res
}

func countsRow(names []string, counts ...int64) *logical.Values {
	v := &logical.Values{Rows: make([][]schema.Value, 1)}
	for i, name := range names {
		v.Columns = append(v.Columns, batch.Field{Name: name, Type: schema.TypeInt64})
		v.Rows[0] = append(v.Rows[0], intValue(counts[i]))
	}
	return v
}
