package reported

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Overlooked returns the columns of a resolved plan that may have a sign or word which it does not use or return.
func Overlooked(n logical.Node, role schema.Role, tables Tables) (out []int) {
	c := checker{handled: map[part]bool{}, budget: tables.Budget()}
	columns := c.visit(n)
	for _, o := range slices.Concat(columns...) {
		if !o.base {
			c.handled[o.part] = true
		}
	}

	overlooked := func(o origin) bool {
		return o.role == role && !o.decided && !c.handled[o.part] && tables.MayHold(o.scan, o.column)
	}
	for i, origins := range columns {
		if slices.ContainsFunc(origins, overlooked) {
			out = append(out, i)
		}
	}
	return out
}

// Find returns a probe for exactly those rows of a resolved plan in which a column has a sign or word. It returns nil
// if the column is computed in a way that has none, as a mean is.
func Find(n logical.Node, column int, role schema.Role, tables Tables) logical.Node {
	finder := tracer{tables: tables, role: role}
	rows, at := finder.traceAligned(n, column)
	if at < 0 {
		return nil
	}
	for _, measured := range []string{"=", ""} {
		rows = doubt.Where(rows, "<>", at, literal.Text(measured))
	}
	return doubt.Any(rows)
}

// loweredLimits doubts the columns that would be stored with a limit such as <5 - 3. Readers of the table could not
// tell it from a reported <2, and would take it to be at least 0.
func loweredLimits(n logical.Node, columns [][]origin, tables Tables) (doubts []doubt.Doubt) {
	fields := n.Fields()
	for i, origins := range columns {
		at := slices.IndexFunc(origins, func(o origin) bool {
			return o.base && o.lowered && o.role == schema.ComparatorRole && tables.MayHold(o.scan, o.column)
		})
		if at < 0 || !fields[i].Type.IsNumeric() {
			continue
		}

		j := judge{newFinding(origins[at], Stored, "", nil), n, tables}
		message := fmt.Sprintf("any limits (<x) in column %q may be negative after a subtraction, which the stored "+
			"value would not show; subtract when you read it, or compute with LIMITS_AS(%s, 'half')",
			j.name, QuoteName(j.name))
		test := doubt.Deferred(func() doubt.Test {
			r, value := newRelevance(j.finding, n, columns, tables), logical.ColumnRef(n, i)
			isBelow := r.isAmong(r.companion(value), false, "<", "<=")
			cond := logical.And(isBelow, r.call(">", value, literal.Int(0)))
			return j.finds(r, doubt.Any(&logical.Filter{Input: r.in.nodes[0], Cond: cond}))
		})
		figure := j.figure()
		figure.IsLowered = true
		doubts = append(doubts, doubt.Doubt{Code: doubt.Limits, Message: message, Test: test, Figure: figure})
	}
	return doubts
}

// mergedMark stands for a sign or word that was left behind when duplicates were removed. It has a digit because
// the word may have had one.
const mergedMark = "\x1e0"

// FindMerged is Find for the signs or words that DISTINCT or UNION has left behind.
func FindMerged(n logical.Node, column int, role schema.Role, tables Tables) logical.Node {
	finder := tracer{tables: tables, role: role, marksMerged: true}
	rows, at := finder.traceAligned(n, column)
	if at < 0 || !finder.merged {
		return nil
	}
	return doubt.Any(doubt.Where(rows, "=", at, literal.Text(mergedMark)))
}

// traceAligned is trace for a probe, which must pick the rows that its query does.
func (t *tracer) traceAligned(n logical.Node, column int) (logical.Node, int) {
	rows, at := t.trace(n, column)
	if at < 0 {
		return n, -1
	}
	rows, err := Align(rows, t.tables)
	if err != nil { // the plan itself fails in the same way
		return n, -1
	}
	return rows, at
}

// markMerged gives the mergedMark to the groups in which some row has a companion. The groups stay as they are.
func (t *tracer) markMerged(groups logical.Aggregate, input logical.Node, companion expr.Expr) (logical.Node, int) {
	meant := t.call("nullif", t.call("nullif", companion, literal.Text("=")), literal.Text(""))
	marked := t.call("if", t.call("is null", meant), nullText(), literal.Text(mergedMark))
	mark, err := logical.ResolveCall("min", marked)
	if err != nil {
		panic("BUG: MIN of a text does not resolve")
	}
	groups.Input, groups.Calls, t.merged = input, append(slices.Clip(groups.Calls), mark), true
	return &groups, logical.Width(&groups) - 1
}

// onlyRemovesDuplicates also recognizes DISTINCT under a collation, which shows the first spelling of each text.
func onlyRemovesDuplicates(n *logical.Aggregate) bool {
	return n.Sets == nil && !slices.ContainsFunc(n.Calls, func(c logical.Call) bool {
		return c.Spec.Name != "min" || !c.Spec.Result.IsText()
	})
}
