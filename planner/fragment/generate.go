package fragment

import (
	"github.com/assaydb/assay/planner/tablefunc"
	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/wire"
)

// Generate calls functions that return rows, for each input row. The first input columns are their arguments. Several
// calls advance together, and the shorter ones are padded with NULLs.
type Generate struct {
	Input   Node
	Calls   []tablefunc.Call
	Outer   bool   // an input row without results is returned once, with NULLs
	Zone    string // empty for the fragment's
	Lenient bool   // a call that fails has no more rows
}

// Inputs returns the one input.
func (n *Generate) Inputs() []Node { return []Node{n.Input} }

// Fields returns the row number, the results, and the input's columns after the arguments.
func (n *Generate) Fields() []batch.Field { return tablefunc.Fields(n.Calls, n.Input.Fields()) }

func (c *codec) wireGenerate(n *Generate) {
	c.wireNode(&n.Input)
	inUTC, inOtherZone := n.Zone == "UTC", n.Zone != "UTC" && n.Zone != ""
	if c.w.Flags(&n.Outer, &inUTC, &n.Lenient, &inOtherZone); inOtherZone {
		c.w.String(&n.Zone)
		c.namesZone = c.namesZone || expr.IsNamedZone(n.Zone)
	} else if inUTC && c.w.Reading() {
		n.Zone = "UTC"
	}
	wire.List(c.w, &n.Calls, 7, maxColumns, func(call *tablefunc.Call) {
		wire.Enum(c.w, &call.Kind, tablefunc.JSONTable, "table function")
		c.wireType(&call.Type)
		c.w.Flags(&call.Exclusive, &call.Anchored)
		wire.List(c.w, &call.Levels, 2, maxColumns, func(l *tablefunc.Level) {
			c.w.String(&l.Path)
			wire.Bounded(c.w, &l.Parent, maxColumns)
		})
		wire.List(c.w, &call.Columns, 4, maxColumns, func(column *tablefunc.Column) {
			c.w.String(&column.Name)
			c.w.String(&column.Path)
			wire.Bounded(c.w, &column.Level, maxColumns)
			c.w.Flags(&column.Required, &column.Scalar)
		})
	})
}
