package planner

import (
	"cmp"
	"time"

	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

// runQuery plans a query and starts it.
func (s *execution) runQuery(q sqlparse.Query) (*Result, error) {
	q, seconds := withoutSleep(q)
	if err := s.sleep(seconds); err != nil {
		return nil, err
	}

	s.footprint.snap, s.footprint.read.isQuery = s.snap, true
	if s.results == nil || s.req.DryRun || s.bypassesCache() {
		return s.planAndStart(q)
	}
	return s.runCached(q)
}

func (s *execution) planAndStart(q sqlparse.Query) (*Result, error) {
	plan, err := s.planQuery(q)
	if err != nil {
		return nil, err
	}
	return s.startWidening(q, plan)
}

func (s *execution) startQuery(plan *physical.Plan, deferred bool) (_ *Result, err error) {
	res := &Result{Fields: plan.Fields, Estimate: estimateOf(plan).plus(s.meter.earlier)}
	if s.req.DryRun {
		res.source = &constantRows{end: s.end, done: s.planStats(plan)}
		return res, nil
	}

	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}
	if deferred {
		res.source = &deferredRows{exec: s, plan: plan}
		return res, nil
	}
	if s.meter.unreserved(plan.Bytes) > 0 {
		s.trail.beforeReservation()
	}
	res.source, err = s.startPlan(plan)
	return res, err
}

// startPlan waits for admission and starts the plan.
func (s *execution) startPlan(plan *physical.Plan) (*queryRows, error) {
	stream, err := s.runPlan(plan)
	if err != nil {
		return nil, err
	}

	return &queryRows{
		execution: s,
		stream:    stream,
		plan:      plan,
		maxRows:   stricterLimit(s.limits.MaxRows, s.req.MaxRows),
	}, nil
}

// withSelectLimit applies sql_select_limit to a query without LIMIT.
func (s *execution) withSelectLimit(q sqlparse.Query) sqlparse.Query {
	v, ok := s.settings()["sql_select_limit"]
	if !ok {
		return q
	}

	limit := &sqlparse.Limit{Count: &sqlparse.Literal{Kind: sqlparse.IntegerLiteral, Text: v.String()}}
	switch n := q.(type) {
	case *sqlparse.Select:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	case *sqlparse.SetOperation:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	case *sqlparse.Rows:
		out := *n
		out.Limit = cmp.Or(n.Limit, limit)
		return &out
	}
	return q
}

// applyMaxExecutionTime enforces max_execution_time, unless the request has its own timeout.
func (s *execution) applyMaxExecutionTime() {
	v, ok := s.settings()["max_execution_time"]
	if !ok || s.req.Timeout > 0 || v.I <= 0 {
		return
	}
	limit := time.Duration(min(v.I, int64(s.limits.Timeout/time.Millisecond))) * time.Millisecond
	s.addTimeout(limit, errs.New(errs.Timeout, "query-timeout",
		"the query ran longer than the session's max_execution_time of %s", limit))
}
