package definitions

import (
	"cmp"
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
		into.add(&grant{g}).implied = comesWithRole(g)
	}
	for _, g := range revoked {
		g.Grantee = grantee
		o := into.add(&revocation{g})
		if !strings.HasSuffix(g.Table, "*") && !into.hasTable(g.Table) {
			c.leaveOut(o, "its table was dropped")
		}
	}
}

// comesWithRole reports whether a built-in role has a grant in every cluster.
func comesWithRole(g api.Grant) bool {
	right := access.Right(g.Right)
	if g.Table != "" && g.Table != "*" || len(g.Sources) > 0 || g.OwnSources != (g.Grantee == access.Hospital) {
		return false
	}
	return slices.Contains(map[string][]access.Right{
		access.Hospital:      {access.Select, access.Load},
		access.Analyst:       {access.Select},
		access.Steward:       access.TableRights(),
		access.Operator:      {access.Operate, access.Metrics},
		access.Auditor:       {access.Audit},
		access.Administrator: access.AllRights(),
	}[g.Grantee], right)
}

// implyHistory hides the grants of history while nobody has lost it. Undoing a revocation leaves such a grant behind,
// and pruning that would revoke history again.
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

// put takes away the columns and sources that are no longer listed, and then grants the others.
func (g *grant) put(ctx context.Context, c *cluster, old definition) error {
	if was, ok := old.(*grant); ok {
		gone := was.Grant
		gone.Columns = slices.DeleteFunc(slices.Clone(gone.Columns), func(name string) bool {
			return slices.ContainsFunc(g.Columns, func(kept string) bool { return strings.EqualFold(kept, name) })
		})
		gone.Sources = slices.DeleteFunc(slices.Clone(gone.Sources), func(name string) bool {
			return slices.Contains(g.Sources, name)
		})
		if len(gone.Columns)+len(gone.Sources) > 0 {
			if err := c.post(ctx, "/v1/grants/revoke", gone); err != nil {
				return err
			}
		}
	}
	return c.post(ctx, "/v1/grants", g.Grant)
}

func (g *grant) drop(ctx context.Context, c *cluster) error {
	revoked := g.Grant
	revoked.ValidUntil = ""
	return c.post(ctx, "/v1/grants/revoke", revoked)
}

func (*revocation) kind() string             { return "revocation" }
func (r *revocation) label() string          { return "of " + describeGrant(r.Grant) + " from " + r.Grantee }
func (r *revocation) file() (string, string) { return "roles", r.Grantee }

// ofOwnRows reports whether it takes the hospitals' own rows, which is not the same as ending a share.
func (r *revocation) ofOwnRows() bool {
	return strings.EqualFold(r.Grantee, access.Hospital) && strings.EqualFold(r.Right, string(access.Select))
}

func (r *revocation) put(ctx context.Context, c *cluster, _ definition) error {
	err := c.post(ctx, "/v1/grants/revoke", r.Grant)
	if r.ofOwnRows() { // the first may only have ended a share
		return cmp.Or(err, c.post(ctx, "/v1/grants/revoke", r.Grant))
	}
	return err
}

func (r *revocation) drop(ctx context.Context, c *cluster) error {
	restored := r.Grant
	restored.OwnSources = r.ofOwnRows()
	return c.post(ctx, "/v1/grants", restored)
}
