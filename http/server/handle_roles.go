package server

import (
	"net/http"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) roleRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/roles", handle: paginated(h.listRoles),
			id: "listRoles", tag: "access",
			summary: "List roles, including the built-in ones",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams(),
			request:   noBody(),
			responses: okJSON[api.Page[api.Role]]("a page of roles"),
		},
		{
			method: "POST", path: "/v1/roles", handle: h.createRole,
			id: "createRole", tag: "access",
			summary: "Create a role",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.NewRole](),
			responses: []response{{201, jsonBody[api.Role](), "the role"}},
		},
		{
			method: "GET", path: "/v1/roles/{name}", handle: h.getRole,
			id: "getRole", tag: "access",
			summary: "Get a role with its members and grants",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.Role]("the role"),
		},
		{
			method: "PATCH", path: "/v1/roles/{name}", handle: h.changeRole,
			id: "changeRole", tag: "access",
			summary: "Set whether a role requires single sign-on",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   jsonBody[api.RoleChange](),
			responses: okJSON[api.Role]("the role"),
		},
		{
			method: "DELETE", path: "/v1/roles/{name}", handle: h.dropRole,
			id: "dropRole", tag: "access",
			summary: "Remove a role",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

func (h accountHandlers) listRoles(*http.Request) (items []keyedItem) {
	for _, role := range h.policy().Roles() {
		items = append(items, keyedItem{role.Name, h.showRole(role)})
	}
	return items
}

func (h accountHandlers) getRole(w http.ResponseWriter, r *http.Request) error {
	return h.writeRole(w, http.StatusOK, r.PathValue("name"))
}

func (h accountHandlers) writeRole(w http.ResponseWriter, status int, name string) error {
	role, ok := h.policy().Role(name)
	if !ok {
		return errs.New(errs.NotFound, "unknown-role", "there is no role %q", name)
	}
	return writeJSON(w, status, h.showRole(role))
}

func (h accountHandlers) createRole(w http.ResponseWriter, r *http.Request) error {
	var req api.NewRole
	if err := readAccountJSON(r, &req); err != nil {
		return err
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
		return e.RequireSSO(req.Name, req.RequireSSO)
	})
	if err != nil {
		return err
	}
	return h.writeRole(w, http.StatusCreated, req.Name)
}

func (h accountHandlers) changeRole(w http.ResponseWriter, r *http.Request) error {
	var req api.RoleChange
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}

	name := r.PathValue("name")
	if req.RequireSSO != nil {
		if err := h.edit(r, func(e *access.Edit) error { return e.RequireSSO(name, *req.RequireSSO) }); err != nil {
			return err
		}
	}
	return h.writeRole(w, http.StatusOK, name)
}

func (h accountHandlers) dropRole(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.edit(r, func(e *access.Edit) error { return e.DropRole(r.PathValue("name")) }))
}

func (h accountHandlers) showRole(role *access.Role) api.Role {
	return api.Role{
		NewRole: api.NewRole{Name: role.Name, Roles: orEmpty(role.Roles), RequireSSO: role.RequireSSO},
		Builtin: role.Builtin,
		Members: orEmpty(h.policy().Members(role)),
		Grants:  h.showHoldings(role.Name, role.Holdings),
		Limits:  showLimits(role.Limits),

		RolesUntil: role.RolesUntil,
		Revoked:    showRevoked(role.Holdings),
	}
}
