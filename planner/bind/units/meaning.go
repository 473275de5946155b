package units

import (
	"cmp"
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/measure"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// Meaning says what a table is: one of results, or a mapping table.
type Meaning struct {
	Results []measure.Result
	Mapping bool

	// HiddenUnits has, by the ordinal of a value, the column that tells its units apart, if the reader may not see it.
	HiddenUnits map[int]int
}

// MeaningOf returns that of a table, for a reader of all its columns.
func MeaningOf(snap measure.Snapshot, t *schema.Table) Meaning {
	results := measure.ResultsOf(snap, t)
	return Meaning{Results: results, Mapping: len(results) == 0 && t.ID != 0 && measure.IsMapping(snap, t)}
}

// Hide removes what a reader does not see as it is stored.
func (m *Meaning) Hide(shows func(column int) bool) {
	m.HiddenUnits = map[int]int{}
	for i := range m.Results {
		r := &m.Results[i]
		if at := (&results{Result: *r}).unitColumn(); at >= 0 && !shows(at) {
			m.HiddenUnits[r.Value] = at
		}
		for _, label := range []*int{&r.Unit, &r.Test, &r.Name} {
			if *label >= 0 && !shows(*label) {
				*label = -1
			}
		}
	}
}

// results are the values of one column, at the node where they begin: a scan, the top of a standard view, or that
// of a view which leaves their labels out.
type results struct {
	measure.Result // ordinals in that node

	node  logical.Node
	table *schema.Table
	kind  kind

	concealed bool // they have units that the reader may not see; see concealed.go
}

type kind uint8

const (
	asStored kind = iota
	standard      // value_std, whose code has only one unit
	best          // value_best, which is standard only where it is mapped
)

// resultsAt returns those that begin at a node.
func (c *checker) resultsAt(n logical.Node) (all []*results) {
	if v, ok := asStandardView(n); ok {
		at := func(name string) int { return slices.Index(v.Names, name) }
		add := func(k kind, value, unit, test string) {
			r := measure.Result{Value: at(value), Unit: at(unit), Test: at(test), Name: -1}
			if min(r.Value, r.Unit, r.Test) >= 0 {
				all = append(all, &results{Result: r, node: n, table: v.table, kind: k})
			}
		}
		add(standard, measure.ValueColumn, measure.UnitColumn, measure.CodeColumn)
		add(best, measure.BestValueColumn, measure.BestUnitColumn, measure.BestCodeColumn)
		return all
	}

	if t := tableAt(n); t != nil {
		for _, r := range c.tables[t].Results {
			_, concealed := c.tables[t].HiddenUnits[r.Value]
			all = append(all, &results{Result: r, node: n, table: t, concealed: concealed})
		}
	}
	return all
}

// tableAt returns the table that a leaf reads, or nil.
func tableAt(n logical.Node) *schema.Table {
	switch n := n.(type) {
	case *logical.Scan:
		return n.Table
	case *logical.Values:
		return n.Temporary
	}
	return nil
}

// setOrigins gives the columns of a node their roles.
func (r *results) setOrigins(out [][]origin) {
	add := func(column int, what role) {
		if column >= 0 {
			out[column] = append(slices.Clip(out[column]), origin{role: what, of: r})
		}
	}
	add(r.Value, value)
	add(r.Unit, unit)
	add(r.Test, test)
	add(r.Name, name)
	if r.kind == standard {
		add(r.Test, code)
	}
	if r.Unit < 0 && !r.concealed {
		add(r.unitColumn(), code)
	}
}

// unitColumn returns the column that tells the units apart, or -1. A copy that has left the unit out has the test for
// that: whoever made it was warned if a test had several.
func (r *results) unitColumn() int {
	if r.Unit >= 0 || !r.Copied && !r.concealed {
		return r.Unit
	}
	return r.testColumn()
}

func (r *results) testColumn() int { return firstFound(r.Test, r.Name) }

func (r *results) hasUnits() bool { return r.concealed || r.unitColumn() >= 0 }

// column returns the ordinal of a label, or -1.
func (r *results) column(label role) int {
	switch label {
	case test:
		return r.Test
	case name:
		return r.Name
	}
	return r.unitColumn()
}

// beginAt reports whether n has just the rows that the reader may see of the results' node, and its columns first.
func (r *results) beginAt(n logical.Node) bool {
	if scan, ok := r.node.(*logical.Scan); ok {
		return doubt.Shows(n, scan)
	}
	return n == r.node
}

// labelOf returns the reported.LabelOf for the unit, test or name of values. It is NULL only where they are.
func (c *checker) labelOf(label role) func(logical.Node, int) expr.Expr {
	return func(n logical.Node, column int) expr.Expr {
		if view, ok := n.(*logical.Barrier); ok {
			if r := c.atViews[viewColumn{view.View, column}]; r != nil { // no probe of a site may look inside
				return cmp.Or[expr.Expr](r.label(n, label), &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)})
			}
		}
		for _, r := range slices.Concat(c.resultsAt(n), c.passedByView(n)) {
			if r.Value != column {
				continue
			}
			if text := r.label(n, label); text != nil {
				return text
			}
		}
		return nil
	}
}

// label returns the unit, test or name of the value over a node with the results' columns, or nil.
func (r *results) label(n logical.Node, what role) expr.Expr {
	number := logical.ColumnRef(n, r.Value)
	if at := r.column(what); at >= 0 {
		text := orEmpty(asText(logical.ColumnRef(n, at)))
		if what == unit {
			text = withCapitalLiter(text)
		}
		return only(call("is not null", number), text)
	}
	if what == test { // a column without tests is a test of its own
		return only(call("is not null", number), literal.Text(number.Name))
	}
	return nil
}

// passedByView returns the table's own results among the columns of a standard view. A label that begins there leaves
// the view as planner/lookup knows it, so that a probe under a LIMIT gets the rows that its query does.
func (c *checker) passedByView(n logical.Node) (all []*results) {
	v, ok := asStandardView(n)
	if !ok {
		return nil
	}
	for _, r := range c.tables[v.table].Results {
		for _, column := range []*int{&r.Value, &r.Unit, &r.Test, &r.Name} {
			if *column >= 0 {
				*column = slices.Index(v.Names, v.table.Columns[*column].Name)
			}
		}
		all = append(all, &results{Result: r, node: n, table: v.table})
	}
	return all
}

// only returns a text in the rows that pass a condition, which may be nil.
func only(cond, text expr.Expr) expr.Expr {
	if cond == nil {
		return text
	}
	return &expr.Case{Whens: []expr.Expr{cond}, Thens: []expr.Expr{text}, Typ: schema.TypeVarchar}
}

func asText(e expr.Expr) expr.Expr { return must(expr.NewCast(e, schema.TypeVarchar, false)) }

func orEmpty(text expr.Expr) expr.Expr { return call("coalesce", text, literal.Text("")) }

// withCapitalLiter makes mmol/l and mmol/L one unit.
func withCapitalLiter(unit expr.Expr) expr.Expr {
	return call("regexp_replace", unit, literal.Text(measure.SmallLiter), literal.Text("$1L"))
}

func call(name string, args ...expr.Expr) expr.Expr { return must(expr.NewCall(name, args...)) }

func must[T any](out T, err error) T {
	if err != nil {
		panic("BUG: a probe of units does not resolve: " + err.Error())
	}
	return out
}

// Describe returns the results among the columns of a plan, for a table that stores its rows.
func Describe(n logical.Node, snap measure.Snapshot) (all []measure.Result) {
	c := newChecker(map[*schema.Table]Meaning{})
	logical.BottomUp(n, func(n logical.Node) logical.Node {
		if t := tableAt(n); t != nil {
			c.tables[t] = MeaningOf(snap, t)
		}
		return n
	})

	out := c.visit(n)
	for i, f := range n.Fields() {
		values := filter(out.columns[i], func(o origin) bool {
			return o.role == value && o.of.unitColumn() >= 0 && o.scale < perTest
		})
		if len(values) == 0 || !f.Type.IsNumeric() {
			continue
		}

		r := measure.Result{
			Value: i,
			Unit:  firstFound(out.findLabel(values, unit), out.findLikelyUnit(values)),
			Test:  firstFound(out.findLabel(values, code), out.findLabel(values, test)),
			Name:  out.findLabel(values, name),
		}
		if max(r.Unit, r.Test, r.Name) >= 0 {
			all = append(all, r)
		}
	}
	return all
}

func firstFound(a, b int) int {
	if a < 0 {
		return b
	}
	return a
}

// findLabel returns the first column that has a role for some values, or -1.
func (r *rows) findLabel(values []origin, what role) int {
	return slices.IndexFunc(r.columns, func(origins []origin) bool {
		return !hasValue(origins) && slices.ContainsFunc(values, func(o origin) bool {
			o.rival = false
			return o.hasIn(what, origins)
		})
	})
}

// findLikelyUnit also accepts the unit of another subset of the same rows. A stored plan has its picks rewritten (see
// reported.Align), so that those of a value and its unit no longer look alike.
func (r *rows) findLikelyUnit(values []origin) int {
	return slices.IndexFunc(r.columns, func(origins []origin) bool {
		return !hasValue(origins) && slices.ContainsFunc(origins, func(u origin) bool {
			return u.role == unit && slices.ContainsFunc(values, func(o origin) bool { return *o.of == *u.of })
		})
	})
}
