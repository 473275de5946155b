package infer

import (
	"fmt"
	"slices"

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
			!empty && y.history.Untyped(i) && (!y.history.HasMarkers(i) || y.mayBecomeCompanion(c, &targets[field])) {
			targets[field].Type, reopened = schema.Type{}, true
		}
	}
	return reopened
}

func (y *typing) mayBecomeCompanion(c schema.Column, target *convert.Target) bool {
	return target.Text == convert.Addable && !slices.Contains(y.def.SortBy, c.ID)
}

// takeFirstType gives a reopened column the type of its first values. Even text makes a new version of the table, so
// that a concurrent load, which may bring numbers, decides again.
func (y *typing) takeFirstType(t *Target, column int, d *convert.Decision) {
	if d.Values == 0 {
		return
	}

	y.evidence.applySchema(t.Fields[column], d)
	t.Changed = true

	switch c := y.def.Columns[column]; {
	case d.Type == c.Type:
	case !y.history.HasMarkers(column):
		y.def.Columns[column].Type = d.Type
		t.Warnings = append(t.Warnings, fmt.Sprintf("column %q had no values so far, and is now %s", c.Name, d.Type))
	case d.Type.IsNumeric() || d.Type.IsTemporal():
		y.makeCompanion(t, column, d.Type)
	default:
		*d = convert.Decision{Type: c.Type} // the stored words would have no place
	}
}

// makeCompanion renames a column of words such as pending to the text companion of a new one. Files refer to columns by
// ID, so the earlier rows then read as if they had come with this file, and nothing is rewritten.
func (y *typing) makeCompanion(t *Target, column int, typ schema.Type) {
	words := y.def.Columns[column]
	name := words.Name
	words.Name = convert.TextRole.Name(name)

	y.def.Columns[column] = schema.Column{Name: name, Type: typ}
	y.def.Columns = append(y.def.Columns, words)
	t.Fields, t.Forms = append(t.Fields, -1), append(t.Forms, convert.Form{})
	t.Warnings = append(t.Warnings, fmt.Sprintf("column %q had no values so far, and is now %s; its earlier words, "+
		"such as pending, are in column %q", name, typ, words.Name))
}

// adviseRetype warns if a column that was inferred to be text receives numbers or dates.
func (y *typing) adviseRetype(t *Target, c *schema.Column, d *convert.Decision) {
	if y.def.Inferred && (d.Natural.IsNumeric() || d.Natural.IsTemporal()) && !isCompanion(y.def, *c) {
		t.Warnings = append(t.Warnings, fmt.Sprintf("column %q is text, so it sorts and compares by alphabet, but "+
			"this file's cells are %s; unless they are codes, run: assay table retype %s %s '%[2]s'",
			c.Name, d.Natural, naming.ShellQuote(y.def.Name), naming.ShellQuote(c.Name)))
	}
}
