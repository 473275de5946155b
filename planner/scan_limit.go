package planner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// checkBytes enforces the limits of one statement on a plan's estimate, before the plan reads anything.
func (s *execution) checkBytes(p *physical.Plan) error { return s.checkEstimate(estimateOf(p)) }

func (s *execution) checkEstimate(next Estimate) error {
	s.meter.asked = true
	if err := s.checkMaxBytes(next); err != nil {
		return err
	}
	err := s.checkQueryBudget(next)
	s.meter.refused = err != nil
	return err
}

// affords reports whether a plan would pass all limits and budgets.
func (s *execution) affords(p *physical.Plan) bool {
	return s.checkMaxBytes(estimateOf(p)) == nil && s.checkQueryBudget(estimateOf(p)) == nil &&
		s.usage.Check(s.usageKey(), s.meter.limits, s.meter.unreserved(p.Bytes)) == nil
}

func (s *execution) checkMaxBytes(next Estimate) error {
	all := next.plus(s.meter.earlier)
	if s.footprint.restricted {
		return checkRestrictedBytes(all.Bytes, s.limits.MaxBytes)
	}
	limit := stricterLimit(s.limits.MaxBytes, s.req.MaxBytes)
	if limit <= 0 || all.Bytes <= limit {
		return nil
	}
	e := errs.New(errs.Limit, errcode.ScanLimitExceeded,
		"the query would read up to %d bytes of %s, and %d are allowed (max_bytes)",
		all.Bytes, plural.Count(all.Segments, "segment"), limit).
		WithHint("filter on a partition or sort column, name fewer columns, or raise max_bytes")
	e.Estimate = new(errs.Estimate(all))
	return e
}

func (s *execution) checkQueryBudget(next Estimate) error {
	limit := s.meter.limits.ScanBytesPerQuery
	next.Bytes += s.meter.charged
	if limit == 0 || next.Bytes <= limit {
		return nil
	}
	return s.refuseScan(errs.Limit, errcode.ScanLimitExceeded, next,
		fmt.Errorf("user %q may read %d bytes in one query (MAX_SCAN_BYTES_PER_QUERY)", s.caller().Name, limit))
}

func (s *execution) budgetError(exceeded *usage.Exceeded, next Estimate) error {
	e := s.refuseScan(errs.Busy, "quota-exceeded", next, exceeded)
	e.MySQL = 1226
	return e
}

func (s *execution) refuseScan(kind errs.Kind, code string, estimate Estimate, why error) *errs.Error {
	e := errs.New(kind, code, "the query would read too much: %w", why)
	if !s.footprint.restricted {
		e = errs.New(kind, code, "the query would read up to %d bytes, but %w", estimate.Bytes, why)
		e.Estimate = new(errs.Estimate(estimate))
	}
	return e.WithHint("%s", s.narrowingHint())
}

// narrowingHint names the columns by which a filter skips segments, as far as the caller can use them.
func (s *execution) narrowingHint() string {
	const raise = "ask an administrator for a larger budget"
	if s.req.Caller != nil {
		return raise
	}

	var advice []string
	for _, scan := range s.footprint.read.scans {
		if scan.today {
			continue
		}
		if text := narrowingColumns(scan.Table, s.guard.Access(scan.Table)); !slices.Contains(advice, text) {
			advice = append(advice, text)
		}
	}
	return strings.Join(advice, "") + "name fewer columns, or " + raise
}

func narrowingColumns(t *schema.Table, a bind.Access) string {
	usable := func(ids []uint32) (names []string) {
		for _, id := range ids {
			if a.Visible && a.Refusal == nil && !a.Hidden[id] && a.Masks[id] == nil {
				names = append(names, logical.ColumnField(t, id).Name)
			}
		}
		return slices.Compact(names)
	}

	var partition []uint32
	for _, p := range t.PartitionBy {
		partition = append(partition, p.Column)
	}
	if names := usable(partition); len(names) > 0 {
		return fmt.Sprintf("filter %s on its partition column %s, ", t.Name, strings.Join(names, " or "))
	}
	if names := usable([]uint32{schema.VirtualPeriodID, schema.VirtualSourceID}); len(names) > 0 {
		return fmt.Sprintf("filter %s on %s, ", t.Name, strings.Join(names, " or "))
	}
	return ""
}

func (e Estimate) plus(o Estimate) Estimate {
	return Estimate{e.Bytes + o.Bytes, e.Segments + o.Segments, e.SegmentsTotal + o.SegmentsTotal}
}
