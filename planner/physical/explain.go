package physical

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/planner/fragment"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
	"github.com/assaydb/assay/storage/schema"
)

// Explain writes the plan as lines: the estimate, then each stage as a tree.
func (p *Plan) Explain() []string {
	out := []string{fmt.Sprintf("estimate: bytes=%d, segments=%d/%d", p.Bytes, p.Segments, p.Total)}
	for _, s := range p.Stages {
		if p.Origin(s.Stage) != s.Stage {
			continue
		}

		where := "where the segments are"
		if s.BySource {
			where = "each source on one node"
		}
		switch {
		case s.Stage == 0 || p.SharedNumber(s.Stage) > 0 && !p.isDistributed(s.Root):
			where = "coordinator"
		case s.Output.Kind == fragment.Broadcast:
			where += ", to every node"
		case s.Output.Kind == fragment.Hash:
			where += ", cut between nodes"
		case p.readsShuffle(s.Root) && !s.BySource:
			where = "a share on each node"
		}

		if k := p.SharedNumber(s.Stage); k > 0 {
			where += fmt.Sprintf(", shared %d", k)
		}
		out = append(out, fmt.Sprintf("stage %d (%s)", s.Stage, where))
		out = p.appendTree(out, s.Root, 1)
	}
	for _, note := range p.Rollups {
		out = append(out, note.String())
	}
	for _, table := range p.Indexed {
		out = append(out, "index by test of "+table+": read in place of the small deliveries")
	}
	return out
}

// readsShuffle reports whether a stage reads hash-partitioned rows.
func (p *Plan) readsShuffle(n fragment.Node) bool {
	r, ok := drivingLeaf(n).(*fragment.Receive)
	return ok && p.Stages[r.Stage].Output.Kind == fragment.Hash
}

// isDistributed reports whether a stage runs on many nodes.
func (p *Plan) isDistributed(n fragment.Node) bool {
	_, ok := drivingLeaf(n).(*fragment.Scan)
	return ok || p.readsShuffle(n)
}

// drivingLeaf returns the leaf reached by following first inputs.
func drivingLeaf(n fragment.Node) fragment.Node {
	for len(n.Inputs()) > 0 {
		n = n.Inputs()[0]
	}
	return n
}

func (p *Plan) appendTree(out []string, n fragment.Node, depth int) []string {
	out = append(out, strings.Repeat("  ", depth)+p.describe(n))
	for _, in := range n.Inputs() {
		out = p.appendTree(out, in, depth+1)
	}
	return out
}

func (p *Plan) describe(n fragment.Node) string {
	switch n := n.(type) {
	case *fragment.Scan:
		return p.describeScan(n)
	case *fragment.Filter:
		return "Filter " + expr.Format(n.Cond)
	case *fragment.SetAside:
		return "Set aside rows without " + expr.Format(n.Key)
	case *fragment.Project:
		list := make([]string, len(n.Exprs))
		for i, e := range n.Exprs {
			list[i] = expr.Format(e)
		}
		return "Project " + strings.Join(list, ", ")
	case *fragment.Aggregate:
		return describeAggregate(n)
	case *fragment.Sort:
		s := "Sort " + describeKeys(n.Input, n.Keys) + describeLimit(n.Limit, n.Offset)
		if n.Ties > 0 {
			s += " with ties"
		}
		return s
	case *fragment.Window:
		return describeWindow(n)
	case *fragment.Limit:
		return "Limit" + describeLimit(n.Count, n.Offset)
	case *fragment.HashJoin:
		s := describeJoin(n)
		if rows, ok := p.joinRows[n]; ok {
			s += fmt.Sprintf(" rows~%d", rows)
		}
		return s
	case *fragment.Generate:
		return logical.DescribeGenerate(n.Calls, n.Outer)
	case *fragment.Expand:
		return describeExpand(n)
	case *fragment.Union:
		return "Union"
	case *fragment.Values:
		if n.Feed != nil {
			return "Values streamed"
		}
		return fmt.Sprintf("Values rows=%d", len(n.Rows))
	case *fragment.Receive:
		if k := p.SharedNumber(n.Stage); k > 0 {
			return fmt.Sprintf("Receive stage %d, reads shared %d", n.Stage, k)
		}
		s := fmt.Sprintf("Receive stage %d", n.Stage)
		if len(n.Keys) > 0 {
			s += " merging " + describeKeys(n, n.Keys)
		}
		return s
	}
	return strings.TrimPrefix(fmt.Sprintf("%T", n), "*fragment.")
}

// coldSegments counts the segments that a scan reads from the mirror.
func (p *Plan) coldSegments(n *fragment.Scan) (cold int) {
	if p.isCold == nil {
		return 0
	}
	count := func(seg *schema.Segment) bool {
		if !seg.IsRollup && !seg.IsIndex && p.isCold(seg.Delivery, seg.ID) {
			cold++
		}
		return true
	}

	for i := range n.Segments {
		count(&n.Segments[i])
	}
	if n.Source != nil {
		n.Source.All()(count)
	}
	return cold
}

func (p *Plan) describeScan(n *fragment.Scan) string {
	var cols []string
	for _, f := range n.Fields() {
		cols = append(cols, f.Name)
	}

	cost := p.scans[n]
	s := fmt.Sprintf("Scan %s [%s] segments=%d/%d bytes<=%d", n.Table.Name, strings.Join(cols, ", "), cost.segments,
		cost.total, cost.bytes)
	if cold := p.coldSegments(n); cold > 0 {
		s += fmt.Sprintf(" cold=%d", cold)
	}
	if n.PreAggregation.Totals != nil {
		s += " by totals"
	}
	if n.PreAggregation.ByValue {
		s += " by value"
	}
	if n.Filter != nil {
		s += " where " + expr.Format(n.Filter)
	}
	return s
}

func describeAggregate(n *fragment.Aggregate) string {
	mode := [...]string{fragment.Partial: "partial", fragment.Final: "final", fragment.Complete: "complete"}[n.Mode]
	fields := n.Input.Fields()
	var keys, calls []string
	for _, k := range n.Keys {
		keys = append(keys, fields[k].Name)
	}

	for _, c := range n.Calls {
		if c.Disjoint {
			c.Name += " within sources"
		}
		calls = append(calls, c.Name)
	}

	s := "Aggregate " + mode
	if len(keys) > 0 {
		s += " by " + strings.Join(keys, ", ")
	}
	if len(calls) > 0 {
		s += " computing " + strings.Join(calls, ", ")
	}
	return s
}

func describeJoin(n *fragment.HashJoin) string {
	s := "Hash join " + n.Kind.String()
	for i := range n.ProbeKeys {
		s += map[bool]string{true: " on ", false: " and "}[i == 0] + expr.Format(n.ProbeKeys[i]) + " = " +
			expr.Format(n.BuildKeys[i])
	}
	if n.Cond != nil {
		s += " where " + expr.Format(n.Cond)
	}
	if n.Nearest != nil {
		s += " first by " + describeKeys(n.Build, n.Nearest)
	}
	return s
}

func describeKeys(n fragment.Node, keys []fragment.SortKey) string {
	fields := n.Fields()
	var out []string
	for _, k := range keys {
		s := fields[k.Column].Name
		if k.Desc {
			s += " DESC"
		}
		out = append(out, s)
	}
	return strings.Join(out, ", ")
}

func describeLimit(count, offset int64) string {
	s := ""
	if count >= 0 {
		s = fmt.Sprintf(" limit %d", count)
	}
	if offset > 0 {
		s += fmt.Sprintf(" offset %d", offset)
	}
	return s
}

func describeExpand(n *fragment.Expand) string {
	fields := n.Input.Fields()
	sets := make([]string, len(n.Sets))
	for i, s := range n.Sets {
		var names []string
		for _, k := range s {
			names = append(names, fields[k].Name)
		}
		sets[i] = "(" + strings.Join(names, ", ") + ")"
	}
	return fmt.Sprintf("Grouping sets %s", strings.Join(sets, ", "))
}

func describeWindow(n *fragment.Window) string {
	s := "Window"
	var parts, calls []string
	fields := n.Input.Fields()
	for _, c := range n.Partition {
		parts = append(parts, fields[c].Name)
	}

	for _, c := range n.Calls {
		calls = append(calls, c.Name)
	}

	if len(parts) > 0 {
		s += " by " + strings.Join(parts, ", ")
	}
	if n.Peers > 0 {
		s += " order " + describeKeys(n.Input, n.Order[:n.Peers])
	}
	if len(calls) > 0 {
		s += " computing " + strings.Join(calls, ", ")
	}
	if n.First.By != window.AllRows {
		s += fmt.Sprintf(" first %d by %s", n.First.Rows, n.First.By)
	}
	return s
}
