package accounts

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/http/auth"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

func (h Handlers) credentialRoutes() []Route {
	return []Route{
		{
			Method: "GET", Path: "/v1/tokens", List: h.listCredentials(auth.Tokens),
			ID: "listTokens", Summary: "List the caller's API tokens; administrators see all",
			Callers: SignedIn, Params: []string{"user"}, Status: http.StatusOK,
		},
		{
			Method: "POST", Path: "/v1/tokens", Call: h.createToken,
			ID: "createToken", Summary: "Create an API token, whose secret is shown only once",
			Callers: SignedIn, Body: true, Secret: true, Status: http.StatusCreated,
		},
		{
			Method: "DELETE", Path: "/v1/tokens/{id}", Call: h.revokeCredential(auth.Tokens),
			ID: "revokeToken", Summary: "Revoke an API token",
			Callers: SignedIn, Status: http.StatusNoContent,
		},
		{
			Method: "GET", Path: "/v1/sessions", List: h.listCredentials(auth.Sessions),
			ID: "listSessions", Summary: "List the caller's sessions; administrators see all",
			Callers: SignedIn, Params: []string{"user"}, Status: http.StatusOK,
		},
		{
			Method: "DELETE", Path: "/v1/sessions/{id}", Call: h.revokeCredential(auth.Sessions),
			ID: "revokeSession", Summary: "End a session",
			Callers: SignedIn, Status: http.StatusNoContent,
		},
	}
}

func (h Handlers) listCredentials(kind auth.Kind) func(*http.Request) []Item {
	return func(r *http.Request) (items []Item) {
		caller, user := auth.IdentityFrom(r.Context()), r.URL.Query().Get("user")
		for _, c := range h.Auth.List(r.Context(), kind) {
			if view := showCredential(c, ""); matches(user, view.User) {
				view.Current = caller.Uses(c)
				items = append(items, Item{c.ID, view})
			}
		}
		return items
	}
}

func (h Handlers) revokeCredential(kind auth.Kind) func(http.ResponseWriter, *http.Request) (any, error) {
	return func(_ http.ResponseWriter, r *http.Request) (any, error) {
		return nil, h.Auth.Revoke(r.Context(), kind, r.PathValue("id"))
	}
}

func (h Handlers) createToken(_ http.ResponseWriter, r *http.Request) (any, error) {
	var req api.TokenRequest
	if err := h.Host.ReadJSON(r, &req); err != nil {
		return nil, err
	}
	spec, err := tokenSpec(req)
	if err != nil {
		return nil, err
	}

	token, secret, err := h.Auth.CreateToken(r.Context(), spec)
	if err != nil {
		return nil, err
	}
	return showCredential(token, secret), nil
}

func tokenSpec(req api.TokenRequest) (spec auth.TokenSpec, err error) {
	if err := refuseEmpty("scopes, tables, sources or networks",
		req.Scopes, req.Tables, req.Sources, req.Networks); err != nil {
		return spec, err
	}

	spec = auth.TokenSpec{Label: req.Name, User: req.User}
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
	return api.Credential{
		ID:        c.ID,
		Name:      c.Label,
		User:      c.Identity.Name,
		Scopes:    texts(c.Identity.Scope.Rights),
		Tables:    c.Identity.Scope.Tables,
		Sources:   c.Identity.Scope.Sources,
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

// matches reports whether a name passes an optional list filter.
func matches(filter, name string) bool { return filter == "" || strings.EqualFold(filter, name) }
