package doubt

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Most probes ask whether a table has some kind of row, and judge each of its rows alone. If such a probe has found
// nothing, then after a load it need read only the new deliveries.

// drivingScan returns the scan whose rows a probe judges one by one, or nil. The probe then has a row exactly if it has
// one over some part of that scan.
func drivingScan(probe logical.Node) *logical.Scan {
	n := withoutCount(probe)
	for {
		switch x := n.(type) {
		case *logical.Project, *logical.Filter, *logical.Barrier, *logical.Join: // a join matches each left row alone
			n = x.Inputs()[0]
		case *logical.Scan:
			if x.Version != 0 || countScans(probe, x.Table.ID) > 1 {
				return nil
			}
			return x
		default:
			return nil
		}
	}
}

// withoutCount returns n for MoreThan(0, n), and any other probe as it is.
func withoutCount(probe logical.Node) logical.Node {
	n := probe
	for p, ok := n.(*logical.Project); ok; p, ok = n.(*logical.Project) {
		n = p.Input
	}
	filter, ok := n.(*logical.Filter)
	if !ok {
		return probe
	}
	count, ok := filter.Input.(*logical.Aggregate)
	if !ok || len(count.Fields()) != 1 || len(count.Calls) != 1 || count.Calls[0].Spec.Name != "count" {
		return probe
	}
	if isPositive, _ := Where(count, ">", 0, integer(0)).(*logical.Filter); len(count.Calls[0].Args) > 0 ||
		!expr.Equal(filter.Cond, isPositive.Cond) {
		return probe
	}
	return count.Input
}

func countScans(n logical.Node, table uint32) (scans int) {
	if scan, ok := n.(*logical.Scan); ok && scan.Table.ID == table {
		return 1
	}
	for _, in := range n.Inputs() {
		scans += countScans(in, table)
	}
	return scans
}

// withinSlots returns a probe whose driving scan reads only some sources and periods. Both lists are sorted sets.
func withinSlots(probe logical.Node, driving *logical.Scan, sources, periods []string) logical.Node {
	if probe != logical.Node(driving) {
		if countScans(probe, driving.Table.ID) == 0 {
			return probe
		}
		return logical.MapInputs(probe, func(in logical.Node) logical.Node {
			return withinSlots(in, driving, sources, periods)
		})
	}

	narrow := *driving
	narrow.Columns = slices.Clone(driving.Columns)
	isAmong := func(id uint32, texts []string) expr.Expr {
		if !slices.Contains(narrow.Columns, id) {
			narrow.Columns = append(narrow.Columns, id)
		}
		field := logical.ColumnField(narrow.Table, id)
		column := &expr.Column{Index: slices.Index(narrow.Columns, id), Name: field.Name, Typ: field.Type}
		in := &expr.In{Operand: column}
		for _, text := range texts {
			in.List = append(in.List, schema.TextValue(text))
		}
		return in
	}
	conds := []expr.Expr{isAmong(schema.VirtualSourceID, sources), isAmong(schema.VirtualPeriodID, periods)}
	if driving.Filter != nil {
		conds = append(conds, expr.Conjuncts(driving.Filter)...)
	}
	narrow.Filter = logical.And(conds...)
	return &narrow
}
