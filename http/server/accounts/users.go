package accounts

import (
	"context"
	"net/http"
	"strings"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/access/password"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) userRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/users", List: h.listUsers,
			ID: "listUsers", Summary: "List users",
			Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/users", Call: h.createUser,
			ID: "createUser", Summary: "Create a user",
			Body: true, Secret: true, Status: http.StatusCreated,
		},
		{
			Method: "GET", Path: "/v1/users/{name}", Call: h.getUser,
			ID: "getUser", Summary: "Get a user",
			Status: http.StatusOK,
		},
		{
			Method: "PATCH", Path: "/v1/users/{name}", Call: h.changeUser,
			ID: "changeUser", Summary: "Change a user's password, roles, attributes, certificate or state",
			Body: true, Secret: true, Status: http.StatusOK,
		},
		{
			Method: "DELETE", Path: "/v1/users/{name}", Call: h.dropUser,
			ID: "dropUser", Summary: "Remove a user with its grants, tokens and sessions",
			Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) listUsers(*http.Request) (items []Item) {
	for _, user := range h.policy().Users() {
		items = append(items, Item{user.Name, showUser(user)})
	}
	return items
}

func (h Handlers) getUser(_ http.ResponseWriter, r *http.Request) (any, error) {
	return h.userNamed(r.PathValue("name"))
}

func (h Handlers) userNamed(name string) (any, error) {
	user, ok := h.policy().User(name)
	if !ok {
		return nil, errs.New(errs.NotFound, "unknown-user", "there is no user %q", name)
	}
	return showUser(user), nil
}

func (h Handlers) createUser(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.NewUser
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	apply, err := prepareChange(r.Context(), req.UserChange)
	if err != nil {
		return nil, err
	}

	user := access.User{Name: req.Name, Attributes: map[string][]string{}}
	apply(&user)
	if err := h.edit(r, func(e *access.Edit) error { return e.CreateUser(user) }); err != nil {
		return nil, err
	}
	return h.userNamed(req.Name)
}

func (h Handlers) changeUser(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.UserChange
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	apply, err := prepareChange(r.Context(), req)
	if err != nil {
		return nil, err
	}

	if err := h.edit(r, func(e *access.Edit) error { return e.AlterUser(r.PathValue("name"), apply) }); err != nil {
		return nil, err
	}
	return h.userNamed(r.PathValue("name"))
}

// prepareChange hashes the password ahead of the edit, which may run several times.
func prepareChange(ctx context.Context, change api.UserChange) (func(*access.User), error) {
	hash := change.Password
	if hash != nil && *hash != "" {
		hashed, err := password.Hash(ctx, *change.Password)
		if err != nil {
			return nil, err
		}
		hash = &hashed
	}

	return func(u *access.User) {
		setIfGiven(&u.PasswordHash, hash)
		setIfGiven(&u.Roles, change.Roles)
		setIfGiven(&u.Disabled, change.Disabled)
		setIfGiven(&u.Certificate, change.Certificate)
		for name, values := range change.Attributes {
			u.Attributes[strings.ToLower(name)] = values
		}
	}, nil
}

func setIfGiven[T any](field, given *T) {
	if given != nil {
		*field = *given
	}
}

func (h Handlers) dropUser(_ http.ResponseWriter, r *http.Request) (any, error) {
	return nil, h.edit(r, func(e *access.Edit) error { return e.DropUser(r.PathValue("name")) })
}

func showUser(u *access.User) api.User {
	return api.User{
		Name:        u.Name,
		Roles:       orEmpty(u.Roles),
		Attributes:  u.Attributes,
		Disabled:    u.Disabled,
		HasPassword: u.PasswordHash != "",
		External:    u.External,
		Certificate: u.Certificate,
		Limits:      showLimits(u.Limits),
	}
}
