package lineage

import (
	"cmp"
	"slices"
)

// Kind says what the values of a column are.
type Kind uint8

// The kinds.
const (
	Other      Kind = iota
	Null            // always NULL
	Identifier      // whole cells of a subject column, or their pseudonyms
	Derived         // may hold identifiers in a form that no erasure would match
	Source          // the source within which an identifier is unique
	Period          // _period
)

// somebody stands for whomever the current row of one scan is about.
type somebody int

// Column describes one column of a plan. Its slices are never modified.
type Column struct {
	Kind Kind

	Labels    []string // of the HASH masks that an Identifier has passed
	Mixed     bool     // an Identifier that also holds other values, or one person in several forms
	Keyed     bool     // an Identifier that includes its source
	Statistic bool     // computed from the rows of several people

	guarded bool       // computed from the identifiers of a protected table, and not hashed since
	sender  bool       // _source or _delivery, whatever the subject says
	partial bool       // an Identifier that is NULL in some rows that are about somebody
	of      []somebody // whose Identifier or Source it is
	about   []somebody // whose rows its values come from, one by one
}

// Identifies reports whether the column may hold identifiers in any form.
func (c Column) Identifies() bool { return c.Kind == Identifier || c.Kind == Derived }

// Reveals reports whether the column may hold the identifiers of a protected table in clear.
func (c Column) Reveals() bool { return c.guarded && c.Identifies() }

// Personal reports whether the column says something about single people.
func (c Column) Personal() bool { return c.Identifies() || len(c.about) > 0 }

// either describes a column that has the values of a in some rows and those of b in others.
func either(a, b Column) Column {
	switch {
	case a.Kind == Null:
		return b
	case b.Kind == Null:
		return a
	}

	out := Column{
		Labels: union(a.Labels, b.Labels), of: union(a.of, b.of), about: union(a.about, b.about),
		Mixed:     a.Mixed || b.Mixed || a.Kind != b.Kind || !slices.Equal(a.Labels, b.Labels),
		Keyed:     a.Keyed && b.Keyed,
		Statistic: a.Statistic || b.Statistic,
		partial:   a.partial || b.partial,
		guarded:   a.Reveals() || b.Reveals(),
	}
	switch {
	case a.Kind == b.Kind:
		out.Kind = a.Kind
	case a.Kind == Derived || b.Kind == Derived:
		out.Kind = Derived
	case a.Kind == Identifier || b.Kind == Identifier:
		out.Kind = Identifier
	}
	return out
}

// computedFrom describes the result of an arbitrary function.
func computedFrom(operands ...Column) (out Column) {
	for _, c := range operands {
		if c.Identifies() {
			out.Kind = Derived
		}
		out.about = union(out.about, c.about)
		out.Statistic = out.Statistic || c.Statistic
		out.guarded = out.guarded || c.Reveals()
	}
	return out
}

// union returns the items of two sorted sets.
func union[T cmp.Ordered](a, b []T) []T {
	if len(b) == 0 {
		return a
	}
	all := slices.Concat(a, b)
	slices.Sort(all)
	return slices.Compact(all)
}
