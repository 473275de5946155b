package catalog

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// A materialized view has the columns of its query, which often include _period. No stored column can have the name of
// a virtual one, so it is stored as _period_. In SQL it takes the name, and the virtual column cannot be reached.

func isVirtualName(name string) bool {
	return slices.ContainsFunc(schema.VirtualColumns(), func(c schema.Column) bool {
		return strings.EqualFold(c.Name, name)
	})
}

// StoredName returns the name under which a materialized view stores a column of its query.
func StoredName(name string) string {
	if isVirtualName(name) {
		return name + "_"
	}
	return name
}

// ShownName returns the name that a stored or virtual column has in SQL, or "" if it has none.
func ShownName(t *schema.Table, name string) string {
	switch bare, escaped := strings.CutSuffix(name, "_"); {
	case !IsComputed(t):
	case escaped && isVirtualName(bare):
		return bare
	case isVirtualName(name) && (t.Column(name+"_") >= 0 || t.Column(name) >= 0): // the latter if t is Shown
		return ""
	}
	return name
}

// Shown returns a definition for display, whose columns have their ShownName. It lacks the carried ones.
func Shown(t *schema.Table) *schema.Table {
	if t = t.WithoutCarried(); !IsComputed(t) {
		return t
	}

	out := *t
	out.Columns = slices.Clone(t.Columns)
	for i, c := range t.Columns {
		out.Columns[i].Name = ShownName(t, c.Name)
	}
	return &out
}
