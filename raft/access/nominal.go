package access

import (
	"slices"

	"github.com/assaydb/assay/storage/schema"
)

// Every table starts closed. The grants on all tables that analysts and hospitals come with are therefore nominal: they
// let them run statements and send files at all, but reach only a table that the user owns. An administrator who really
// means all tables grants that again, which is stored as Grant.Stated.

// hasNominalGrants reports whether a built-in role needs a grant for each table.
func hasNominalGrants(role string) bool { return fold(role) == Analyst || fold(role) == Hospital }

// IsNominal reports whether a grant that a user or role holds is one of those.
func IsNominal(grantee string, g Grant) bool {
	isOnAllTables := g.Table.ID == 0 && g.Database == ""
	return isOnAllTables && hasNominalGrants(grantee) && isFixedIn(grantee)(g)
}

// statedTo returns a grant as it is stored for a grantee.
func (g Grant) statedTo(grantee string) Grant {
	if fold(grantee) == Hospital && g.Right == Load && !g.bySource() { // hospitals must not replace each other's files
		g.OwnSources = true
	}
	g.Stated = IsNominal(grantee, g)
	return g
}

// Adopt makes the principal the owner of a table that it is creating, unless it would read the table anyway.
func (r *Rights) Adopt(t *schema.Table) {
	if r.user != nil && t.Owner == "" && !r.Holds(Select, t) {
		t.Owner = r.user.ID
	}
}

func (r *Rights) owns(t *schema.Table) bool {
	return t.Owner != "" && r.user != nil && t.Owner == r.user.ID
}

// GrantOwnRows lets hospitals load a table and read their own rows of it. It needs no right, so the caller must have
// checked that the actor has set the table up for their files.
func (e *Edit) GrantOwnRows(t *schema.Table) {
	for _, right := range []Right{Select, Load} {
		if e.policy.WouldHoldImplicitly(Hospital, right, t) {
			e.GrantAsRole(Hospital, right, t)
		}
	}
}

// ReachesImplicitly reports whether the nominal grants of a role would reach a table if they were real ones, as they
// are in release 0.6.
func ReachesImplicitly(role string, t *schema.Table) bool {
	isExcluded := role == Analyst && t.IsClosed() || role == Hospital && t.Reference
	return t.Database == "" && !t.Private && !isExcluded
}

// WouldHoldImplicitly is ReachesImplicitly for a right that may have been revoked.
func (p *Policy) WouldHoldImplicitly(role string, right Right, t *schema.Table) bool {
	target := Grant{Right: right, Table: Ref{t.ID, t.Name}}
	return ReachesImplicitly(role, t) && !slices.ContainsFunc(p.holdingsOf(role).Revoked, target.hasTargetOf)
}

// GrantAsRole gives a built-in role the nominal grant of a right for one table. It needs no right.
func (e *Edit) GrantAsRole(role string, right Right, t *schema.Table) {
	g, _ := originalGrant(role, Grant{Right: right})
	g.Table = Ref{t.ID, t.Name}
	if right == Select && role == Analyst {
		g.Below = t.NextColumn
	}

	if !slices.ContainsFunc(e.policy.holdingsOf(role).Grants, g.hasShapeOf) {
		h, _ := e.holdingsOf(role) // it exists
		h.Grants = append(h.Grants, g)
	}
}

// IsDecidedFor reports whether a role's right on a table was granted or revoked by the table's name.
func (p *Policy) IsDecidedFor(role string, right Right, t *schema.Table) bool {
	h, target := p.holdingsOf(role), Grant{Right: right, Table: Ref{t.ID, t.Name}}
	isGranted := func(g Grant) bool { return g.Right == right && g.Table.ID == t.ID }
	return slices.ContainsFunc(h.Grants, isGranted) || slices.ContainsFunc(h.Revoked, target.hasTargetOf)
}

// DatabaseReaders lists the users and roles, apart from stewards and administrators, whose grant on a whole database
// reaches a table.
func (p *Policy) DatabaseReaders(t *schema.Table) []string {
	isOnDatabase := func(g Grant) bool { return g.Right == Select && g.Table.ID == 0 && g.Database == t.Database }
	return slices.DeleteFunc(p.granteesOf(isOnDatabase), func(name string) bool {
		r, _ := p.ForName(name) // it exists
		reads := func(g HeldGrant) bool { return g.Right == Select && !g.ownedOnly && r.reaches(g, t) }
		return name == Steward || name == Administrator || !slices.ContainsFunc(r.grants, reads)
	})
}
