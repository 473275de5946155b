package accounts

import (
	"iter"
	"net/http"
	"slices"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) grantRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/grants", List: h.listGrants,
			ID: "listGrants", Summary: "List the roles and rights that were granted directly",
			Params: []string{"grantee"}, Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/grants", Call: h.grant,
			ID: "grant", Summary: "Grant a role or right",
			Body: true, Status: http.StatusCreated,
		},
		{
			Method: "POST", Path: "/v1/grants/revoke", Call: h.revoke,
			ID: "revoke", Summary: "Revoke a role or right",
			Body: true, Status: http.StatusNoContent,
		},
	}
}

// grantees yields all roles and users.
func grantees(policy *access.Policy) iter.Seq2[string, access.Holdings] {
	return func(yield func(string, access.Holdings) bool) {
		for _, role := range policy.Roles() {
			if !yield(role.Name, role.Holdings) {
				return
			}
		}
		for _, user := range policy.Users() {
			if !yield(user.Name, user.Holdings) {
				return
			}
		}
	}
}

func (h Handlers) listGrants(r *http.Request) (items []Item) {
	filter := r.URL.Query().Get("grantee")
	for name, held := range grantees(h.policy()) {
		if !matches(filter, name) {
			continue
		}
		for _, role := range held.Roles {
			items = append(items, Item{name + "/" + role, api.Grant{Grantee: name, Role: role}})
		}
		for _, g := range h.showGrants(name, held.Grants) {
			// Grants that differ only in the contents of their lists are stored as one.
			key := []any{name, g.Right, g.Table, len(g.Columns) > 0, len(g.Sources) > 0, g.OwnSources}
			items = append(items, Item{string(api.MustMarshal(key)), g})
		}
	}
	return items
}

func (h Handlers) grant(_ http.ResponseWriter, r *http.Request) (any, error) {
	g, privilege, err := h.readGrant(r)
	if err != nil {
		return nil, err
	}
	return g, h.edit(r, func(e *access.Edit) error {
		if g.Role != "" {
			return e.GrantRole(g.Role, g.Grantee)
		}
		return e.Grant(privilege, g.Grantee)
	})
}

func (h Handlers) revoke(_ http.ResponseWriter, r *http.Request) (any, error) {
	g, privilege, err := h.readGrant(r)
	if err != nil {
		return nil, err
	}
	return nil, h.edit(r, func(e *access.Edit) error {
		if g.Role != "" {
			return e.RevokeRole(g.Role, g.Grantee)
		}
		return e.Revoke(privilege, g.Grantee)
	})
}

// readGrant refuses omissions and empty lists that would grant more than the sender meant.
func (h Handlers) readGrant(r *http.Request) (g api.Grant, p access.Privilege, err error) {
	if err := h.Host.ReadJSON(r, &g); err != nil {
		return g, p, err
	}
	if g.Role != "" {
		if g.Right != "" || g.Table != "" || g.Columns != nil || g.Sources != nil || g.OwnSources {
			err = errs.New(errs.Meaning, "bad-grant", "a role is granted whole, without a right, table or source")
		}
		return g, p, err
	}

	p = access.Privilege{Table: g.Table, Columns: g.Columns, Sources: g.Sources, OwnSources: g.OwnSources}
	switch p.Right, err = access.ParseRight(g.Right); {
	case g.Table == "" && slices.Contains(access.TableRights(), p.Right):
		err = errs.New(errs.Meaning, "bad-grant", "the right %s needs a table", p.Right).WithHint(`"*" means all`)
	case g.Columns != nil && len(g.Columns) == 0, g.Sources != nil && len(g.Sources) == 0:
		err = errs.New(errs.Meaning, "bad-grant", "the list of columns or sources is empty").
			WithHint("omit it to mean all")
	}
	return g, p, err
}

// showGrants uses today's names, and omits grants on tables and columns that were dropped.
func (h Handlers) showGrants(grantee string, grants []access.Grant) []api.Grant {
	snap, views := h.Snapshot(), []api.Grant{}
	for _, g := range grants {
		view := api.Grant{Grantee: grantee, Right: string(g.Right), Sources: g.Sources, OwnSources: g.OwnSources}
		if g.Table.ID != 0 {
			t, ok := snap.TableByID(g.Table.ID)
			if ok {
				g, ok = g.Current(t)
			}
			if !ok {
				continue
			}
			view.Table = t.Name
		} else if slices.Contains(access.TableRights(), g.Right) {
			view.Table = "*"
		}

		for _, column := range g.Columns {
			view.Columns = append(view.Columns, column.Name)
		}
		views = append(views, view)
	}
	return views
}
