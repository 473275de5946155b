package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/kernel/aggregate"
)

func (t *Tracer) aggregate(n *logical.Aggregate, in []Column) []Column {
	keys := t.Exprs(n.Keys, in)
	if n.Sets != nil {
		keys = append(keys, Column{})
	}

	var calls []Column
	personal := slices.ContainsFunc(in, Column.Personal)
	perPerson := slices.ContainsFunc(keys, Column.Identifies)
	for _, call := range n.Calls {
		c := aggregated(call.Spec, t.Exprs(call.Args, in))
		c.Statistic = c.Statistic || personal && !perPerson
		calls = append(calls, c)
	}
	return grouped(keys, calls)
}

// grouped returns the output of a grouping. Its rows are sure to be about single people only if a key identifies them.
// A weaver finds the other groups that have only one.
func grouped(keys, calls []Column) []Column {
	all, out := computedFrom(keys...), slices.Concat(keys, calls)
	for i, c := range out {
		switch {
		case all.Identifies() && i >= len(keys):
			out[i].about = union(c.about, all.about)
		case !all.Identifies() && !c.Identifies():
			out[i].about = nil
		}
	}
	return out
}

func aggregated(spec aggregate.Spec, args []Column) Column {
	out := computedFrom(args...)
	switch {
	case returnsCell(spec):
		if args[0].Identifies() {
			return args[0]
		}
		out.Kind = Other
	case spec.Name == "count", spec.Name == "approx_count_distinct":
		out.Kind = Other
	default:
		// The sum of one numeric identifier is that identifier.
		whole := slices.ContainsFunc(args, func(c Column) bool { return c.Kind == Identifier })
		if spec.Result.IsNumeric() && !whole {
			out.Kind = Other
		}
	}
	return out
}

func (t *Tracer) window(n *logical.Window, in []Column) []Column {
	pick := func(ordinals []int) (columns []Column) {
		for _, i := range ordinals {
			columns = append(columns, in[i])
		}
		return columns
	}
	personal := slices.ContainsFunc(in, Column.Personal)
	partition := computedFrom(pick(n.Partition)...)

	for _, call := range n.Calls {
		c := computedFrom(pick(call.Args)...)
		if spec := call.Spec.Aggregate; spec != nil {
			c = computedFrom(aggregated(*spec, pick(call.Args))) // an identifier may be that of another row
			c.Statistic = c.Statistic || personal && !partition.Identifies()
		} else if len(call.Args) == 0 && call.Spec.Name != "ntile" { // a rank counts the rows before it
			c.Statistic = personal && !partition.Identifies()
		}
		fromOtherRow := c.Identifies() || call.Spec.Aggregate == nil && c.Personal()
		if fromOtherRow && !partition.Identifies() { // LAG(value) may be another patient's
			c.about = union(c.about, t.newPerson(false))
		}
		c.about = union(c.about, partition.about)
		in = append(in, c)
	}
	return in
}
