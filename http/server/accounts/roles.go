package accounts

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) roleRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/roles", List: h.listRoles,
			ID: "listRoles", Summary: "List roles, including the built-in ones",
			Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/roles", Call: h.createRole,
			ID: "createRole", Summary: "Create a role",
			Body: true, Status: http.StatusCreated,
		},
		{
			Method: "GET", Path: "/v1/roles/{name}", Call: h.getRole,
			ID: "getRole", Summary: "Get a role with its members and grants",
			Status: http.StatusOK,
		},
		{
			Method: "DELETE", Path: "/v1/roles/{name}", Call: h.dropRole,
			ID: "dropRole", Summary: "Remove a role",
			Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) listRoles(*http.Request) (items []Item) {
	for _, role := range h.policy().Roles() {
		items = append(items, Item{role.Name, h.showRole(role)})
	}
	return items
}

func (h Handlers) getRole(_ http.ResponseWriter, r *http.Request) (any, error) {
	return h.roleNamed(r.PathValue("name"))
}

func (h Handlers) roleNamed(name string) (any, error) {
	role, ok := h.policy().Role(name)
	if !ok {
		return nil, errs.New(errs.NotFound, "unknown-role", "there is no role %q", name)
	}
	return h.showRole(role), nil
}

func (h Handlers) createRole(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.NewRole
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}

	err := h.edit(r, func(e *access.Edit) error {
		if err := e.CreateRole(req.Name); err != nil {
			return err
		}
		for _, inherited := range req.Roles {
			if err := e.GrantRole(inherited, req.Name); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return h.roleNamed(req.Name)
}

func (h Handlers) dropRole(_ http.ResponseWriter, r *http.Request) (any, error) {
	return nil, h.edit(r, func(e *access.Edit) error { return e.DropRole(r.PathValue("name")) })
}

func (h Handlers) showRole(role *access.Role) api.Role {
	return api.Role{
		NewRole: api.NewRole{Name: role.Name, Roles: orEmpty(role.Roles)},
		Builtin: role.Builtin,
		Members: orEmpty(h.policy().Members(role)),
		Grants:  h.showGrants(role.Name, role.Grants),
		Limits:  showLimits(role.Limits),
	}
}
