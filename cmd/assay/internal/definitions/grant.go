package definitions

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
)

// grant is a membership or a right. Its columns and sources can change; all else identifies it.
type grant struct{ api.Grant }

// revocation takes away what is held without a grant: history, or a table of a built-in role.
type revocation struct{ api.Grant }

func memberships(roles []string, until map[string]time.Time) (grants []api.Grant) {
	for _, role := range roles {
		grants = append(grants, api.Grant{Role: role, ValidUntil: endText(until[role])})
	}
	return grants
}

func addHoldings(c *cluster, into set, grantee string, grants, revoked []api.Grant) {
	for _, g := range grants {
		g.Grantee = grantee
		slices.Sort(g.Columns)
		into.add(&grant{g}).implied = access.ComesWithRole(grantee, access.Privilege{
			Right: access.Right(g.Right), Table: g.Table, Sources: g.Sources, OwnSources: g.OwnSources,
		})
	}
	for _, g := range revoked {
		g.Grantee = grantee
		o := into.add(&revocation{g})
		if !strings.HasSuffix(g.Table, "*") && !into.hasTable(g.Table) {
			c.leaveOut(o, "its table was dropped")
		}
	}
}

// implyHistory hides the grants of history while nobody has lost it. Undoing a revocation leaves such a grant behind,
// which changes nothing.
func implyHistory(s set) {
	var granted []*object
	for _, o := range s {
		switch d := o.definition.(type) {
		case *revocation:
			if d.Right == string(access.History) {
				return
			}
		case *grant:
			if d.Right == string(access.History) {
				granted = append(granted, o)
			}
		}
	}
	for _, o := range granted {
		o.implied = true
	}
}

func describeGrant(g api.Grant) string {
	text := strings.ToLower(g.Right)
	switch {
	case g.Role != "":
		return "role " + g.Role
	case g.Endpoint != "":
		return "execute on endpoint " + g.Endpoint
	case g.Function != "":
		return "execute on function " + g.Function
	case len(g.Columns) > 0:
		text += " of columns"
	case len(g.Sources) > 0:
		text += " of sources"
	case g.OwnSources:
		text += " of own sources"
	}
	if g.Table == "" {
		return text
	}
	return text + " on " + g.Table
}

func (*grant) kind() string             { return "grant" }
func (g *grant) label() string          { return describeGrant(g.Grant) + " to " + g.Grantee }
func (g *grant) file() (string, string) { return "roles", g.Grantee }

// put replaces the list of columns or sources, to which a grant alone would add.
func (g *grant) put(ctx context.Context, c *cluster, old definition) error {
	if old != nil && len(g.Columns)+len(g.Sources) > 0 {
		return c.changeAccess(ctx, api.AccessChange{RemoveGrant: &g.Grant}, api.AccessChange{Grant: &g.Grant})
	}
	return c.changeAccess(ctx, api.AccessChange{Grant: &g.Grant})
}

func (g *grant) drop(ctx context.Context, c *cluster) error {
	return c.changeAccess(ctx, api.AccessChange{RemoveGrant: &g.Grant})
}

func (*revocation) kind() string             { return "revocation" }
func (r *revocation) label() string          { return "of " + describeGrant(r.Grant) + " from " + r.Grantee }
func (r *revocation) file() (string, string) { return "roles", r.Grantee }

// ofOwnRows reports whether it takes the hospitals' own rows, which is not the same as ending a share.
func (r *revocation) ofOwnRows() bool {
	return strings.EqualFold(r.Grantee, access.Hospital) && strings.EqualFold(r.Right, string(access.Select))
}

func (r *revocation) put(ctx context.Context, c *cluster, _ definition) error {
	revoke := api.AccessChange{Revoke: &r.Grant}
	if r.ofOwnRows() { // the first may only end a share
		return c.changeAccess(ctx, revoke, revoke)
	}
	return c.changeAccess(ctx, revoke)
}

func (r *revocation) drop(ctx context.Context, c *cluster) error {
	return c.changeAccess(ctx, api.AccessChange{RemoveRevocation: &r.Grant})
}
