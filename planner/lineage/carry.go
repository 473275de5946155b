package lineage

import (
	"slices"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/planner/person"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Cargo says what a copy is to carry besides what its query selects; see schema.CarriedSubject.
type Cargo struct {
	// Wanted reports whether the rows from a table are to carry their person even if no identifier is selected.
	Wanted func(*schema.Table) bool
	// OptOuts carries the person also beside a pseudonym or a key, which no opt-out without a source could match.
	OptOuts bool
	Secret  string // of subject.CarriedLabel; without it, only sources are carried
	// Place returns the ordinal of a carried column in the copy, which it may append. It returns -1 for none.
	Place func(name string) int

	IsCode func(Origin) bool // whether a list of a column's values, or one picked from them, is a total; it may be nil
	// IsClosed, unless nil, reports whether an untraced copy may hold a patient whom readers must not get.
	IsClosed func(*schema.Table) bool
	// Finds runs a query, and reports whether it has a row. If it is nil, a patient without a place is not carried.
	Finds func(logical.Node) (bool, error)

	updated int // the number of a table's columns in the plan of an UPDATE
}

// Store is Inherit for the rows of a plan in the table's layout. It returns them with what the table carries.
func (t *Tracer) Store(into *schema.Table, rows logical.Node, cargo Cargo) (logical.Node, Gaps) {
	columns, trial := slices.Clone(t.Trace(rows)), *into
	gaps := t.Inherit(&trial, columns)

	who := Column{Kind: Identifier, Labels: []string{subject.CarriedLabel}, of: computedFrom(columns...).about}
	var selected Column
	if at := trial.ColumnByID(trial.Subject.Column); at >= 0 && columns[at].Kind == Identifier {
		selected, who.of = columns[at], columns[at].of
	}
	place := func(name string, value func(leaf) expr.Expr, described Column) (id uint32) {
		c := &carrier{Tracer: t, people: who.of, value: value, isSource: name == schema.CarriedSource}
		wider, at := c.carry(rows), -1
		if wider != nil {
			at = cargo.Place(name)
		}
		if at < 0 {
			return 0
		}
		if at == len(columns) {
			columns = append(columns, Column{})
		}
		if !c.isSource {
			who.of = c.found
		}
		described.of = who.of
		rows, columns[at] = lastColumnTo(wider, at), described
		return into.Columns[at].ID
	}

	// The carried person is the table's subject only if it has no other.
	isSubject := !trial.ShowsSubject()
	described := Column{Kind: Null}
	if isSubject {
		described = who
	}
	isNamedOtherwise := selected.Kind != Identifier || len(selected.Labels) > 0
	needsPerson := isSubject || cargo.OptOuts && isNamedOtherwise || into.Column(schema.CarriedSubject) >= 0
	carriesPerson := needsPerson && place(schema.CarriedSubject, cargo.personOf, described) != 0

	own := trial.Subject.SourceColumn
	needsSource := gaps.NoSource && trial.Subject.PerSource && (own == 0 || trial.Carries(own))
	var source uint32
	if carriesPerson || needsSource {
		source = place(schema.CarriedSource, sourceOf, Column{Kind: Source})
		if source != 0 && needsSource && into.HasSubject() {
			into.Subject.SourceColumn = source
		}
	}
	gaps = t.Inherit(into, columns)
	gaps.NoHospital = source == 0 && slices.ContainsFunc(columns, Column.Personal)
	return rows, gaps
}

func (c Cargo) personOf(from leaf) expr.Expr {
	if carried := person.Carried(from.table, schema.CarriedSubject); carried != nil {
		return carried
	}
	if c.Secret == "" || from.table.Subject.Hashes != "" || !c.Wanted(from.table) {
		return nil
	}
	return person.Pseudonym(person.Key(person.Identifier(from.table), nil), c.Secret)
}

func sourceOf(from leaf) expr.Expr {
	t := from.table
	switch {
	case !t.Subject.PerSource:
		return person.Carried(t, schema.CarriedSource)
	case !from.temporary:
		return person.Source(t)
	case t.Subject.SourceColumn != 0:
		return person.Column(t, t.Subject.SourceColumn)
	}
	return nil
}

// WithCarriedSource appends to some rows the source that their table carries for an identifier, or returns nil.
func (t *Tracer) WithCarriedSource(rows logical.Node, identifier Column) logical.Node {
	carried := func(from leaf) expr.Expr {
		if !from.table.Carries(from.table.Subject.SourceColumn) {
			return nil
		}
		return sourceOf(from)
	}
	return (&carrier{Tracer: t, people: identifier.of, value: carried, isSource: true}).carry(rows)
}

// Unkeyed appends to some rows the identifier and the source from which a key in clear was made, or returns nil.
func (t *Tracer) Unkeyed(rows logical.Node, key Column) logical.Node {
	// It is canonical, since a group whose rows spell it differently would carry nothing.
	identifier := func(from leaf) expr.Expr { return person.Key(person.Identifier(from.table), nil) }
	if rows = (&carrier{Tracer: t, people: key.of, value: identifier}).carry(rows); rows == nil {
		return nil
	}
	return (&carrier{Tracer: t, people: key.of, value: sourceOf, isSource: true}).carry(rows)
}

// lastColumnTo moves a plan's last column to an ordinal, in place of any that is there.
func lastColumnTo(n logical.Node, at int) logical.Node {
	last := len(n.Fields()) - 1
	ordinals := logical.Ordinals(0, max(last, at+1))
	ordinals[at] = last
	return logical.SelectColumns(n, ordinals)
}
