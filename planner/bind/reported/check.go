package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Use is what a statement does with a number.
type Use uint8

// The uses. The last three apply to the output of a plan.
const (
	compared Use = iota
	aggregated
	grouped
	counted // only tested for NULL, which is right for a limit
	Returned
	Stored
	Deferred // left to the reader of a view
)

// part is a companion in one scan.
type part struct {
	scan   *logical.Scan
	column int
}

// origin says that a value derives from a companion, or from the base column of one.
type origin struct {
	part
	role     schema.Role
	base     bool
	computed bool // the value has lost the companion on its way
	picked   bool // by ARG_MIN or ARG_MAX
}

func (o origin) samePart(other origin) bool { return o.part == other.part }

type finding struct {
	origin
	use  Use
	name string // of the value where it is used
}

type checker struct {
	findings []finding
	handled  map[part]bool // read by a condition, a grouping key or an aggregate
	ranked   []origin      // they decide which rows a top N or a window takes
}

// Check returns a doubt for each column of a resolved plan that is used without a companion that may hold values.
// output says what becomes of its rows.
func Check(n logical.Node, output Use, tables Tables) []doubt.Doubt {
	c := checker{handled: map[part]bool{}}
	columns := c.visit(n)
	delivered := map[part]bool{}
	for i, origins := range columns {
		for _, o := range origins {
			if o.base {
				c.record(o, output, outputName(n, i))
			} else {
				delivered[o.part] = true
			}
		}
	}

	var out []doubt.Doubt
	for _, f := range c.findings {
		if c.handled[f.part] || f.use == Deferred || f.use == output && delivered[f.part] {
			continue
		}
		c.handled[f.part] = true // one warning is enough
		if len(out) < maxDoubts && tables.MayHold(f.scan, f.column) {
			f.picked = f.picked && !slices.ContainsFunc(c.ranked, f.samePart)
			out = append(out, f.doubt(n, columns, tables))
		}
	}
	return out
}

// doubt looks for a limit or word among the rows that reach the root of a plan, whose columns have some origins.
func (f finding) doubt(root logical.Node, columns [][]origin, tables Tables) doubt.Doubt {
	d, t := f.warning(), f.scan.Table
	base, _ := t.Base(t.Columns[f.column])
	d.AddStage(doubt.Follow(root, func(n logical.Node) *doubt.Rows {
		if !doubt.Shows(n, f.scan) {
			return nil
		}
		return doubt.NewRows(t, doubt.Where(n, "is not null", f.column), []int{base})
	}), doubt.Any)

	switch {
	case d.Early && f.use == Returned: // a query that only shows its first rows is its own best probe
		if probes := f.inOutput(root, columns, tables); probes != nil {
			d.Stages, d.Early = [][]logical.Node{probes}, false
		}
	case f.picked && f.use >= Returned && len(d.Stages) > 0: // the rows that were not picked change nothing
		if probes := f.inOutput(root, columns, tables); probes != nil {
			d.Stages = append(d.Stages, probes)
		}
	}
	return d
}

// inOutput returns probes for a limit or word in the answer itself, or nil if one may get lost on its way. They keep
// all columns, since those break ties.
func (f finding) inOutput(root logical.Node, columns [][]origin, tables Tables) (probes []logical.Node) {
	for i, origins := range columns {
		if slices.ContainsFunc(origins, f.samePart) {
			finder := tracer{tables: tables, role: f.role}
			wide, at := finder.traceAligned(root, i)
			if at < 0 || finder.lost {
				return nil
			}
			probes = append(probes, doubt.Where(wide, "is not null", at))
		}
	}
	return probes
}

// maxDoubts bounds the work for SUMMARIZE of a wide table.
const maxDoubts = 24

// visit records the uses within a plan, and returns the origins of each output column.
func (c *checker) visit(n logical.Node) [][]origin {
	if b, ok := n.(*logical.Barrier); ok && b.View == "" { // the reader neither wrote nor knows a policy's conditions
		policy := checker{handled: map[part]bool{}}
		return policy.visit(b.Input)
	}

	var in [][]origin
	for _, input := range n.Inputs() {
		in = append(in, c.visit(input)...)
	}

	for _, column := range doubt.RankedBy(n) {
		c.ranked = append(c.ranked, in[column]...)
	}

	out := make([][]origin, len(n.Fields()))
	switch n := n.(type) {
	case *logical.Scan:
		scanOrigins(n, out)
	case *logical.Values:
		if n.Temporary != nil {
			scanOrigins(&logical.Scan{Table: n.Temporary}, out)
		}
	case *logical.Project:
		for i, e := range n.Exprs {
			out[i] = c.origins(e, in)
			for k, o := range out[i] {
				if o.computed && namedCompanion(n, i, o.role) >= 0 {
					out[i][k].computed = false
				}
			}
		}
	case *logical.Generate:
		copy(out[n.Generated():], in[n.Generated()-n.Shift():])
	case *logical.Union:
		for i, origins := range in {
			out[i%len(out)] = merge(out[i%len(out)], origins)
		}
	case *logical.Aggregate:
		c.visitAggregate(n, in, out)
	case *logical.Window:
		copy(out, in)
		for i, call := range n.Calls {
			name := ""
			if call.Spec.Aggregate != nil {
				name = call.Spec.Aggregate.Name
			}
			out[len(in)+i] = c.visitCall(name, false, logical.SelectColumns(n.Input, call.Args).Exprs, in)
		}
	default:
		copy(out, in)
		for _, condition := range logical.Expressions(n) {
			c.use(condition, compared, in)
		}
	}
	return out
}

func scanOrigins(n *logical.Scan, out [][]origin) {
	for i, column := range n.Table.Columns {
		if base, role := n.Table.Base(column); base >= 0 {
			out[i] = []origin{{part: part{n, i}, role: role}}
			out[base] = append(out[base], origin{part: part{n, i}, role: role, base: true})
		}
	}
}

func (c *checker) visitAggregate(n *logical.Aggregate, in, out [][]origin) {
	for i, key := range n.Keys {
		c.use(key, grouped, in)
		out[i] = c.origins(key, in)
	}
	signed := signsOfPercentiles(n, in)
	isSigned := func(f finding) bool { return slices.ContainsFunc(signed, f.samePart) }
	for i, call := range n.Calls {
		known := len(c.findings)
		out[n.FirstCallColumn()+i] = c.visitCall(call.Spec.Name, call.Spec.Distinct, call.Args, in)
		if isPercentile(call.Spec.Name) {
			c.findings = append(c.findings[:known], slices.DeleteFunc(c.findings[known:], isSigned)...)
		}
	}
}

func isPercentile(name string) bool { return name == "percentile_cont" || name == "median" }

// signsOfPercentiles returns the comparators that PERCENTILE_SIGN reads. That settles the percentiles beside it, but
// not a mean.
func signsOfPercentiles(n *logical.Aggregate, in [][]origin) (signs []origin) {
	for _, call := range n.Calls {
		if isPercentile(call.Spec.Name) {
			for _, i := range expr.Columns(call.Args[0]) {
				signs = merge(signs, in[i])
			}
		}
	}
	return slices.DeleteFunc(signs, func(o origin) bool { return o.base || o.role != schema.ComparatorRole })
}

// visitCall handles an aggregate, or with an empty name another window function.
func (c *checker) visitCall(name string, distinct bool, args []expr.Expr, in [][]origin) (result []origin) {
	use := aggregated
	if name == "count" && !distinct {
		use = counted
	}
	picksRow := name == "" || name == "any_value" || name == "arg_min" || name == "arg_max"
	for i, e := range args {
		if picksRow && i == 0 {
			result = slices.Clone(c.origins(e, in))
		} else {
			c.use(e, use, in)
		}
	}
	for i := range result {
		result[i].picked = result[i].picked || name == "arg_min" || name == "arg_max"
	}
	return result
}

// origins returns those of an expression's value, and records the conditions within it.
func (c *checker) origins(e expr.Expr, in [][]origin) (out []origin) {
	if column, ok := e.(*expr.Column); ok {
		return in[column.Index]
	}

	switch isCondition := e.Type().Kind == schema.Boolean; {
	case isCall(e, wholeMarker) && isCondition:
	case isCall(e, wholeMarker):
		for _, i := range expr.Columns(e) {
			out = merge(out, in[i])
		}
		out = slices.DeleteFunc(out, func(o origin) bool { return o.base })
	case isCondition:
		use := compared
		if isCall(e, "is null", "is not null") {
			use = counted
		}
		for _, operand := range e.Args() {
			c.use(operand, use, in)
		}
	default:
		for _, operand := range e.Args() {
			out = merge(out, c.origins(operand, in))
		}
		if _, chooses := e.(*expr.Case); len(out) > 0 && !chooses && monotoneOperand(e) == nil {
			out = asComputed(out)
		}
	}
	return out
}

func (c *checker) use(e expr.Expr, use Use, in [][]origin) {
	for _, o := range c.origins(e, in) {
		switch {
		case !o.base:
			c.handled[o.part] = true
		case use != counted || o.role == schema.TextRole:
			c.record(o, use, nameOf(o, e, in))
		}
	}
}

// record falls back on the table's name for the column if the advice would not work under the given one.
func (c *checker) record(o origin, use Use, name string) {
	if o.computed || !isPlainName(name) {
		name, _ = schema.SplitCompanionName(o.scan.Table.Columns[o.column].Name)
	}
	c.findings = append(c.findings, finding{o, use, name})
}

// outputName returns the name under which the outermost select list reads its i-th column, or "".
func outputName(n logical.Node, i int) string {
	switch n := n.(type) {
	case *logical.Project:
		if column, ok := n.Exprs[i].(*expr.Column); ok {
			return column.Name
		}
	case *logical.Sort, *logical.Limit, *logical.Distinct:
		return outputName(n.Inputs()[0], i)
	}
	return ""
}

// nameOf returns the name of the column through which e has an origin, or "".
func nameOf(o origin, e expr.Expr, in [][]origin) string {
	if column, ok := e.(*expr.Column); ok && slices.Contains(in[column.Index], o) {
		return column.Name
	}
	for _, operand := range e.Args() {
		if name := nameOf(o, operand, in); name != "" {
			return name
		}
	}
	return ""
}

func merge(into, more []origin) []origin {
	for _, o := range more {
		if !slices.Contains(into, o) {
			into = append(into, o)
		}
	}
	return into
}

func asComputed(origins []origin) []origin {
	out := slices.Clone(origins)
	for i := range out {
		out[i].computed = true
	}
	return out
}
