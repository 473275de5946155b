package materialize

import (
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/summary"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// If _period is a grouping key, each row of the result depends on one period alone, whatever the aggregates. After a
// load for 2025-03, the query
//
//	SELECT test, MEDIAN(value) FROM labs GROUP BY _period, test
//
// therefore runs as the following, and its rows are cut into deliveries where the last column changes.
//
//	SELECT test, MEDIAN(value), _period FROM labs WHERE _period IN ('2025-03') GROUP BY _period, test ORDER BY 3

// maxChangedPeriods bounds the size of that predicate. Beyond it, the whole view is recomputed.
const maxChangedPeriods = 256

// grainOf returns the finest unit in which a bound query can be recomputed, and the table whose deliveries decide.
func grainOf(tree logical.Node) (_ summary.Grain, base uint32) {
	group := topAggregate(tree)
	if group == nil {
		return summary.Whole, 0
	}
	_, scan := virtualKey(group, schema.VirtualPeriodID)
	if scan == nil || scan.Version != 0 || countScans(tree, scan.Table.ID) != 1 {
		return summary.Whole, 0
	}
	if _, same := virtualKey(group, schema.VirtualSourceID); same == scan {
		return summary.BySlot, scan.Table.ID
	}
	return summary.ByPeriod, scan.Table.ID
}

// topAggregate returns the plain GROUP BY whose rows reach the result one by one, or nil.
func topAggregate(n logical.Node) *logical.Aggregate {
	switch n := n.(type) {
	case *logical.Project, *logical.Filter:
		return topAggregate(n.Inputs()[0])
	case *logical.Sort:
		if n.Count < 0 && n.Offset == 0 {
			return topAggregate(n.Input)
		}
	case *logical.Aggregate:
		if n.Sets == nil {
			return n
		}
	}
	return nil
}

// virtualKey finds the grouping key that is a virtual column, and the scan that it comes from.
func virtualKey(group *logical.Aggregate, id uint32) (int, *logical.Scan) {
	for i, key := range group.Keys {
		if scan := originOf(group.Input, key, id); scan != nil {
			return i, scan
		}
	}
	return -1, nil
}

// originOf returns the scan whose column id reaches e unchanged, through operators that treat each row by itself.
func originOf(input logical.Node, e expr.Expr, id uint32) *logical.Scan {
	column, ok := e.(*expr.Column)
	if !ok {
		return nil
	}

	switch n := input.(type) {
	case *logical.Scan:
		if n.Columns[column.Index] == id {
			return n
		}
	case *logical.Filter:
		return originOf(n.Input, e, id)
	case *logical.Project:
		return originOf(n.Input, n.Exprs[column.Index], id)
	case *logical.Barrier:
		return originOf(n.Input, e, id)
	case *logical.Window: // the filter of a period removes whole partitions
		if slices.Contains(n.Partition, column.Index) {
			return originOf(n.Input, e, id)
		}
	case *logical.Join: // with the list of a row policy
		if column.Index < len(n.Left.Fields()) {
			return originOf(n.Left, e, id)
		}
	}
	return nil
}

func countScans(n logical.Node, table uint32) (count int) {
	if scan, ok := n.(*logical.Scan); ok && scan.Table.ID == table {
		return 1
	}
	for _, in := range n.Inputs() {
		count += countScans(in, table)
	}
	return count
}

// byParts limits a query to the parts that are behind, appends the period and perhaps the source, and sorts by those.
// The root of tree must be a projection.
func byParts(tree logical.Node, grain summary.Grain, lag summary.Lag) logical.Node {
	if grain == summary.Whole {
		return tree
	}

	tree, keys := withPartKeys(tree, grain, lag)
	sorted := &logical.Sort{Input: tree, Count: -1}
	for _, key := range keys {
		sorted.Keys = append(sorted.Keys, logical.SortKey{Column: key})
	}
	return sorted
}

// withPartKeys rewrites the path down to topAggregate. It returns the output ordinals of the period and the source.
func withPartKeys(n logical.Node, grain summary.Grain, lag summary.Lag) (_ logical.Node, keys []int) {
	if group, ok := n.(*logical.Aggregate); ok {
		return limitToParts(*group, grain, lag)
	}

	input, keys := withPartKeys(n.Inputs()[0], grain, lag)
	switch n := n.(type) {
	case *logical.Filter:
		return &logical.Filter{Input: input, Cond: n.Cond}, keys
	case *logical.Project:
		out := &logical.Project{Input: input, Exprs: slices.Clone(n.Exprs), Names: slices.Clone(n.Names)}
		for i, key := range keys {
			keys[i] = len(out.Exprs)
			out.AddColumn(&expr.Column{Index: key, Name: "part", Typ: schema.TypeVarchar}, "part")
		}
		return out, keys
	}
	return input, keys // a table keeps no order
}

func limitToParts(group logical.Aggregate, grain summary.Grain, lag summary.Lag) (_ logical.Node, keys []int) {
	period, _ := virtualKey(&group, schema.VirtualPeriodID)
	source, _ := virtualKey(&group, schema.VirtualSourceID)
	keys = []int{period}
	if grain == summary.BySlot {
		keys = append(keys, source)
	}
	if lag.All {
		return &group, keys
	}

	var sourceKey expr.Expr
	if grain == summary.BySlot {
		sourceKey = group.Keys[source]
	}
	group.Input = &logical.Filter{Input: group.Input, Cond: inParts(group.Keys[period], sourceKey, grain, lag)}
	return &group, keys
}

// inParts returns the condition that a row belongs to a part that is behind. Only BySlot reads the source.
func inParts(period, source expr.Expr, grain summary.Grain, lag summary.Lag) expr.Expr {
	sources := sourcesByPeriod(lag)
	periods := slices.Sorted(maps.Keys(sources))
	if grain != summary.BySlot {
		return inTexts(period, periods...)
	}

	var slots []expr.Expr
	for _, p := range periods {
		slots = append(slots, logical.And(inTexts(period, p), inTexts(source, sources[p]...)))
	}
	if len(slots) == 1 {
		return slots[0]
	}
	return &expr.Logic{Op: expr.Or, Operands: slots}
}

func sourcesByPeriod(lag summary.Lag) map[string][]string {
	sources := map[string][]string{}
	for part := range lag.Parts {
		sources[part.Period] = append(sources[part.Period], part.Source)
	}
	return sources
}

func inTexts(column expr.Expr, texts ...string) expr.Expr {
	in := &expr.In{Operand: column}
	for _, text := range slices.Sorted(slices.Values(texts)) {
		in.List = append(in.List, schema.TextValue(text))
	}
	return in
}
