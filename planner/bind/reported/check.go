package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/kernel/aggregate"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/steps"
)

// Use is what a statement does with a number.
type Use uint8

// The uses. The last four apply to the output of a plan.
const (
	compared Use = iota
	aggregated
	grouped
	counted  // only tested for NULL, which is right for a limit
	filtered // a condition for which NULL is as good as false
	Iterated // kept in the working table of a recursion, which has no companions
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
	lowered  bool // something has been subtracted, so the value may be negative even below a positive limit
	decided  bool // the query has said how the limits of the value count; see decide.go
	picked   bool // it comes from another row, as with LAG
}

func (o origin) samePart(other origin) bool { return o.part == other.part }

type finding struct {
	origin
	use  Use
	name string // of the value where it is used
	at   *place

	isNumber bool // it is an output column of that type
	isOrder  bool // it decides which rows a top N or a window takes
}

// isFigure reports whether a limit or word can make a computed figure wrong. A cell that leaves without its sign or
// word is as it is stored, but a number that was computed from a limit has no sign that could be shown.
func (f finding) isFigure() bool {
	return f.use < Returned || f.computed && f.isNumber && f.role == schema.ComparatorRole
}

// place is an expression in a plan.
type place struct {
	node logical.Node // nil for the output of the plan
	in   [][]origin   // of the columns that it reads
	expr expr.Expr
	use  Use           // of its value; Deferred if that is passed on
	call *logical.Call // of which it is an argument, in an Aggregate

	signs []string // that a formula leaves undecided; expr is then their column

	testsWord bool // it has looked for particular words

	column int // 1 + the output column of the node that it computes, or 0 if it chooses or groups the rows
}

type checker struct {
	findings  []finding
	handled   map[part]bool // a word that the query reads, or a sign that it shows in some form
	words     wordUses
	ranked    []finding // they decide which rows a top N or a window takes
	merged    []finding // at a DISTINCT whose rows nothing has counted yet
	undecided []finding // see noteUndecided
	tested    []origin  // the signs that conditions have read so far
	havings   doubt.Havings
	at        *place // where the checker is
	budget    *steps.Budget
}

// dropFindings removes some of the findings after the first known ones.
func (c *checker) dropFindings(known int, drops func(finding) bool) {
	c.findings = append(c.findings[:known], slices.DeleteFunc(c.findings[known:], drops)...)
}

// Check returns a doubt for each column of a resolved plan that is used without a companion that may hold values.
// output says what becomes of its rows.
func Check(n logical.Node, output Use, tables Tables) []doubt.Doubt {
	c := checker{handled: map[part]bool{}, budget: tables.Budget()}
	columns := c.visit(n)
	c.findings = withoutUnused(c.findings, n, c.budget)
	c.at = &place{in: columns, use: output}
	delivered, fields := map[part]bool{}, n.Fields()
	for i, origins := range columns {
		for _, o := range origins {
			if !o.base {
				delivered[o.part] = true
			} else if !o.decided {
				c.record(o, output, outputName(n, i))
				c.findings[len(c.findings)-1].isNumber = fields[i].Type.IsNumeric()
			}
		}
	}

	findings := slices.DeleteFunc(c.findings, func(f finding) bool {
		isShownWrongly := output == Returned && f.isFigure() // the sign of <5 is not that of 1 / <5
		return f.use == Deferred || f.use == output && delivered[f.part] && !isShownWrongly
	})
	// An order can choose the wrong rows even if the answer does not show the value.
	unshown := slices.DeleteFunc(slices.Clone(c.ranked), func(f finding) bool {
		return !f.base || f.role != schema.ComparatorRole || delivered[f.part] || output == Deferred
	})
	for i, f := range unshown {
		unshown[i].isOrder = true
		unshown[i].name, _ = schema.SplitCompanionName(f.scan.Table.Columns[f.column].Name)
	}

	var figures, cells []finding
	for _, f := range findings {
		if !f.isFigure() {
			cells = append(cells, f)
		} else if !c.words.excuse(f) {
			figures = append(figures, f)
		}
	}
	rankedWords := slices.DeleteFunc(c.ranked, func(f finding) bool { return f.role != schema.TextRole })

	var out []doubt.Doubt
	raised := map[part]bool{}
	for _, f := range slices.Concat(figures, unshown) {
		switch j := (judge{f, n, tables}); {
		case raised[f.part]:
		case tables.MayHold(f.scan, f.column):
			d := j.doubt(figures, unshown, unshown)
			d.Figure, raised[f.part] = j.figure(), true
			out = append(out, d)
		case f.hasMaskedSigns(tables):
			out, raised[f.part] = append(out, f.maskedSigns()), true
		}
	}
	if output != Deferred {
		out = append(out, doubtUndecided(c.undecided, n, tables)...)
	}
	if output == Stored {
		out = append(out, loweredLimits(n, columns, tables)...)
	}
	for _, f := range cells {
		if !c.handled[f.part] && len(out) < maxDoubts && tables.MayHold(f.scan, f.column) {
			d := judge{f, n, tables}.doubt(cells, rankedWords, nil)
			d.Minor = raised[f.part]
			out = append(out, d)
		} else if !c.handled[f.part] && !raised[f.part] && f.hasMaskedSigns(tables) {
			d := f.maskedSigns()
			d.Figure = nil
			out = append(out, d)
		}
		c.handled[f.part] = true // one warning is enough
	}
	return out
}

// maxDoubts bounds the work for the warnings about the cells of a wide table.
const maxDoubts = 24

// visit records the uses within a plan, and returns the origins of each output column. The caller may append to
// that list but not change it, so a chain of joins shares one.
func (c *checker) visit(n logical.Node) [][]origin {
	if b, ok := n.(*logical.Barrier); ok && b.View == "" { // the reader neither wrote nor knows a policy's conditions
		policy := checker{handled: map[part]bool{}, budget: c.budget}
		return policy.visit(b.Input)
	}

	c.havings.Visit(n)
	var in [][]origin
	mergedElsewhere := len(c.merged)
	for i, input := range n.Inputs() {
		if columns := c.visit(input); i == 0 {
			in = columns
		} else {
			in = append(in, columns...)
		}
	}
	logical.ChargeNode(c.budget, n)

	alike := c.groupedBy(partitionOf(n), in)
	_, ranked := rankedWithin(n, in)
	for _, column := range ranked {
		at := &place{node: n, in: in, expr: logical.ColumnRef(n.Inputs()[0], column), use: compared}
		for _, o := range alike[column] {
			if !o.decided && !ordersBySign(n, in, o.part) {
				c.ranked = append(c.ranked, finding{origin: o, use: compared, at: at})
			}
		}
	}
	if countsRows(n) {
		c.findings, c.merged = append(c.findings, c.merged[mergedElsewhere:]...), c.merged[:mergedElsewhere]
	}

	switch n := n.(type) {
	case *logical.Scan, *logical.Values, *logical.Project, *logical.Generate, *logical.Union, *logical.Aggregate:
		return c.deriveColumns(n, in)
	case *logical.Distinct:
		c.merged = append(c.merged, mergedBy(n, alike)...)
	case *logical.Window:
		c.findings = append(c.findings, mergedBy(n, alike)...)
		out := in
		for _, call := range n.Calls {
			var spec aggregate.Spec
			if call.Spec.Aggregate != nil {
				spec = *call.Spec.Aggregate
			}
			args := logical.SelectColumns(n.Input, call.Args).Exprs
			out = append(out, c.visitCall(place{node: n, in: alike, column: 1 + len(out)}, spec, args))
		}
		return out
	}

	for _, condition := range logical.Expressions(n) {
		c.at = &place{node: n, in: in, expr: condition, use: compared}
		c.use(condition, compared, in)
		if join, isJoin := n.(*logical.Join); !isJoin || join.Kind == logical.InnerJoin {
			in = c.passing(condition, in)
		}
	}
	if width := logical.Width(n); width < len(in) { // a semi join, whose place still reads the other columns
		return in[:width:width]
	}
	return in
}

// partitionOf returns the columns in which the rows agree that a window or a DISTINCT takes together.
func partitionOf(n logical.Node) []expr.Expr {
	switch n := n.(type) {
	case *logical.Window:
		return logical.SelectColumns(n.Input, n.Partition).Exprs
	case *logical.Distinct:
		return logical.ColumnRefs(n.Input)
	}
	return nil
}

// rankedWithin is doubt.RankedWithin, for which the texts that a window's order begins with only form groups, as in
// ORDER BY test, unit, value.
func rankedWithin(n logical.Node, in [][]origin) (groups, columns []int) {
	window, isWindow := n.(*logical.Window)
	return doubt.RankedWithin(n, func(column int) bool {
		return isWindow && len(in[column]) == 0 && logical.ColumnRef(window.Input, column).Typ.IsText()
	})
}

// mergedBy returns the values for which a window or a DISTINCT would take <5 and 5 together.
func mergedBy(n logical.Node, in [][]origin) (found []finding) {
	for _, key := range partitionOf(n) {
		at := &place{node: n, in: in, expr: key, use: grouped}
		for _, o := range in[key.(*expr.Column).Index] {
			if o.base && !o.decided && o.role == schema.ComparatorRole {
				found = append(found, newFinding(o, grouped, nameOf(o, key, in), at))
			}
		}
	}
	return found
}

// countsRows reports whether a node computes a figure that depends on how many rows are alike.
func countsRows(n logical.Node) bool {
	switch n := n.(type) {
	case *logical.Aggregate:
		return slices.ContainsFunc(n.Calls, func(c logical.Call) bool {
			return !c.Spec.Distinct && c.Spec.Name != "min" && c.Spec.Name != "max"
		})
	case *logical.Window:
		return true
	}
	return false
}

// ordersBySign reports whether a window has a comparator among its keys. Its author has then said where limits rank. A
// top N is not asked, since the binder may have added that key to break ties.
func ordersBySign(n logical.Node, in [][]origin, p part) bool {
	window, ok := n.(*logical.Window)
	isSign := func(o origin) bool { return o.part == p && o.isSign() }
	return ok && slices.ContainsFunc(window.Order, func(k logical.SortKey) bool {
		return slices.ContainsFunc(in[k.Column], isSign)
	})
}

// deriveColumns is visit for a node that does not begin with the columns of its input.
func (c *checker) deriveColumns(n logical.Node, in [][]origin) [][]origin {
	out := make([][]origin, logical.Width(n))
	switch n := n.(type) {
	case *logical.Scan:
		scanOrigins(n, out)
	case *logical.Values:
		if n.Temporary != nil {
			scanOrigins(&logical.Scan{Table: n.Temporary}, out)
		}
	case *logical.Project:
		for i, e := range n.Exprs {
			c.at = &place{node: n, in: in, expr: e, use: Deferred, column: 1 + i}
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
			c.budget.Charge(len(origins) * len(out[i%len(out)]) / 8)
			out[i%len(out)] = merge(out[i%len(out)], origins)
		}
	case *logical.Aggregate:
		c.visitAggregate(n, in, out)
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
	var common []expr.Expr
	for _, i := range c.havings.CommonKeys(n, c.budget) {
		common = append(common, n.Keys[i])
	}
	alike := c.groupedBy(common, in)
	for i, key := range n.Keys {
		c.at = &place{node: n, in: in, expr: key, use: grouped}
		c.use(key, grouped, alike)
		known := len(c.findings)
		out[i] = c.origins(key, in) // a later figure may mix the groups again
		c.findings = c.findings[:known]
	}
	signed := signsOfPercentiles(n, in)
	isSigned := func(f finding) bool { return slices.ContainsFunc(signed, f.samePart) }
	for i, call := range n.Calls {
		known := len(c.findings)
		column := n.FirstCallColumn() + i
		at := place{node: n, in: alike, call: &n.Calls[i], column: 1 + column}
		out[column] = c.visitCall(at, call.Spec, call.Args)
		if name := call.Spec.Name; isPercentile(name) || name == "min" || name == "max" { // the percentiles 0 and 1
			c.dropFindings(known, isSigned)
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
	return slices.DeleteFunc(signs, func(o origin) bool { return !o.isSign() })
}

// visitCall handles an aggregate, or with a zero spec another window function.
func (c *checker) visitCall(at place, spec aggregate.Spec, args []expr.Expr) (result []origin) {
	name, use := spec.Name, aggregated
	if name == "count" && !spec.Distinct {
		use = counted
	} else if name == "count" { // COUNT(DISTINCT value, value__comparator)
		at.in = c.groupedBy(args, at.in)
	}
	picksRow := name == "" || name == "any_value" || name == "arg_min" || name == "arg_max"
	for i, e := range args {
		c.at = &place{node: at.node, in: at.in, expr: e, use: use, call: at.call, column: at.column}
		if picksRow && i == 0 {
			c.at.use = Deferred
			result = slices.Clone(c.origins(e, at.in))
			for k := range result {
				result[k].picked = true
			}
		} else {
			c.use(e, use, at.in)
		}
	}
	return result
}

// origins returns those of an expression's value, and records the conditions within it.
func (c *checker) origins(e expr.Expr, in [][]origin) (out []origin) {
	if column, ok := e.(*expr.Column); ok {
		return in[column.Index]
	}
	if value := expr.LetValue(e); value != nil {
		ofValue := c.origins(value, in)
		return c.origins(expr.OpenLet(e, len(in), ""), append(slices.Clip(in), ofValue))
	}

	if isCall(e, wholeMarker) {
		c.useComparisonsIn(e, in)
	}

	switch isCondition := e.Type().Kind == schema.Boolean; {
	case isCall(e, signedMarker): // it is not the query that has looked at these signs
		return c.origins(e.Args()[0], in)
	case isCall(e, wholeMarker) && isCondition:
	case isCall(e, wholeMarker):
		for _, i := range expr.Columns(e) {
			out = merge(out, in[i])
		}
		out = slices.DeleteFunc(out, func(o origin) bool { return o.base })
	case isCall(e, numberMarker):
		out = slices.DeleteFunc(asComputed(c.origins(e.Args()[0], in)), func(o origin) bool {
			return o.role == schema.ComparatorRole
		})
	case isAnd(e):
		c.useConjuncts(e, in)
	case isCondition:
		use := compared
		if isCall(e, "is null", "is not null") {
			use = counted
		}
		for _, operand := range e.Args() {
			c.use(operand, use, in)
		}
	default:
		out = c.originsOfFormula(e, in)
	}
	return out
}

// originsOfFormula is origins for a CASE, or for a function that is no condition.
func (c *checker) originsOfFormula(e expr.Expr, in [][]origin) (out []origin) {
	_, chooses := e.(*expr.Case)
	testedElsewhere := len(c.tested)
	if guard, plain := logical.SplitGuard(e); chooses && guard != nil { // a filter, as in FILTER (WHERE ...)
		c.origins(guard, in)
		c.tested = c.tested[:testedElsewhere]
		return c.origins(plain, c.passing(guard, in))
	}

	for _, operand := range e.Args() {
		out = merge(out, c.origins(operand, in))
	}
	if len(out) == 0 {
		return nil
	}
	c.noteWordsOfFormula(e, in, out)
	if len(c.tested) > testedElsewhere {
		c.noteUndecided(e, in, out)
	}
	// As in IF(value__comparator = '<', value / 2, value), and in CONCAT(value__comparator, value).
	out = decidedBy(out, decidedBy(c.tested[testedElsewhere:], out))
	if !chooses && monotoneOperand(e) == nil {
		out = asComputed(out)
	}
	if subtracts(e) {
		out = slices.Clone(out)
		for i := range out {
			out[i].lowered = true
		}
	}
	return out
}

func isAnd(e expr.Expr) bool {
	logic, ok := e.(*expr.Logic)
	return ok && logic.Op == expr.And
}

// useComparisonsIn records those that the query has written within a whole value, as in AS_REPORTED(IF(v > 3, v, 0)).
func (c *checker) useComparisonsIn(e expr.Expr, in [][]origin) {
	if isWrittenComparison(e) && !expr.IsOpen(e) {
		c.origins(e, in)
		return
	}
	for operand := range expr.Operands(e) {
		c.useComparisonsIn(operand, in)
	}
}

func isWrittenComparison(e expr.Expr) bool { return isCall(e, signedMarker, bareMarker) }

func (c *checker) use(e expr.Expr, use Use, in [][]origin) {
	for _, o := range c.origins(e, in) {
		c.budget.Charge(1)
		switch {
		case o.isSign():
			c.tested = append(c.tested, o)
			c.handled[o.part] = c.handled[o.part] || c.at != nil && c.at.column > 0
		case !o.base:
			c.handled[o.part] = true
			c.noteWord(o.part, use)
		case o.decided:
		case use != counted || o.role == schema.TextRole:
			c.record(o, use, nameOf(o, e, in))
		}
	}
}

func (c *checker) record(o origin, use Use, name string) {
	c.findings = append(c.findings, newFinding(o, use, name, c.at))
}

// newFinding falls back on the table's name for the column if the advice would not work under the given one.
func newFinding(o origin, use Use, name string, at *place) finding {
	if o.computed || !isPlainName(name) {
		name, _ = schema.SplitCompanionName(o.scan.Table.Columns[o.column].Name)
	}
	return finding{origin: o, use: use, name: name, at: at}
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
	for operand := range expr.Operands(e) {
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
