package server

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) userRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/users", handle: h.listUsers,
			id: "listUsers", tag: "access",
			summary: "List users",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			params:    pageParams("dormant"),
			request:   noBody(),
			responses: okJSON[api.Page[api.User]]("a page of users"),
		},
		{
			method: "POST", path: "/v1/users", handle: h.createUser,
			id: "createUser", tag: "access",
			summary: "Create a user",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			secret:    true,
			request:   jsonBody[api.NewUser](),
			responses: []response{{201, jsonBody[api.User](), "the user"}},
		},
		{
			method: "GET", path: "/v1/users/{name}", handle: h.getUser,
			id: "getUser", tag: "access",
			summary: "Get a user",
			rule:    gate.Needs(access.Administer), audit: trail.Refusals,
			request:   noBody(),
			responses: okJSON[api.User]("the user"),
		},
		{
			method: "PATCH", path: "/v1/users/{name}", handle: h.changeUser,
			id: "changeUser", tag: "access",
			summary: "Change a user's password, second factor, address, roles, attributes, certificate or state",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			secret:    true,
			request:   jsonBody[api.UserChange](),
			responses: okJSON[api.User]("the user"),
		},
		{
			method: "DELETE", path: "/v1/users/{name}", handle: h.dropUser,
			id: "dropUser", tag: "access",
			summary: "Remove a user with its grants, tokens and sessions; warnings name what stops",
			rule:    gate.Needs(access.Administer), audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

func (h accountHandlers) listUsers(w http.ResponseWriter, r *http.Request) error {
	users := h.policy().Users()
	if text := paramsOf(r).text("dormant"); text != "" {
		idle, err := parseLifetime(text)
		if err != nil {
			return err
		}
		users = slices.DeleteFunc(users, func(u *access.User) bool {
			return !u.EnabledAt(time.Now()) || time.Since(h.showSignInDetails(u).LastSignIn) < idle
		})
	}
	return writePage(w, r, slices.Values(users),
		func(u *access.User) string { return u.Name }, func(u *access.User) any { return h.showUser(u) })
}

func (h accountHandlers) getUser(w http.ResponseWriter, r *http.Request) error {
	return h.writeUser(w, http.StatusOK, r.PathValue("name"))
}

func (h accountHandlers) writeUser(w http.ResponseWriter, status int, name string) error {
	user, ok := h.policy().User(name)
	if !ok {
		return errs.New(errs.NotFound, "unknown-user", "there is no user %q", name)
	}
	return writeJSON(w, status, h.showUser(user))
}

func (h accountHandlers) createUser(w http.ResponseWriter, r *http.Request) error {
	var req api.NewUser
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	apply, err := h.prepareChange(r.Context(), req.Name, req.UserChange)
	if err != nil {
		return err
	}

	user := access.User{Name: req.Name, Attributes: map[string][]string{}}
	apply(&user)
	if err := h.edit(r, func(e *access.Edit) error { return e.CreateUser(user) }); err != nil {
		return err
	}
	setQuestions(w, sources.Question(h.catalog.Snapshot(), user.Attributes[access.SourceAttribute]...))
	return h.writeUser(w, http.StatusCreated, req.Name)
}

func (h accountHandlers) changeUser(w http.ResponseWriter, r *http.Request) error {
	var req api.UserChange
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	apply, err := h.prepareChange(r.Context(), r.PathValue("name"), req)
	if err != nil {
		return err
	}

	err = h.edit(r, func(e *access.Edit) error {
		if err := e.AlterUser(r.PathValue("name"), apply); err != nil || !req.RevokeTokens {
			return err
		}
		return e.RevokeTokens(r.PathValue("name"))
	})
	if err != nil {
		return err
	}

	given := access.User{Attributes: map[string][]string{}}
	apply(&given)
	setQuestions(w, sources.Question(h.catalog.Snapshot(), given.Attributes[access.SourceAttribute]...))
	return h.writeUser(w, http.StatusOK, r.PathValue("name"))
}

// prepareChange checks a change of a user, and hashes the password ahead of the edit, which may run several times.
func (h accountHandlers) prepareChange(
	ctx context.Context, userName string, change api.UserChange,
) (func(*access.User), error) {
	if change.Email != nil {
		if err := h.auth.CheckEmailChange(ctx, userName, *change.Email); err != nil {
			return nil, err
		}
	}
	if id := change.External; id != nil && *id != "" && len(strings.Fields(*id)) < 2 {
		return nil, errs.New(errs.Meaning, "bad-identity", "an external identity is an issuer, a space and a subject")
	}

	var end *time.Time
	if change.ValidUntil != nil {
		parsed, err := access.ParseEnd(*change.ValidUntil)
		if err != nil {
			return nil, err
		}
		end = &parsed
	}

	hash := change.Password
	if hash != nil && *hash != "" {
		hashed, err := h.auth.Store().HashPassword(ctx, userName, *change.Password)
		if err != nil {
			return nil, err
		}
		hash = &hashed
	}

	return func(u *access.User) {
		setIfGiven(&u.PasswordHash, hash)
		setIfGiven(&u.Roles, change.Roles)
		setIfGiven(&u.ValidUntil, end)
		setIfGiven(&u.Disabled, change.Disabled)
		setIfGiven(&u.Certificate, change.Certificate)
		setIfGiven(&u.External, change.External)
		setIfGiven(&u.Email, change.Email)
		if change.ResetSecondFactor {
			u.SetSecondFactor("", nil)
		}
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

func (h accountHandlers) dropUser(w http.ResponseWriter, r *http.Request) error {
	return writeDone(w, h.apply(w, r, &sqlparse.DropAccount{Names: []string{r.PathValue("name")}}))
}

func (h accountHandlers) showUser(u *access.User) api.User {
	return api.User{
		Name:        u.Name,
		Roles:       orEmpty(u.Roles),
		Attributes:  u.Attributes,
		Disabled:    u.Disabled,
		HasPassword: u.PasswordHash != "",
		External:    u.External,
		MappedRoles: u.MappedRoles(),
		Certificate: u.Certificate,
		Limits:      showLimits(u.Limits),
		ValidUntil:  u.ValidUntil,
		RolesUntil:  u.RolesUntil,
		Grants:      h.showHoldings(u.Name, u.Holdings),
		Revoked:     showRevoked(u.Holdings),

		SignInDetails: h.showSignInDetails(u),
	}
}

func (h accountHandlers) showSignInDetails(u *access.User) api.SignInDetails {
	return api.SignInDetails{
		Email:             u.Email,
		HasSecondFactor:   u.HasSecondFactor(),
		RecoveryCodesLeft: len(u.SecondFactor.Recovery),
		LastSignIn:        access.SignInsOf(h.catalog.Snapshot(), u.ID).Last,
	}
}
