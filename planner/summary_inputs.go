package planner

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/bind"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// bindQuery binds the view's query and fills in r.after with what it reads.
func (r *refresh) bindQuery() (*bind.Binder, logical.Node, error) {
	s := r.exec
	read, plans := &s.footprint.read, s.plans
	read.definitions = nil // so far the view itself
	b := s.executingBinder()
	b.Principal = s.guard.Rights().Principal().Name

	tree, err := b.Bind(r.query)
	s.warn(b.Warnings)
	if err != nil {
		return nil, nil, err
	}
	var inputs []*schema.Table
	for _, d := range read.definitions {
		if t, ok := s.snap.LastDefinition(d.id); ok && !slices.Contains(inputs, t) {
			inputs = append(inputs, t)
		}
	}

	r.after = summary.State{Definition: r.before.Definition, Grain: summary.Whole}
	for _, d := range read.definitions {
		if d.function != "" {
			r.after.Functions = append(r.after.Functions, summary.Function{Name: d.function, Version: d.query})
		}
	}
	tables := r.recordInputs(inputs)
	if summary.DependsOn(s.snap, r.after.Inputs, r.table.ID) {
		return nil, nil, errs.New(errs.Meaning, "view-recursion", "materialized view %q reads itself", r.table.Name)
	}

	// A recursive CTE has run by now, and is no longer in the tree.
	if tables == 1 && s.plans == plans && s.footprint.systemTable == "" && !read.volatile {
		r.after.Grain, r.after.Base = grainOf(tree)
	}
	if r.defines {
		r.after.Automatic = r.after.Grain != summary.Whole
	}
	return b, tree, nil
}

// recordInputs returns how many of the inputs are tables other than the lists of row policies.
func (r *refresh) recordInputs(inputs []*schema.Table) (tables int) {
	policy := r.caller.Policy()
	lists := map[uint32]bool{}
	for _, p := range policy.RowPolicies() {
		if slices.ContainsFunc(inputs, func(t *schema.Table) bool { return strings.EqualFold(t.Name, p.Table.Name) }) {
			for _, read := range p.Reads {
				lists[read.Table.ID] = lists[read.Table.ID] || read.Table.ID != p.Table.ID
			}
		}
	}

	for _, t := range inputs {
		r.after.Inputs = append(r.after.Inputs, summary.NewInput(t, lists[t.ID]))
		if !t.IsView() && !lists[t.ID] {
			tables++
		}
	}
	r.after.Rules = summary.RulesDigest(r.exec.snap, policy, &r.table, r.after.Inputs)
	return tables
}
