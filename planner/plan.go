package planner

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// newSteps returns a budget for planning, which also ends the work when the statement is cancelled.
func (s *execution) newSteps() *steps.Budget {
	return steps.New(cmp.Or(s.req.Debug.Steps, steps.Limit), func() error { return s.ctx.Err() })
}

// planQuery binds and plans a query.
func (s *execution) planQuery(q sqlparse.Query) (_ *physical.Plan, err error) {
	defer s.env.Steps.Begin().End(&err)
	s.rollupUse = rollupsForAnswers
	b := s.probingBinder()
	tree, err := s.bindQuery(b, q)
	if err != nil {
		return nil, err
	}
	if s.footprint.hidesRows || s.req.Caller != nil {
		tree = withFixedOrder(tree)
	}
	plan, err := s.planTree(b, tree)
	return plan, s.withCorrection(err, q)
}

// bindQuery binds a query and raises its warnings. Whatever depends on the catalog but not on the rows that are read
// belongs here, because a cached result goes through it again once the catalog has changed.
func (s *execution) bindQuery(b *bind.Binder, q sqlparse.Query) (logical.Node, error) {
	b.Filters, b.WideQuotients = s.req.boundFilters(), s.wideQuotients
	if s.footprint.Kind != "explain" {
		b.SignSuffix = s.req.SignSuffix
	}
	tree, err := b.Bind(q)
	s.footprint.origins, s.footprint.named, s.footprint.addedSigns = b.Origins, b.Named, b.AddedSigns
	s.showsDivision = b.ShowsDivision
	s.warn(b.Warnings)
	if err != nil {
		return nil, err
	}
	s.doubtBareNumbers(b, tree)
	s.warnOfUnchosenStudy()
	if b.OnDoubt != nil {
		s.doubtExtracts()
	}
	if s.req.Caller != nil {
		return s.guard.ConcealFrom(s.guard.Rights().Policy().For(*s.req.Caller), tree)
	}
	return tree, nil
}

// planTree plans a bound tree, and decides on the warnings that depend on its rows.
func (s *execution) planTree(b *bind.Binder, tree logical.Node) (_ *physical.Plan, err error) {
	defer s.env.Steps.Begin().End(&err)
	if err := cmp.Or(s.checkOneStudy(tree), s.refuseUnchosenStudy(), s.refuseMistakes(b.Warnings...)); err != nil {
		return nil, err
	}
	plan, err := s.optimize(b, tree)
	if err != nil {
		return nil, err
	}
	s.probes = 0 // each round of a recursion has a plan, and must not use up the probes of the next
	return plan, s.resolveDoubts(b, plan)
}

// optimize applies the rules to a bound tree and builds its physical plan.
func (s *execution) optimize(b *bind.Binder, tree logical.Node) (*physical.Plan, error) {
	tree, err := s.applyRules(b, tree)
	if err != nil {
		return nil, err
	}
	return s.planPhysical(tree)
}

// applyRules returns the final logical plan, and records what it reads.
func (s *execution) applyRules(b *bind.Binder, tree logical.Node) (_ logical.Node, err error) {
	defer s.env.Steps.Begin().End(&err)
	debug := s.debug()
	rules := slices.DeleteFunc(logical.Rules(s.columnSizes), func(r logical.Rule) bool {
		// column pruning waits until common subplans are final
		return r.Name == "prune" || r.Name == "share" && debug.NoShare
	})
	if debug.NoRules {
		rules = logical.RequiredRules()
	} else if !debug.NoLookups {
		tree, rules = s.inlineLookups(b, tree, rules)
	}

	if s.footprint.restricted {
		tree = logical.SealBarriers(tree)
	}
	s.env.NoCheapTests = debug.NoCheapTests
	tree = logical.Optimize(tree, s.env, rules)
	s.footprint.addScans(tree)
	if err := s.footprint.checkNotErased(s.snap, s.footprint.read.scans); err != nil {
		return nil, err
	}
	tree = s.keepComplete(tree)
	s.recordTree(tree)
	if tree, err = s.withCurrentViews(tree); err != nil {
		return nil, err
	}

	tables := systemTables{
		snap:      s.snap,
		mysql:     s.session.MySQLDialect(),
		env:       s.env,
		guard:     s.guard,
		footprint: s.footprint,
		visible:   s.visibleQueries,
		clients:   s.connectionRows,
		queries:   s.queries,
		retired:   s.retired,
		coverage:  s.coverage,
		rejects:   s.rejects,
		fillAudit: s.fillAudit,
		history:   s.fillHistory,
		fillUsage: s.fillUsage,
		exposure:  s.exposureRows,
		ofStudy:   s.studyTables,
	}
	return tables.populate(b, tree)
}

// planPhysical chooses the segments and the operators for a tree from applyRules.
func (s *execution) planPhysical(tree logical.Node) (_ *physical.Plan, err error) {
	defer s.env.Steps.Begin().End(&err)
	debug := s.debug()
	opts := physical.Options{
		Steps:            s.env.Steps,
		Query:            s.planID(),
		Past:             s.snapshotAt,
		Measure:          func(t *schema.Table) (measure.Columns, bool) { return measure.Of(s.snap, t) },
		Zone:             s.req.Zone,
		Memory:           s.limits.MemoryBytes,
		Disabled:         s.settings()[disableVariable].S,
		NoPrune:          debug.NoPrune,
		NoMetadata:       debug.NoMetadata || debug.NoRules,
		NoPreAggregation: debug.NoPreAggregation || debug.NoRules,
		NoReorder:        debug.NoReorder,
		NoRowShuffle:     debug.NoRowShuffle,
		NoEager:          debug.NoEager || debug.NoRules,
		NoTopN:           debug.NoTopN,
		NoWindowJoin:     debug.NoWindowJoin || debug.NoRules,
		LazySegments:     debug.LazySegments,
		ExactBytes:       s.meter.limits.HasBudget(),
		Nodes:            s.scatter.Nodes(),
		Exchange:         debug.Exchange,
		Reuse:            s.reusesPartials(),
		WholeSources:     s.wholeSources(debug),
		Rollups:          s.rollupOptions(debug),
	}
	if s.mayReadIndex(tree, debug) {
		opts.Index = s.index
	}
	if s.statistics != nil {
		opts.Column = func(t *schema.Table, column uint32) (physical.ColumnStats, bool) {
			return s.statistics.ColumnStats(s.ctx, s.snap, t, column)
		}
		opts.SegmentBytes = func(seg *schema.Segment, columns []uint32) (int64, bool) {
			if t, ok := s.snap.TableByID(seg.Table); ok && seg.Location != "" && opts.ExactBytes {
				return s.statistics.AttachedBytes(s.ctx, t, seg, columns)
			}
			return s.statistics.SegmentBytes(s.ctx, seg, columns)
		}
	}
	if s.snap.HasCold() {
		opts.IsCold = s.snap.IsCold
	}

	if debug.NoRules {
		return physical.Build(tree, s.snap, opts)
	}
	plan, err := s.buildPhysical(tree, opts)
	// An optimization must not cause a refusal. A file of an index counts whole, even if it spans other months too.
	if err == nil && len(plan.Indexed) > 0 && !s.affords(plan) {
		opts.Index = nil
		plan, err = s.buildPhysical(tree, opts)
	}
	if err == nil && plan.ScansTwice && !s.affords(plan) {
		opts.NoSecondScan = true
		return s.buildPhysical(tree, opts)
	}
	return plan, err
}

func (s *execution) recordTree(tree logical.Node) {
	if s.req.Footprint != nil || s.trail != nil {
		s.footprint.snap, s.footprint.trees = s.snap, append(s.footprint.trees, tree)
	}
}

// wholeSources returns physical.Options.WholeSources.
func (s *execution) wholeSources(debug Debug) func([]*fragment.Scan) bool {
	if debug.NoSources {
		return nil
	}
	return func(scans []*fragment.Scan) bool { return debug.AnySources || s.scatter.ReadsWholeSources(scans) }
}

// buildPhysical plans tree. If that exhausts the steps, it does without the strategies that rewrite or repeat a part.
func (s *execution) buildPhysical(tree logical.Node, opts physical.Options) (plan *physical.Plan, err error) {
	defer opts.Steps.Begin().End(&err)
	if opts.Steps.Try(func() { plan, err = s.buildInlining(tree, opts, true) }) {
		return plan, err
	}
	opts.NoEager, opts.NoReorder, opts.NoWindowJoin, opts.NoSecondScan = true, true, true, true
	return s.buildInlining(tree, opts, false)
}

// buildInlining inlines common subplans and replans until all that remain are worthwhile, or without that plans once.
func (s *execution) buildInlining(tree logical.Node, opts physical.Options, inlines bool) (*physical.Plan, error) {
	first, scansTwice := logical.PruneColumns(tree), false
	for pruned := first; ; pruned = logical.PruneColumns(tree) {
		plan, err := physical.Build(pruned, s.snap, opts)
		if err != nil {
			return nil, err
		}
		scansTwice = scansTwice || plan.ScansTwice // a second scan may be why a subplan is no longer common
		if len(plan.Inline) == 0 || !inlines {
			plan.ScansTwice = scansTwice
			plan.Logical = first // what was inlined depends on the data
			if plan.ReadsRollups() || len(plan.Indexed) > 0 {
				plan.FromSegments = func() (*physical.Plan, error) {
					rows := opts
					rows.Rollups, rows.Index, rows.Query, rows.Steps = nil, nil, s.planID(), s.newSteps()
					return s.buildPhysical(tree, rows)
				}
			}
			if len(plan.Broadcasts) > 0 {
				plan.Replan = func(stage int) (*fragment.Plan, error) {
					return s.replan(tree, opts, plan.Broadcasts[stage])
				}
			}
			return plan, nil
		}
		tree = logical.Unshare(tree, plan.Inline)
	}
}

// replan implements fragment.Plan.Replan. It returns nil for a join that cannot be shuffled, such as one without keys.
func (s *execution) replan(tree logical.Node, opts physical.Options, side physical.BuildSide) (*fragment.Plan, error) {
	if side == "" || slices.Contains(opts.Oversized, side) {
		return nil, nil
	}
	opts.Steps = s.newSteps() // the statement's own may be in use on another goroutine
	opts.Oversized = append(slices.Clone(opts.Oversized), side)
	plan, err := s.buildPhysical(tree, opts)
	if err != nil || slices.Contains(slices.Collect(maps.Values(plan.Broadcasts)), side) {
		return nil, err
	}
	return plan.Plan, nil
}

// executingBinder returns a binder that can run recursive CTEs. If the statement only plans, it estimates them.
func (s *execution) executingBinder() *bind.Binder {
	b := s.newBinder()
	b.Run = func(tree logical.Node, yield func([]schema.Value) error) error { return s.runToEnd(b, tree, yield) }
	if s.req.DryRun || s.planOnly {
		b.PlanOnly = true
		b.Run = func(tree logical.Node, _ func([]schema.Value) error) error { return s.estimateRound(b, tree) }
	}
	return b
}

// estimateRound adds a part of a recursive CTE to the statement's estimate.
func (s *execution) estimateRound(b *bind.Binder, tree logical.Node) error {
	plan, err := s.planTree(b, tree)
	if err != nil {
		return err
	}
	s.meter.earlier = s.meter.earlier.plus(estimateOf(plan))

	w := Warning{Code: "recursive-estimate", Message: "the estimate includes one round of each recursive expression; " +
		"every further round reads again, and counts toward limits and budgets"}
	if len(s.footprint.read.scans) > 0 && !slices.Contains(s.warnings, w) {
		s.addWarning(w)
	}
	return nil
}

// runToEnd runs a part of the statement and passes its rows to yield.
func (s *execution) runToEnd(b *bind.Binder, tree logical.Node, yield func([]schema.Value) error) (err error) {
	if tree, err = s.traceRecursion(tree); err != nil {
		return err
	}
	plan, err := s.planTree(b, tree)
	if err != nil {
		return err
	}
	s.footprint.keepOnlyScans()
	return s.readPlan(plan, yield)
}

// readPlan runs a plan to its end and passes its rows to yield.
func (s *execution) readPlan(plan *physical.Plan, yield func([]schema.Value) error) (err error) {
	if err := s.checkBytes(plan); err != nil {
		return err
	}

	stream, err := s.runPlan(plan)
	if err != nil {
		return err
	}
	defer func() {
		m, tally := s.meter, stream.Stats()
		m.earlier = m.earlier.plus(Estimate{tally.Total().BytesScanned, plan.Segments, plan.Total})
		m.earlierScan = m.withEarlier(tally)
		err = errors.Join(err, stream.Close())
	}()

	for {
		rows, err := stream.Next(s.ctx)
		if err = cmp.Or(err, s.refuseMistakesInRows()); rows == nil || err != nil {
			return err
		}
		if err := bind.EachRow(rows, yield); err != nil {
			return err
		}
	}
}

// columnSizes implements logical.Sizes.
func (s *execution) columnSizes(t *schema.Table, column uint32) (rows, distinct int64) {
	if s.statistics == nil {
		return 0, 0
	}
	stats, _ := s.statistics.ColumnStats(s.ctx, s.snap, t, column)
	return s.snap.Totals(t.ID).Rows, stats.Distinct
}
