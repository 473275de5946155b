package planner

import (
	"math"
	"slices"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/lookup"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
)

// inlineLookups puts mapping tables into a bound tree, and adds the rule that does the same for cohorts. A
// statement that stores rows keeps its joins, so that its pieces stay small.
func (s *execution) inlineLookups(
	b *bind.Binder, tree logical.Node, rules []logical.Rule,
) (logical.Node, []logical.Rule) {
	if !s.footprint.read.isQuery && s.footprint.Kind != "explain" {
		return tree, rules
	}
	in := &lookup.Inliner{Tables: lookupTables{s, b}, Cache: &s.lookups}
	if s.footprint.hidesRows {
		at := slices.IndexFunc(rules, func(r logical.Rule) bool { return r.Name == "merge" })
		rules = slices.Insert(rules, at, logical.Rule{Name: "cohorts", Apply: in.Cohorts})
	}
	return in.Mappings(tree), rules
}

// lookupTables implements lookup.Tables.
type lookupTables struct {
	*execution
	binder *bind.Binder
}

func (t lookupTables) Rows(scan *logical.Scan) int64 {
	if t.isBehind(scan) { // the cache of lookups knows only the versions of stored rows
		return math.MaxInt64
	}
	return t.guard.Today().Totals(scan.Table.ID).Rows
}

func (t lookupTables) Version(scan *logical.Scan) string { return t.versionOfTable(scan) }

func (t lookupTables) DependOn(plan logical.Node) {
	t.footprint.addScans(plan)
	t.recordTree(plan)
}

func (t lookupTables) Read(tree logical.Node, yield func(*batch.Batch)) (err error) {
	defer t.env.Steps.BeginApart().End(&err) // its cost must not depend on whether the table is cached
	plan, err := t.untraced().optimize(t.binder, tree)
	if err != nil {
		return err
	}
	ctx := expr.WithWarnings(t.ctx, &expr.Warnings{})
	stream, err := t.scatter.Run(ctx, plan.Plan)
	if err != nil {
		return err
	}
	defer stream.Close() //nolint:errcheck // the outcome is known
	for {
		rows, err := stream.Next(ctx)
		if rows == nil || err != nil {
			return err
		}
		yield(rows.Compact())
	}
}

// withoutTables returns a filter that passes at least the same rows. What outlives a statement must not keep each
// version of a cohort or a mapping table alive.
func withoutTables(filter expr.Expr) expr.Expr {
	if filter == nil || !expr.CarriesTable(filter) {
		return filter
	}
	return logical.And(slices.DeleteFunc(slices.Clone(expr.Conjuncts(filter)), expr.CarriesTable)...)
}
