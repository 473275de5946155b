package infer

import (
	"fmt"

	"github.com/assaydb/assay/ingest/convert"
	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage/schema"
)

// reopenUntyped makes the columns that have never held a value count as new again, and reports whether there are any.
// One that stays empty keeps saying so in its source's receipts, because the first receipt may be purged.
func (y *typing) reopenUntyped(t *Target, targets []convert.Target, decisions []convert.Decision) (reopened bool) {
	if !y.def.Inferred || y.textTypes {
		return false
	}

	for i, c := range y.def.Columns[:y.existing] {
		field := t.Fields[i]
		if field < 0 || c.Type != schema.TypeVarchar || !y.widenable(c) || isCompanion(y.def, c) {
			continue
		}
		if empty := decisions[field].Values == 0; empty && y.history.Priors()[c.Name].Untyped ||
			!empty && y.history.Untyped(i) {
			targets[field].Type, reopened = schema.Type{}, true
		}
	}
	return reopened
}

// takeFirstType gives a reopened column the type of its first values. Even text makes a new version of the table, so
// that a concurrent load, which may bring numbers, decides again.
func (y *typing) takeFirstType(t *Target, c *schema.Column, field int, d *convert.Decision) {
	if d.Values == 0 {
		return
	}

	y.evidence.applySchema(field, d)
	t.Changed = true
	if d.Type != c.Type {
		c.Type = d.Type
		t.remark(convert.Routine, fmt.Sprintf("column %q had no values so far, and is now %s", c.Name, c.Type))
	}
}

// adviseRetype warns if a column that was inferred to be text receives numbers or dates.
func (y *typing) adviseRetype(t *Target, c *schema.Column, d *convert.Decision) {
	if y.def.Inferred && (d.Natural.IsNumeric() || d.Natural.IsTemporal()) && !isCompanion(y.def, *c) {
		t.remark(convert.Unusual, fmt.Sprintf("column %q is text, so it sorts and compares by alphabet, but "+
			"this file's cells are %s; unless they are codes, run: assay table retype %s %s '%[2]s'",
			c.Name, d.Natural, naming.ShellQuote(y.def.Name), naming.ShellQuote(c.Name)))
	}
}
