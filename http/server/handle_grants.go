package server

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/accounts"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) grantRoutes() []route {
	return []route{
		h.tableAccessRoute(),
		h.accessChangesRoute(),
		{
			method: "GET", path: "/v1/grants", handle: paginated(h.listGrants),
			id: "listGrants", tag: "access",
			summary: "List the roles and rights that were granted directly",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams("grantee"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Grant]]("a page of grants"),
		},
		{
			method: "POST", path: "/v1/grants", handle: h.grant,
			id: "grant", tag: "access",
			summary: "Grant a role or right",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.Grant](),
			responses: []response{{201, jsonBody[api.Grant](), "the grant"}},
		},
		{
			method: "POST", path: "/v1/grants/revoke", handle: h.revoke,
			id: "revoke", tag: "access",
			summary: "Revoke a role or right",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.Grant](),
			responses: []response{{204, noBody(), "done"}},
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

func (h accountHandlers) listGrants(r *http.Request) (items []keyedItem) {
	filter := r.URL.Query().Get("grantee")
	for name, held := range grantees(h.policy()) {
		if !matchesName(filter, name) {
			continue
		}
		for _, role := range held.Roles {
			g := api.Grant{Grantee: name, Role: role}
			if end, ok := held.RolesUntil[role]; ok {
				g.ValidUntil = end.Format(time.RFC3339)
			}
			items = append(items, keyedItem{name + "/" + role, g})
		}
		for _, g := range h.showHoldings(name, held) {
			// Grants that differ only in the contents of their lists are stored as one.
			key := []any{name, g.Right, g.Table + g.Endpoint, len(g.Columns) > 0, len(g.Sources) > 0, g.OwnSources}
			if g.Function != "" {
				key = append(key, g.Function)
			}
			items = append(items, keyedItem{string(api.MustMarshal(key)), g})
		}
	}
	return items
}

func (h accountHandlers) grant(w http.ResponseWriter, r *http.Request) error {
	g, err := h.changeGrant(w, r, &sqlparse.Grant{})
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, g)
}

func (h accountHandlers) revoke(w http.ResponseWriter, r *http.Request) error {
	_, err := h.changeGrant(w, r, &sqlparse.Grant{Revoke: true})
	return writeDone(w, err)
}

func (h accountHandlers) changeGrant(w http.ResponseWriter, r *http.Request, stmt *sqlparse.Grant) (api.Grant, error) {
	var g api.Grant
	if err := readAccountJSON(r, &g); err != nil {
		return g, err
	}
	if err := fillGrant(stmt, g); err != nil {
		return g, err
	}
	before := h.catalog.Snapshot()
	if err := h.apply(w, r, stmt); err != nil || stmt.Revoke {
		return g, err
	}
	for _, warning := range h.engine.ExposureAdded(r.Context(), before, stmt.Grantees) {
		w.Header().Add(api.WarningHeader, warningText(warning))
	}
	return g, nil
}

func fillGrant(stmt *sqlparse.Grant, g api.Grant) error {
	privilege, err := privilegeOf(g)
	if err == nil {
		stmt.ValidUntil, err = access.ParseEnd(g.ValidUntil)
	}
	if err != nil {
		return err
	}

	stmt.Grantees = []string{g.Grantee}
	switch {
	case g.Endpoint != "":
		stmt.Endpoint = g.Endpoint
	case g.Function != "":
		stmt.Function = g.Function
	case g.Role != "":
		stmt.Roles = []string{g.Role}
	default:
		stmt.Privileges = []access.Privilege{privilege}
	}
	return nil
}

// privilegeOf refuses omissions and empty lists that would grant more than the sender meant.
func privilegeOf(g api.Grant) (p access.Privilege, err error) {
	if g.Endpoint+g.Function != "" || strings.EqualFold(g.Right, api.ExecuteRight) {
		return p, checkExecuteGrant(g)
	}
	if g.Role != "" {
		if g.Right != "" || g.Table != "" || g.Columns != nil || g.Sources != nil || g.OwnSources {
			err = errs.New(errs.Meaning, "bad-grant", "a role is granted whole, without a right, table or source")
		}
		return p, err
	}

	p = access.Privilege{Table: g.Table, Columns: g.Columns, Sources: g.Sources, OwnSources: g.OwnSources}
	switch p.Right, err = access.ParseRight(g.Right); {
	case g.Table == "" && slices.Contains(access.TableRights(), p.Right):
		err = errs.New(errs.Meaning, "bad-grant", "the right %s needs a table", p.Right).WithHint(`"*" means all`)
	case g.ValidUntil != "":
		err = errs.New(errs.Meaning, "bad-grant", "only users and their memberships in roles can end")
	case g.Columns != nil && len(g.Columns) == 0, g.Sources != nil && len(g.Sources) == 0:
		err = errs.New(errs.Meaning, "bad-grant", "the list of columns or sources is empty").
			WithHint("omit it to mean all")
	}
	return p, err
}

func checkExecuteGrant(g api.Grant) error {
	plain := g.Role+g.Table+g.ValidUntil == "" && g.Columns == nil && g.Sources == nil && !g.OwnSources
	oneTarget := (g.Endpoint == "") != (g.Function == "")
	if !plain || !oneTarget || g.Right != "" && !strings.EqualFold(g.Right, api.ExecuteRight) {
		return errs.New(errs.Meaning, "bad-grant",
			`the right "execute" takes an endpoint or a function, a grantee and nothing else`)
	}
	return nil
}

// showHoldings lists the grants on tables, the cluster, endpoints and functions.
func (h accountHandlers) showHoldings(grantee string, held access.Holdings) []api.Grant {
	views := h.showGrants(grantee, held.Grants)
	for _, d := range held.Definitions {
		switch d.Kind {
		case access.Endpoint:
			views = append(views, api.Grant{Grantee: grantee, Right: api.ExecuteRight, Endpoint: d.Name})
		case access.Function:
			views = append(views, api.Grant{Grantee: grantee, Right: api.ExecuteRight, Function: d.Name})
		}
	}
	return views
}

// showGrants uses today's names, and omits grants on tables and columns that were dropped.
func (h accountHandlers) showGrants(grantee string, grants []access.Grant) []api.Grant {
	snap, views := h.catalog.Snapshot(), []api.Grant{}
	for _, g := range grants {
		if access.IsNominal(grantee, g) {
			continue
		}
		view := api.Grant{Grantee: grantee, Right: string(g.Right), Sources: g.Sources, OwnSources: g.OwnSources}
		if g.Table.ID != 0 {
			t, ok := accounts.Grantable(snap, g.Table.Name)
			ok = ok && t.ID == g.Table.ID
			if ok {
				g, ok = g.Current(t)
			}
			if !ok {
				continue
			}
			view.Table = t.Name
		} else if slices.Contains(access.TableRights(), g.Right) || g.Right == access.History {
			view.Table = allTablesOf(g)
		}

		for _, column := range g.Columns {
			view.Columns = append(view.Columns, column.Name)
		}
		views = append(views, view)
	}
	return views
}

func allTablesOf(g access.Grant) string { return strings.TrimPrefix(g.Database+".*", ".") }

func showRevoked(h access.Holdings) (views []api.Grant) {
	for _, g := range h.Revoked {
		views = append(views, api.Grant{Right: string(g.Right), Table: cmp.Or(g.Table.Name, allTablesOf(g))})
	}
	return views
}
