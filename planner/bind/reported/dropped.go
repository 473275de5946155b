package reported

import (
	"slices"

	"github.com/assaydb/assay/planner/bind/doubt"
	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/storage/schema"
)

// WithoutSigns returns the columns of a resolved plan that may hold limits whose signs it neither tests nor returns.
func WithoutSigns(n logical.Node, tables Tables) (out []int) {
	c := checker{handled: map[part]bool{}}
	columns := c.visit(n)
	for _, o := range slices.Concat(columns...) {
		if !o.base {
			c.handled[o.part] = true
		}
	}

	overlooked := func(o origin) bool {
		return o.role == schema.ComparatorRole && !c.handled[o.part] && tables.MayHold(o.scan, o.column)
	}
	for i, origins := range columns {
		if slices.ContainsFunc(origins, overlooked) {
			out = append(out, i)
		}
	}
	return out
}

// FindLimit returns a probe for exactly those rows of a resolved plan in which a column is a limit. It returns nil if
// the column is computed in a way that has no sign, as a mean is.
func FindLimit(n logical.Node, column int, tables Tables) logical.Node {
	finder := tracer{tables: tables, role: schema.ComparatorRole}
	rows, at := finder.trace(n, column)
	if at < 0 {
		return nil
	}
	rows, err := Align(rows, tables)
	if err != nil { // the plan itself fails in the same way
		return nil
	}
	for _, measured := range []string{"=", ""} {
		rows = doubt.Where(rows, "<>", at, literal.Text(measured))
	}
	return doubt.Any(rows)
}
