package access

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

// Right is something that can be allowed. The values are stored.
type Right string

// Rights on tables.
const (
	Select  Right = "select"
	Load    Right = "load" // deliver, replace and revert deliveries; INSERT
	Update  Right = "update"
	Delete  Right = "delete"
	Approve Right = "approve" // decide on held deliveries
	Manage  Right = "manage"  // create, alter and drop tables, views, mappings and checks
)

// History is reading earlier versions of a table. It comes with Select until it is revoked, so AllRights lacks it.
const History Right = "history"

// Rights on the cluster.
const (
	Operate    Right = "operate"
	Metrics    Right = "metrics"
	Audit      Right = "audit"
	Erase      Right = "erase"      // remove people from every table of every database, and read the reports of that
	Administer Right = "administer" // change the policy, and thereby obtain any other right
)

// TableRights lists the rights that can be granted on a table.
func TableRights() []Right { return []Right{Select, Load, Update, Delete, Approve, Manage} }

// AllRights lists every right.
func AllRights() []Right { return append(TableRights(), Operate, Metrics, Audit, Erase, Administer) }

// ParseRight returns the right with a case-insensitive name.
func ParseRight(name string) (Right, error) {
	if r := Right(fold(name)); slices.Contains(AllRights(), r) || r == History {
		return r, nil
	}
	return "", errs.New(errs.Invalid, "unknown-right", "there is no right %q", name).
		WithHint("the rights are %s", join(append(AllRights(), History), Right.keyword))
}

func (r Right) keyword() string { return strings.ToUpper(string(r)) }

// Ref refers to a table or column. Name is its name when the reference was made.
type Ref struct {
	ID   uint32 `json:"id"`
	Name string `json:"name"`
}

// SourceAttribute is the attribute that lists a user's own sources.
const SourceAttribute = "source"

// Grant allows one right. It may be limited to columns or to sources, but not to both.
type Grant struct {
	Right      Right    `json:"right"`
	Table      Ref      `json:"table,omitzero"` // zero for all tables, and for a right on the cluster
	Columns    []Ref    `json:"columns,omitempty"`
	Sources    []string `json:"sources,omitempty"`
	OwnSources bool     `json:"own_sources,omitempty"` // those in the user's SourceAttribute
	Database   string   `json:"database,omitempty"`    // of the table or tables; empty for assay

	// Below is the table's NextColumn when a plain grant was made. A protected table's later columns need another.
	Below uint32 `json:"below,omitempty"`

	// These need format level 7.
	Closed []Ref `json:"closed,omitempty"` // the columns that a plain grant does not open; see plain_grant.go
	Stated bool  `json:"stated,omitempty"` // it is a real grant of the same shape as a nominal one; see nominal.go
}

func (g Grant) bySource() bool { return g.OwnSources || len(g.Sources) > 0 }

// appliesTo reports whether the grant covers t, or all tables of assay if t is nil.
func (g Grant) appliesTo(t *schema.Table) bool {
	switch {
	case t == nil:
		return g.Table.ID == 0 && g.Database == ""
	case g.Table.ID == 0:
		return g.Database == t.Database
	}
	return g.Table.ID == t.ID
}

// Current returns the grant with the column names of t, its table. It reports false if all its columns were dropped.
func (g Grant) Current(t *schema.Table) (Grant, bool) {
	granted := g.Columns
	g.Columns = nil
	for _, ref := range granted {
		if c, ok := findColumn(t, func(c schema.Column) bool { return c.ID == ref.ID }); ok {
			g.Columns = append(g.Columns, Ref{c.ID, c.Name})
		}
	}
	return g, len(granted) == 0 || len(g.Columns) > 0
}

// ColumnGrantees lists the users and roles with a grant on a column that the table's next definition lacks.
func (p *Policy) ColumnGrantees(old, next *schema.Table) []string {
	ends := func(g Grant) bool {
		return g.Table.ID == old.ID && slices.ContainsFunc(g.Columns, func(c Ref) bool {
			return old.ColumnByID(c.ID) >= 0 && next.ColumnByID(c.ID) < 0
		})
	}
	return p.granteesOf(ends)
}

// IsGranted reports whether some grant names a table.
func (p *Policy) IsGranted(t *schema.Table) bool { return len(p.Grantees(t)) > 0 }

// Grantees lists the users and roles that hold a grant which names t.
func (p *Policy) Grantees(t *schema.Table) []string {
	return p.granteesOf(func(g Grant) bool { return g.Table.ID == t.ID })
}

// granteesOf lists the users and roles that directly hold a matching grant.
func (p *Policy) granteesOf(matches func(Grant) bool) (names []string) {
	for _, u := range p.Users() {
		if slices.ContainsFunc(u.Grants, matches) {
			names = append(names, u.Name)
		}
	}
	for _, r := range p.Roles() {
		if slices.ContainsFunc(r.Grants, matches) {
			names = append(names, r.Name)
		}
	}
	return names
}

// String returns the grant as it is written between GRANT and TO.
func (g Grant) String() string {
	s := g.Right.keyword()
	if len(g.Columns) > 0 {
		s += " (" + join(g.Columns, func(c Ref) string { return quoteName(c.Name) }) + ")"
	}
	return s + " ON " + g.Object() + g.SourceClause()
}

// Object returns what the grant is on, as it is written after ON.
func (g Grant) Object() string {
	t := &schema.Table{Name: g.Table.Name, Traits: schema.Traits{Database: g.Database}}
	switch {
	case g.Table.ID != 0:
		return quoteName(t.DatabaseName()) + "." + quoteName(t.LocalName())
	case g.Database != "":
		return quoteName(g.Database) + ".*"
	}
	return "*.*"
}

// SourceClause returns the grant's FOR SOURCE clause with a leading space, or "".
func (g Grant) SourceClause() string {
	switch {
	case g.OwnSources:
		return " FOR OWN SOURCE"
	case len(g.Sources) > 0:
		return " FOR SOURCE " + join(g.Sources, quoteText)
	}
	return ""
}

// quoteName needs no escaping, because names cannot contain quotes.
func quoteName(name string) string { return "`" + name + "`" }

func quoteText(s string) string {
	return "'" + strings.ReplaceAll(strings.ReplaceAll(s, `\`, `\\`), "'", "''") + "'"
}

func join[T any](list []T, format func(T) string) string {
	texts := make([]string, len(list))
	for i, item := range list {
		texts[i] = format(item)
	}
	return strings.Join(texts, ", ")
}

// findColumn searches the stored and the virtual columns.
func findColumn(t *schema.Table, match func(schema.Column) bool) (schema.Column, bool) {
	for _, columns := range [][]schema.Column{t.Columns, schema.VirtualColumns()} {
		if i := slices.IndexFunc(columns, match); i >= 0 {
			return columns[i], true
		}
	}
	return schema.Column{}, false
}

func columnNamed(t *schema.Table, name string) (schema.Column, bool) {
	return findColumn(t, func(c schema.Column) bool {
		return strings.EqualFold(c.Name, name) || strings.EqualFold(catalog.ShownName(t, c.Name), name)
	})
}
