package planner

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/naming"
	"github.com/assaydb/assay/planner/operator"
	"github.com/assaydb/assay/planner/physical"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/schema"
)

// explain returns the plan as text. With ANALYZE it also runs the plan and adds operator statistics.
func (s *execution) explain(n *sqlparse.Explain) (*Result, error) {
	s.planOnly = !n.Analyze
	plan, err := s.planQuery(n.Query)
	if err != nil {
		return nil, err
	}
	if err := s.checkNoPatientNamed(); err != nil {
		return nil, err
	}

	lines := s.planLines(plan)
	if s.footprint.restricted {
		lines = strings.Split(strings.TrimSpace(logical.Format(plan.Logical)), "\n")
		lines = append(lines, restrictedRollupLines(plan)...)
	}
	if n.Analyze && !s.req.DryRun {
		more, err := s.analyze(plan)
		if err != nil {
			return nil, err
		}
		lines = append(lines, more...)
	}
	if n.JSON {
		lines = []string{planJSON(lines)}
	}

	v := &logical.Values{Columns: []batch.Field{{Name: "plan", Type: schema.TypeVarchar}}}
	for _, l := range lines {
		v.Rows = append(v.Rows, []schema.Value{schema.TextValue(l)})
	}

	res := s.constantResult(v)
	res.Estimate = estimateOf(plan).plus(s.meter.earlier)
	return res, nil
}

// checkNoPatientNamed refuses to show a plan that has the constants of a view or function whose text is withheld. A
// plan does not show what lies within a view with its owner's rights.
func (s *execution) checkNoPatientNamed() error {
	for _, d := range s.footprint.read.definitions {
		if d.function != "" {
			if f, _ := s.guard.Function(d.function); f != nil && s.guard.WithholdsBody(f) {
				return naming.ErrWithheld(fmt.Sprintf("a plan with function %q", f.Name))
			}
			continue
		}
		v, ok := s.guard.Today().LastDefinition(d.id)
		if ok && v.IsView() && !v.Definer && s.guard.WithholdsQuery(v, d.query, v.Database) {
			return naming.ErrWithheld("a view in this plan")
		}
	}
	return nil
}

// planLines describes a plan. Its estimate includes recursive CTEs, which were planned while it was bound.
func (s *execution) planLines(plan *physical.Plan) []string {
	whole, all := *plan, estimateOf(plan).plus(s.meter.earlier)
	whole.Bytes, whole.Segments, whole.Total = all.Bytes, all.Segments, all.SegmentsTotal
	return whole.Explain()
}

// analyze runs the plan to its end, dropping the rows.
func (s *execution) analyze(plan *physical.Plan) ([]string, error) {
	if err := s.checkBytes(plan); err != nil {
		return nil, err
	}

	r, err := s.startPlan(plan)
	if err != nil {
		return nil, err
	}

	for {
		b, err := r.stream.Next(s.ctx)
		if err != nil {
			_ = r.stream.Close()
			return nil, err
		}
		if b == nil {
			break
		}
		r.returned.Add(int64(b.NumSelected()))
	}

	st, tree := r.liveStats(), r.stream.Stats()
	if s.footprint.restricted {
		return []string{fmt.Sprintf("run: rows=%d, time=%s", st.RowsReturned, st.Elapsed)}, r.stream.Close()
	}
	out := []string{fmt.Sprintf("run: rows=%d, rows scanned=%d, bytes scanned=%d, row groups=%d/%d, nodes=%d, time=%s",
		st.RowsReturned, st.RowsScanned, st.BytesScanned, st.RowGroupsTotal-st.RowGroupsPruned, st.RowGroupsTotal,
		st.Nodes, st.Elapsed)}
	return appendStatsTree(out, tree, 1), r.stream.Close()
}

func appendStatsTree(out []string, s *operator.Stats, depth int) []string {
	if s == nil {
		return out
	}

	line := strings.Repeat("  ", depth) + s.Name
	if s.Detail != "" {
		line += " " + s.Detail
	}
	if s.Node != "" {
		line += " on " + s.Node
	}

	line += fmt.Sprintf(" rows=%d batches=%d time=%s", s.Rows, s.Batches, s.Elapsed)
	if s.PeakBytes > 0 {
		line += fmt.Sprintf(" memory=%d", s.PeakBytes)
	}
	if s.SpilledBytes > 0 {
		line += fmt.Sprintf(" spilled=%d bytes in %d files", s.SpilledBytes, s.SpilledFiles)
	}
	if k := s.Scan; k != nil {
		line += fmt.Sprintf(" scanned rows=%d bytes=%d row groups=%d/%d pages=%d/%d", k.RowsScanned, k.BytesScanned,
			k.RowGroupsTotal-k.RowGroupsPruned, k.RowGroupsTotal, k.PagesTotal-k.PagesPruned, k.PagesTotal)
	}

	out = append(out, line)
	for _, in := range s.Inputs {
		out = appendStatsTree(out, in, depth+1)
	}
	return out
}
