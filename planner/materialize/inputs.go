package materialize

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/store"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/errcode"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// bindQuery gives r.Table the columns of the view's query, and fills in r.after with what that reads.
func (r *Refresh) bindQuery() (logical.Node, error) {
	p := r.path
	plans := p.Reads().Plans
	readsClock := false // or RAND; Reads.Volatile is then left with attached files, whose changes the catalog records
	p.Binder.Volatile = &readsClock
	tree, err := p.BindComputed(store.Source{Query: r.Query, Names: r.Before.Columns}, &r.Table)
	if err != nil {
		return nil, err
	}

	read := p.Reads()
	var inputs []*schema.Table
	for _, id := range read.Definitions {
		if t, ok := p.Snap.LastDefinition(id); ok && !slices.Contains(inputs, t) {
			inputs = append(inputs, t)
		}
	}
	r.after = summary.State{Definition: r.Before.Definition, Grain: summary.Whole, Functions: read.Functions}
	tables := r.recordInputs(inputs)
	if summary.DependsOn(p.Snap, r.after.Inputs, r.Table.ID) {
		return nil, errs.New(errs.Meaning, errcode.ViewRecursion, "materialized view %q reads itself", r.Table.Name)
	}

	changesByItself := readsClock || read.SystemTable != ""
	if changesByItself && r.Defines && r.after.Automatic {
		return nil, errs.New(errs.Meaning, "view-volatile", "%q cannot be kept current: its query reads the clock, "+
			"the connection, RAND or a system table", r.Table.Name).
			WithHint("write CREATE SNAPSHOT VIEW to keep its rows until REFRESH, or CREATE VIEW to compute them " +
				"for each query")
	}

	// A recursive CTE has run by now, and is no longer in the tree.
	if tables == 1 && read.Plans == plans && !changesByItself && !read.Volatile {
		r.after.Grain, r.after.Base = grainOf(tree)
	}
	return tree, nil
}

// recordInputs returns how many of the inputs are tables other than the lists of row policies.
func (r *Refresh) recordInputs(inputs []*schema.Table) (tables int) {
	policy := r.Caller.Policy()
	lists := map[uint32]bool{}
	if list, ok := r.path.Snap.OptOutList(); ok {
		lists[list.ID] = true
	}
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
	r.after.Rules = summary.RulesDigest(r.path.Snap, policy, &r.Table, r.after.Inputs)
	return tables
}
