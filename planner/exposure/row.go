package exposure

import (
	"fmt"
	"slices"
	"strings"
)

// Row is one way for one account.
type Row struct {
	Grantee, GranteeKind string
	Through              string // the role by which a user has it
	Table                string // that has the subject
	Way, Object          string
	RightsOf             string
	Identifier, OptOuts  string
	Columns, Rows, Note  string
}

// Texts returns the cells of assay.exposure.
func (r Row) Texts() []string {
	return []string{
		r.Grantee, r.GranteeKind, r.Through, r.Table, r.Way, r.Object, r.RightsOf, r.Identifier, r.OptOuts,
		r.Columns, r.Rows, r.Note,
	}
}

// RowOf reverses Texts.
func RowOf(t []string) Row {
	return Row{t[0], t[1], t[2], t[3], t[4], t[5], t[6], t[7], t[8], t[9], t[10], t[11]}
}

// The values of Row.Identifier.
const (
	inClear   = "clear"
	shortened = "shortened"
	pseudonym = "pseudonym"
	absent    = "none"
)

// The values of Row.OptOuts.
const (
	ignored   = "no"
	byPolicy  = "by policy"
	atRefresh = "at refresh"
	obeyed    = "yes"
)

// weaker returns that of two values of Row.Identifier or of Row.OptOuts which protects less.
func weaker(a, b string) string {
	order := []string{inClear, shortened, pseudonym, absent, ignored, byPolicy, atRefresh, obeyed}
	return order[min(slices.Index(order, a), slices.Index(order, b))]
}

func (r *Row) note(text string) {
	if text != "" && !strings.Contains(r.Note, text) {
		r.Note = strings.TrimPrefix(r.Note+"; "+text, "; ")
	}
}

// String returns the row as a sentence without a full stop.
func (r Row) String() string {
	text := fmt.Sprintf("%s reaches %s by %s", r.Grantee, r.Table, r.Way)
	if r.Object != r.Table {
		text += " " + r.Object
	}
	if r.RightsOf != r.Grantee && r.RightsOf != "" {
		text += " with the rights of " + r.RightsOf
	}
	text += fmt.Sprintf(" (identifier: %s; opt-outs apply: %s; columns: %s; rows: %s)", r.Identifier, r.OptOuts,
		r.Columns, r.Rows)
	return strings.TrimSuffix(text+"; "+r.Note, "; ")
}

// Added returns the rows that show something which none did before.
func Added(before, after []Row) (added []Row) {
	type way struct{ grantee, table, way, object string }
	known := map[way][]Row{}
	for _, r := range before {
		key := way{r.Grantee, r.Table, r.Way, r.Object}
		known[key] = append(known[key], r)
	}
	for _, r := range after {
		if !slices.ContainsFunc(known[way{r.Grantee, r.Table, r.Way, r.Object}], r.isWithin) {
			added = append(added, r)
		}
	}
	return added
}

func (r Row) isWithin(other Row) bool {
	had := strings.Split(other.Columns, ", ")
	isNew := func(column string) bool {
		unmasked, _, _ := strings.Cut(column, " (")
		return !slices.Contains(had, column) && !slices.Contains(had, unmasked)
	}
	protectsAsMuch := weaker(r.Identifier, other.Identifier) == other.Identifier &&
		weaker(r.OptOuts, other.OptOuts) == other.OptOuts
	return protectsAsMuch && r.RightsOf == other.RightsOf && (other.Rows == allRows || r.Rows == other.Rows) &&
		!slices.ContainsFunc(strings.Split(r.Columns, ", "), isNew)
}
