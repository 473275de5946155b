package reported

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// labelRole is traced like a companion, but no computation loses it.
const labelRole schema.Role = "/label/"

// LabelOf returns a text that describes a column, such as its unit, over the output of the node at which the column
// begins. Otherwise it returns nil.
type LabelOf func(n logical.Node, column int) expr.Expr

// Labels returns the rows of n with more columns, and over those the label of each of some expressions. An aggregate
// has the least label of its group, and a formula one that is made of its operands' labels. The result is nil if an
// expression has no label.
func Labels(n logical.Node, values []expr.Expr, of LabelOf, tables Tables) (logical.Node, []expr.Expr) {
	t := tracer{tables: tables, role: labelRole, label: of}
	in := &inputs{nodes: []logical.Node{n}, first: logical.Width(n)}
	var labels []expr.Expr
	for _, e := range values {
		labels = append(labels, t.carry(e, in, nil))
	}
	if t.err != nil || slices.Contains(labels, nil) {
		return nil, nil
	}
	return in.nodes[0], labels
}

// KeepsUnit is false for the aggregates whose result is the same in every unit.
func KeepsUnit(aggregate string) bool {
	unitless := []string{"count", "approx_count_distinct", "regr_count", "regr_r2", "corr", "skewness", "kurtosis"}
	return !slices.Contains(unitless, aggregate)
}

// traceLabel handles the nodes at which a label differs from a companion.
func (t *tracer) traceLabel(n logical.Node, column int) (_ logical.Node, at int, done bool) {
	if e := t.label(n, column); e != nil {
		n, at = appendColumn(logical.Identity(n), e, "label")
		return n, at, true
	}

	switch n := n.(type) {
	case *logical.Scan, *logical.Values:
		return n, -1, true
	case *logical.Distinct:
		all := logical.Identity(n)
		groups := &logical.Aggregate{Input: n.Input, Keys: all.Exprs, Names: all.Names}
		return t.leastLabel(groups, all.Exprs[column])
	case *logical.Aggregate:
		if column < len(n.Keys) {
			return t.leastLabel(n, n.Keys[column])
		}
		if column >= n.FirstCallColumn() && pickAt(n, column).values == 0 {
			if !KeepsUnit(pickAt(n, column).name) {
				return n, -1, true
			}
			return t.leastLabel(n, pickAt(n, column).args...)
		}
	case *logical.Window:
		first := logical.Width(n.Input)
		if column >= first && pickAt(n, column).values == 0 && len(n.Calls[column-first].Args) > 0 {
			return t.leastLabelOfFrame(n, column-first)
		}
	}
	return n, -1, false
}

func (t *tracer) leastLabel(n *logical.Aggregate, values ...expr.Expr) (_ logical.Node, at int, done bool) {
	in := newInputs(n)
	label := t.firstLabel(values, in)
	if label == nil {
		return n, -1, true
	}
	least, err := logical.ResolveCall("min", label)
	t.err = cmp.Or(t.err, err)

	out := *n
	out.Input, out.Calls = in.nodes[0], append(slices.Clip(n.Calls), least)
	return &out, logical.Width(&out) - 1, true
}

func (t *tracer) leastLabelOfFrame(n *logical.Window, call int) (_ logical.Node, at int, done bool) {
	in, least := newInputs(n), n.Calls[call]
	if least.Spec.Aggregate == nil || !KeepsUnit(least.Spec.Aggregate.Name) {
		return n, -1, true
	}
	label := in.companion(t, least.Args[0])
	if label == nil {
		return n, -1, true
	}
	resolved, err := logical.ResolveCall("min", label)
	t.err = cmp.Or(t.err, err)

	least.Spec.Name, least.Spec.Aggregate, least.Args = "min", &resolved.Spec, least.Args[:1]
	out := againInWindow(n, least, in.nodes[0], "label", []expr.Expr{label})
	return out, len(out.Exprs) - 1, true
}

// firstLabel returns the label of the first operand that has one, or nil.
func (t *tracer) firstLabel(operands []expr.Expr, in *inputs) expr.Expr {
	return t.coalesce(t.labelsOf(operands, in))
}

func (t *tracer) labelsOf(operands []expr.Expr, in *inputs) (labels []expr.Expr) {
	for _, e := range operands {
		if e.Type().Kind == schema.Boolean {
			continue
		}
		if label := t.carry(e, in, nil); label != nil {
			labels = append(labels, label)
		}
	}
	return labels
}

func (t *tracer) coalesce(labels []expr.Expr) expr.Expr {
	switch len(labels) {
	case 0:
		return nil
	case 1:
		return labels[0]
	}
	return t.call("coalesce", labels...)
}

// maxLabelSize bounds the label of a formula, which repeats those of its operands at every level.
const maxLabelSize = 10_000

// computedLabel returns the label of a function's result, or nil. Two rows get the same one if their operands agree in
// theirs, or if both divide like by like: mg/dL / mg/dL and mmol/L / mmol/L are 1.
func (t *tracer) computedLabel(e expr.Expr, in *inputs) expr.Expr {
	labels := t.labelsOf(e.Args(), in)
	if len(labels) < 2 || isCall(e, "coalesce", "ifnull", "nullif") {
		return t.coalesce(labels)
	}

	out := labels[0]
	for _, next := range labels[1:] {
		switch {
		case isCall(e, "/", "div"):
			quotient := t.call("concat", out, literal.Text(" / "), next)
			out = t.call("if", t.call("=", out, next), literal.Text("1"), quotient)
		case isCall(e, "*"):
			out = t.call("concat", out, literal.Text(" * "), next)
		default:
			out = t.call("concat_ws", literal.Text(" + "), next, t.call("nullif", out, next))
		}
	}
	out = t.call("if", t.call("is null", e), nullText(), out)
	if expr.Size(out, maxLabelSize) >= maxLabelSize {
		t.err = errTooDeep()
		return nullText()
	}
	return out
}
