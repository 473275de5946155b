package server

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/http/server/gate"
	"github.com/assaydb/assay/http/server/trail"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h accountHandlers) credentialRoutes() []route {
	return []route{
		{
			method: "GET", path: "/v1/tokens", handle: paginated(h.listCredentials(auth.Tokens)),
			id: "listTokens", tag: "access",
			summary: "List the caller's API tokens; administrators see all",
			rule:    gate.Anybody, audit: trail.Refusals,
			params:    pageParams("user"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Credential]]("a page of tokens"),
		},
		{
			method: "POST", path: "/v1/tokens", handle: h.createToken,
			id: "createToken", tag: "access",
			summary: "Create an API token, whose secret is shown only once",
			rule:    gate.Anybody, audit: trail.Urgent,
			secret:    true,
			request:   jsonBody[api.TokenRequest](),
			responses: []response{{201, jsonBody[api.Credential](), "the token, with its secret"}},
		},
		{
			method: "DELETE", path: "/v1/tokens/{id}", handle: h.revokeCredential(auth.Tokens),
			id: "revokeToken", tag: "access",
			summary: "Revoke an API token",
			rule:    gate.Anybody, audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
		{
			method: "GET", path: "/v1/sessions", handle: paginated(h.listCredentials(auth.Sessions)),
			id: "listSessions", tag: "access",
			summary: "List the caller's sessions; administrators see all",
			rule:    gate.Anybody, audit: trail.Refusals,
			params:    pageParams("user"),
			request:   noBody(),
			responses: okJSON[api.Page[api.Credential]]("a page of sessions"),
		},
		{
			method: "DELETE", path: "/v1/sessions/{id}", handle: h.revokeCredential(auth.Sessions),
			id: "revokeSession", tag: "access",
			summary: "End a session",
			rule:    gate.Anybody, audit: trail.Urgent,
			request:   noBody(),
			responses: []response{{204, noBody(), "done"}},
		},
	}
}

func (h accountHandlers) listCredentials(kind auth.Kind) func(*http.Request) []keyedItem {
	return func(r *http.Request) (items []keyedItem) {
		caller, user := auth.IdentityFrom(r.Context()), r.URL.Query().Get("user")
		for _, c := range h.auth.List(r.Context(), kind) {
			if view := showCredential(c, ""); matchesName(user, view.User) {
				view.Current, view.ExpiresAt = caller.Uses(c), h.auth.EndOf(c)
				items = append(items, keyedItem{c.ID, view})
			}
		}
		return items
	}
}

func (h accountHandlers) revokeCredential(kind auth.Kind) handlerFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		return writeDone(w, h.auth.Revoke(r.Context(), kind, r.PathValue("id")))
	}
}

func (h accountHandlers) createToken(w http.ResponseWriter, r *http.Request) error {
	var req api.TokenRequest
	if err := readAccountJSON(r, &req); err != nil {
		return err
	}
	spec, err := tokenSpec(req)
	if err != nil {
		return err
	}

	token, secret, err := h.auth.CreateToken(r.Context(), spec)
	if err != nil {
		return err
	}
	return writeJSON(w, http.StatusCreated, showCredential(token, secret))
}

func tokenSpec(req api.TokenRequest) (spec auth.TokenSpec, err error) {
	if err := refuseEmpty("scopes, tables, sources, endpoints or networks",
		req.Scopes, req.Tables, req.Sources, req.Endpoints, req.Networks); err != nil {
		return spec, err
	}

	spec = auth.TokenSpec{Label: req.Name, User: req.User, Endpoints: req.Endpoints}
	spec.Scope = access.Scope{Tables: req.Tables, Sources: req.Sources}
	for _, name := range req.Scopes {
		right, err := access.ParseRight(name)
		if err != nil {
			return spec, err
		}
		spec.Scope.Rights = append(spec.Scope.Rights, right)
	}

	if spec.Networks, err = auth.ParseNetworks(req.Networks); err == nil && req.ExpiresIn != "" {
		spec.Lifetime, err = parseLifetime(req.ExpiresIn)
	}
	return spec, err
}

// refuseEmpty refuses [] where an absent list means all. A script whose list came out empty meant the opposite.
func refuseEmpty(what string, lists ...[]string) error {
	for _, list := range lists {
		if list != nil && len(list) == 0 {
			return errs.New(errs.Meaning, "empty-list", "the list of %s is empty", what).WithHint("omit it to mean all")
		}
	}
	return nil
}

func parseLifetime(text string) (time.Duration, error) {
	lifetime, _ := time.ParseDuration(text)
	if number, ok := strings.CutSuffix(text, "d"); ok {
		days, _ := strconv.ParseUint(number, 10, 16) // saturates far above the limit for tokens
		lifetime = time.Duration(days) * 24 * time.Hour
	}
	if lifetime <= 0 {
		return 0, errs.New(errs.Meaning, "bad-expiry", "%q is not a duration like 12h or 30d", text)
	}
	return lifetime, nil
}

func showCredential(c *auth.Credential, secret string) api.Credential {
	var endpoints []string
	for _, ref := range c.Identity.Scope.Endpoints {
		endpoints = append(endpoints, ref.Name)
	}
	return api.Credential{
		ID:        c.ID,
		Name:      c.Label,
		User:      c.Identity.Name,
		Scopes:    texts(c.Identity.Scope.Rights),
		Tables:    c.Identity.Scope.Tables,
		Sources:   c.Identity.Scope.Sources,
		Endpoints: endpoints,
		Networks:  texts(c.Networks),
		Address:   c.Identity.Origin.Address.String(),
		CreatedAt: c.Created,
		ExpiresAt: c.Expires,
		Token:     secret,
	}
}

func texts[T any](values []T) (out []string) {
	for _, v := range values {
		out = append(out, fmt.Sprint(v))
	}
	return out
}

// matchesName reports whether a name passes an optional list filter.
func matchesName(filter, name string) bool { return filter == "" || strings.EqualFold(filter, name) }
