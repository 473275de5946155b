package planner

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/completeness"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// What a reader is told of a source's missing deliveries follows from its rights:
//
//	it could find them by grouping the table              counts, codes and periods
//	it lacks only those on the platform's opt-out list    likewise
//	the answer has all of the source's rows, unnamed      only that something is missing
//	a policy or a cohort hides some of its people         likewise
//	another policy may hide some of the source's rows     nothing: they might be all that was delivered

// Coverage compares deliveries with expectations; *coverage.Tracker is one. It must be safe for concurrent use.
type Coverage interface {
	// Attendance returns nil if the table expects nothing. Snapshots with an equal version have the same contents.
	Attendance(snap *catalog.Snapshot, version [2]uint64, t *schema.Table, now time.Time) *sources.Attendance
	Slots(
		snap *catalog.Snapshot, t *schema.Table, sees func(string) bool, now time.Time,
	) (iter.Seq[sources.Slot], error)
}

const (
	completeOnlyVariable = "assay_complete_only"

	codeIncomplete   = "incomplete"
	unnamedShortfall = "some of the deliveries that are expected are missing or held, so the answer is incomplete"

	// maxSummaryDepth bounds the materialized views that are followed to their tables, one within the other.
	maxSummaryDepth = 4
	// anySource is no valid name, so only a right for all sources covers it.
	anySource = "\x00"
)

// shownRows is the row filter with which a statement has bound a table: the reader's, or that of a view's owner.
type shownRows struct {
	table     *schema.Table
	filter    expr.Expr
	everybody expr.Expr // the filter without opt-outs and cohorts
}

func (s shownRows) equals(o shownRows) bool { return s.table == o.table && s.filter == o.filter }

// showsAllOf reports whether the statement may read every row that a source has in a table, apart from those of
// the people whom a list leaves out.
func (f *Footprint) showsAllOf(table uint32, source string) bool {
	return slices.ContainsFunc(f.shown, func(s shownRows) bool {
		return s.table.ID == table && completeness.RowsShown(s.table, s.everybody, source) == expr.All
	})
}

// tableCover is the cover of a table in one version.
type tableCover struct {
	*completeness.Cover
	table *schema.Table
	key   coverKey

	mixed bool // a materialized view has added up its sources, so none can be left out

	held *completeness.HeldFiles // set in coverFinder.held
}

type coverKey struct {
	table uint32
	index uint64 // for AS OF
}

// coverFinder finds the covers of a statement.
type coverFinder struct {
	exec    *execution
	all     bool // also of tables without a gap
	covers  []*tableCover
	held    []*tableCover     // of the held files that covers does not show
	others  []*tableCover     // tables that expect nothing, and so have no Cover; only if all is set
	bySlots map[uint32]uint32 // the tables of the materialized views that keep their sources apart
}

// route is how rows get from a scan into the answer.
type route struct {
	through []completeness.Read // the scans of materialized views whose rows each belong to one period
	counted func(source string) bool
	depth   int
	mixed   bool // see tableCover
}

// findCovers works on the scans of any footprint, because a cached result needs it too.
func (s *execution) findCovers(f *Footprint, all bool) *coverFinder {
	c := &coverFinder{exec: s, all: all, bySlots: map[uint32]uint32{}}
	if s.coverage != nil {
		c.addScans(f, route{counted: func(string) bool { return true }})
	}
	return c
}

func (c *coverFinder) addScans(f *Footprint, via route) {
	for _, scan := range f.read.scans {
		t, snap := scan.Table, cmp.Or(c.exec.footprint.snapshotOf(scan), c.exec.snap)
		if scan.probe || !slices.ContainsFunc(f.shown, func(s shownRows) bool { return s.table.ID == t.ID }) {
			continue // not in the answer, like a row policy's list
		}

		read := completeness.Read{
			Scan: scan.Scan, Snap: snap, Zone: f.zone, HoldsOnly: c.holdsOnly, Samples: &c.exec.samples,
		}
		next := via
		next.counted = func(source string) bool { return via.counted(source) && f.showsAllOf(t.ID, source) }
		if t.Summary {
			c.addSummary(read, next)
			continue
		}

		reads := []completeness.Read{read}
		if len(via.through) > 0 && c.isBaseOf(via.through[0], t) {
			reads = append(reads, via.through...)
		}
		if cover := c.coverOfHeld(snap, t); cover != nil {
			cover.Add(next.counted, reads...)
		}
		if cover := c.coverOf(snap, t); cover != nil {
			cover.Add(next.counted, reads...)
			cover.mixed = cover.mixed || via.depth > 0 && (via.mixed || len(reads) == 1)
		} else if c.all && !t.Release && !t.Reference && !t.IsAttached() {
			c.others = append(c.others, &tableCover{table: t, mixed: via.depth > 0 && via.mixed})
		}
	}
}

func (c *coverFinder) holdsOnly(seg *schema.Segment, column uint32, text string) bool {
	return c.exec.statistics.HoldsOnly(c.exec.ctx, seg, column, text)
}

func (c *coverFinder) isBaseOf(view completeness.Read, t *schema.Table) bool {
	state, err := summary.Load(view.Snap, view.Scan.Table)
	return err == nil && state.Base == t.ID
}

// addSummary follows a materialized view to the scans of its query.
func (c *coverFinder) addSummary(read completeness.Read, via route) {
	t := read.Scan.Table
	state, err := summary.Load(read.Snap, t)
	matters := func(in summary.Input) bool {
		input, ok := read.Snap.TableByID(in.ID)
		if !ok || in.List {
			return false
		}
		hasGaps := c.attendance(read.Snap, input) != nil || c.coverOfHeld(read.Snap, input) != nil
		return c.all || input.Summary || hasGaps
	}
	if err != nil || via.depth == maxSummaryDepth || !slices.ContainsFunc(state.Inputs, matters) {
		return
	}

	switch {
	case state.Grain == summary.Whole, len(via.through) > 0 && !c.isBaseOf(via.through[0], t):
		via.through = nil
	}
	if state.Grain != summary.Whole {
		read.AllSources = state.Grain != summary.BySlot
		via.through = append([]completeness.Read{read}, via.through...)
	}
	via.mixed = via.mixed || state.Grain != summary.BySlot || via.depth > 0
	if !via.mixed {
		c.bySlots[t.ID] = state.Base
	}
	via.depth++
	c.addScans(c.exec.footprintOfSummary(t, state), via)
}

// footprintOfSummary plans a materialized view's query as a refresh would. It has no scans if that fails.
func (s *execution) footprintOfSummary(t *schema.Table, state summary.State) *Footprint {
	probe := *s
	probe.snap, probe.env, probe.warnings = s.guard.Today(), &expr.Env{Now: s.env.Now, Steps: s.env.Steps}, nil
	f := &Footprint{snap: probe.snap, today: probe.snap}
	probe.footprint = f

	// withCurrentViews reports a view that cannot be computed.
	_ = probe.asOwnerOf(t, state.Definition, state.Query, func() error {
		stmt, err := sqlparse.Parse(state.Query)
		q, ok := stmt.(sqlparse.Query)
		if !ok {
			return err
		}
		b := probe.newBinder()
		b.Filters = nil // they restrict the view, and did not go into it
		tree, err := b.Bind(q)
		if err == nil {
			f.zone = probe.env.Zone
			f.addScans(logical.Optimize(logical.SealBarriers(tree), probe.env, logical.Rules(probe.columnSizes)))
		}
		return err
	})
	return f
}

// attendance returns nil if the table cannot change the outcome.
func (c *coverFinder) attendance(snap *catalog.Snapshot, t *schema.Table) *sources.Attendance {
	s := c.exec
	if _, expects := snap.Document(sources.ExpectationsKind, t.ID, ""); !expects {
		return nil
	}

	version := [2]uint64{catalogVersion(s.guard.Today())}
	if snap.Index() != s.guard.Today().Index() {
		version[1] = snap.Index()
	}
	if a := s.coverage.Attendance(snap, version, t, s.started); a != nil && (c.all || a.Gaps > 0) {
		return a
	}
	return nil
}

func (c *coverFinder) coverOf(snap *catalog.Snapshot, t *schema.Table) *tableCover {
	key := coverKey{t.ID, snap.Index()}
	if i := slices.IndexFunc(c.covers, func(known *tableCover) bool { return known.key == key }); i >= 0 {
		return c.covers[i]
	}
	a := c.attendance(snap, t)
	if a == nil {
		return nil
	}

	cover := &tableCover{Cover: completeness.NewCover(a, c.exec.namedSources(t)), table: t, key: key}
	c.covers = append(c.covers, cover)
	return cover
}

// coverOfHeld returns nil if the table has no held file that coverOf leaves out. A query of the past lacks none.
func (c *coverFinder) coverOfHeld(snap *catalog.Snapshot, t *schema.Table) *tableCover {
	if snap.Index() != c.exec.guard.Today().Index() {
		return nil
	}
	if i := slices.IndexFunc(c.held, func(known *tableCover) bool { return known.table.ID == t.ID }); i >= 0 {
		return c.held[i]
	}
	held := completeness.FindHeldFiles(snap, t.ID, c.attendance(snap, t))
	if held == nil {
		return nil
	}

	cover := &tableCover{Cover: completeness.NewCover(&held.Attendance, c.exec.namedSources(t)), table: t, held: held}
	c.held = append(c.held, cover)
	return cover
}

// namedSources returns a test for the sources of which the caller may learn what they have delivered. Beyond
// AttendanceFilter, it recognizes row policies that show whole sources.
func (s *execution) namedSources(t *schema.Table) func(source string) bool {
	today, live := s.guard.Today().TableByID(t.ID)
	if !live {
		return func(string) bool { return false }
	}
	reported := s.meter.payer.AttendanceFilter(today)
	if reported(anySource) {
		return func(string) bool { return true }
	}

	a := guard.New(s.meter.payer, s.guard.Today()).Access(today)
	inClear := func(id uint32) bool { return !a.Hidden[id] && a.Masks[id] == nil }
	groups := a.Visible && a.Refusal == nil && inClear(schema.VirtualSourceID) && inClear(schema.VirtualPeriodID)
	return func(source string) bool {
		return reported(source) || groups && completeness.RowsShown(today, a.RowFilter, source) == expr.All
	}
}

// warnOfGaps says which expected or held deliveries a query lacks. That changes with the clock and with files that are
// only held, so it must run for a cached result too.
func (s *execution) warnOfGaps() {
	if s.footprint.read.isQuery {
		s.warnOfMissingDeliveries()
	}
}

func (s *execution) warnOfMissingDeliveries() {
	f := s.footprint
	found := s.findCovers(f, s.completeOnly())
	if len(f.read.dropped) > 0 {
		for _, other := range found.others {
			s.warnIfKept(other)
		}
	}
	for _, cover := range slices.Concat(found.covers, found.held) {
		dropped := f.read.dropped[cover.table.ID]
		if s.completeOnly() && cover.held == nil {
			s.warnIfKept(cover)
			s.explainCompleteOnly(cover, dropped)
		}
		switch short := cover.Shortfall(dropped); {
		case short.Lacking == 0:
		case short.Unnamed:
			s.warnOnce(Warning{Code: codeIncomplete, Message: unnamedShortfall})
		case cover.held != nil:
			s.warnOnce(Warning{Code: codeIncomplete, Message: cover.held.Describe(short, cover.table.Name)})
		default:
			message := short.Describe(cover.table.Name)
			s.warnOnce(Warning{Code: codeIncomplete, Message: message, MissingPercent: short.MissingPercent()})
		}
	}
}

func (s *execution) warnOnce(w Warning) {
	if !slices.Contains(s.warnings, w) {
		s.addWarning(w)
	}
}

func (s *execution) completeOnly() bool {
	return s.req.CompleteOnly || s.settings()[completeOnlyVariable].I != 0
}

// canDrop reports whether sources may be left out. A caller must not take apart what somebody else's rights have added
// up: the difference would be one hospital's figure.
func (s *execution) canDrop(f *Footprint, cover *tableCover) bool {
	borrows := s.req.Caller != nil ||
		slices.ContainsFunc(f.reads, func(r store.TableRead) bool { return r.Table.Definer })
	today, live := s.guard.Today().TableByID(cover.table.ID)
	return live && !cover.mixed && (!borrows || s.meter.payer.Table(today).Whole())
}

// warnIfKept says that complete_only may have failed to leave some hospital out of a table.
func (s *execution) warnIfKept(cover *tableCover) {
	f, t := s.footprint, cover.table
	readsOthers := slices.ContainsFunc(f.shown, func(r shownRows) bool {
		return r.table.ID == t.ID && completeness.RowsShown(r.table, r.filter, anySource) != expr.None
	})
	if !s.canDrop(f, cover) || readsOthers && !s.namedSources(t)(anySource) {
		s.warnOnce(Warning{Code: "complete-only-ignored", Message: "complete_only cannot leave out hospitals that " +
			"a materialized view has added up, or whose deliveries you may not see"})
	}
}

func (s *execution) explainCompleteOnly(cover *tableCover, dropped []string) {
	_, takingPart := cover.Intermittent()
	kept := slices.DeleteFunc(slices.Clone(takingPart), func(source string) bool {
		_, isDropped := slices.BinarySearch(dropped, source)
		return isDropped
	})
	if len(kept) < len(takingPart) {
		s.warnOnce(Warning{Code: "complete-only", Message: fmt.Sprintf(
			"this answer keeps the %d of %s that delivered to %s throughout", len(kept),
			plural.Count(len(takingPart), "hospital"), cover.table.Name)})
	}
}

// sourcesToDrop returns, by table or materialized view, the sorted sources that complete_only leaves out. A source
// with a gap in one table leaves all of them. Otherwise its patients would seem to have no row in that one.
func (s *execution) sourcesToDrop(f *Footprint) map[uint32][]string {
	if !s.completeOnly() || !f.read.isQuery && f.Kind != "explain" {
		return nil
	}

	found, dropped := s.findCovers(f, true), map[uint32][]string{}
	var all []string
	for _, cover := range found.covers {
		if s.canDrop(f, cover) {
			list, _ := cover.Intermittent()
			all = append(all, list...)
		}
	}
	slices.Sort(all)
	all = slices.Compact(all)

	for _, cover := range slices.Concat(found.covers, found.others) {
		if len(all) == 0 || !s.canDrop(f, cover) {
			continue
		}
		// Where _source is masked, leaving a source out would tell which rows are its own.
		named := s.namedSources(cover.table)
		if list := slices.DeleteFunc(slices.Clone(all), func(code string) bool { return !named(code) }); len(list) > 0 {
			dropped[cover.table.ID] = list
		}
	}
	for view, base := range found.bySlots {
		if dropped[base] != nil {
			dropped[view] = dropped[base]
		}
	}
	return dropped
}

// keepComplete applies complete_only to an optimized plan. The read set keeps the scans as they were, so that a cached
// result can be checked against today's gaps.
func (s *execution) keepComplete(tree logical.Node) logical.Node {
	f := s.footprint
	if !s.completeOnly() {
		return tree
	}
	f.snap = s.snap
	if f.read.dropped = s.sourcesToDrop(f); len(f.read.dropped) == 0 {
		return tree
	}

	return logical.BottomUp(tree, func(n logical.Node) logical.Node {
		scan, ok := n.(*logical.Scan)
		if !ok || f.read.dropped[scan.Table.ID] == nil || f.isList(scan) {
			return n
		}
		return completeness.Without(scan, f.read.dropped[scan.Table.ID])
	})
}

// isList reports whether a scan may serve a row policy. Leaving rows out of a list of opt-outs would reveal others.
func (f *Footprint) isList(scan *logical.Scan) bool {
	return scan.Version != 0 && slices.Contains(f.lists, scan.Table.ID)
}

// dropsAlike reports whether complete_only leaves out the same sources as it did for a cached result.
func (s *execution) dropsAlike(cached *Footprint) bool {
	return maps.EqualFunc(s.sourcesToDrop(cached), cached.read.dropped, slices.Equal)
}
