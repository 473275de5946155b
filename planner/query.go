package planner

import (
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/planner/system"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// runQuery plans a query and starts it.
func (s *execution) runQuery(q sqlparse.Query) (*Result, error) {
	plan, err := s.planQuery(q)
	if err != nil {
		return nil, err
	}
	res := &Result{Fields: plan.Fields, Estimate: estimateOf(plan)}
	if s.req.DryRun {
		res.source = &constantRows{end: s.end, done: s.planStats(plan)}
		return res, nil
	}
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}
	res.source, err = s.startPlan(plan)
	return res, err
}

// startPlan waits for admission and starts the plan.
func (s *execution) startPlan(plan *physical.Plan) (*queryRows, error) {
	if err := s.admit(plan); err != nil {
		return nil, err
	}
	stream, err := s.scatter.Run(s.ctx, plan.Plan)
	if err != nil {
		return nil, err
	}
	return &queryRows{execution: s, stream: stream, plan: plan, maxRows: stricterLimit(s.limits.MaxRows, s.req.MaxRows)}, nil
}

// admit acquires the statement's permit. One permit covers all the plans it runs.
func (s *execution) admit(plan *physical.Plan) error {
	if s.release != nil {
		return nil
	}
	permit, err := s.queue.Acquire(s.ctx, s.req.Principal.Name, plan.Bytes <= shortQueryBytes)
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

// planQuery binds and plans a query.
func (s *execution) planQuery(q sqlparse.Query) (*physical.Plan, error) {
	b := s.executingBinder()
	tree, err := b.Bind(q)
	s.warn(b.Warnings)
	if err != nil {
		return nil, err
	}
	return s.planTree(b, tree)
}

// planTree optimizes a bound tree and builds its physical plan.
func (s *execution) planTree(b *bind.Binder, tree logical.Node) (_ *physical.Plan, err error) {
	rules := slices.DeleteFunc(logical.Rules(), func(r logical.Rule) bool {
		return r.Name == "prune" || r.Name == "share" && s.req.Debug.NoShare // column pruning waits until common subplans are final
	})
	if s.req.Debug.NoRules {
		rules = logical.Required()
	}
	tree = logical.Optimize(tree, s.env, rules)
	if tree, err = s.populate(b, tree); err != nil {
		return nil, err
	}
	opts := physical.Options{
		Query: s.planID(), Past: s.snapshotAt, Zone: s.req.Zone, Memory: s.limits.MemoryBytes,
		NoPrune: s.req.Debug.NoPrune, NoMetadata: s.req.Debug.NoMetadata || s.req.Debug.NoRules, NoPreAggregation: s.req.Debug.NoPreAggregation || s.req.Debug.NoRules,
		NoReorder: s.req.Debug.NoReorder, NoEager: s.req.Debug.NoEager || s.req.Debug.NoRules, LazySegments: s.req.Debug.LazySegments, Nodes: s.scatter.Nodes(), Exchange: s.req.Debug.Exchange,
	}
	if s.statistics.files != nil {
		opts.Column = func(t *schema.Table, column uint32) (physical.ColumnStats, bool) {
			return s.statistics.columnStats(s.ctx, s.snap, t, column)
		}
		opts.SegmentBytes = func(seg *schema.Segment, columns []uint32) (int64, bool) {
			return s.statistics.segmentBytes(s.ctx, seg, columns)
		}
	}
	if s.req.Debug.NoRules {
		return physical.Build(tree, s.snap, opts)
	}
	return s.buildPhysical(tree, opts)
}

// buildPhysical plans tree, inlining common subplans and replanning until all that remain are worthwhile.
func (s *execution) buildPhysical(tree logical.Node, opts physical.Options) (*physical.Plan, error) {
	for {
		plan, err := physical.Build(logical.Narrow(tree), s.snap, opts)
		if err != nil || len(plan.Inline) == 0 {
			return plan, err
		}
		tree = logical.Apart(tree, plan.Inline)
	}
}

func estimateOf(p *physical.Plan) Estimate {
	return Estimate{Bytes: p.Bytes, Segments: p.Segments, SegmentsTotal: p.Total}
}

// checkBytes enforces max_bytes on the estimate, before any data is read.
func (s *execution) checkBytes(p *physical.Plan) error {
	limit := stricterLimit(stricterLimit(s.limits.MaxBytes, s.req.MaxBytes), p.PolicyLimit())
	if limit <= 0 || p.Bytes <= limit {
		return nil
	}
	e := errs.New(errs.Limit, "scan-limit-exceeded", "the query would read up to %d bytes of %s, and %d are allowed (max_bytes)", p.Bytes, plural.Count(p.Segments, "segment"), limit).
		WithHint("filter on a partition or sort column, name fewer columns, or raise max_bytes")
	e.Estimate = &errs.Estimate{Bytes: p.Bytes, Segments: p.Segments, SegmentsTotal: p.Total}
	return e
}

// stricterLimit returns the stricter of two limits, where 0 means none.
func stricterLimit(a, b int64) int64 {
	if a <= 0 || b > 0 && b < a {
		return b
	}
	return a
}

// planStats returns the statistics that are known from planning alone.
func (s *execution) planStats(p *physical.Plan) Stats {
	return Stats{SegmentsTotal: p.Total, SegmentsPruned: p.Total - p.Segments, Elapsed: s.now().Sub(s.started), Nodes: 1, Cache: s.cacheStatus()}
}

func (s *execution) cacheStatus() string {
	if s.req.Cache == "bypass" {
		return "bypass"
	}
	return "miss"
}

// constantResult returns a result with precomputed rows.
func (s *execution) constantResult(v *logical.Values) *Result {
	out := &constantRows{end: s.end, done: Stats{RowsReturned: int64(len(v.Rows)), Elapsed: s.now().Sub(s.started), Nodes: 1, Cache: s.cacheStatus()}}
	if len(v.Rows) > 0 {
		out.rows = rowsBatch(v)
	}
	return &Result{Fields: v.Columns, source: out}
}

func (s *execution) useDatabase(n *sqlparse.Use) (*Result, error) {
	for _, d := range []string{"", system.Database, "information_schema"} {
		if equalFold(n.Database, d) {
			return s.constantResult(&logical.Values{}), nil
		}
	}
	return nil, sqlparse.Errorf(s.req.SQL, n.Pos, errs.Meaning, "unknown-database", 1049, "there is no database %q", n.Database).
		WithHint("the databases are %s and information_schema", system.Database)
}
