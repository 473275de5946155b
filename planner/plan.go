package planner

import (
	"errors"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// planQuery binds and plans a query.
func (s *execution) planQuery(q sqlparse.Query) (*physical.Plan, error) {
	b := s.executingBinder()
	tree, err := b.Bind(q)
	s.warn(b.Warnings)
	if err != nil {
		return nil, err
	}
	if s.footprint.hidesRows {
		tree = withFixedOrder(tree)
	}
	return s.planTree(b, tree)
}

// planTree optimizes a bound tree and builds its physical plan.
func (s *execution) planTree(b *bind.Binder, tree logical.Node) (_ *physical.Plan, err error) {
	debug := s.debug()
	rules := slices.DeleteFunc(logical.Rules(s.columnSizes), func(r logical.Rule) bool {
		// column pruning waits until common subplans are final
		return r.Name == "prune" || r.Name == "share" && debug.NoShare
	})
	if debug.NoRules {
		rules = logical.RequiredRules()
	}

	if s.footprint.restricted {
		tree = logical.SealBarriers(tree)
	}
	s.env.NoCheapTests = debug.NoCheapTests
	tree = logical.Optimize(tree, s.env, rules)
	if s.req.Footprint != nil || s.trail != nil {
		s.footprint.snap, s.footprint.trees = s.snap, append(s.footprint.trees, tree)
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
		rejects:   s.rejects,
		fillAudit: s.fillAudit,
	}
	if tree, err = tables.populate(b, tree); err != nil {
		return nil, err
	}

	opts := physical.Options{
		Query:            s.planID(),
		Past:             s.snapshotAt,
		Zone:             s.req.Zone,
		Memory:           s.limits.MemoryBytes,
		Disabled:         s.settings()[disableVariable].S,
		NoPrune:          debug.NoPrune,
		NoMetadata:       debug.NoMetadata || debug.NoRules,
		NoPreAggregation: debug.NoPreAggregation || debug.NoRules,
		NoReorder:        debug.NoReorder,
		NoEager:          debug.NoEager || debug.NoRules,
		NoTopN:           debug.NoTopN,
		NoWindowJoin:     debug.NoWindowJoin || debug.NoRules,
		LazySegments:     debug.LazySegments,
		Nodes:            s.scatter.Nodes(),
		Exchange:         debug.Exchange,
	}
	if s.statistics.files != nil {
		opts.Column = func(t *schema.Table, column uint32) (physical.ColumnStats, bool) {
			return s.statistics.columnStats(s.ctx, s.snap, t, column)
		}
		opts.SegmentBytes = func(seg *schema.Segment, columns []uint32) (int64, bool) {
			return s.statistics.segmentBytes(s.ctx, seg, columns)
		}
	}

	if debug.NoRules {
		return physical.Build(tree, s.snap, opts)
	}
	plan, err := s.buildPhysical(tree, opts)
	if err == nil && plan.ScansTwice && s.checkBytes(plan) != nil { // an optimization must not cause a refusal
		opts.NoSecondScan = true
		return s.buildPhysical(tree, opts)
	}
	return plan, err
}

// buildPhysical plans tree, inlining common subplans and replanning until all that remain are worthwhile.
func (s *execution) buildPhysical(tree logical.Node, opts physical.Options) (*physical.Plan, error) {
	first := logical.PruneColumns(tree)
	for pruned := first; ; pruned = logical.PruneColumns(tree) {
		plan, err := physical.Build(pruned, s.snap, opts)
		if err != nil {
			return nil, err
		}
		if len(plan.Inline) == 0 {
			plan.Logical = first // what was inlined depends on the data
			return plan, nil
		}
		tree = logical.Unshare(tree, plan.Inline)
	}
}

// checkBytes enforces max_bytes on the estimate, before any data is read.
func (s *execution) checkBytes(p *physical.Plan) error {
	if s.footprint.restricted {
		return checkRestrictedBytes(p.Bytes, s.limits.MaxBytes)
	}

	limit := stricterLimit(s.limits.MaxBytes, s.req.MaxBytes)
	if limit <= 0 || p.Bytes <= limit {
		return nil
	}
	e := errs.New(errs.Limit, "scan-limit-exceeded",
		"the query would read up to %d bytes of %s, and %d are allowed (max_bytes)",
		p.Bytes, plural.Count(p.Segments, "segment"), limit).
		WithHint("filter on a partition or sort column, name fewer columns, or raise max_bytes")
	e.Estimate = &errs.Estimate{Bytes: p.Bytes, Segments: p.Segments, SegmentsTotal: p.Total}
	return e
}

// admit acquires the statement's permit. One permit covers all the plans it runs.
func (s *execution) admit(plan *physical.Plan) error {
	if s.release != nil {
		return nil
	}
	permit, err := s.queue.Acquire(s.ctx, s.principal.Name, plan.Bytes <= shortQueryBytes)
	if err == nil {
		s.release = permit.Release
	}
	return err
}

// executingBinder returns a binder that can run recursive CTEs, unless the statement only plans.
func (s *execution) executingBinder() *bind.Binder {
	b := s.newBinder()
	if !s.req.DryRun && !s.planOnly {
		b.Run = func(tree logical.Node) ([][]schema.Value, error) { return s.materialize(b, tree) }
	}
	return b
}

// materialize runs a subquery to completion and returns its rows.
func (s *execution) materialize(b *bind.Binder, tree logical.Node) (_ [][]schema.Value, err error) {
	plan, err := s.planTree(b, tree)
	if err != nil {
		return nil, err
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}
	if err := s.admit(plan); err != nil {
		return nil, err
	}

	stream, err := s.scatter.Run(s.ctx, plan.Plan)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, stream.Close()) }()
	return s.collectRows(stream)
}

func (s *execution) collectRows(stream operator.Stream) ([][]schema.Value, error) {
	var out [][]schema.Value
	bytes := 0
	for {
		b, err := stream.Next(s.ctx)
		if b == nil || err != nil {
			return out, err
		}

		b = b.Compact()
		for r := range b.Len {
			row := make([]schema.Value, len(b.Cols))
			for i, c := range b.Cols {
				row[i] = c.Value(r)
				bytes += 80 + len(row[i].S)
			}
			out = append(out, row)
		}

		if bytes > bind.MaxRecursionBytes {
			return nil, errs.New(errs.Limit, "recursion-limit-exceeded",
				"the rows of a recursive expression take more than %d MiB", bind.MaxRecursionBytes>>20).
				WithHint("select fewer columns, or end it earlier")
		}
	}
}

// columnSizes implements logical.Sizes.
func (s *execution) columnSizes(t *schema.Table, column uint32) (rows, distinct int64) {
	if s.statistics.files == nil {
		return 0, 0
	}
	stats, _ := s.statistics.columnStats(s.ctx, s.snap, t, column)
	return s.snap.Totals(t.ID).Rows, stats.Distinct
}
