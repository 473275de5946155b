package units

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Meaning says what a table is: one of results, or a mapping table.
type Meaning struct {
	Columns measure.Columns
	Mapping bool

	MaskedTest bool
}

type role uint8

const (
	value role = iota
	unit
	test
	factor        // of a mapping table
	standardValue // a value times a factor
	standardUnit  // or the standard code, which has only one unit
	bestValue     // standard where it is mapped, so that one code can have several units
	bestUnit
)

// An origin is a role in one scan. Those of mapping tables have no scan, since a view combines two.
type origin struct {
	role role
	scan *logical.Scan
	from provenance // of a value
}

// provenance says from which rows a value comes.
type provenance uint8

const (
	ownRow     provenance = iota
	otherUnits            // another row, as by LAG, that may have another unit
	otherTests            // and another test
	checked               // an aggregate, whose units have been examined
)

// rows describes the output of a node.
type rows struct {
	columns [][]origin
	fixed   []origin // equal in all rows

	compared []mixture // comparisons so far, for which a later condition or key may yet settle the unit
}

type checker struct {
	tables   map[*schema.Table]Meaning
	mixtures []mixture
}

func (c *checker) visit(n logical.Node) rows {
	out := rows{columns: make([][]origin, len(n.Fields()))}
	if b, ok := n.(*logical.Barrier); ok && b.View != "" { // its reader may know nothing of its tables
		return out
	}

	var in rows
	for _, input := range n.Inputs() {
		r := c.visit(input)
		in.columns, in.fixed = append(in.columns, r.columns...), append(in.fixed, r.fixed...)
		in.compared = append(in.compared, r.compared...)
	}
	if _, isPolicy := n.(*logical.Barrier); isPolicy {
		in.compared = nil
	}
	for _, e := range logical.Expressions(n) {
		in.compared = append(in.compared, in.comparisons(e)...)
	}
	out.fixed = in.fixed

	switch n := n.(type) {
	case *logical.Scan:
		c.scanOrigins(n, out.columns)
	case *logical.Project:
		for i, e := range n.Exprs {
			out.columns[i] = in.origins(e)
		}
		setBestOrigins(n, out.columns)
	case *logical.Generate:
		copy(out.columns[n.Generated():], in.columns[n.Generated()-n.Shift():])
	case *logical.Union:
		for i, origins := range in.columns {
			out.columns[i%len(out.columns)] = slices.Concat(out.columns[i%len(out.columns)], origins)
		}
	case *logical.Aggregate:
		in.compared = settle(in.compared, c.visitAggregate(n, in, out.columns))
	case *logical.Window:
		c.visitWindow(n, in, out.columns)
	case *logical.Sort:
		c.checkRanking(n, in, in.fixed)
		copy(out.columns, in.columns)
	default:
		for _, condition := range logical.Expressions(n) {
			in.restrict(condition)
		}
		copy(out.columns, in.columns)
		out.fixed = in.fixed
	}
	out.compared = settle(in.compared, in.fixed)
	return out
}

func (c *checker) scanOrigins(n *logical.Scan, out [][]origin) {
	m := c.tables[n.Table]
	set := func(column string, o origin) {
		if i := n.Table.Column(column); i >= 0 && i < len(out) {
			out[i] = []origin{o}
		}
	}

	if m.Mapping {
		set("factor", origin{role: factor})
		set("code", origin{role: standardUnit})
		set("standard_unit", origin{role: standardUnit})
		return
	}
	set(m.Columns.Value, origin{role: value, scan: n})
	set(m.Columns.Unit, origin{role: unit, scan: n})
	set(m.Columns.Test, origin{role: test, scan: n})
}

// origins returns those of an expression's value.
func (r *rows) origins(e expr.Expr) (out []origin) {
	if column, ok := e.(*expr.Column); ok {
		if column.Index >= len(r.columns) { // of an outer query
			return nil
		}
		return r.columns[column.Index]
	}
	if e.Type().Kind == schema.Boolean {
		return nil
	}

	operands, varying := e.Args(), 0
	choice, chooses := e.(*expr.Case)
	if chooses {
		operands = slices.DeleteFunc(append(slices.Clone(choice.Thens), choice.Else), isNil)
	}
	for _, operand := range operands {
		for _, o := range r.origins(operand) {
			if !slices.Contains(out, o) {
				out = append(out, o)
			}
		}
		if !isConstant(operand) {
			varying++
		}
	}

	if chooses && slices.ContainsFunc(choice.Whens, r.readsUnit) { // it picks one unit, or converts by hand
		return slices.DeleteFunc(out, origin.isValue)
	}
	call, ok := e.(*expr.Call)
	if !ok || varying < 2 || call.Name != "*" && call.Name != "/" {
		return out
	}
	// A value times another column, or divided by one such as the reference limit, has lost its unit.
	at := slices.IndexFunc(out, func(o origin) bool { return o.role == value })
	if at >= 0 && slices.Contains(out, origin{role: factor}) {
		return []origin{{role: standardValue, scan: out[at].scan}}
	}
	return nil
}

func isConstant(e expr.Expr) bool { return len(expr.Columns(e)) == 0 }

func isNil(e expr.Expr) bool { return e == nil }

// readsUnit reports whether a condition depends on a local or standard unit.
func (r *rows) readsUnit(condition expr.Expr) bool {
	return slices.ContainsFunc(expr.Columns(condition), func(i int) bool {
		return i < len(r.columns) && slices.ContainsFunc(r.columns[i], func(o origin) bool {
			return o.role == unit || o.role == standardUnit || o.role == bestUnit
		})
	})
}

// restrict notes what a condition fixes, and lets columns that it equates stand for each other.
func (r *rows) restrict(condition expr.Expr) {
	for _, e := range expr.Conjuncts(condition) {
		operands := e.Args()
		switch e := e.(type) {
		case *expr.In:
			if e.Negate || len(e.List) != 1 {
				continue
			}
			operands = operands[:1]
		case *expr.Call:
			if e.Name != "=" && e.Name != "<=>" && e.Name != "is null" {
				continue
			}
		default:
			continue
		}

		varying := slices.DeleteFunc(slices.Clone(operands), isConstant)
		if len(varying) == 1 {
			r.fixed = slices.Concat(r.fixed, r.origins(varying[0]))
		} else if len(varying) == 2 {
			r.equate(varying[0], varying[1])
		}
	}
}

func (r *rows) equate(a, b expr.Expr) {
	labels := slices.DeleteFunc(slices.Concat(r.origins(a), r.origins(b)), origin.isValue)
	for _, e := range []expr.Expr{a, b} {
		if column, ok := e.(*expr.Column); ok && column.Index < len(r.columns) {
			r.columns[column.Index] = slices.Concat(r.columns[column.Index], labels)
			if slices.ContainsFunc(labels, func(o origin) bool { return slices.Contains(r.fixed, o) }) {
				r.fixed = slices.Concat(r.fixed, labels)
			}
		}
	}
}

func (o origin) isValue() bool {
	return o.role == value || o.role == standardValue || o.role == bestValue
}

// visitAggregate returns what the rows of a group agree in.
func (c *checker) visitAggregate(n *logical.Aggregate, in rows, out [][]origin) []origin {
	known := slices.Clone(in.fixed)
	for i, key := range n.Keys {
		out[i] = in.origins(key)
		if !slices.ContainsFunc(n.Sets, func(set []int) bool { return !slices.Contains(set, i) }) {
			known = append(known, out[i]...)
		}
	}

	// Whoever counts or lists the units of each group sees for themselves whether there are several.
	for _, call := range n.Calls {
		if len(call.Args) > 0 && (call.Spec.Distinct || call.Spec.Name == "histogram") {
			known = append(known, slices.DeleteFunc(slices.Clone(in.origins(call.Args[0])),
				func(o origin) bool { return o.role == test })...)
		}
	}
	for i, call := range n.Calls {
		out[n.FirstCallColumn()+i] = c.visitCall(call.Spec.Name, call.Args, in, known)
	}
	return known
}

func (c *checker) visitWindow(n *logical.Window, in rows, out [][]origin) {
	copy(out, in.columns)
	known := slices.Clone(in.fixed)
	for _, key := range n.Partition {
		known = append(known, in.columns[key]...)
	}
	c.checkRanking(n, in, known)
	for i, call := range n.Calls {
		name := "any_value" // LAG and the like pick one row
		if call.Spec.Aggregate != nil {
			name = call.Spec.Aggregate.Name
		}
		out[len(in.columns)+i] = c.visitCall(name, logical.SelectColumns(n.Input, call.Args).Exprs, in, known)
		out[len(in.columns)+i] = fromOtherRows(out[len(in.columns)+i], known)
	}
}

// visitCall checks an aggregate whose groups agree in known, and returns the origins of its result.
func (c *checker) visitCall(name string, args []expr.Expr, in rows, known []origin) (result []origin) {
	switch name {
	case "count", "approx_count_distinct", "regr_count", "group_concat", "histogram":
		return nil
	case "any_value", "arg_min", "arg_max":
		if len(args) == 0 {
			return nil
		}
		return in.origins(args[0])
	}

	for _, e := range args {
		for _, o := range in.origins(e) {
			if o.isValue() {
				c.mixtures = append(c.mixtures, settle([]mixture{{origin: o, verb: "aggregated"}}, known)...)
				o.from = checked
				result = append(result, o)
			}
		}
	}
	return result
}
