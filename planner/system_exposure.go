package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/exposure"
	"github.com/assaydb/assay/planner/guard"
	"github.com/assaydb/assay/planner/lineage"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// survey returns one for a version of the catalog.
func (s *execution) survey(snap *catalog.Snapshot) *exposure.Survey {
	policy := s.guard.Rights().Policy()
	if snap != s.guard.Today() { // it may never be committed, so the node's cache must not learn it
		policy = new(access.Cache).Policy(snap)
	}
	under := *s
	under.guard = guard.New(policy.For(s.principal), snap)
	return &exposure.Survey{Snap: snap, Policy: policy, Bind: under.bindStoredQuery}
}

// bindStoredQuery implements exposure.Survey.Bind.
func (s *execution) bindStoredQuery(text, database string, as access.Principal) (out exposure.Query) {
	stmt, _ := sqlparse.Parse(text)
	q, ok := stmt.(sqlparse.Query)
	if !ok {
		return out
	}

	probe := s.newProbe(s.guard.Today(), as, &Request{SQL: text, Database: database})
	probe.missing = new(bool)
	probe.footprint.personalRecursion = strings.Contains(strings.ToLower(text), "recursive") // it is not run
	tree, err := probe.newBinder().Bind(q)

	out.Reads = probe.guard.Decisions(probe.footprint.Tables).Reads()
	out.Recursive = probe.footprint.personalRecursion
	out.Rejects = probe.footprint.namesRejects
	out.Identifies = err != nil || slices.ContainsFunc(probe.storing().Tracer().Trace(tree), lineage.Column.Identifies)
	if err == nil {
		for _, f := range tree.Fields() {
			out.Columns = append(out.Columns, f.Name)
		}
	}
	return out
}

func (s *execution) exposureRows() (rows [][]schema.Value) {
	for _, r := range s.survey(s.guard.Today()).Rows() {
		var row []schema.Value
		for _, text := range r.Texts() {
			row = append(row, schema.TextValue(text))
		}
		rows = append(rows, row)
	}
	return rows
}

// maxExposureWarnings keeps the answer to GRANT steward short.
const maxExposureWarnings = 20

// exposureAdded says what some accounts reach in a later version of the catalog, and did not in the statement's.
func (s *execution) exposureAdded(after *catalog.Snapshot, accounts []string) (warnings []Warning) {
	const code = "exposure-added"
	added := exposure.Added(s.survey(s.guard.Today()).Rows(accounts...), s.survey(after).Rows(accounts...))
	for _, r := range added[:min(len(added), maxExposureWarnings)] {
		warnings = append(warnings, Warning{Code: code, Message: r.String()})
	}
	if more := len(added) - maxExposureWarnings; more > 0 {
		warnings = append(warnings, Warning{Code: code, Message: fmt.Sprintf("and %d more; see assay.exposure", more)})
	}
	return warnings
}

// ExposureAdded gives the warnings of GRANT for a change of access that was made without SQL, since a snapshot. The
// caller must have checked that its principal is an administrator.
func (e *Engine) ExposureAdded(ctx context.Context, before *catalog.Snapshot, accounts []string) []Warning {
	s := &execution{Engine: e, catalog: e.catalog, accounts: e.accounts, ctx: ctx, env: &expr.Env{}}
	s.guard = guard.New(new(access.Cache).Policy(before).For(anyReader()), before)
	return s.exposureAdded(e.catalog.Snapshot(), accounts)
}
