package schema

import "strings"

// Traits say whose a table or view is and what it is for. Releases before format level 3 know none, so a definition
// with any trait needs that level. The catalog stores them as this JSON: add members at the end, and omit empty ones.
type Traits struct {
	// Database is empty for the database assay. In any other, Table.Name is "database.table". The catalog sets it.
	Database  string `json:"database,omitempty"`
	Owner     string `json:"owner,omitempty"`     // ID of the user who made a private table or last defined a view
	Private   bool   `json:"private,omitempty"`   // grants on a whole database reach it only for its owner
	Reference bool   `json:"reference,omitempty"` // it holds codes or a list, not the deliveries of hospitals
	Definer   bool   `json:"definer,omitempty"`   // a view that is read with its owner's rights
	Summary   bool   `json:"summary,omitempty"`   // a materialized view, which only its refresh writes

	Held Held `json:"held,omitzero"` // of an attached table

	Subject Subject `json:"subject,omitzero"`
	// Untraced marks a table with rows or identifiers of people that were copied in a way that erasure cannot follow.
	Untraced bool `json:"untraced,omitempty"`
	Release  bool `json:"release,omitempty"` // protected counts, which only the statements on releases write

	Protection

	Key Key `json:"key,omitzero"`

	// Study is the access.StudyRef of a view or release with its owner's rights. It needs format level 5, and is empty
	// in a study's database.
	Study string `json:"study,omitempty"`

	// Cleared lists, as JSON and in lower case, the columns that seem to name patients, and of which somebody has said
	// that they do not. It needs format level 7.
	Cleared string `json:"cleared,omitempty"`
	// ForStewards lets stewards read a private copy, since they read all its tables. It needs that level too.
	ForStewards bool `json:"for_stewards,omitempty"`
	// Zone is the time zone of a view with its owner's rights, and ReadersZone in any other view. It needs that level
	// too. A view from before it computes in UTC, though an ordinary one follows a reader who names a zone.
	Zone string `json:"zone,omitempty"`
}

// ClearedColumns returns Cleared.
func (t *Traits) ClearedColumns() (names []string) {
	decodeTrait(t.Cleared, &names)
	return names
}

// ClearColumns extends Cleared.
func (t *Traits) ClearColumns(names ...string) {
	all := t.ClearedColumns()
	for _, name := range names {
		all = append(all, strings.ToLower(name))
	}
	t.Cleared = encodeList(all)
}

// DefaultDatabase is the name of the database whose tables have no Traits.Database.
const DefaultDatabase = "assay"

// DatabaseName returns the name of the table's database.
func (t *Table) DatabaseName() string {
	if t.Database == "" {
		return DefaultDatabase
	}
	return t.Database
}

// LocalName returns the table's name within its database.
func (t *Table) LocalName() string {
	if t.Database == "" {
		return t.Name
	}
	_, name, _ := strings.Cut(t.Name, ".")
	return name
}
