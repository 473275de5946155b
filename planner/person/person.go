// Package person builds the expressions by which plans compare people; package subject defines their meaning.
//
// Those of a table refer to its columns by ordinal, with the virtual columns after the stored ones. None fails or warns
// for any row. The package has no state and no goroutines.
//
// Test it with: make test PKG=./bench/permissions
package person

import (
	"cmp"
	"maps"
	"slices"

	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Column refers to a stored or virtual column.
func Column(t *schema.Table, id uint32) *expr.Column {
	all := t.Columns
	if id >= schema.VirtualSourceID {
		all = slices.Concat(t.Columns, schema.VirtualColumns())
	}
	at := slices.IndexFunc(all, func(c schema.Column) bool { return c.ID == id })
	return &expr.Column{Index: at, Name: all[at].Name, Typ: all[at].Type}
}

// Carried refers to a carried column. It returns nil if the table lacks it.
func Carried(t *schema.Table, name string) expr.Expr {
	if at := t.Column(name); at >= 0 && t.Columns[at].IsCarried() {
		return Column(t, t.Columns[at].ID)
	}
	return nil
}

// Identifier returns the text of each row's identifier, also where a numeric column has left it in its companion.
func Identifier(t *schema.Table) expr.Expr {
	text := Text(Column(t, t.Subject.Column))
	if at := t.Companion(t.ColumnByID(t.Subject.Column), schema.TextRole); at >= 0 {
		return Coalesce(text, Column(t, t.Columns[at].ID))
	}
	return text
}

// Source returns each row's source, or nil if all sources share their identifiers.
func Source(t *schema.Table) expr.Expr {
	switch sender := Column(t, schema.VirtualSourceID); {
	case !t.Subject.PerSource:
		return nil
	case t.Subject.SourceColumn == 0:
		return sender
	default:
		return Coalesce(Text(Column(t, t.Subject.SourceColumn)), sender)
	}
}

// KeyOf returns the key of each row's person.
func KeyOf(t *schema.Table) expr.Expr { return Key(Identifier(t), Source(t)) }

// Key returns the key for an identifier. source is nil if all sources share it.
func Key(identifier, source expr.Expr) expr.Expr {
	if source == nil {
		return textCall(expr.SubjectKey, Text(identifier))
	}
	return textCall(expr.SubjectKey, Text(identifier), source)
}

// Pseudonym returns the keyed hash of a text.
func Pseudonym(text expr.Expr, secret string) expr.Expr {
	return textCall(expr.KeyedHash, text, Constant(secret))
}

// Text returns an identifier as text, which for a number does not depend on its type.
func Text(identifier expr.Expr) expr.Expr {
	typ := identifier.Type()
	if typ.Kind == schema.Varchar {
		return identifier
	}
	text := &expr.Cast{Operand: identifier, To: schema.TypeVarchar}
	if typ.Scale > 0 {
		return textCall(expr.PlainNumber, text)
	}
	return text
}

// Canonical returns an identifier of text without its padding.
func Canonical(identifier expr.Expr) expr.Expr { return textCall(expr.CanonicalIdentifier, identifier) }

// Comparable returns forms of a row's identifier and of a list's that are equal if they match.
//
// A numeric column has lost its zeros, so its 7 is the list's 007. A numeric list has lost them too, and its 7 may mean
// the row's 007: that is enough to hide the row, but not to be sure.
func Comparable(ours, listed expr.Expr, sure bool) (_, _ expr.Expr) {
	a, b := ours.Type(), listed.Type()
	if !a.HoldsIdentifiers() || !b.HoldsIdentifiers() || a.IsExact() && b.IsExact() {
		return ours, listed
	}
	form := expr.CanonicalIdentifier
	if a.IsExact() || b.IsExact() && !sure {
		form = expr.PlainNumber
	}
	return textCall(form, Text(ours)), textCall(form, Text(listed))
}

// KnownSource returns a source without padding, or NULL if it does not name one.
func KnownSource(source expr.Expr) expr.Expr {
	source = Text(source)
	several := &expr.In{Operand: source, List: []schema.Value{schema.TextValue(subject.SeveralSources)}}
	return &expr.Case{
		Whens: []expr.Expr{several}, Thens: []expr.Expr{Unknown()}, Else: Key(source, nil), Typ: schema.TypeVarchar,
	}
}

// Respelled replaces the sources that are keys of a map with its values.
func Respelled(source expr.Expr, spellings map[string]string) expr.Expr {
	if len(spellings) == 0 {
		return source
	}
	choice := &expr.Case{Else: source, Typ: schema.TypeVarchar}
	for _, code := range slices.Sorted(maps.Keys(spellings)) {
		choice.Whens = append(choice.Whens, &expr.In{Operand: source, List: []schema.Value{schema.TextValue(code)}})
		choice.Thens = append(choice.Thens, Constant(spellings[code]))
	}
	return choice
}

// IsListed tests a person against a subject.Set. source may be nil.
func IsListed(identifier, source, set expr.Expr) expr.Expr {
	operands := []expr.Expr{identifier, cmp.Or(source, Constant("")), set}
	return &expr.Call{Name: expr.IsListed, Operands: operands, Typ: schema.TypeBoolean}
}

// WithoutSets returns a filter, which may be nil, as it would be if nobody were listed. Whatever outlives a statement
// must not keep each version of a large list alive.
func WithoutSets(filter expr.Expr) expr.Expr {
	if filter == nil {
		return nil
	}
	found := false
	bare := expr.Rewrite(filter, func(e expr.Expr) expr.Expr {
		call, ok := e.(*expr.Call)
		if !ok || call.Name != expr.IsListed {
			return e
		}
		found = true
		return IsListed(call.Operands[0], call.Operands[1], Constant(""))
	})
	if !found {
		return filter
	}
	return bare
}

// Coalesce returns the first of two texts that is not NULL.
func Coalesce(first, second expr.Expr) expr.Expr {
	present := &expr.Call{Name: "is not null", Operands: []expr.Expr{first}, Typ: schema.TypeBoolean}
	return &expr.Case{Whens: []expr.Expr{present}, Thens: []expr.Expr{first}, Else: second, Typ: schema.TypeVarchar}
}

// Constant returns a text.
func Constant(text string) expr.Expr { return &expr.Literal{Value: schema.TextValue(text)} }

// Unknown returns a text that is NULL.
func Unknown() expr.Expr { return &expr.Literal{Value: schema.NullValue(schema.TypeVarchar)} }

func textCall(name string, operands ...expr.Expr) expr.Expr {
	return &expr.Call{Name: name, Operands: operands, Typ: schema.TypeVarchar}
}
