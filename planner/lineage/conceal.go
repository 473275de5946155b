package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// derivedLabel is for the hashes of texts that are computed from identifiers. They match no other pseudonyms.
const derivedLabel = "\x00derived"

// Conceal replaces each column that Reveals identifiers. An identifier becomes the pseudonym that the table's readers
// know, a text that is computed from one becomes a hash, and any other such value NULL.
func (t *Tracer) Conceal(rows logical.Node, secretOf func(label string) string) logical.Node {
	for i := range rows.Fields() {
		c := t.Trace(rows)[i]
		if !c.Reveals() {
			continue
		}

		out := logical.Identity(rows)
		value := out.Exprs[i]
		if wider, key := t.keyOf(rows, c, value); key != nil {
			out.Input, out.Exprs[i] = wider, person.Pseudonym(key, secretOf(subject.ProtectedLabel))
		} else if value.Type().Kind == schema.Varchar {
			out.Exprs[i] = person.Pseudonym(value, secretOf(derivedLabel))
		} else {
			out.Exprs[i] = &expr.Literal{Value: schema.NullValue(value.Type())}
		}
		rows = out
	}
	return rows
}

// keyOf returns the key of the person whom a column names, or nil, and the rows with any source that the key needs.
func (t *Tracer) keyOf(rows logical.Node, c Column, value expr.Expr) (logical.Node, expr.Expr) {
	switch {
	case c.Kind != Identifier:
		return nil, nil
	case slices.Contains(c.Labels, subject.KeyLabel) || !t.PerSource(c):
		return rows, person.Key(value, nil)
	}
	wider := (&carrier{Tracer: t, people: c.of, value: sourceOf, isSource: true}).carry(rows)
	if wider == nil {
		return nil, nil
	}
	return wider, person.Key(value, lastColumn(wider))
}

// guardedColumns returns a test for the columns in which a protected table has identifiers in clear.
func (t *Tracer) guardedColumns(table *schema.Table) func(id uint32) bool {
	today := t.Current(table)
	if today == nil {
		today = table
	}
	guarded := today.Protected && (t.Trusted == nil || !t.Trusted(today))
	return func(id uint32) bool {
		return guarded && (table.Identifies(id) && !table.Subject.IsPseudonymous() || today.Reveals(id))
	}
}
