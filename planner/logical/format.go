package logical

import (
	"fmt"
	"strings"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/window"
)

// Format renders a plan as indented text, one node per line, as in the golden files.
func Format(n Node) string {
	var b strings.Builder
	formatTree(&b, n, 0)
	return b.String()
}

func formatTree(b *strings.Builder, n Node, depth int) {
	fmt.Fprintf(b, "%s%s\n", strings.Repeat("  ", depth), describe(n))
	if barrier, ok := n.(*Barrier); ok && barrier.View != "" {
		return // the rules that apply to its owner are not the reader's business
	}
	for _, in := range n.Inputs() {
		formatTree(b, in, depth+1)
	}
}

func describe(n Node) string {
	switch n := n.(type) {
	case *Scan:
		return describeScan(n)
	case *Filter:
		return "Filter " + expr.Format(n.Cond)
	case *Project:
		return "Project " + FormatExprs(n.Exprs)
	case *Aggregate:
		var calls []string
		for _, c := range n.Calls {
			calls = append(calls, FormatCall(c.Spec, c.Args))
		}
		sets := ""
		for i, set := range n.Sets {
			sets += listPrefix(i, "sets ") + fmt.Sprint(set)
		}
		return strings.TrimRight("Aggregate by ["+FormatExprs(n.Keys)+"] "+sets+strings.Join(calls, ", "), " ")
	case *Sort:
		return "Sort " + formatKeys(n) + formatLimit(n.Count, n.Offset)
	case *Limit:
		return "Limit" + formatLimit(n.Count, n.Offset)
	case *Barrier:
		if n.View != "" {
			return "View " + n.View
		}
		return "Row policy"
	case *Distinct:
		return "Distinct"
	case *Join:
		return describeJoin(n)
	case *Generate:
		return DescribeGenerate(n.Calls, n.Outer)
	case *Union:
		return "Union"
	case *Shared:
		return fmt.Sprintf("Shared %d", n.Group)
	case *Window:
		return describeWindow(n)
	case *Values:
		if n.Source != "" {
			return "System " + n.Source
		}
		if n.Temporary != nil {
			return fmt.Sprintf("Temporary %s, %d rows", n.Temporary.Name, n.FeedRows)
		}
		return fmt.Sprintf("Values %d rows", len(n.Rows))
	}
	return fmt.Sprintf("%T", n)
}

func describeScan(n *Scan) string {
	var cols []string
	for _, f := range n.Fields() {
		cols = append(cols, f.Name)
	}

	s := "Scan " + n.Table.Name + " [" + strings.Join(cols, ", ") + "]"
	if n.Version != 0 {
		s += " at a fixed version" // its index is not for everybody
	}
	if n.RowFilter != nil {
		s += " row filter " + expr.Format(n.RowFilter)
	}
	if n.Filter != nil {
		s += " where " + expr.Format(n.Filter)
	}
	return s
}

func formatKeys(n *Sort) string {
	fields := n.Fields()
	var out []string
	for _, k := range n.Keys {
		s := fields[k.Column].Name
		if k.Desc {
			s += " DESC"
		}
		out = append(out, s)
	}
	return strings.Join(out, ", ")
}

func formatLimit(count, offset int64) string {
	s := ""
	if count >= 0 {
		s = fmt.Sprintf(" limit %d", count)
	}
	if offset > 0 {
		s += fmt.Sprintf(" offset %d", offset)
	}
	return s
}

func describeWindow(n *Window) string {
	fields := n.Input.Fields()
	s := "Window"
	for i, c := range n.Partition {
		s += listPrefix(i, " by ") + fields[c].Name
	}

	for i, k := range n.Order {
		s += listPrefix(i, " order ") + fields[k.Column].Name
		if k.Desc {
			s += " DESC"
		}
	}

	for i, c := range n.Calls {
		s += listPrefix(i, " computing ") + c.Name
	}

	if n.First.By != window.AllRows {
		s += fmt.Sprintf(" first %d by %s", n.First.Rows, n.First.By)
	}
	return s
}

func describeJoin(n *Join) string {
	s := [...]string{
		InnerJoin: "Join",
		LeftJoin:  "Left join",
		SemiJoin:  "Semi join",
		AntiJoin:  "Anti join",
		NotInJoin: "Not in join",
		AsofJoin:  "Asof join",
	}[n.Kind]
	if n.On != nil {
		s += " on " + expr.Format(n.On)
	}
	return s
}

// listPrefix returns the text that precedes element i of a list.
func listPrefix(i int, heading string) string {
	if i == 0 {
		return heading
	}
	return ", "
}
