package lookup

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Cohorts moves the lists of people that row policies admit into the row filters of their scans. It is a rule, and
// follows the pushdown of predicates.
func (in *Inliner) Cohorts(n logical.Node, _ *expr.Env) logical.Node {
	return logical.BottomUp(n, func(n logical.Node) logical.Node {
		policy, ok := n.(*logical.Barrier)
		if !ok || policy.View != "" {
			return n
		}
		columns, ok := policy.Input.(*logical.Project)
		if !ok {
			return n
		}
		if scan := in.filteredScan(columns.Input); scan != nil {
			return &logical.Project{Input: scan, Exprs: columns.Exprs, Names: columns.Names}
		}
		return n
	})
}

// filteredScan returns nil unless n is a scan below semi joins with such lists.
func (in *Inliner) filteredScan(n logical.Node) *logical.Scan {
	j, ok := n.(*logical.Join)
	if !ok || j.Kind != logical.SemiJoin || j.On == nil {
		scan, _ := n.(*logical.Scan)
		return scan
	}
	scan, list := in.filteredScan(j.Left), onlyScan(j.Right)
	if scan == nil || list == nil {
		return nil
	}
	keys, listed := personKeys(j.On, scan.Output)
	if keys == nil {
		return nil
	}

	members := logical.PruneColumns(logical.SelectColumns(j.Right, listed))
	cohort := in.constant(members, list, 1, func() (string, error) { return in.readCohort(members) })
	if cohort == "" {
		return nil
	}
	out := *scan
	out.RowFilter = logical.And(scan.RowFilter,
		&expr.Call{Name: expr.InCohort, Operands: append(keys, person.Constant(cohort)), Typ: schema.TypeBoolean})
	return &out
}

// personKeys returns a row's identifier and source, and the list's columns for them, if a join compares just those.
func personKeys(on expr.Expr, leftWidth int) (keys []expr.Expr, listed []int) {
	for _, term := range expr.Conjuncts(on) {
		key, column := compared(term, leftWidth)
		if key == nil || term.(*expr.Call).Name != "=" || key.Type() != schema.TypeVarchar || !expr.Infallible(key) {
			return nil, nil
		}
		keys, listed = append(keys, key), append(listed, column)
	}
	canonical, ok := keys[0].(*expr.Call)
	if !ok || canonical.Name != expr.CanonicalIdentifier || len(keys) > 2 {
		return nil, nil
	}
	keys[0] = canonical.Operands[0]
	return append(keys, person.Constant(""))[:2], listed
}

// onlyScan returns the scan below some projections, if nothing but its table decides their rows. A sealed expression,
// which may read the clock, is fallible.
func onlyScan(n logical.Node) *logical.Scan {
	switch n := n.(type) {
	case *logical.Scan:
		if expr.Infallible(n.Filter) && expr.Infallible(n.RowFilter) {
			return n
		}
	case *logical.Project:
		if !slices.ContainsFunc(n.Exprs, func(e expr.Expr) bool { return !expr.Infallible(e) }) {
			return onlyScan(n.Input)
		}
	}
	return nil
}

func (in *Inliner) readCohort(members logical.Node) (string, error) {
	var cohort subject.CohortBuilder
	err := in.Tables.Read(members, func(b *batch.Batch) {
		identifiers, sources := b.Cols[0], batch.NewConst(schema.TextValue(""), b.Len)
		if len(b.Cols) > 1 {
			sources = b.Cols[1]
		}
		for row := range b.Len {
			if !identifiers.IsNull(row) && !sources.IsNull(row) {
				cohort.Add(sources.Bytes(row), identifiers.Bytes(row))
			}
		}
	})
	return string(cohort.Cohort()), err
}
